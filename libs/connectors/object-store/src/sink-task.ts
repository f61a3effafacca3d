import {
  errorKindOf,
  type PartitionOffset,
  type SinkRecord,
  type SinkTask,
  type TopicPartition,
} from "@moldau/connect";
import { forEachLimited } from "@moldau/connectors-kit";
import { PartitionWriter, type Sink } from "./commit/partition-writer";

const PARTITIONS_IN_FLIGHT_MAX = 16;
/**
 * When the budget is exceeded, files are written until this share of it is in use, so that several partitions are written at
 * once.
 */
const BUDGET_SHARE_AFTER_EVICTION = 0.75;

export interface TaskOptions {
  reject(this: void, record: SinkRecord, error: Error): void;
  nowMs(): number;
}

/** Keeps a writer for each topic partition, and their memory within `buffer.bytes.max` plus one batch. */
export class FileSinkTask implements SinkTask {
  private readonly writers = new Map<string, PartitionWriter>();
  private hasReportedEviction = false;
  /** After an unexpected error, the buffers cannot be trusted, so a final flush must not store them. */
  private failure: { readonly error: unknown } | undefined;

  constructor(
    private readonly sink: Sink,
    private readonly options: TaskOptions,
  ) {}

  get memoryBytes(): number {
    let bytes = 0;
    for (const writer of this.writers.values()) bytes += writer.openBytes + writer.sealedBytes;
    return bytes;
  }

  /** All I/O precedes the buffering, so a batch that is retried has left nothing behind. */
  put(records: readonly SinkRecord[]): Promise<void> {
    return this.guarded(async () => {
      await this.commitWithinBudget();
      await this.sink.prepare(records);
      const unknown = new Map<string, PartitionOffset>();
      const ids = records.map(({ originalTopic: topic, partition, offset }) => {
        const id = idOf({ topic, partition });
        if (!this.writers.has(id) && !unknown.has(id)) unknown.set(id, { topic, partition, offset });
        return id;
      });
      await forEachLimited(unknown, PARTITIONS_IN_FLIGHT_MAX, async ([id, partition]) =>
        this.writers.set(id, await PartitionWriter.recover(this.sink, partition)),
      );
      const nowMs = this.options.nowMs();
      records.forEach((record, index) => this.writers.get(ids[index]!)!.add(record, nowMs, this.options.reject));
    });
  }

  flush({ isFinal, expiring = [] }: Parameters<Required<SinkTask>["flush"]>[0]): Promise<PartitionOffset[]> {
    return this.guarded(async () => {
      const nowMs = this.options.nowMs();
      for (const partition of expiring) this.writers.get(idOf(partition))?.seal();
      for (const writer of this.writers.values()) {
        if (isFinal) writer.seal();
        else writer.sealIfDue(nowMs);
      }
      await this.commitWithinBudget();
      return [...this.writers.values()].flatMap(({ id, storedOffset: offset }) =>
        offset === undefined ? [] : { ...id, offset },
      );
    });
  }

  revoked(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.writers.delete(idOf(partition));
  }

  close(): void {
    this.sink.store.close();
  }

  /** Stores all sealed files. If the open files exceed the budget, it first seals those of the partitions with the most bytes. */
  private async commitWithinBudget(): Promise<void> {
    const writers = [...this.writers.values()];
    const budgetBytes = this.sink.config["buffer.bytes.max"];
    let openBytes = writers.reduce((sum, writer) => sum + writer.openBytes, 0);
    if (openBytes > budgetBytes) {
      for (const writer of writers.sort((a, b) => b.openBytes - a.openBytes)) {
        if (openBytes <= budgetBytes * BUDGET_SHARE_AFTER_EVICTION) break;
        // A writer that is still recovering cannot seal, and keeps its bytes.
        openBytes -= writer.openBytes;
        writer.seal();
        openBytes += writer.openBytes;
      }
      if (!this.hasReportedEviction) {
        this.sink.log.info(`Files are written early to stay within buffer.bytes.max=${budgetBytes}.`);
      }
      this.hasReportedEviction = true;
    }
    const due = writers.filter((writer) => writer.hasSealed);
    await forEachLimited(due, PARTITIONS_IN_FLIGHT_MAX, (writer) => writer.commit());
  }

  private async guarded<T>(work: () => Promise<T>): Promise<T> {
    if (this.failure) throw this.failure.error;
    try {
      return await work();
    } catch (error) {
      if (errorKindOf(error) === undefined) this.failure = { error };
      throw error;
    }
  }
}

function idOf({ topic, partition }: TopicPartition): string {
  return `${partition} ${topic}`;
}
