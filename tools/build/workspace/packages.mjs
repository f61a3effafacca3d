// The libraries and apps of the workspace, for the scripts that must run without nx.
import { globSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

export const root = join(import.meta.dirname, "../../..");

const manifestOf = (folder) => JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));

/** @returns {{ path: string, name: string, tags: string[], dependencies: string[] }[]} */
export function readPackages() {
  const patterns = manifestOf(".").workspaces.filter((pattern) => !pattern.startsWith("tools/"));
  const files = globSync(
    patterns.map((pattern) => `${pattern}/package.json`),
    { cwd: root },
  );
  return files.sort().map((file) => {
    const path = posix.dirname(file.replaceAll("\\", "/"));
    const { name, nx, dependencies = {} } = manifestOf(path);
    return { path, name, tags: nx?.tags ?? [], dependencies: Object.keys(dependencies) };
  });
}

/** The folders of the packages that have this tag. */
export function taggedWith(tag) {
  return readPackages()
    .filter(({ tags }) => tags.includes(tag))
    .map(({ path }) => path);
}
