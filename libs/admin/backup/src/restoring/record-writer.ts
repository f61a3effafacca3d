// Produces the records of a restore. A topic's size limits apply to compressed batches, and a backup does not know the codec of
// the original producer. A record that the topic once accepted can therefore be too large in lz4. Such a record is sent in a
// stronger codec, and if that is not enough, the topic's limits are raised for the duration of the restore.
import { hasCode, KafkaError } from "@moldau/base";
import {
  type Admin,
  type ClientOptions,
  type ClientParts,
  createClientParts,
  type TopicPartitionName,
} from "@moldau/client";
import { Codec } from "@moldau/record-batch";
import { BackupError, unless } from "../backup-error";
import { AS_RESTORE, valuesOf } from "../configs";
import { countOf, partOf } from "../format/saved-batches";
import { nameOf } from "../partition-reader";
import { pollUntil, type Watcher } from "../work";

/** Fewer clients can read zstd. */
const STRONGER_CODECS = [Codec.gzip, Codec.zstd];

/**
 * The temporary configuration of a topic with a record that is too large in every codec. The topic's own values replace
 * it after the restore.
 */
export const FOR_OVERSIZED_RECORDS = { "segment.bytes": String(1024 ** 3), "compression.type": "producer" };

export class RecordWriter {
  readonly producer: ReturnType<ClientParts["producer"]>;
  private readonly limits = new Map<string, Promise<number>>();
  private readonly enlarged = new Set<string>();

  constructor(
    private readonly admin: Admin,
    private readonly options: Watcher & { client: ClientOptions },
  ) {
    this.producer = createClientParts(options.client).producer({ compression: "lz4" }, {});
  }

  /** Sends a batch without gaps. One that is too large is sent in halves, one after the other, so that a failure leaves no hole. */
  async write(at: TopicPartitionName, batch: Uint8Array, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const limit = await this.limitOf(at.topic);
    const count = countOf(batch);
    if (count === 1) return this.writeSingle(at, fitting(batch, limit), signal);
    if (batch.length <= limit && (await this.trySend(at, batch))) return;
    const half = count >> 1;
    await this.write(at, partOf(batch, { from: 0, to: half }), signal);
    await this.write(at, partOf(batch, { from: half, to: count }), signal);
  }

  close(): Promise<void> {
    return this.producer.close();
  }

  private async writeSingle(at: TopicPartitionName, batch: Uint8Array, signal: AbortSignal): Promise<void> {
    const trySend = () => this.trySend(at, batch);
    if (await trySend()) return;
    // The partition's leader learns of the new limits a moment after the controller.
    const timeoutMs = this.options.client.timeoutMs;
    if ((await this.enlarge(at.topic)) && (await pollUntil(trySend, { timeoutMs, signal }))) return;
    throw new BackupError(
      `${nameOf(at)} has a record of ${batch.length} bytes, which this cluster rejects; raise the topic's max.message.bytes and segment.bytes, and run the same command again`,
    );
  }

  /** Returns undefined if the batch is too large. A topic may compress it differently, so only its leader can tell. */
  private trySend(at: TopicPartitionName, batch: Uint8Array): Promise<object | undefined> {
    return unless(this.producer.sendEncoded(at, batch), KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE);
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

/** A batch of one record in the first codec in which it fits, or else in the one that makes it smallest. */
function fitting(batch: Uint8Array, limit: number): Uint8Array {
  let best = batch;
  for (const codec of STRONGER_CODECS) {
    if (best.length <= limit) break;
    const other = partOf(batch, { from: 0, to: 1 }, codec);
    if (other.length < best.length) best = other;
  }
  return best;
}
