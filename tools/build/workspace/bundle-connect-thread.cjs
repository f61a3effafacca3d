// Bundles the program of Connect's threads, for the programs in a checkout and for tests that run from the sources. A hook that
// compiles each file as it loads would cost every task a second, and could not serve the connectors' `import()`.
const { mkdirSync, renameSync, writeFileSync } = require("node:fs");
const { dirname, join } = require("node:path");
const rooms = require("./packages.json");

const root = join(__dirname, "../../..");
const bundle = join(root, "libs/connect/connect-worker/dist/connect-thread.cjs");

/** Returns the bundle's path. Other processes may be running it, so it is replaced in one step. */
exports.bundleConnectThread = () => {
  const { outputFiles } = require("esbuild").buildSync({
    absWorkingDir: root,
    entryPoints: ["libs/connect/connect-tasks/src/thread/main.ts"],
    write: false,
    bundle: true,
    platform: "node",
    target: "node20",
    format: "cjs",
    conditions: ["@moldau/source"],
    external: [...Object.values(rooms).flatMap(({ npm = [] }) => npm), "*/zstd-binary.mjs"],
    logLevel: "warning",
  });
  const draft = `${bundle}.${process.pid}`;
  mkdirSync(dirname(bundle), { recursive: true });
  writeFileSync(draft, outputFiles[0].text);
  renameSync(draft, bundle);
  return bundle;
};

if (require.main === module) process.stdout.write(exports.bundleConnectThread());
