// Builds the package if a source is newer. npm runs it before it packs the repository, and after it installed the
// repository's own packages: that is how an installation from a git URL gets the bundles.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { newestSource } from "../workspace/bootstrap.mjs";
import { ensureInstalled } from "../workspace/install.mjs";
import { root } from "../workspace/packages.mjs";

const { npm_lifecycle_event: event, npm_command: command } = process.env;
const stamp = join(root, "dist/.built");

/** Returns the exit status. */
function buildIfStale() {
  const newest = Math.max(
    statSync(join(root, "package-lock.json")).mtimeMs,
    ...["apps", "libs", "tools/build/package"].map((folder) => newestSource(join(root, folder))),
  );
  if (existsSync(stamp) && statSync(stamp).mtimeMs >= newest) return 0;
  const args = ["--import", "tsx", join(root, "tools/build/package/build.ts")];
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (status === 0) writeFileSync(stamp, "");
  return status ?? 1;
}

/**
 * Bun copies the sources of a git dependency into the user's project, and runs `prepare` there without the development
 * dependencies. npm builds the package in a temporary copy, so that no build tool stays in the project.
 */
function buildInCopy() {
  const copy = mkdtempSync(join(tmpdir(), "moldau-build-"));
  try {
    cpSync(root, copy, { recursive: true, filter: (path) => basename(path) !== "node_modules" });
    const args = ["install", "--no-save", "--include=dev", "--include=optional", "--ignore-scripts=false"];
    const { status } = spawnSync("npm", args, { cwd: copy, stdio: "inherit", shell: process.platform === "win32" });
    if (status !== 0) {
      console.error(
        "Moldau could not be built from git, which needs Node and npm on the PATH. " +
          'Install them, or install the tarball that "npm pack" creates in a checkout.',
      );
      return 1;
    }
    cpSync(join(copy, "dist"), join(root, "dist"), { recursive: true });
    return 0;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

async function main() {
  const hasBuildTools = existsSync(join(root, "node_modules/typescript"));
  if (event !== "prepare") {
    if (!hasBuildTools) await ensureInstalled();
    return buildIfStale();
  }
  // `npx moldau` in a checkout links the repository like a package, but runs the checkout's own bundles.
  if (command === "exec") return 0;
  if (!hasBuildTools && basename(dirname(root)) === "node_modules") return buildInCopy();
  // `npm install --omit=dev`: such an installation is not for building.
  if (!hasBuildTools) return 0;
  // No package manager uses `npm ci` for a git dependency, so this is a developer's clone.
  if (command === "ci") await ensureInstalled({ keepInstalled: true });
  return buildIfStale();
}

process.exitCode = await main();
