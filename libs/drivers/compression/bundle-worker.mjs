// Bundles the program of the worker thread into a module that holds it as text:
//   node libs/drivers/compression/bundle-worker.mjs [--check]
// With --check nothing is written, and the status says whether the module is up to date.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

const { buildSync } = createRequire(import.meta.url)("esbuild");
const target = fileURLToPath(new URL("src/batches/worker-source.ts", import.meta.url));

const { outputFiles } = buildSync({
  absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
  entryPoints: ["src/batches/worker-main.ts"],
  bundle: true,
  write: false,
  platform: "node",
  target: "node26",
  format: "iife",
  // Comments and names may change without the module having to.
  minify: true,
  packages: "external",
  alias: { "@moldau/base": "../../base/src/index.ts", "@moldau/record-batch": "../../wire/record-batch/src/index.ts" },
  // Packages are found from where the program that started the thread lies.
  banner: { js: "((require, __filename) => {" },
  footer: {
    js: '})(require("node:module").createRequire(require("node:worker_threads").workerData.file), require("node:worker_threads").workerData.file);',
  },
});
const text = `// Written by libs/drivers/compression/bundle-worker.mjs from src/batches/worker-main.ts.
export const workerSource = ${JSON.stringify(outputFiles[0].text.trim())};
`;

if (!process.argv.includes("--check")) writeFileSync(target, text);
else if (readFileSync(target, "utf8") !== text) {
  console.error("The worker's program is out of date: run  npm run generate -- worker");
  process.exitCode = 1;
}
