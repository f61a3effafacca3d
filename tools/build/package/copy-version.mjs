// Copies the root's version into the files that name it. `npm version` runs this; with --check, it only lists the files that differ.
// Workspace packages are never published, so their versions do not change.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../workspace/packages.mjs";

const FILES = [
  "libs/base/src/version.ts",
  "deploy/helm/moldau/Chart.yaml",
  "deploy/image/Containerfile",
  "docs/containers.md",
  "docs/package.md",
];
const VERSION = /(?<=^version: |^appVersion: |ARG VERSION=|MOLDAU_VERSION = "|moldau-)\d+\.\d+\.\d+/gm;

const read = (file) => readFileSync(join(root, file), "utf8");
const { version } = JSON.parse(read("package.json"));
const stale = FILES.filter((file) => read(file).replace(VERSION, version) !== read(file));
if (!process.argv.includes("--check")) {
  for (const file of stale) writeFileSync(join(root, file), read(file).replace(VERSION, version));
} else if (stale.length > 0) {
  console.error(`These files name another version than ${version}: ${stale.join(", ")}\nRun: npm run version`);
  process.exitCode = 1;
}
