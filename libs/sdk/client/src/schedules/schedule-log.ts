// Reads the compacted topic `schedules.TOPIC`, which has one record for each schedule that sends jobs to TOPIC, with its name as the key.
// The topic also carries *claims*, with which running instances that declare a schedule differently announce themselves (`contest.ts`).
import { KafkaError } from "@moldau/base";
import { listOffsets } from "../admin/list-offsets";
import { readRecords } from "../admin/read-records";
import { createTopic } from "../admin/topics";
import type { IncomingRecord, RecordToSend } from "../api";
import { closedError, isClientError, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { pause } from "../retry";
import { partitionName } from "../topic-partition";
import type { Claim } from "./contest";
import { decodeSchedule, isSchedule, type StoredSchedule } from "./stored-schedule";

export const TOPIC_PREFIX = "schedules.";

const READ_BYTES = 1024 * 1024;
const TOMBSTONE_RETENTION_MS = 3_600_000;
/** Only closed segments are compacted, and every new process reads the whole topic. */
const CONFIGS = {
  "cleanup.policy": "compact",
  "segment.bytes": "1048576",
  "delete.retention.ms": String(TOMBSTONE_RETENTION_MS),
};
const CLAIMS_HEADER = "moldau.schedule.claims";
const CLAIMS_PER_RECORD = 200;
const POLL_MS = 5;
const POLL_MS_MAX = 500;

export interface LogListener {
  onSchedule(name: string, record: Pick<IncomingRecord, "offset" | "timestampMs">): void;
  onClaim(claim: Claim): void;
  /** All schedules are read again. */
  onReset(): void;
}

/** Follows the committed records of the topic. Concurrent calls share their requests. */
export class ScheduleLog {
  readonly topic: string;
  /** The offset of the next record to read. */
  offset = 0;
  /** Changes when the topic was recreated or restored. A schedule that disappears within one generation was removed. */
  generation = 0;
  private readonly values = new Map<string, string>();
  private topicId: string | undefined;
  /** The end offset at the last reset. The values are incomplete before it. */
  private loadedOffset = 0;
  private readAtMs = 0;
  private creating: Promise<void> | undefined;
  private reading: Promise<unknown> = Promise.resolve();
  private nextRead: Promise<number> | undefined;

  constructor(
    readonly cluster: Cluster,
    readonly queueTopic: string,
    private readonly listener?: LogListener,
  ) {
    this.topic = `${TOPIC_PREFIX}${queueTopic}`;
  }

  /** The names of the schedules, without the keys of foreign records. */
  get names(): string[] {
    return [...this.values].flatMap(([name, text]) => (isSchedule(text) ? name : []));
  }

  has(name: string): boolean {
    return this.values.has(name);
  }

  /** @throws KafkaClientError if the record cannot be read */
  get(name: string): StoredSchedule | undefined {
    const text = this.values.get(name);
    return text === undefined ? undefined : decodeSchedule(text, `the record ${name} of ${this.topic}`);
  }

  exists(): Promise<boolean> {
    return this.hasTopic(this.topic);
  }

  /**
   * Whether the log exists without its queue's topic. Any topic may have a name such as `schedules.trains`, so its first records
   * must include a schedule, unless compaction has left only tombstones there.
   */
  async isOrphaned(): Promise<boolean> {
    if ((await this.hasTopic(this.queueTopic)) || !(await this.exists())) return false;
    const at = { topic: this.topic, partition: 0 };
    const offset = (await listOffsets(this.cluster, [at], "earliest")).get(partitionName(at))!;
    const { records } = await readRecords(this.cluster, { ...at, offset }, { bytesMax: READ_BYTES });
    const texts = [...records].flatMap(({ value }) => (value === null ? [] : String(value)));
    return texts.length === 0 || texts.some(isSchedule);
  }

  /** The topic gets as many replicas as the queue. Rejects if the queue does not exist. */
  create(): Promise<void> {
    return (this.creating ??= this.createIfMissing().finally(() => (this.creating = undefined)));
  }

  /** Reads up to the first open transaction. Returns the end offset at a moment after the call. */
  read(): Promise<number> {
    this.nextRead ??= this.reading.then(() => {
      this.nextRead = undefined;
      const read = this.readOnce();
      this.reading = read.catch(() => undefined);
      return read;
    });
    return this.nextRead;
  }

  /** Reads all records that existed at the call. The transaction of another schedule may hold them back until it ends. */
  async readAll(): Promise<void> {
    const { cluster } = this;
    const deadlineMs = performance.now() + cluster.timeoutMs;
    let endOffset = await this.read();
    for (let waitMs = POLL_MS; this.offset < Math.max(endOffset, this.loadedOffset); waitMs *= 2) {
      if (performance.now() > deadlineMs)
        throw new KafkaClientError(`${this.topic} has an open transaction`, KafkaError.UNSTABLE_OFFSET_COMMIT);
      await pause(Math.min(waitMs, POLL_MS_MAX), cluster.signal);
      if (cluster.signal.aborted) throw closedError();
      endOffset = Math.min(endOffset, await this.read());
    }
  }

  /**
   * Returns the records that publish these claims. Claims are headers of tombstones, so compaction deletes them.
   */
  recordsOf(
    claims: readonly Claim[],
    { writer, timestampMs }: { writer: string; timestampMs: number },
  ): RecordToSend[] {
    return Array.from({ length: Math.ceil(claims.length / CLAIMS_PER_RECORD) }, (_, index) => {
      const value = JSON.stringify(claims.slice(index * CLAIMS_PER_RECORD, (index + 1) * CLAIMS_PER_RECORD));
      const headers = [{ name: CLAIMS_HEADER, value }];
      return { topic: this.topic, partition: 0, key: `${writer}:${index}`, value: null, headers, timestampMs };
    });
  }

  private async hasTopic(name: string): Promise<boolean> {
    const { topics } = await this.cluster.retry(() => this.cluster.metadata([name]));
    return topics[0]?.errorCode !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
  }

  private async createIfMissing(): Promise<void> {
    const { partitions } = await this.cluster.topicMetadata(this.queueTopic);
    if (await this.exists()) return;
    const replicationFactor = Math.min(...partitions.map(({ replicas }) => replicas.length));
    const topic = { name: this.topic, partitions: 1, replicationFactor, prefersDefaultFactor: true, configs: CONFIGS };
    await createTopic(this.cluster, topic).catch((error: unknown) => {
      if (!isClientError(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
    });
  }

  private async readOnce(): Promise<number> {
    const { cluster } = this;
    const at = { topic: this.topic, partition: 0 };
    const offsetAt = async (time: "earliest" | "latest") =>
      (await listOffsets(cluster, [at], time)).get(partitionName(at))!;
    await cluster.retry(() => cluster.metadata([at.topic]));
    const endOffset = await offsetAt("latest");
    const topicId = cluster.topic(at.topic)?.topicId;
    const isReplaced = topicId !== this.topicId || endOffset < this.offset;
    // After a long pause, compaction may have deleted tombstones that were not read, so the topic is read from its start.
    const mayLackTombstones = performance.now() - this.readAtMs > TOMBSTONE_RETENTION_MS / 2;
    if (isReplaced || mayLackTombstones) {
      this.offset = await offsetAt("earliest");
      this.values.clear();
      this.topicId = topicId;
      this.loadedOffset = endOffset;
      if (isReplaced) this.generation++;
      this.listener?.onReset();
    }
    while (this.offset < endOffset) {
      const position = { ...at, offset: this.offset };
      const { records, nextOffset } = await readRecords(cluster, position, {
        bytesMax: READ_BYTES,
        isolation: "read_committed",
      });
      for (const record of records) this.apply(record);
      if (nextOffset <= this.offset) break;
      this.offset = nextOffset;
    }
    this.readAtMs = performance.now();
    return endOffset;
  }

  private apply(record: IncomingRecord): void {
    const { key, value, headers } = record;
    const claims = headers.find((header) => header.name === CLAIMS_HEADER);
    if (claims !== undefined) {
      for (const claim of claimsOf(String(claims.value))) this.listener?.onClaim(claim);
      return;
    }
    const name = String(key);
    if (value === null) this.values.delete(name);
    else this.values.set(name, String(value));
    this.listener?.onSchedule(name, record);
  }
}

/** A header that is not a list of claims must not stop the reader, because all schedules of the topic depend on it. */
function claimsOf(text: string): Claim[] {
  try {
    return (JSON.parse(text) as Claim[]).filter((claim) => typeof claim.declaredMs === "number");
  } catch {
    return [];
  }
}
