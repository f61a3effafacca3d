import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import type { Tree } from "./releases";

/** Bundles `source`, whose imports resolve in `tree` as they do in its `apps/cli/src`. The caller removes the returned file. */
export function bundle(tree: Tree, source: string): string {
  // The command line reads its version from the package.json above its bundle.
  const outfile = join(tree.directory, "apps/cli/dist", `${randomUUID()}.cjs`);
  mkdirSync(dirname(outfile), { recursive: true });
  buildSync({
    stdin: { contents: source, resolveDir: join(tree.directory, "apps/cli/src") },
    outfile,
    bundle: true,
    platform: "node",
    format: "cjs",
    packages: "external",
    alias: Object.fromEntries([...tree.packages].map(([name, directory]) => [name, join(directory, "src/index.ts")])),
    logLevel: "error",
  });
  return outfile;
}

/** Loads the exports of such a bundle. */
export function load<T>(tree: Tree, source: string): T {
  const outfile = bundle(tree, source);
  try {
    return createRequire(outfile)(outfile) as T;
  } finally {
    rmSync(outfile);
  }
}

const loadedTools = new Map<string, unknown>();

/** Loads the exports of a tree's own test code. `files` are relative to its `tools/verify`, and have no extension. */
export function loadTools<T>(tree: Tree, files: readonly string[]): T {
  const paths = files.map((file) => JSON.stringify(join(tree.directory, "tools/verify", file)));
  const source = paths.map((path) => `export * from ${path};`).join("\n");
  if (!loadedTools.has(source)) loadedTools.set(source, load(tree, source));
  return loadedTools.get(source) as T;
}
