// `npm run check`: types, lint, format and the tests beside the files that differ from a revision, in seconds.
//   node tools/build/workspace/check.mjs [--base REV]
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { ensureInstalled } from "./bootstrap.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "../../..");
const help = `Checks what you changed: types of everything; lint, format and neighbouring tests of the changed files.

  npm run check                    what is not committed yet
  npm run check -- --base main     everything since main

npm test runs all tests, npx nx affected -t test those of every room that the change reaches.`;

const { values } = parseArgs({ options: { base: { type: "string", default: "HEAD" }, help: { type: "boolean" } } });
if (values.help) {
  console.log(help);
  process.exit(0);
}
process.chdir(root);
ensureInstalled();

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
const folders = [...new Set(sources.map((file) => `${dirname(file)}/[^/]+$`))];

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
  step("format", "node_modules/prettier/bin/prettier.cjs", ["--check", "--log-level", "warn", ...sources]);
  step("tests beside the changed files", "node_modules/jest/bin/jest.js", [
    "--passWithNoTests",
    "--silent",
    ...folders,
  ]);
}
process.exit(failed === 0 ? 0 : 1);
