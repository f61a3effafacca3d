// A source's dead letter has no offset in its topic, but it has the time at which its record would have been written. Where a key
// identifies a row, a later record with that key has replaced the letter.
import { readCleanupPolicy } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import type { Connector } from "../connector/connector";
import { contextOf } from "../connector/dead-letters";
import { BadRecord, unlessForbidden } from "../connector/failures";
import { partitionName, partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { letterCodec } from "../source/source-letters";

const idOf = (key: Uint8Array): string => Buffer.from(key).toString("latin1");

/** A record of the same millisecond can be earlier or later than the letter. */
type Verdict = "replaced" | "unordered";

/** Returns the letters whose keys have later records, in topics of change capture and in compacted topics. */
export async function replacedInTopics(
  connector: Connector,
  letters: readonly IncomingRecord[],
  originalOf: (letter: IncomingRecord) => IncomingRecord,
): Promise<Map<IncomingRecord, Verdict>> {
  const { admin, clients, scope } = connector;
  const keyed: { letter: IncomingRecord; topic: string; id: string }[] = [];
  for (const letter of letters) {
    const target = await targetOf(connector, originalOf(letter), contextOf(letter.headers, "encoding"));
    if (target?.key) keyed.push({ letter, topic: target.topic, id: idOf(target.key) });
  }
  const replaced = new Map<IncomingRecord, Verdict>();
  for (const [topic, ofTopic] of Map.groupBy(keyed, (each) => each.topic)) {
    const partitions = await partitionsOf(admin, topic);
    if (partitions.length === 0 || !(await hasRows(connector, topic))) continue;
    const byKey = Map.groupBy(ofTopic, ({ id }) => id);
    const sinceMs = Math.min(...ofTopic.map(({ letter }) => letter.timestampMs));
    const starts = await admin.listOffsets(partitions, sinceMs);
    const ranges = (await rangesOf(admin, partitions, "read_committed")).map((range) => {
      const start = starts.get(partitionName(range)) ?? -1;
      return { ...range, start: start < 0 ? range.end : start };
    });
    for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
      for (const { key, timestampMs } of records) {
        for (const { letter } of (key && byKey.get(idOf(key))) ?? []) {
          if (timestampMs > letter.timestampMs) replaced.set(letter, "replaced");
          else if (timestampMs === letter.timestampMs && !replaced.has(letter)) replaced.set(letter, "unordered");
        }
      }
    }
  }
  return replaced;
}

/** The topic and the key that the letter's record gets now. Undefined if it is dropped, or fails again. */
async function targetOf({ transform, codec }: Connector, original: IncomingRecord, encoding: string | undefined) {
  if (encoding !== "json") return encoding === "bytes" ? original : undefined;
  try {
    const record = transform(await letterCodec.deserialize(original));
    return record ? { topic: record.topic, key: (await codec.serialize(record)).key } : undefined;
  } catch (error) {
    if (error instanceof BadRecord) return undefined;
    throw error;
  }
}

async function hasRows({ plugin, admin }: Connector, name: string): Promise<boolean> {
  if (plugin.kind === "source" && plugin.openTable) return true;
  const entries = await unlessForbidden(admin.describeConfigs({ type: "topic", name }));
  return readCleanupPolicy(entries?.find((entry) => entry.name === "cleanup.policy")?.value).compacts;
}
