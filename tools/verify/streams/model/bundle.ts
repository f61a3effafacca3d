import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";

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
export async function bundleModel(directory: string): Promise<string> {
  const modules = join(directory, "node_modules");
  if (!existsSync(modules)) symlinkSync(join(root, "node_modules"), modules, "junction");
  const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { dependencies: object };
  const outfile = join(directory, "model.cjs");
  await build({
    entryPoints: [join(__dirname, "main.ts")],
    outfile,
    bundle: true,
    platform: "node",
    target: "node20",
    conditions: ["@moldau/source"],
    external: Object.keys(dependencies),
    plugins: [directoriesInMemory],
  });
  return outfile;
}
