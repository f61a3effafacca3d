// All checks that need no tests: module boundaries, lint rules, formatting, derived files, gRPC contracts.
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { ensureInstalled } from "./install.mjs";
import { root, taggedWith } from "./packages.mjs";

await ensureInstalled();
const { require: requireSource } = await import("tsx/cjs/api");
const { lacksRelease, LAST_RELEASE } = requireSource("../../verify/releases/releases.ts", import.meta.url);
const bin = (name) => join(root, "node_modules/.bin", name);
const cores = taggedWith("pure");
const steps = [
  ["one version in all files", process.execPath, ["tools/build/package/copy-version.mjs", "--check"]],
  [
    "the manual in step with the source",
    process.execPath,
    ["--conditions=@moldau/source", "--import", "tsx", "tools/generate/manual/write.ts", "--check"],
  ],
  [
    "generated files in step with the gRPC contracts",
    process.execPath,
    ["--import", "tsx", "tools/generate/contracts/generate.ts", "--check"],
  ],
  ["cores compile without Node's types", process.execPath, ["tools/build/workspace/tsc.mjs", ...cores]],
  // This command also writes the project graph, which the module boundary rule reads from nx's cache.
  ["TypeScript references in step with the manifests", bin("nx"), ["sync:check"]],
  ["eslint and module boundaries", bin("eslint"), ["--max-warnings", "0", "libs", "apps", "tools"]],
  ["promises and exhaustive switches", bin("oxlint"), ["--type-aware", "libs", "apps", "tools"]],
  ["no unused file, export or dependency", bin("knip"), ["--no-progress", "--no-config-hints"]],
  ["no file imports itself through others", process.execPath, ["tools/build/workspace/import-circles.mjs"]],
  [
    "format",
    bin("oxfmt"),
    ["--check", "libs", "apps", "tools", "docs/examples", "eslint.config.mjs", "jest.config.cjs"],
  ],
  ["gRPC contracts: lint", bin("buf"), ["lint"], { cwd: join(root, "proto") }],
];
if (lacksRelease()) console.log(`SKIPPED gRPC contracts of the last release: ${lacksRelease()}`);
else {
  const input = execFileSync("git", ["archive", `${LAST_RELEASE}:proto`], { cwd: root });
  steps.push([
    `gRPC contracts: compatible with release ${LAST_RELEASE}`,
    bin("buf"),
    ["breaking", "proto", "--against=-#format=tar"],
    { input, stdio: ["pipe", "inherit", "inherit"] },
  ]);
}
let failed = 0;
for (const [what, command, args, options] of steps) {
  const startMs = performance.now();
  const run = spawnSync(command, args, {
    cwd: root,
    stdio: "inherit",
    env: { ...process.env, NX_DAEMON: "false" },
    ...options,
  });
  console.log(
    `${run.status === 0 ? "ok    " : "FAILED"} ${what} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`,
  );
  if (run.status !== 0) failed++;
}
process.exit(failed === 0 ? 0 : 1);
