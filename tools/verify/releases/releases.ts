// The last release, built with the packages of its own lock file. Every tool that needs another commit gets it here.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { DatabaseSync } from "node:sqlite";

export const root = resolve(__dirname, "../../..");

/** The commit of release 0.7, from which a rolling upgrade is supported. */
export const LAST_RELEASE = "0d41b4431";

/** Outside the clone, so that Node never finds one of this checkout's packages for a release. */
const CACHE = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "moldau-ci/releases");
const BUILD_MS_MAX = 30 * 60_000;

/** The sources of a release, or of this checkout. */
export interface Tree {
  readonly directory: string;
  /** The directory of each workspace package, by name: `@moldau/client`. */
  readonly packages: ReadonlyMap<string, string>;
}

export function hasCommit(commit: string): boolean {
  return spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).status === 0;
}

/** Why a check that needs the last release is skipped, or false if it can run. */
export function lacksRelease(): string | false {
  return !hasCommit(LAST_RELEASE) && `this clone lacks commit ${LAST_RELEASE}; run git fetch --unshallow`;
}

export function checkoutTree(): Tree {
  return { directory: root, packages: packagesOf(root, git("ls-files", "--cached", "--others", "--exclude-standard")) };
}

/**
 * The last release or a later commit, installed and built. The first call downloads its packages. All clones on this machine share
 * the tree, so callers must not change its files. It has the test tools too, because its `moldau query` would install them.
 */
export function releaseTree(commit = LAST_RELEASE): Tree {
  const directory = cached(commit, "tree", (scratch) => {
    const [archive, tree] = [join(scratch, "sources.tar"), join(scratch, "tree")];
    git("archive", "--prefix=tree/", "--output", archive, commit);
    run(scratch, "tar", ["-xf", archive]);
    run(tree, process.execPath, ["tools/build/workspace/bootstrap.mjs", "bundle"]);
    return tree;
  });
  return { directory, packages: packagesOf(directory, git("ls-tree", "-r", "--name-only", commit)) };
}

/** The path of the last release's npm package. */
export function releaseTarball(): string {
  return cached(LAST_RELEASE, "moldau.tgz", (scratch) => {
    run(releaseTree().directory, "npm", ["pack", "--loglevel=error", "--pack-destination", scratch]);
    return join(scratch, readdirSync(scratch)[0]!);
  });
}

/** The source file that a package exports. */
export function entryOf(tree: Tree, name: string): string {
  return join(tree.packages.get(`@moldau/${name}`)!, "src/index.ts");
}

/** `build` receives an empty directory, and returns the file or directory in it to keep. A rename publishes it whole. */
function cached(commit: string, name: string, build: (scratch: string) => string): string {
  const folder = join(CACHE, git("rev-parse", "--verify", `${commit}^{commit}`).trim());
  const result = join(folder, name);
  if (existsSync(result)) return result;
  mkdirSync(folder, { recursive: true });
  // Steps of CI ask at the same time. Unlike a lock file, SQLite's lock ends with a process that is killed.
  const lock = new DatabaseSync(`${result}.lock`, { timeout: BUILD_MS_MAX });
  const scratch = mkdtempSync(join(folder, "building-"));
  try {
    lock.exec("BEGIN EXCLUSIVE");
    if (existsSync(result)) return result;
    console.error(`Building ${commit} in ${result}`);
    renameSync(build(scratch), result);
    return result;
  } finally {
    lock.close();
    rmSync(scratch, { recursive: true, force: true });
  }
}

function packagesOf(directory: string, files: string): Map<string, string> {
  const manifests = files.split("\n").filter((file) => /^(libs|apps)\/([^/]+\/){1,2}package\.json$/.test(file));
  return new Map(
    manifests.map((file) => {
      const { name } = JSON.parse(readFileSync(join(directory, file), "utf8")) as { name: string };
      return [name, join(directory, dirname(file))];
    }),
  );
}

/** The standard output belongs to the calling tool, which may print its results there. */
function run(cwd: string, program: string, args: readonly string[]): void {
  execFileSync(program, args, { cwd, stdio: ["ignore", 2, 2] });
}

function git(...args: string[]): string {
  return execFileSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 64 * 1024 * 1024 });
}
