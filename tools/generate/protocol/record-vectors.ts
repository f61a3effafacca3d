// `npm run generate -- kafka-vectors`: records what Apache Kafka's serializer writes for the samples of every message version.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sample } from "../../../libs/wire/protocol/src/testing/sample";
import { PROTOCOL_FOLDER, schemaFiles, versionsOf } from "../../../libs/wire/protocol/src/testing/table";
import { prepareSerializers, type Serializer } from "../../support/apache-kafka/serializers";

interface Sample {
  readonly file: string;
  /** The start of its line, such as `DeleteGroupsRequest v3 full`. */
  readonly title: string;
  readonly name: string;
  readonly version: number;
  readonly value: object;
}

/** Fields that Kafka has renamed, by message. Its converters get both names, and ignore the one that they do not know. */
const RENAMED: Readonly<Record<string, readonly [ours: string, kafka: string]>> = {
  TxnOffsetCommitRequest: ["generationId", "generationIdOrMemberEpoch"],
};

function allSamples(): Sample[] {
  return schemaFiles
    .filter(({ name }) => name !== "moldau-log")
    .flatMap(({ name: file, messages }) =>
      messages.flatMap((message) =>
        versionsOf(message).flatMap((version) =>
          (["full", "sparse"] as const).map((variant) => {
            const { name } = message;
            const value: Record<string, unknown> = { ...sample(message, version, variant) };
            if (RENAMED[name]) value[RENAMED[name][1]] = value[RENAMED[name][0]];
            return { file, title: `${name} v${version} ${variant}`, name, version, value };
          }),
        ),
      ),
    );
}

/** Kafka's converters take bytes in Base64, and a 64-bit integer as a number with all its digits. */
function asKafkaJson(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // `value` is already the result of a buffer's `toJSON`.
  const original = this[key];
  if (Buffer.isBuffer(original)) return original.toString("base64");
  return typeof value === "bigint" ? JSON.rawJSON(String(value)) : value;
}

/** Returns the bytes of each sample in hexadecimal; undefined if the release lacks that version. */
function serialize({ javaArguments }: Serializer, samples: readonly Sample[]): (string | undefined)[] {
  const { stdout, status, error } = spawnSync("java", javaArguments, {
    input: JSON.stringify(samples, asKafkaJson),
    encoding: "utf8",
    stdio: ["pipe", "pipe", "inherit"],
    maxBuffer: Infinity,
  });
  if (status !== 0) throw new Error(`Kafka's serializer has failed: ${error?.message ?? "see the messages above"}`);
  return stdout.split("\n").map((line) => (line === "-" ? undefined : line));
}

/** Returns each sample's vector from the first of these releases that has its version. */
function record(samples: readonly Sample[], serializers: readonly Serializer[]) {
  const vectors = new Map<Sample, { release: string; hex: string }>();
  let missing = samples;
  for (const serializer of serializers) {
    const written = serialize(serializer, missing);
    for (const [i, each] of missing.entries())
      if (written[i] !== undefined) vectors.set(each, { release: serializer.release, hex: written[i] });
    missing = missing.filter((each) => !vectors.has(each));
  }
  if (missing.length === 0) return vectors;
  throw new Error(
    `Apache Kafka ${serializers.map(({ release }) => release).join(" and ")} lack ${missing.map(({ title }) => title).join(", ")}; ` +
      "raise the version in tools/support/apache-kafka/pom.xml",
  );
}

const samples = allSamples();
const vectors = record(samples, prepareSerializers());
let changed = 0;
for (const [file, ofFile] of Map.groupBy(samples, (each) => each.file)) {
  const path = join(PROTOCOL_FOLDER, "testdata", "kafka-clients", `${file}.txt`);
  const before = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  const lines = ofFile.map((each) => {
    const { release, hex } = vectors.get(each)!;
    // A line keeps its release while its bytes are the same, so that the diff after an upgrade of Kafka has only real changes.
    const same = before.find((line) => line.startsWith(`${each.title} `) && line.endsWith(` ${hex}`));
    if (same === undefined) changed++;
    return same ?? `${each.title} ${release} ${hex}`;
  });
  writeFileSync(path, `${lines.join("\n")}\n`);
}
console.log(`Apache Kafka wrote ${samples.length} vectors, of which ${changed} are new or changed.`);
