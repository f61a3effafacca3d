import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { entryOf, extractRelease } from "../../releases/releases";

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
  return bundle(directory, "main.ts", "model.cjs", {});
}

/** Puts the library of a release beside that program. */
export function bundleRelease(directory: string, commit: string): Promise<string> {
  return bundle(directory, "library.ts", "release.cjs", {
    "@moldau/streams": entryOf(extractRelease(commit, directory), "streams")!,
  });
}

async function bundle(directory: string, entry: string, name: string, alias: Record<string, string>): Promise<string> {
  const modules = join(directory, "node_modules");
  if (!existsSync(modules)) symlinkSync(join(root, "node_modules"), modules, "junction");
  const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { dependencies: object };
  const outfile = join(directory, name);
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
