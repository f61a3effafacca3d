// Bundles the programs into the run's directory, so that edits of the sources do not affect a run in progress.
import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";

export const root = join(__dirname, "../../../..");
export const roles = ["controller", "broker", "coordinator", "gateway"] as const;

/** Bundles the roles with `plugins`, which may plant a bug, and the clients without them. */
export async function bundlePrograms(directory: string, plugins: readonly Plugin[]): Promise<void> {
  await bundleRoles(root, directory, plugins);
  const bundle = bundler(root, directory);
  await bundle(join(__dirname, "../workers/main.ts"), "client", []);
  await bundle(join(__dirname, "../hostile/main.ts"), "hostile", []);
  await bundle(join(__dirname, "../scaling/light-clients.ts"), "light-clients", []);
  await bundle(join(__dirname, "../day/day-client.ts"), "day-client", []);
}

/** Bundles the roles of the checkout `source`, which has its packages installed. */
export async function bundleRoles(source: string, directory: string, plugins: readonly Plugin[] = []): Promise<void> {
  const bundle = bundler(source, directory);
  for (const role of roles) await bundle(join(source, "apps", role, "src/main.ts"), role, plugins);
}

export async function bundleSumsApplication(directory: string): Promise<void> {
  await bundler(root, directory)(join(__dirname, "../streams/sums-application.ts"), "sums-application", []);
}

function bundler(source: string, directory: string) {
  mkdirSync(directory, { recursive: true });
  // Third-party packages are not bundled; the programs find them through this link.
  const link = join(directory, "node_modules");
  if (!existsSync(link)) symlinkSync(join(source, "node_modules"), link);
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(source, "package.json"), "utf8")) as {
    dependencies: Record<string, string>;
    devDependencies: Record<string, string>;
  };
  return (entry: string, name: string, plugins: readonly Plugin[]) =>
    build({
      absWorkingDir: source,
      entryPoints: [entry],
      outfile: join(directory, `${name}.cjs`),
      bundle: true,
      platform: "node",
      target: "node20",
      format: "cjs",
      conditions: ["@moldau/source"],
      external: Object.keys({ ...dependencies, ...devDependencies }),
      sourcemap: "linked",
      logLevel: "silent",
      plugins: [...plugins],
    });
}
