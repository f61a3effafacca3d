// Bundles the program of a thread or child process, once for each process that starts it, and runs it.
const { mkdirSync, renameSync, statSync, writeFileSync } = require("node:fs");
const { dirname, join } = require("node:path");
const { threadId } = require("node:worker_threads");
const { dependencies, devDependencies } = require("../../../package.json");

const [name, source, startedAtMs] = process.argv.slice(-3);
const bundle = join(__dirname, "dist", `${name}.cjs`);
const builtMs = statSync(bundle, { throwIfNoEntry: false })?.mtimeMs ?? 0;

if (builtMs < Number(startedAtMs)) {
  // esbuild would otherwise leave a thread and a process behind.
  process.env.ESBUILD_WORKER_THREADS = "0";
  const { outputFiles } = require("esbuild").buildSync({
    entryPoints: [source],
    write: false,
    bundle: true,
    platform: "node",
    target: "node20",
    conditions: ["@moldau/source"],
    external: [...Object.keys({ ...dependencies, ...devDependencies }), "*/zstd-binary.mjs"],
  });
  // Other threads may be loading the bundle, so it is replaced in one step.
  const draft = `${bundle}.${process.pid}.${threadId}`;
  mkdirSync(dirname(bundle), { recursive: true });
  writeFileSync(draft, outputFiles[0].contents);
  renameSync(draft, bundle);
}
require(bundle);
