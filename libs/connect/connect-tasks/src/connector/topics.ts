import { hasCode, KafkaError } from "@moldau/base";
import { type Admin, type ClientOptions, createPartitionReaders, type IncomingRecord } from "@moldau/client";
import type { TopicPartition } from "@moldau/connect";

export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Returns an empty list if the topic does not exist. */
export async function partitionsOf(admin: Admin, topic: string): Promise<TopicPartition[]> {
  try {
    const [description] = await admin.describeTopics([topic]);
    return description!.partitions.map(({ partition }) => ({ topic, partition }));
  } catch (error) {
    if (hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) return [];
    throw error;
  }
}

/** Creates a topic unless it exists. It checks first, so that an existing topic needs no permission to create topics. */
export async function ensureTopic(admin: Admin, topic: Parameters<Admin["createTopic"]>[0]): Promise<void> {
  if ((await partitionsOf(admin, topic.name)).length > 0) return;
  await admin.createTopic(topic).catch((error: unknown) => {
    if (!hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
  });
}

export interface Range extends TopicPartition {
  readonly start: number;
  readonly end: number;
}

/** With read_uncommitted, a range includes the open transactions, so that reading it waits for their outcome. */
export async function rangesOf(
  admin: Admin,
  partitions: readonly TopicPartition[],
  isolation: "read_committed" | "read_uncommitted",
): Promise<Range[]> {
  if (partitions.length === 0) return [];
  const starts = await admin.listOffsets(partitions, "earliest");
  const ends = await admin.listOffsets(partitions, "latest", { isolation });
  return partitions.map((each) => ({
    ...each,
    start: starts.get(partitionName(each))!,
    end: ends.get(partitionName(each))!,
  }));
}

const BATCH_RECORDS_MAX = 500;
const FETCH = { fetchBytesMax: 4 << 20, maxWaitMs: 100, isolation: "read_committed" } as const;

/** Yields the committed records of the ranges, in batches from one partition. It throws when the signal is aborted. */
export async function* readRanges(
  { bootstrap, tls, sasl, clientId }: ClientOptions,
  ranges: readonly Range[],
  signal: AbortSignal,
): AsyncGenerator<IncomingRecord[]> {
  let wake = (): void => undefined;
  const onReadable = (): void => wake();
  const readers = createPartitionReaders({ bootstrap, tls, sasl, clientId, ...FETCH, onReadable });
  signal.addEventListener("abort", onReadable);
  try {
    const unread = new Map(
      ranges
        .filter(({ start, end }) => start < end)
        .map(({ topic, partition, start, end }) => [readers.open({ topic, partition, offset: start }), end]),
    );
    while (unread.size > 0) {
      signal.throwIfAborted();
      let isIdle = true;
      for (const [reader, end] of unread) {
        const records = reader.read(BATCH_RECORDS_MAX).filter(({ offset }) => offset < end);
        if (reader.position >= end) {
          unread.delete(reader);
          reader.close();
        }
        if (records.length === 0) continue;
        isIdle = false;
        yield records;
      }
      if (isIdle && unread.size > 0) await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    signal.removeEventListener("abort", onReadable);
    await readers.close();
  }
}
