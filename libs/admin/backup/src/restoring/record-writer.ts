// Produces the records of a restore. A topic's size limits apply to compressed batches, and a backup does not know the codec of
// the original producer. A record that the topic once accepted can therefore be too large in lz4. Such a record is sent in a
// stronger codec, and if that is not enough, the topic's limits are raised for the duration of the restore.
import { hasCode, KafkaError } from "@moldau/base";
import { type Admin, type ClientOptions, createProducer, type Producer, type TopicPartitionName } from "@moldau/client";
import { Codec } from "@moldau/record-batch";
import { BackupError, unless } from "../backup-error";
import { AS_RESTORE, valuesOf } from "../configs";
import { BATCH_BYTES_MAX, batchOf, type SavedRecord, sizeOf } from "../format/record-files";
import { nameOf } from "../partition-reader";
import { pollUntil, type Watcher } from "../work";

/** The codecs, from the fastest to the one that fewest clients can read. */
const CODECS = ["lz4", "gzip", "zstd"] as const;
type CodecName = (typeof CODECS)[number];

/**
 * The temporary configuration of a topic with a record that is too large in every codec. The topic's own values replace
 * it after the restore.
 */
export const FOR_OVERSIZED_RECORDS = { "segment.bytes": String(1024 ** 3), "compression.type": "producer" };
/** More than a batch's header and a codec's framing take. */
const BATCH_OVERHEAD_BYTES = 256;
/** No codec enlarges incompressible data by a larger factor. */
const GROWTH_MAX = 1.02;

export class RecordWriter {
  private readonly producers = new Map<CodecName, Producer>();
  private readonly limits = new Map<string, Promise<number>>();
  private readonly enlarged = new Set<string>();

  constructor(
    private readonly admin: Admin,
    private readonly options: Watcher & { client: ClientOptions },
  ) {}

  producer(compression: CodecName = "lz4"): Producer {
    let producer = this.producers.get(compression);
    // A saved batch becomes one batch of the producer, which splits it if it is too large.
    producer ??= createProducer({
      ...this.options.client,
      compression,
      lingerMs: 1,
      batchBytesMax: 4 * BATCH_BYTES_MAX,
    });
    this.producers.set(compression, producer);
    return producer;
  }

  /** A record that may be rejected is sent alone, so that the records after it cannot pass it and leave a hole. */
  async write(at: TopicPartitionName, records: readonly SavedRecord[], signal: AbortSignal): Promise<void> {
    const limit = await this.limitOf(at.topic);
    let from = 0;
    for (const [index, record] of records.entries()) {
      if (sizeOf(record) * GROWTH_MAX + BATCH_OVERHEAD_BYTES <= limit) continue;
      await this.send(at, records.slice(from, index));
      await this.writeLarge(at, record, limit, signal);
      from = index + 1;
    }
    await this.send(at, records.slice(from));
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.producers.values()].map((producer) => producer.close()));
  }

  private async writeLarge(
    at: TopicPartitionName,
    record: SavedRecord,
    limit: number,
    signal: AbortSignal,
  ): Promise<void> {
    signal.throwIfAborted();
    const { codec, bytes } = codecFor(record, limit);
    const trySend = () =>
      unless(
        this.send(at, [record], codec).then(() => true),
        KafkaError.MESSAGE_TOO_LARGE,
        KafkaError.RECORD_LIST_TOO_LARGE,
      );
    if (await trySend()) return;
    // The partition's leader learns of the new limits a moment after the controller.
    const timeoutMs = this.options.client.timeoutMs;
    if ((await this.enlarge(at.topic)) && (await pollUntil(trySend, { timeoutMs, signal }))) return;
    throw new BackupError(
      `${nameOf(at)} has a record of ${bytes} bytes, which this cluster rejects; raise the topic's max.message.bytes and segment.bytes, and run the same command again`,
    );
  }

  /** Returns false if the cluster does not allow it. */
  private async enlarge(topic: string): Promise<boolean> {
    if (this.enlarged.has(topic)) return true;
    try {
      await this.admin.alterConfigs({ type: "topic", name: topic }, FOR_OVERSIZED_RECORDS, AS_RESTORE);
    } catch (error) {
      if (hasCode(error, KafkaError.INVALID_CONFIG, KafkaError.POLICY_VIOLATION)) return false;
      throw error;
    }
    this.enlarged.add(topic);
    this.options.onWarning?.(
      `${topic} has a record that its segment.bytes no longer admits; raise that limit before you add replicas of the topic`,
    );
    return true;
  }

  private async send(
    { topic, partition }: TopicPartitionName,
    records: readonly SavedRecord[],
    codec?: CodecName,
  ): Promise<void> {
    if (records.length === 0) return;
    await this.producer(codec).sendAll(
      records.map(({ key, value, headers, timestampMs }) => ({ topic, partition, key, value, headers, timestampMs })),
    );
  }

  /** The size of the largest batch that the topic accepts while it is filled. */
  private limitOf(topic: string): Promise<number> {
    let limit = this.limits.get(topic);
    limit ??= this.admin.describeConfigs({ type: "topic", name: topic }).then((entries) => {
      const config = valuesOf(entries);
      return Math.min(Number(config["max.message.bytes"] ?? Infinity), Number(config["segment.bytes"] ?? Infinity));
    });
    this.limits.set(topic, limit);
    return limit;
  }
}

/** The first codec in which the record fits, or else the one that makes it smallest. */
function codecFor(record: SavedRecord, limit: number): { codec: CodecName; bytes: number } {
  let best = { codec: "lz4" as CodecName, bytes: Infinity };
  for (const codec of CODECS) {
    const bytes = batchOf([record], Codec[codec]).length;
    if (bytes < best.bytes) best = { codec, bytes };
    if (bytes <= limit) break;
  }
  return best;
}
