// Readers of single partitions, for programs that manage their own offsets. All readers share one `Fetcher`, which fills a buffer of
// responses for each partition in the background. `read` takes records from that buffer without waiting, and `onReadable` reports new ones.
import { KafkaError } from "@moldau/base";
import type {
  BatchReader,
  BatchReaders,
  FetchHooks,
  IncomingRecord,
  PartitionReaders,
  PartitionReadersOptions,
} from "../api";
import { KafkaClientError, refused } from "../client-error";
import { Cluster } from "../cluster";
import { readOptions } from "../options";
import { partitionName } from "../topic-partition";
import { type AssignedPartition, assignedPartition, rewind } from "./assigned-partition";
import { PARTITION_BYTES_MAX, takeEncodedFrom, takeFrom } from "./fair-share";
import { Fetcher, fetcherOptionsOf, unreadable } from "./fetcher";

const OPTIONS = [
  "onReadable",
  "groupId",
  "isInspection",
  "rack",
  "isolation",
  "maxWaitMs",
  "fetchBytesMax",
  "decompressedBytesMax",
  "onTruncated",
];

/** Creates readers of single partitions. They connect when the first one is opened. */
export function createPartitionReaders(options: PartitionReadersOptions): PartitionReaders {
  return new SharedFetcher(readOptions("createPartitionReaders", options, { names: OPTIONS }));
}

export class SharedFetcher implements BatchReaders {
  private readonly fetcher: Fetcher;
  private readonly partitions = new Map<string, AssignedPartition>();
  private readonly errors = new WeakMap<AssignedPartition, Error>();
  private isScheduled = false;

  constructor(
    private readonly options: PartitionReadersOptions,
    private readonly cluster: Cluster = new Cluster(options),
    readonly hooks: FetchHooks = {},
  ) {
    const fetcherOptions = { ...hooks, ...fetcherOptionsOf(options) };
    const fail = (partition: AssignedPartition, code: number): void =>
      this.fail(partition, refused(`fetch ${partitionName(partition)} at ${partition.position}`, code));
    this.fetcher = new Fetcher(this.cluster, fetcherOptions, {
      onNews: () => options.onReadable(),
      onError: (error, partitions) => partitions.forEach((partition) => this.fail(partition, error)),
      onOutOfRange: (partition) => fail(partition, KafkaError.OFFSET_OUT_OF_RANGE),
      onOtherTopic: (partition) => {
        partition.epochs.startAt(partition.position, -1);
        fail(partition, KafkaError.INCONSISTENT_TOPIC_ID);
      },
      rejectsOutOfRange: () => true,
    });
  }

  open(from: Parameters<PartitionReaders["open"]>[0]): BatchReader {
    const name = partitionName(from);
    if (this.partitions.has(name)) {
      throw new KafkaClientError(`${name} already has a reader; close it first`, KafkaError.INVALID_REQUEST);
    }
    // The topic may have been recreated since it was last read.
    const isOther = from.topicId !== undefined && from.topicId !== this.cluster.topic(from.topic)?.topicId;
    if (isOther || !this.isReading(from.topic)) this.cluster.forgetTopic(from.topic);
    const partition = assignedPartition(from.topic, from.partition, from.offset);
    if (from.topicId !== undefined) partition.topicId = from.topicId;
    partition.epochs.startAt(from.offset, from.leaderEpoch ?? -1);
    this.partitions.set(name, partition);
    this.fetchSoon();
    return new Reader(partition, this);
  }

  /**
   * Takes buffered records, except those of the last `keptResponses` responses. Throws the error of a partition that has
   * failed.
   */
  read(partition: AssignedPartition, recordsMax: number, keptResponses = 0): IncomingRecord[] {
    const records: IncomingRecord[] = [];
    if (partition.start !== undefined) throw this.errors.get(partition)!;
    if (partition.buffered.length === 0) return records;
    const { bufferedBytes } = partition;
    try {
      takeFrom(partition, recordsMax, records, keptResponses);
    } catch (error) {
      if (records.length === 0) throw unreadable(partition, partition.position, error);
    }
    if (partition.bufferedBytes < bufferedBytes) this.fetchSoon();
    return records;
  }

  readEncoded(partition: AssignedPartition): Uint8Array | undefined {
    if (partition.start !== undefined) throw this.errors.get(partition)!;
    const { bufferedBytes } = partition;
    try {
      return takeEncodedFrom(partition);
    } catch (error) {
      throw unreadable(partition, partition.position, error);
    } finally {
      if (partition.bufferedBytes < bufferedBytes) this.fetchSoon();
    }
  }

  remove(partition: AssignedPartition): void {
    const name = partitionName(partition);
    if (this.partitions.get(name) === partition) this.partitions.delete(name);
    this.fetchSoon();
  }

  /** Changes of several readers in one event-loop iteration share a request. */
  fetchSoon(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    queueMicrotask(() => {
      this.isScheduled = false;
      this.fetcher.assign([...this.partitions.values()]);
    });
  }

  close(): Promise<void> {
    this.partitions.clear();
    this.fetcher.stop();
    return this.cluster.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private isReading(name: string): boolean {
    for (const { topic } of this.partitions.values()) if (topic === name) return true;
    return false;
  }

  private fail(partition: AssignedPartition, error: Error): void {
    // The fetcher skips a partition whose position is unknown.
    partition.start = "reset";
    this.errors.set(partition, error);
    this.options.onReadable();
  }
}

class Reader implements BatchReader {
  /** The end of the current batch of `readBatch`. A batch here is a run of buffered responses, not a Kafka record batch. */
  private batchEndOffset = -1;

  constructor(
    private readonly partition: AssignedPartition,
    private readonly shared: SharedFetcher,
  ) {}

  get position(): number {
    return this.partition.position;
  }

  get endOffset(): number {
    return this.partition.highWatermark;
  }

  leaderEpochBefore(offset: number): number {
    return this.partition.epochs.epochBefore(offset);
  }

  get isPaused(): boolean {
    return this.partition.isPaused;
  }

  set isPaused(isPaused: boolean) {
    if (isPaused === this.partition.isPaused) return;
    this.partition.isPaused = isPaused;
    this.shared.fetchSoon();
  }

  read(recordsMax: number): IncomingRecord[] {
    return this.shared.read(this.partition, recordsMax);
  }

  readEncoded(): Uint8Array | undefined {
    return this.shared.readEncoded(this.partition);
  }

  get isWithinBatch(): boolean {
    return (this.partition.buffered[0]?.endOffset ?? Infinity) <= this.batchEndOffset;
  }

  /**
   * Reads from the current batch. When that is used up, the next batch consists of the buffered responses that fit into
   * `partitionBytesMax`, and at least one.
   */
  readBatch(recordsMax: number): IncomingRecord[] {
    const { buffered } = this.partition;
    if (!this.isWithinBatch) {
      let room = this.shared.hooks.partitionBytesMax ?? PARTITION_BYTES_MAX;
      const fitting = buffered.filter(({ bytes }, index) => {
        room -= bytes;
        return room >= 0 || index === 0;
      });
      this.batchEndOffset = fitting.at(-1)?.endOffset ?? -1;
    }
    const later = buffered.filter(({ endOffset }) => endOffset > this.batchEndOffset);
    return this.shared.read(this.partition, recordsMax, later.length);
  }

  seek(offset: number): void {
    this.batchEndOffset = -1;
    rewind(this.partition, offset);
    this.shared.fetchSoon();
  }

  close(): void {
    this.shared.remove(this.partition);
  }
}
