import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fetchJars } from "../../support/apache-kafka/maven.mjs";

const sources = join(__dirname, "java");
const pom = join(sources, "pom.xml");

export const javaVersion = /test-utils<\/artifactId><version>([^<]+)/.exec(readFileSync(pom, "utf8"))![1]!;

export interface JavaPrograms {
  /** The arguments of `java` before the name of the class. */
  readonly options: readonly string[];
  /** A directory for results of exactly these sources. */
  readonly work: string;
}

/** Fetches Kafka Streams and compiles the programs if necessary. Returns the reason if the JDK, Maven or the download is missing. */
export function prepareJava(): JavaPrograms | string {
  const jars = join(__dirname, ".work", javaVersion, "lib");
  const files = readdirSync(sources)
    .filter((name) => name.endsWith(".java"))
    .map((name) => join(sources, name));
  const hash = files.reduce((sum, file) => sum.update(readFileSync(file)), createHash("sha256"));
  const work = join(jars, "..", hash.digest("hex").slice(0, 12));
  if (!succeeds("javac", ["-version"])) return "no JDK";
  const failed = fetchJars(pom, jars);
  if (failed) return failed;
  if (!existsSync(work)) {
    rmSync(`${work}.part`, { recursive: true, force: true });
    const options = [
      "-J-XX:TieredStopAtLevel=1",
      "-nowarn",
      "-proc:none",
      "-cp",
      join(jars, "*"),
      "-d",
      `${work}.part`,
    ];
    execFileSync("javac", [...options, ...files], { stdio: ["ignore", "ignore", "pipe"] });
    renameSync(`${work}.part`, work);
  }
  const classPath = [join(jars, "*"), work].join(delimiter);
  return { options: ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath], work };
}

function succeeds(command: string, args: readonly string[]): boolean {
  try {
    execFileSync(command, args, { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}
