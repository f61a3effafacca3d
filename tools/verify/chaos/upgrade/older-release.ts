// Builds the programs of an older commit from its own sources and with its own packages.
import { execFileSync } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bundleRoles, root } from "../cluster/bundle";
import { sh } from "../cluster/machine";
import { UsageError } from "../options";

/** Returns the directory with the bundled roles. @throws UsageError if this clone does not have the commit */
export async function buildOlderRelease(commit: string, directory: string): Promise<string> {
  const id = await sh("git", "-C", root, "rev-parse", "--verify", "--quiet", `${commit}^{commit}`).catch(() => {
    throw new UsageError(
      `--from ${commit}: this clone has no such commit; if it is a shallow one: git fetch --unshallow`,
    );
  });
  const source = join(directory, "older-release");
  mkdirSync(source, { recursive: true });
  const archive = join(directory, "older-release.tar");
  await sh("git", "-C", root, "archive", "--output", archive, id.trim());
  await sh("tar", "-xf", archive, "-C", source);
  const log = openSync(join(directory, "log", "older-release-npm.log"), "a");
  try {
    const ci = ["ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"];
    // The first release installs what its programs need as dependencies, later ones bundle it from the development dependencies.
    const { dependencies } = JSON.parse(readFileSync(join(source, "package.json"), "utf8")) as { dependencies: object };
    if ("@grpc/grpc-js" in dependencies) ci.push("--omit=dev");
    execFileSync("npm", ci, { cwd: source, stdio: ["ignore", log, log] });
  } catch (error) {
    throw new Error(`npm ci of ${commit} failed; see log/older-release-npm.log`, { cause: error });
  } finally {
    closeSync(log);
  }
  const programs = join(directory, "older-programs");
  await bundleRoles(source, programs);
  return programs;
}
