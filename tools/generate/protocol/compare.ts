// `npm run verify -- protocol`: compares the schema with the messages of the newest Apache Kafka release, which its kafka-clients jar carries.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import ts from "typescript";
import { compareMessage, type KafkaMessage } from "./compare-fields";
import { parseVersions, readSchemas } from "../../../libs/wire/protocol/src/testing/schema";

/** Kafka's messages that the schema leaves out, with the reason. */
const leftOut: readonly [RegExp, string][] = [
  [/^AbortedTxn$/, "the format of .txnindex files, in segment-store"],
  [/^(Request|Response)Header$/, "written by hand in headers.ts: which version it has depends on its first two fields"],
  [
    /^(AllocateProducerIds|AlterPartition|AssignReplicasToDirs|BeginQuorumEpoch|BrokerHeartbeat|BrokerRegistration|ControlledShutdown|ControllerRegistration|EndQuorumEpoch|Envelope|FetchSnapshot|LeaderAndIsr|StopReplica|UpdateMetadata|UpdateRaftVoter|Vote|DefaultPrincipalData)(Request|Response)?$/,
    "between Kafka's brokers and controllers; Moldau's roles use gRPC",
  ],
];

/** Differences within versions that both have, with the reason. */
const explained: readonly [RegExp, string][] = [
  [/^TxnOffsetCommitRequest\.generationId/, "Kafka renamed it with version 6"],
];

const fetchJar = ["-q", "-B", "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy"];

function run(command: string, args: string[], cwd: string): void {
  execFileSync(command, args, { cwd, stdio: ["ignore", "ignore", "inherit"] });
}

/** Messages of the newest release, and its version. */
function newestRelease(folder: string): { version: string; messages: KafkaMessage[] } {
  run("mvn", [...fetchJar, "-Dartifact=org.apache.kafka:kafka-clients:RELEASE", `-DoutputDirectory=${folder}`], folder);
  const jar = readdirSync(folder).find((name) => name.endsWith(".jar"))!;
  run("jar", ["xf", jar, "common/message"], folder);
  const messages = readdirSync(join(folder, "common/message"))
    .filter((name) => name.endsWith(".json"))
    .map((name) => {
      // JSON with comments.
      const text = readFileSync(join(folder, "common/message", name), "utf8");
      return ts.parseConfigFileTextToJson(name, text).config as KafkaMessage;
    });
  return { version: jar.replace(/^kafka-clients-|\.jar$/g, ""), messages };
}

function main(): number {
  try {
    execFileSync("mvn", ["-v"], { stdio: "ignore" });
    execFileSync("jar", ["--version"], { stdio: "ignore" });
  } catch {
    console.log("SKIPPED: no JDK with Maven");
    return 0;
  }
  const folder = mkdtempSync(join(tmpdir(), "moldau-kafka-messages-"));
  try {
    const { version, messages } = newestRelease(folder);
    const ours = new Map(
      readSchemas(join(__dirname, "../../../libs/wire/protocol/schema"))
        .flatMap((file) => file.messages)
        .map((each) => [each.name, each]),
    );
    const isIn = (list: readonly [RegExp, string][], text: string): boolean =>
      list.some(([pattern]) => pattern.test(text));
    const newer: string[] = [];
    const differences: string[] = [];
    for (const kafka of messages) {
      const message = ours.get(kafka.name);
      if (message === undefined) {
        if (!isIn(leftOut, kafka.name)) newer.push(kafka.name);
        continue;
      }
      const latest = parseVersions(kafka.validVersions).to;
      if (latest > message.versions.to) newer.push(`${kafka.name} ${latest}`);
      differences.push(...compareMessage(message, kafka).filter((difference) => !isIn(explained, difference)));
    }
    for (const difference of differences) console.log(difference);
    if (newer.length > 0) console.log(`only in Kafka: ${newer.join(", ")}`);
    console.log(`Apache Kafka ${version}: ${messages.length} messages compared, ${differences.length} differences`);
    return differences.length === 0 ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

process.exit(main());
