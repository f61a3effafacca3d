// `npm run check`: types, lint and format, and the tests of every project that nx finds affected by a change.
//   node tools/build/workspace/check.mjs [--base REV]
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ensureInstalled } from "./install.mjs";
import { root } from "./packages.mjs";

const help = `Checks what you changed: types of everything, lint and format of the changed files, and the tests of every
project that the change affects (nx affected). Tests that have passed with the same inputs come from the cache.

  npm run check                    what is not committed yet
  npm run check -- --base main     everything since main

npm test runs all tests without a cache.`;

const { values } = parseArgs({ options: { base: { type: "string", default: "HEAD" }, help: { type: "boolean" } } });
if (values.help) {
  console.log(help);
  process.exit(0);
}
process.chdir(root);
await ensureInstalled();

const lines = (...args) => {
  const { status, stdout, stderr } = spawnSync("git", args, { encoding: "utf8" });
  if (status === 0) return stdout.split("\n").filter(Boolean);
  console.error(stderr.trim());
  process.exit(2);
};
const changed = [...lines("diff", "--name-only", values.base, "--"), ...lines("ls-files", "-o", "--exclude-standard")]
  .filter((file) => existsSync(file) && !file.includes("/generated/"))
  .sort();
const sources = changed.filter((file) => /^(libs|apps|tools)\/.*\.(tsx?|mjs)$/.test(file));

const nxProgram = join("node_modules/nx", JSON.parse(readFileSync("node_modules/nx/package.json", "utf8")).bin.nx);
let failed = 0;
function step(what, program, args) {
  const startMs = performance.now();
  const { status } = spawnSync(process.execPath, [join(root, program), ...args], { stdio: "inherit" });
  console.log(`${status === 0 ? "ok    " : "FAILED"} ${what} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
  if (status !== 0) failed++;
}

step("types", "tools/build/workspace/tsc.mjs", ["-p", "tsconfig.spec.json"]);
step("types of the browser's code", "tools/build/workspace/tsc.mjs", ["libs/services/console-ui"]);
if (sources.length > 0) {
  step("lint", "node_modules/eslint/bin/eslint.js", ["--no-warn-ignored", ...sources]);
  const typed = sources.filter((file) => !file.endsWith(".mjs"));
  if (typed.length > 0) step("promises and switches", "node_modules/oxlint/bin/oxlint", ["--type-aware", ...typed]);
  step("format", "node_modules/oxfmt/bin/oxfmt", ["--check", "--no-error-on-unmatched-pattern", ...sources]);
}
const affected = ["affected", "--target", "test", "--base", values.base, "--output-style", "static"];
step("tests of the affected projects", nxProgram, affected);
process.exit(failed === 0 ? 0 : 1);
