import { execSync, spawnSync } from "node:child_process";
import { needsVersion1 } from "./installed-copies";
import { type PackageManager, packageManagerOf, projectManifest, writeOverride } from "./override";
import { writeTarball } from "./tarball";

/** In CI, pnpm and Yarn would otherwise reject the change of their lock file. */
const INSTALL = { npm: "npm install", pnpm: "pnpm install --no-frozen-lockfile", yarn: "yarn install" };
const VARIABLES = { YARN_ENABLE_IMMUTABLE_INSTALLS: "false" };

/** Writes the package and its override into a project, and runs the package manager. */
export async function install(
  folder: string,
  chosen: PackageManager | undefined,
  report: (line: string) => Promise<unknown>,
): Promise<void> {
  const before = projectManifest(folder);
  const name = chosen ?? packageManagerOf(folder);
  // Windows finds package managers only through a shell.
  const version = spawnSync(`${name} --version`, { cwd: folder, shell: true, encoding: "utf8" });
  if (version.status !== 0) throw new Error(`${name} cannot be started; install it, or use --package-manager`);
  const tarball = writeTarball(folder);
  const changed = writeOverride(folder, tarball, { name, major: parseInt(version.stdout) });
  await report(`wrote ${[tarball, ...changed].join(", ")}; commit them together with the lock file`);
  if (needsVersion1(before)) {
    await report(
      "warning: the project used kafkajs 1; its keys move unless it sets createPartitioner: Partitioners.LegacyPartitioner",
    );
  }
  execSync(INSTALL[name], { cwd: folder, stdio: ["inherit", 2, 2], env: { ...process.env, ...VARIABLES } });
}
