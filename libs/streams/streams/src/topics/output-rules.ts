// What a topic's configuration makes its brokers reject. A rejection by the broker ends the transaction of all
// topologies, and is repeated at each restart; a rejection here is the failure of one record.
import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { OutputRecord } from "@moldau/topology";
import { hasCode } from "../errors";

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

/** A topic whose configuration this user may not read has no rules. */
export async function readOutputRules(admin: Admin, topics: readonly string[]): Promise<Map<string, OutputRules>> {
  const read = async (name: string): Promise<[string, OutputRules]> => {
    const entries = await admin.describeConfigs({ type: "topic", name }).catch((error: unknown) => {
      if (hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) return [];
      throw error;
    });
    return [name, outputRulesOf(new Map(entries.map((entry) => [entry.name, entry.value])))];
  };
  return new Map(await Promise.all([...new Set(topics)].map(read)));
}

export function outputRulesOf(configs: ReadonlyMap<string, string | null>): OutputRules {
  const limit = (key: string): number => Number(configs.get(key) ?? Infinity);
  const checksTime = configs.get("message.timestamp.type") !== "LogAppendTime";
  return {
    bytesMax: limit("max.message.bytes"),
    needsKey: configs.get("cleanup.policy")?.includes("compact") === true,
    pastMsMax: checksTime ? limit("message.timestamp.before.max.ms") : Infinity,
    futureMsMax: checksTime ? limit("message.timestamp.after.max.ms") : Infinity,
  };
}

/** Why the broker would reject the record. Sizes are compared before compression, as in Java's producer. */
export function objectionTo(record: OutputRecord, rules: OutputRules, nowMs: number): string | undefined {
  const { topic, key, timestampMs } = record;
  if (rules.needsKey && key === null) return `the record has no key, but ${topic} is compacted`;
  if (timestampMs - nowMs > rules.futureMsMax) {
    return `the timestamp ${timestampMs} is further in the future than message.timestamp.after.max.ms of ${topic} allows`;
  }
  if (nowMs - timestampMs > rules.pastMsMax) {
    return `the timestamp ${timestampMs} is further in the past than message.timestamp.before.max.ms of ${topic} allows`;
  }
  if (sizeOf(record, largestSize) <= rules.bytesMax) return undefined;
  const bytes = sizeOf(record, exactSize);
  if (bytes <= rules.bytesMax) return undefined;
  return `the record takes about ${bytes} bytes, but max.message.bytes of ${topic} is ${rules.bytesMax}`;
}

type Data = Uint8Array | string | null;

const largestSize = (data: Data): number => UTF8_BYTES_PER_UNIT_MAX * (data?.length ?? 0);
const exactSize = (data: Data): number => Buffer.byteLength(data ?? "");

function sizeOf({ key, value, headers }: OutputRecord, measure: (data: Data) => number): number {
  let bytes = FRAMING_BYTES + measure(key) + measure(value);
  for (const header of headers) bytes += HEADER_FRAMING_BYTES + measure(header.name) + measure(header.value);
  return bytes;
}
