// Bundles the programs into the run's directory, so that edits of the sources do not affect a run in progress.
import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";

export const root = join(__dirname, "../../../..");
export const roles = ["controller", "broker", "coordinator", "gateway"] as const;

/** Bundles the roles with `plugins`, which may plant a bug, and the clients without them. */
export async function bundlePrograms(directory: string, plugins: readonly Plugin[]): Promise<void> {
  const entries = roles.map((role) => [role, join(root, "apps", role, "src/main.ts")] as const);
  await bundle(directory, Object.fromEntries(entries), plugins);
  await bundle(directory, {
    client: join(__dirname, "../workers/main.ts"),
    hostile: join(__dirname, "../hostile/main.ts"),
    "light-clients": join(__dirname, "../scaling/light-clients.ts"),
    "day-client": join(__dirname, "../day/day-client.ts"),
  });
}

export async function bundleSumsApplication(directory: string): Promise<void> {
  await bundle(directory, { "sums-application": join(__dirname, "../streams/sums-application.ts") });
}

/** Writes a program for each name of `entryPoints`. The programs of one call share the parsing of their sources. */
async function bundle(
  directory: string,
  entryPoints: Record<string, string>,
  plugins: readonly Plugin[] = [],
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  // Third-party packages are not bundled; the programs find them through this link.
  const link = join(directory, "node_modules");
  if (!existsSync(link)) symlinkSync(join(root, "node_modules"), link);
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    dependencies: Record<string, string>;
    devDependencies: Record<string, string>;
  };
  await build({
    absWorkingDir: root,
    entryPoints,
    outdir: directory,
    outExtension: { ".js": ".cjs" },
    bundle: true,
    platform: "node",
    target: "node26",
    format: "cjs",
    conditions: ["@moldau/source"],
    external: Object.keys({ ...dependencies, ...devDependencies }),
    sourcemap: "linked",
    logLevel: "silent",
    plugins: [...plugins],
  });
}
