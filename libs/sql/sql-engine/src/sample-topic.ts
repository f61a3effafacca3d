// The committed records that the columns of an undeclared topic are inferred from.
import { type Admin, KafkaClientError, KafkaError } from "@moldau/client";
import type { Sample, TopicEnd } from "./ports";

const PARTITIONS_MAX = 16;
/** The most records that are sampled from a whole topic. Every query on it parses them. */
const RECORDS_MAX = 2000;
const END_RECORDS = 32;
const BYTES_MAX = 2 * 1024 * 1024;
const FETCH_BYTES_MAX = 256 * 1024;
/** The most fetches for each range. A fetch can return only aborted records. */
const FETCHES_MAX = 16;

interface Range {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/**
 * Samples the first and the last records of the largest partitions, or all records of a small topic. With `end`, it reads only
 * a few records at that end of each partition.
 */
export async function sampleTopic(
  admin: Admin,
  topic: string,
  partitionCount: number,
  end?: TopicEnd,
): Promise<Sample[]> {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition }));
  const [starts, ends] = await Promise.all([
    admin.listOffsets(partitions, "earliest"),
    admin.listOffsets(partitions, "latest", { isolation: "read_committed" }),
  ]);
  const whole = partitions
    .map(({ partition }) => ({
      partition,
      from: starts.get(`${topic}-${partition}`)!,
      to: ends.get(`${topic}-${partition}`)!,
    }))
    .filter(({ from, to }) => from < to)
    .sort((a, b) => b.to - b.from - (a.to - a.from))
    .slice(0, PARTITIONS_MAX);
  if (end) {
    const sampleEnd = (range: Range) =>
      sampleRange(
        admin,
        topic,
        end === "first" ? range : { ...range, from: Math.max(range.from, range.to - END_RECORDS) },
        { recordsMax: END_RECORDS, bytesMax: BYTES_MAX / whole.length },
      );
    return (await Promise.all(whole.map(sampleEnd))).flat();
  }
  const offsetCount = whole.reduce((sum, { from, to }) => sum + to - from, 0);
  const recordsMax = offsetCount <= RECORDS_MAX ? RECORDS_MAX : Math.floor(RECORDS_MAX / (2 * whole.length));
  const ranges = whole.flatMap((range): Range[] => {
    const tail = Math.max(range.to - recordsMax, Math.floor((range.from + range.to) / 2));
    return [
      { ...range, to: tail },
      { ...range, from: tail },
    ];
  });
  const limits = { recordsMax, bytesMax: BYTES_MAX / ranges.length };
  return (await Promise.all(ranges.map((range) => sampleRange(admin, topic, range, limits)))).flat();
}

async function sampleRange(
  admin: Admin,
  topic: string,
  { partition, from, to }: Range,
  { recordsMax, bytesMax }: { recordsMax: number; bytesMax: number },
): Promise<Sample[]> {
  const options = {
    bytesMax: FETCH_BYTES_MAX,
    decompressedBytesMax: 64 * FETCH_BYTES_MAX,
    isolation: "read_committed",
  } as const;
  const samples: Sample[] = [];
  let bytes = 0;
  for (let offset = from, fetches = 0; offset < to && fetches < FETCHES_MAX; fetches++) {
    const fetched = await admin.readRecords({ topic, partition, offset }, options).catch(unlessDeleted);
    if (!fetched || fetched.nextOffset <= offset) break;
    for (const { key, value, timestampMs, headers, offset: at } of fetched.records) {
      if (at >= to) return samples;
      bytes += (key?.length ?? 0) + (value?.length ?? 0);
      // The copies let the fetch's buffer be collected.
      const sample = {
        key: copyOf(key),
        value: copyOf(value),
        timestampMs,
        headers: headers.map(({ name, value }) => ({ name, value: copyOf(value) })),
      };
      samples.push(sample);
      if (samples.length === recordsMax || bytes > bytesMax) return samples;
    }
    offset = fetched.nextOffset;
  }
  return samples;
}

const copyOf = (bytes: Uint8Array | null) => bytes && new Uint8Array(bytes);

function unlessDeleted(error: unknown): undefined {
  if (!(error instanceof KafkaClientError) || error.code !== KafkaError.OFFSET_OUT_OF_RANGE) throw error;
}
