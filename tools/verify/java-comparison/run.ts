// npm run verify -- java-comparison: see README.md.
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { parseArgs } from "node:util";
import { createIdentities } from "./certificates";
import { compareCiphers } from "./ciphers";
import { required, startOracle } from "./oracle";
import { compareProperties } from "./properties";
import { compareRules } from "./rules";
import { compareStores } from "./stores";

const BOUNCY_CASTLE_VERSION = "1.87";

/** The path of the jar. If Maven cannot fetch it, the stores of Bouncy Castle are reported as skipped. */
function bouncyCastle(): string {
  const folder = join(__dirname, "../../support/apache-kafka/.work/bouncycastle");
  const jar = join(folder, `bcprov-jdk18on-${BOUNCY_CASTLE_VERSION}.jar`);
  const artifact = `-Dartifact=org.bouncycastle:bcprov-jdk18on:${BOUNCY_CASTLE_VERSION}`;
  if (!existsSync(jar)) spawnSync("mvn", ["-q", "-B", "dependency:copy", artifact, `-DoutputDirectory=${folder}`]);
  return jar;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { seed: { type: "string" }, count: { type: "string" }, brief: { type: "boolean" } },
  });
  const [seed, count] = [Number(values.seed ?? 1), Number(values.count ?? (values.brief ? 1_000 : 10_000))];
  const { classPath, prepareReference, referenceVersion } = await import("../../support/apache-kafka/reference.mjs");
  const missing = prepareReference(console.log);
  if (missing !== undefined) return console.log(`SKIPPED java-comparison: ${missing}`);

  const java = startOracle(classPath + delimiter + bouncyCastle());
  const folder = mkdtempSync(join(tmpdir(), "moldau-java-"));
  try {
    const javaVersion = Number((await required(java.request("version")))[0]);
    console.log(`Apache Kafka ${referenceVersion} on Java ${javaVersion}, seed ${seed}`);
    const identities = (await createIdentities()).slice(values.brief ? 1 : 0);
    const parts = [
      () => compareRules(java, { seed, count, javaVersion }),
      () => compareProperties(java, { seed, count }),
      () => compareStores(java, identities, folder),
      () => compareCiphers(java, identities, { seed, count: values.brief ? 5 : 25 }),
    ];
    for (const compare of parts) {
      const tally = await compare();
      console.log(tally.report());
      if (!tally.hasPassed) process.exitCode = 1;
    }
  } finally {
    java.close();
    rmSync(folder, { recursive: true });
  }
}

void main();
