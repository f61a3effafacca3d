// Describes the contents of topics and groups as JSON.
import { isUtf8 } from "node:buffer";
import { hash } from "node:crypto";
import type { Admin, ConfigResourceName, IncomingRecord } from "@moldau/client";

/** Kafka's sources of values that were set on a topic, on all brokers, or on a group. */
const DYNAMIC_SOURCES = [1, 3, 8];

export function textOf(bytes: Uint8Array | null): string | null {
  if (bytes === null) return null;
  if (bytes.length > 300) return `${bytes.length} bytes, SHA-256 ${hash("sha256", bytes)}`;
  const isText = isUtf8(bytes) && bytes.every((byte) => byte >= 0x20);
  return isText ? Buffer.from(bytes).toString() : `0x${Buffer.from(bytes).toString("hex")}`;
}

export async function recordsOf(admin: Admin, topic: string, partition = 0): Promise<IncomingRecord[]> {
  const options = { bytesMax: 1 << 24, isolation: "read_committed" } as const;
  const offsetAt = async (time: "earliest" | "latest") =>
    (await admin.listOffsets([{ topic, partition }], time, { isolation: options.isolation })).get(
      `${topic}-${partition}`,
    )!;
  const all: IncomingRecord[] = [];
  for (let [offset, end] = await Promise.all([offsetAt("earliest"), offsetAt("latest")]); offset < end;) {
    const { records, nextOffset } = await admin.readRecords({ topic, partition, offset }, options);
    all.push(...records);
    offset = nextOffset;
  }
  return all;
}

export async function valuesOf(admin: Admin, topic: string): Promise<(string | null)[]> {
  return (await recordsOf(admin, topic)).map(({ value }) => textOf(value));
}

export async function configsOf(admin: Admin, resource: ConfigResourceName): Promise<string[]> {
  return (await admin.describeConfigs(resource))
    .filter(({ source }) => DYNAMIC_SOURCES.includes(source))
    .map(({ name, value }) => `${name}=${value}`)
    .sort();
}

/** Services maintain their internal topics, which are checked through them, and a restore adds its markers. */
const isInternal = (name: string): boolean =>
  /^_(?!schemas$)|-(repartition|stopped-by-restore)$|processing.log$/i.test(name);

/** A restore appends a record of this type to `_schemas`, with the current time. */
const isData = ({ key }: IncomingRecord): boolean => !textOf(key)?.includes('"keytype":"NOOP"');

/** The configuration and the committed records of each topic, with one line for each record. */
export async function describeTopics(admin: Admin) {
  const topics = (await admin.listTopics()).filter(({ name }) => !isInternal(name));
  const described = topics.map(async ({ name, partitions }) => {
    const records = await Promise.all(Array.from({ length: partitions }, (_, at) => recordsOf(admin, name, at)));
    const lines = records
      .flat()
      .filter(isData)
      .map(({ partition, offset, timestampMs, key, value, headers }) => {
        const more = headers.map((header) => `${header.name}=${textOf(header.value)}`);
        return [
          `${partition}:${offset}`,
          timestampMs,
          textOf(key) ?? "(null)",
          textOf(value) ?? "(null)",
          ...more,
        ].join(" | ");
      });
    return [name, { partitions, configs: await configsOf(admin, { type: "topic", name }), records: lines }] as const;
  });
  return Object.fromEntries(await Promise.all(described));
}

export async function offsetsOf(admin: Admin, group: string): Promise<string[]> {
  return (await admin.committedOffsets(group))
    .map(({ topic, partition, offset, metadata }) => `${topic}-${partition} ${offset} ${metadata}`.trim())
    .sort();
}
