// Implements `SinkContext.readAfterMove`. After partitions are added to a topic, a key's newer records can be in another
// partition than its older ones, and a sink could write them in the wrong order. For a given record, this reads the later
// records of the partition to which its key belongs now.
//
// Kafka does not record when partitions were added, but a record from before is not where its key hashes to now. The last
// partition has no such records, so it shows which partitioner the producers use.
import { crc32 } from "node:zlib";
import { murmur2 } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import type { TopicPartition } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { unlessForbidden } from "../connector/failures";
import { partitionName, partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";

type Hash = (key: Uint8Array) => number;

interface Layout {
  readonly count: number;
  /** The hash functions that agree with the last partition, up to the offset `sampled`. */
  hashes: readonly Hash[];
  sampled: number;
  refreshAtMs: number;
}

interface Destination extends TopicPartition {
  readonly sinceMs: number;
}

/** The default partitioners of the Java client and of librdkafka. */
const HASHES: readonly Hash[] = [(key) => murmur2(key) & 0x7fff_ffff, (key) => crc32(key)];
const REFRESH_MS = 1000;
const SAMPLE_RECORDS = 100;

export class MovedKeyReader {
  private readonly layouts = new Map<string, Layout>();
  /** What has been read of each partition: the records from the time `sinceMs` up to `offset`. */
  private readonly cursors = new Map<string, { readonly sinceMs: number; offset: number }>();

  constructor(
    private readonly connector: Connector,
    private readonly signal: AbortSignal,
  ) {}

  async *read(records: readonly IncomingRecord[]): AsyncGenerator<IncomingRecord[]> {
    for (const range of (await unlessForbidden(this.unreadRanges(records))) ?? []) {
      const cursor = this.cursors.get(partitionName(range))!;
      for await (const batch of readRanges(this.connector.clients.consumer, [range], this.signal)) {
        yield batch;
        cursor.offset = batch.at(-1)!.offset + 1;
      }
      cursor.offset = range.end;
    }
  }

  private async unreadRanges(records: readonly IncomingRecord[]): Promise<Range[]> {
    const { admin } = this.connector;
    const destinations = await this.destinationsOf(records);
    const ranges: Range[] = [];
    for (const range of await rangesOf(admin, [...destinations.values()], "read_committed")) {
      const name = partitionName(range);
      const { sinceMs } = destinations.get(name)!;
      if (sinceMs < (this.cursors.get(name)?.sinceMs ?? Infinity)) {
        const offset = (await admin.listOffsets([range], sinceMs)).get(name)!;
        this.cursors.set(name, { sinceMs, offset: offset < 0 ? range.end : offset });
      }
      ranges.push({ ...range, start: Math.max(range.start, this.cursors.get(name)!.offset) });
    }
    return ranges.filter(({ start, end }) => start < end);
  }

  /** Returns the partitions to which the keys of these records have moved, each with the time from which it must be read. */
  private async destinationsOf(records: readonly IncomingRecord[]): Promise<Map<string, Destination>> {
    for (const topic of new Set(records.map(({ topic }) => topic))) await this.refresh(topic);
    const destinations = new Map<string, Destination>();
    for (const { topic, partition: own, key, timestampMs } of records) {
      const { count, hashes } = this.layouts.get(topic)!;
      if (key === null || timestampMs < 0 || own >= count - 1) continue;
      const partitions = hashes.map((hash) => hash(key) % count);
      if (partitions.includes(own)) continue;
      for (const partition of partitions) {
        const name = partitionName({ topic, partition });
        if (timestampMs < (destinations.get(name)?.sinceMs ?? Infinity))
          destinations.set(name, { topic, partition, sinceMs: timestampMs });
      }
    }
    return destinations;
  }

  /** Updates a topic's partition count, and rules out the hash functions that contradict its last partition. */
  private async refresh(topic: string): Promise<void> {
    const { admin, clients } = this.connector;
    const known = this.layouts.get(topic);
    if (known && performance.now() < known.refreshAtMs) return;
    const count = (await partitionsOf(admin, topic)).length;
    const layout = known?.count === count ? known : { count, hashes: HASHES, sampled: 0, refreshAtMs: 0 };
    if (count > 1 && layout.hashes.length > 1) {
      const range = (await rangesOf(admin, [{ topic, partition: count - 1 }], "read_committed"))[0]!;
      const start = Math.max(range.start, layout.sampled, range.end - SAMPLE_RECORDS);
      for await (const batch of readRanges(clients.consumer, [{ ...range, start }], this.signal))
        layout.hashes = layout.hashes.filter((hash) =>
          batch.every(({ key }) => !key || hash(key) % count === count - 1),
        );
      layout.sampled = range.end;
    }
    this.layouts.set(topic, { ...layout, refreshAtMs: performance.now() + REFRESH_MS });
  }
}
