// The compacted topic `schedules.TOPIC`, which has one record for each schedule of a queue.
import { KafkaError } from "@moldau/base";
import { listOffsets } from "../admin/list-offsets";
import { readRecords } from "../admin/read-records";
import { createTopic } from "../admin/topics";
import { isClientError, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName } from "../topic-partition";
import type { Timing } from "./occurrences";

/** Bytes are in base64. */
export interface Declaration extends Timing {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly { name: string; value: string | null }[];
}

/** The value of a record, as JSON. Its key is the schedule's name. */
export interface StoredSchedule extends Declaration {
  readonly version: 1;
  /** Every occurrence up to this time has become a job, or was omitted. Unit: ms since the epoch. */
  readonly untilMs: number;
  /** The instance that has written the record. */
  readonly writer: string;
}

const READ_BYTES = 1024 * 1024;
/** Only closed segments are compacted, and every new instance reads the whole topic. */
const CONFIGS = { "cleanup.policy": "compact", "segment.bytes": "1048576", "delete.retention.ms": "3600000" };

/** Follows the committed records of the topic. */
export class ScheduleLog {
  readonly topic: string;
  private readonly values = new Map<string, string>();
  private offset = 0;
  private topicId: string | undefined;

  constructor(
    private readonly cluster: Cluster,
    readonly queueTopic: string,
  ) {
    this.topic = `schedules.${queueTopic}`;
  }

  get names(): string[] {
    return [...this.values.keys()];
  }

  get(name: string): StoredSchedule | undefined {
    const text = this.values.get(name);
    if (text === undefined) return undefined;
    const stored = JSON.parse(text) as StoredSchedule;
    if (stored.version === 1) return stored;
    throw new KafkaClientError(
      `${this.topic} has a record of a later release; upgrade this client`,
      KafkaError.UNSUPPORTED_VERSION,
    );
  }

  async exists(): Promise<boolean> {
    const { topics } = await this.cluster.retry(() => this.cluster.metadata([this.topic]));
    return topics[0]?.errorCode !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /** The topic gets as many replicas as the queue. Rejects if the queue does not exist. */
  async create(): Promise<void> {
    const { partitions } = await this.cluster.topicMetadata(this.queueTopic);
    if (await this.exists()) return;
    const replicationFactor = Math.min(...partitions.map(({ replicas }) => replicas.length));
    await createTopic(this.cluster, { name: this.topic, partitions: 1, replicationFactor, configs: CONFIGS }).catch(
      (error: unknown) => {
        if (!isClientError(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
      },
    );
  }

  /** Reads up to the first open transaction. Returns whether that includes all records that existed at the call. */
  async read(): Promise<boolean> {
    const { cluster } = this;
    const at = { topic: this.topic, partition: 0 };
    const offsetAt = async (time: "earliest" | "latest") =>
      (await listOffsets(cluster, [at], time)).get(partitionName(at))!;
    await cluster.retry(() => cluster.metadata([at.topic]));
    const endOffset = await offsetAt("latest");
    const topicId = cluster.topic(at.topic)?.topicId;
    // The topic is new, or was recreated or restored.
    if (topicId !== this.topicId || endOffset < this.offset) {
      this.offset = await offsetAt("earliest");
      this.values.clear();
      this.topicId = topicId;
    }
    while (this.offset < endOffset) {
      const position = { ...at, offset: this.offset };
      const { records, nextOffset } = await readRecords(cluster, position, {
        bytesMax: READ_BYTES,
        isolation: "read_committed",
      });
      for (const { key, value } of records) {
        if (value === null) this.values.delete(String(key));
        else this.values.set(String(key), String(value));
      }
      if (nextOffset <= this.offset) return false;
      this.offset = nextOffset;
    }
    return true;
  }

  /** Reads all records that existed at the call. The transaction of another schedule may hold them back until it ends. */
  readAll(): Promise<void> {
    return this.cluster.retry(async () => {
      if (!(await this.read()))
        throw new KafkaClientError(`${this.topic} has an open transaction`, KafkaError.UNSTABLE_OFFSET_COMMIT);
    });
  }
}
