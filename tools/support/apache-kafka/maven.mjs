import { spawnSync } from "node:child_process";
import { existsSync, renameSync, rmSync } from "node:fs";

/** Fetches the dependencies of a POM into a directory, unless it exists. Returns the reason if that fails. */
export function fetchJars(pom, directory) {
  if (existsSync(directory)) return undefined;
  const partial = `${directory}.part-${process.pid}`;
  const goal = ["dependency:copy-dependencies", "-DincludeScope=runtime", `-DoutputDirectory=${partial}`];
  const env = { MAVEN_OPTS: "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", ...process.env };
  const { status, error, stdout } = spawnSync("mvn", ["-q", "-B", "-f", pom, ...goal], { encoding: "utf8", env });
  // Another process may have fetched the same jars in the meantime.
  if (status === 0 && !existsSync(directory)) renameSync(partial, directory);
  rmSync(partial, { recursive: true, force: true });
  if (status === 0) return undefined;
  return error ? "no Maven" : `Maven Central cannot be reached: ${stdout.trim().split("\n")[0]}`;
}
