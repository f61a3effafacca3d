// Bundles the program of a thread or child process, unless the last bundle is current, and runs it.
const { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } = require("node:fs");
const { dirname, join, resolve } = require("node:path");
const { threadId } = require("node:worker_threads");
const { dependencies, devDependencies } = require("../../../package.json");

const root = join(__dirname, "../../..");
const [name, source] = process.argv.slice(-2);
const bundle = join(__dirname, "dist", `${name}.cjs`);
const changedMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs;

/** A bundle's first line is a comment with its entry point and its other sources. */
function isCurrent() {
  const builtMs = changedMs(bundle);
  if (builtMs === undefined) return false;
  const inputs = JSON.parse(/^\/\/ (\[.*)/.exec(readFileSync(bundle, "utf8"))?.[1] ?? "[]");
  return inputs[0] === source && inputs.every((file) => changedMs(resolve(root, file)) < builtMs);
}

if (!isCurrent()) {
  // esbuild would otherwise leave a thread and a process behind.
  process.env.ESBUILD_WORKER_THREADS = "0";
  const { outputFiles, metafile } = require("esbuild").buildSync({
    entryPoints: [source],
    absWorkingDir: root,
    write: false,
    metafile: true,
    bundle: true,
    platform: "node",
    target: "node26",
    conditions: ["@moldau/source"],
    external: Object.keys({ ...dependencies, ...devDependencies }),
  });
  // Other threads may be loading the bundle, so it is replaced in one step.
  const draft = `${bundle}.${process.pid}.${threadId}`;
  mkdirSync(dirname(bundle), { recursive: true });
  writeFileSync(draft, `// ${JSON.stringify([source, ...Object.keys(metafile.inputs)])}\n${outputFiles[0].text}`);
  renameSync(draft, bundle);
}
require(bundle);
