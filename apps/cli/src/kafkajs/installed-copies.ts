// Moldau has a drop-in replacement for the npm package kafkajs. This finds all copies of kafkajs, original or replaced, that a
// project's code can load, in the layouts of npm, pnpm and Yarn.
import { existsSync, opendirSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { type Manifest, readManifest } from "./manifest";

export interface InstalledCopies {
  /** `moldau` is the release that has packed a replacement, and null for another kafkajs. */
  readonly copies: { path: string; version: string; moldau: string | null }[];
  /** The packages that accept no kafkajs after version 1, whose default partitioner differs. */
  readonly dependentsOfVersion1: string[];
}

/** How far below the project's root the packages of a workspace are looked for. */
const WORKSPACE_DEPTH = 4;
const UNREADABLE = ["ENOENT", "ENOTDIR", "EACCES", "EPERM", "ELOOP"];

export function findCopies(project: string): InstalledCopies {
  const root = realpathSync(project);
  const found: InstalledCopies = { copies: copiesWithoutFolders(root), dependentsOfVersion1: [] };
  const seen = new Set<string>();
  /** Marks a path as seen, and returns whether this is its first visit. */
  function markSeen(path: string): boolean {
    if (seen.has(path)) return false;
    seen.add(path);
    return true;
  }

  function visitModules(modules: string): void {
    if (!markSeen(modules)) return;
    for (const folder of foldersIn(modules)) {
      for (const each of basename(folder).startsWith("@") ? foldersIn(folder) : [folder]) visit(realpathSync(each));
    }
  }

  function visit(folder: string): void {
    if (!markSeen(folder)) return;
    const manifest = readManifest(folder);
    if (!manifest) return;
    if (manifest.name === "kafkajs") {
      const moldau = manifest.moldau ?? null;
      found.copies.push({ path: relative(root, folder), version: manifest.version ?? "", moldau });
    }
    if (needsVersion1(manifest)) found.dependentsOfVersion1.push(manifest.name ?? folder);
    visitModules(join(folder, "node_modules"));
    // pnpm links the dependencies beside a package. Its other folders may be left over, and are not visited.
    const beside = /^.*[\\/]\.pnpm[\\/][^\\/]+[\\/]node_modules/.exec(dirname(folder));
    if (beside) visitModules(beside[0]);
  }

  function visitSources(folder: string, depth: number): void {
    // pnpm does not link the packages of a workspace into the root's node_modules.
    if (existsSync(join(folder, "node_modules"))) visit(realpathSync(folder));
    visitModules(join(folder, "node_modules"));
    if (depth === WORKSPACE_DEPTH) return;
    for (const each of foldersIn(folder)) if (basename(each) !== "node_modules") visitSources(each, depth + 1);
  }

  visitSources(root, 0);
  return found;
}

function foldersIn(folder: string): string[] {
  const paths = (isReadableFolder(folder) ? readdirSync(folder) : [])
    .filter((name) => !name.startsWith("."))
    .map((name) => join(folder, name));
  return paths.filter(isReadableFolder);
}

/**
 * Whether a folder can be listed. A project may contain broken links, or another user's folder, such as a container's
 * volume. No code is loaded from these.
 */
function isReadableFolder(path: string): boolean {
  try {
    opendirSync(path).closeSync();
    return true;
  } catch (error) {
    if (UNREADABLE.includes((error as NodeJS.ErrnoException).code!)) return false;
    throw error;
  }
}

/** Whether each alternative of the package's range for kafkajs is below version 2, such as ^1.15.0 or >=1 <2. */
export function needsVersion1({ dependencies, optionalDependencies, peerDependencies }: Manifest): boolean {
  const range = dependencies?.kafkajs ?? optionalDependencies?.kafkajs ?? peerDependencies?.kafkajs;
  return (
    typeof range === "string" &&
    range.split("||").every((part) => /^\s*([~^=v]?[01]\b|.*<\s*2(\.0){0,2}\s*$)/.test(part))
  );
}

/** With Plug'n'Play, Yarn writes no node_modules, so its lock file is read. */
function copiesWithoutFolders(root: string): InstalledCopies["copies"] {
  if (!existsSync(join(root, ".pnp.cjs"))) return [];
  const resolutions = readFileSync(join(root, "yarn.lock"), "utf8").matchAll(/^ +resolution: "kafkajs@([^"#]*)/gm);
  return Array.from(resolutions, ([, version]) => ({
    path: "yarn.lock",
    version: version!,
    moldau: /moldau-kafkajs-([\d.]*\d)/.exec(version!)?.[1] ?? null,
  }));
}
