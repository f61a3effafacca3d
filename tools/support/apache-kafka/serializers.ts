import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fetchJars } from "./maven.mjs";

/** `MessageVectors.java` with the jars of one release of Apache Kafka. */
export interface Serializer {
  readonly release: string;
  readonly javaArguments: readonly string[];
}

/** Fetches the jars if necessary. Returns the current release, and then one with the versions that Kafka has removed. */
export function prepareSerializers(): Serializer[] {
  const current = fetchRelease("pom.xml");
  const former = fetchRelease("former-clients.xml");
  const program = join(__dirname, "MessageVectors.java");
  return [
    { release: current.release, javaArguments: ["-cp", current.jars, program] },
    // The converters of kafka-clients need Jackson, which only the broker's jars include.
    { release: former.release, javaArguments: ["-cp", `${former.jars}:${current.jars}`, program] },
  ];
}

function fetchRelease(pomName: string): { release: string; jars: string } {
  const pom = join(__dirname, pomName);
  const release = /<artifactId>kafka[^<]*<\/artifactId><version>([^<]+)/.exec(readFileSync(pom, "utf8"))![1]!;
  const directory = join(__dirname, ".work", release, "lib");
  const problem = fetchJars(pom, directory);
  if (problem !== undefined) throw new Error(`cannot fetch Apache Kafka ${release}: ${problem}`);
  return { release, jars: join(directory, "*") };
}
