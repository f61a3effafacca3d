// The released commits, and their sources as trees that build with this checkout's third-party packages.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

export const root = resolve(__dirname, "../../..");

/** Oldest first, from 0.1 on. */
export const releases: readonly string[] = ["211cb3f", "43dd64d", "2e6674d7", "293a588c", "a71ac45a", "be2f55d8"];

/** The sources of a release, or of this checkout. */
export interface Tree {
  readonly directory: string;
  /** The directory of each workspace package, by name: `@moldau/client`. */
  readonly packages: ReadonlyMap<string, string>;
}

export function hasCommit(commit: string): boolean {
  return spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).status === 0;
}

export function checkoutTree(): Tree {
  return { directory: root, packages: packagesOf(root, git("ls-files", "--cached", "--others", "--exclude-standard")) };
}

/** Extracts a release into `parent` and builds its programs. */
export function releaseTree(commit: string, parent: string): Tree {
  const { directory, packages } = extractRelease(commit, parent);
  const script = git("ls-tree", "-r", "--name-only", commit, "tools").match(/^.*\/bootstrap\.mjs$/m)![0];
  const build = `import("./${script}").then((bootstrap) => bootstrap.ensureBuilt())`;
  // Releases up to 0.5 export the build, and later ones have a command for it.
  const isExported = readFileSync(join(directory, script), "utf8").includes("export function ensureBuilt");
  execFileSync(process.execPath, isExported ? ["--eval", build] : [script, "bundle"], {
    cwd: directory,
    stdio: "inherit",
  });
  return { directory, packages };
}

/** Extracts the sources of a release into `parent`. */
export function extractRelease(commit: string, parent: string): Tree {
  const directory = join(parent, commit);
  mkdirSync(join(directory, "node_modules/@moldau"), { recursive: true });
  git("archive", "--output", `${directory}.tar`, commit);
  execFileSync("tar", ["-xf", `${directory}.tar`, "-C", directory]);
  const packages = packagesOf(directory, git("ls-tree", "-r", "--name-only", commit));
  // Node finds the release's own packages first, and all others one level above.
  for (const [name, path] of packages) symlinkSync(path, join(directory, "node_modules", name), "junction");
  // One file of this package is imported by its path.
  symlinkSync(join(root, "node_modules/@bokuweb"), join(directory, "node_modules/@bokuweb"), "junction");
  // Without this stamp, the release's scripts would install its packages.
  const lockHash = createHash("sha256").update(readFileSync(join(directory, "package-lock.json")));
  writeFileSync(join(directory, "node_modules/.moldau-installed"), lockHash.digest("hex"));
  const shared = join(parent, "node_modules");
  if (!existsSync(shared)) symlinkSync(join(root, "node_modules"), shared, "junction");
  return { directory, packages };
}

/** The source file that a package exports; undefined if the tree has no such package. */
export function entryOf(tree: Tree, name: string): string | undefined {
  const directory = tree.packages.get(`@moldau/${name}`);
  return directory && join(directory, "src/index.ts");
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

function git(...args: string[]): string {
  return execFileSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 64 * 1024 * 1024 });
}
