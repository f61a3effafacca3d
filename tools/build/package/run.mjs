// Builds the package if a source is newer. npm runs it before it packs the repository, and after it installed the
// repository's own packages: that is how an installation from a git URL gets the bundles.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { newestSource } from "../workspace/bootstrap.mjs";
import { ensureInstalled } from "../workspace/install.mjs";
import { root, taggedWith } from "../workspace/packages.mjs";

const { npm_lifecycle_event: event, npm_command: command } = process.env;
const stamp = join(root, "dist/.built");

function newestInputMs() {
  return Math.max(
    statSync(join(root, "package-lock.json")).mtimeMs,
    ...["apps", "libs", "tools/build/package"].map((folder) => newestSource(join(root, folder))),
  );
}

const isOlder = (file, thanMs) => !existsSync(file) || statSync(file).mtimeMs < thanMs;

/** Returns the exit status, as the functions below do. */
function runBuild(file, ...args) {
  const command = ["--import", "tsx", join(root, "tools/build/package", file), ...args];
  return spawnSync(process.execPath, command, { cwd: root, stdio: "inherit" }).status ?? 1;
}

function buildIfStale() {
  if (!isOlder(stamp, newestInputMs())) return 0;
  const status = runBuild("build.ts");
  if (status === 0) writeFileSync(stamp, "");
  return status;
}

/** The roles' folders are not in the package. `npm pack` builds them too, so that one command prepares all images. */
function buildStaleRoles() {
  const newestMs = newestInputMs();
  const stale = taggedWith("program:role")
    .map((folder) => basename(folder))
    .filter((role) => isOlder(join(root, "deploy/image/roles", role, "package.json"), newestMs));
  return stale.length === 0 ? 0 : runBuild("role.ts", ...stale);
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
    return buildIfStale() || (event === "prepack" ? buildStaleRoles() : 0);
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
