// Builds the package if a source is newer. npm runs it before it packs the repository, and after it installed the repository's own
// packages: that is how an installation from a git URL gets the bundles.
import { spawnSync } from "node:child_process";
import { existsSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { ensureInstalled, newestSource, root } from "../workspace/bootstrap.mjs";

const event = process.env.npm_lifecycle_event;
// `npx moldau` in a checkout links the repository like a package, but runs the checkout's own bundles.
if (event === "prepare" && process.env.npm_command === "exec") process.exit(0);
if (!existsSync(join(root, "node_modules/esbuild"))) {
  // `npm install --omit=dev`: such an installation is not for building.
  if (event === "prepare") process.exit(0);
  ensureInstalled();
}
const stamp = join(root, "dist/.built");
const newest = Math.max(
  statSync(join(root, "package-lock.json")).mtimeMs,
  ...["apps", "libs", "tools/build/package"].map((folder) => newestSource(join(root, folder))),
);
if (!existsSync(stamp) || statSync(stamp).mtimeMs < newest) {
  const build = join(dirname(fileURLToPath(import.meta.url)), "build.ts");
  const { status } = spawnSync(process.execPath, ["--import", "tsx", build], { cwd: root, stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
  writeFileSync(stamp, "");
}
