// What a topic's configuration makes its brokers reject. A rejection by the broker ends the transaction of all
// topologies, and is repeated at each restart; a rejection here is the failure of one record.
import { readCleanupPolicy } from "@moldau/base";
import { compress } from "@moldau/compression";
import { buildBatch, Codec, type RecordDraft } from "@moldau/record-batch";
import { type OutputRecord, toBytes } from "@moldau/topology";

export interface OutputRules {
  readonly bytesMax: number;
  readonly needsKey: boolean;
  readonly pastMsMax: number;
  readonly futureMsMax: number;
}

/** More than the headers of a batch and of its only record. */
const FRAMING_BYTES = 128;
const HEADER_FRAMING_BYTES = 10;
const UTF8_BYTES_PER_UNIT_MAX = 3;

export function outputRulesOf(configs: ReadonlyMap<string, string | null>): OutputRules {
  const limit = (key: string): number => Number(configs.get(key) ?? Infinity);
  const checksTime = configs.get("message.timestamp.type") !== "LogAppendTime";
  return {
    bytesMax: limit("max.message.bytes"),
    needsKey: readCleanupPolicy(configs.get("cleanup.policy")).compacts,
    pastMsMax: checksTime ? limit("message.timestamp.before.max.ms") : Infinity,
    futureMsMax: checksTime ? limit("message.timestamp.after.max.ms") : Infinity,
  };
}

/** Why the broker would reject the record. */
export function objectionTo(
  record: OutputRecord,
  rules: OutputRules,
  nowMs: number,
  codec: number = Codec.none,
): string | undefined {
  const { topic, key, timestampMs } = record;
  if (rules.needsKey && key === null) return `the record has no key, but ${topic} is compacted`;
  if (timestampMs - nowMs > rules.futureMsMax) {
    return `the timestamp ${timestampMs} is further in the future than message.timestamp.after.max.ms of ${topic} allows`;
  }
  if (nowMs - timestampMs > rules.pastMsMax) {
    return `the timestamp ${timestampMs} is further in the past than message.timestamp.before.max.ms of ${topic} allows`;
  }
  if (largestSizeOf(record) <= rules.bytesMax) return undefined;
  const bytes = buildBatch({ records: [draftOf(record)], codec, compress }).length;
  if (bytes <= rules.bytesMax) return undefined;
  return `the record takes ${bytes} bytes, but max.message.bytes of ${topic} is ${rules.bytesMax}`;
}

export function draftOf({ key, value, headers, timestampMs }: OutputRecord): RecordDraft {
  const bytesOf = (data: Data) => (data === null ? null : toBytes(data));
  return {
    key: bytesOf(key),
    value: bytesOf(value),
    timestamp: timestampMs,
    headers: headers.map((header) => ({ key: header.name, value: bytesOf(header.value) })),
  };
}

type Data = Uint8Array | string | null;

const largestSize = (data: Data): number => UTF8_BYTES_PER_UNIT_MAX * (data?.length ?? 0);

/** An upper bound that is cheap enough for every record. */
export function largestSizeOf({ key, value, headers }: OutputRecord): number {
  let bytes = FRAMING_BYTES + largestSize(key) + largestSize(value);
  for (const header of headers) bytes += HEADER_FRAMING_BYTES + largestSize(header.name) + largestSize(header.value);
  return bytes;
}
