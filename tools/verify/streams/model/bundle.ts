import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { build, type Plugin } from "esbuild";
import { entryOf, releaseTree } from "../../releases/releases";

const root = join(__dirname, "../../../..");

/** Makes the state store open its directories in memory. */
export const directoriesInMemory: Plugin = {
  name: "state directories in memory",
  setup(build) {
    build.onResolve({ filter: /^\.\/directory\/state-directory$/ }, () => ({
      path: join(__dirname, "memory-directory.ts"),
    }));
    build.onResolve({ filter: /^\.\/write-policy$/ }, () => ({ path: join(__dirname, "write-policy.ts") }));
  },
};

/** Returns the path of the model test's program. */
export function bundleModel(directory: string): Promise<string> {
  return bundle("main.ts", { outfile: join(directory, "model.cjs"), tree: root, alias: {} });
}

/** Puts the library of the last release below that program. */
export function bundleRelease(directory: string): Promise<string> {
  const release = releaseTree();
  return bundle("library.ts", {
    outfile: join(directory, "release/library.cjs"),
    tree: release.directory,
    alias: { "@moldau/streams": entryOf(release, "streams") },
  });
}

/** The bundle loads its native packages from `tree`. */
async function bundle(
  entry: string,
  { outfile, tree, alias }: { outfile: string; tree: string; alias: Record<string, string> },
): Promise<string> {
  mkdirSync(dirname(outfile), { recursive: true });
  const modules = join(dirname(outfile), "node_modules");
  if (!existsSync(modules)) symlinkSync(join(tree, "node_modules"), modules, "junction");
  const { dependencies } = JSON.parse(readFileSync(join(tree, "package.json"), "utf8")) as { dependencies: object };
  await build({
    entryPoints: [join(__dirname, entry)],
    alias,
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    conditions: ["@moldau/source"],
    external: Object.keys(dependencies),
    plugins: [directoriesInMemory],
  });
  return outfile;
}
