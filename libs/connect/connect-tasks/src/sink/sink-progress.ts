import type { IncomingRecord } from "@moldau/client";
import type { PartitionOffset, TopicPartition } from "@moldau/connect";

/** The records of a partition that the sink has accepted, but not confirmed. */
export interface Buffered {
  /** When the first of them was noticed, and its timestamp. */
  readonly sinceMs: number;
  readonly timestampMs: number;
  bytes: number;
}

type Written = PartitionOffset & Partial<Pick<IncomingRecord, "timestampMs" | "key" | "value">>;

/** All offsets are exclusive, and -1 while they are unknown. */
interface Progress extends TopicPartition {
  /** The records below it have been put, dropped or skipped. */
  handled: number;
  /** The end of the records that `put` has accepted. */
  accepted: number;
  /** The end of the records that are in the target. */
  confirmed: number;
  committed: number;
  buffered?: Buffered | undefined;
}

/** On a slow topic, each record has a batch header of its own. */
const RECORD_OVERHEAD_BYTES = 70;

/** Decides which offsets a sink's task may commit. It ignores partitions that are not assigned. */
export class SinkProgress {
  private readonly topics = new Map<string, Map<number, Progress>>();

  assign(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      const progress = { topic, partition, handled: -1, accepted: -1, confirmed: -1, committed: -1 };
      this.topics.set(topic, (this.topics.get(topic) ?? new Map<number, Progress>()).set(partition, progress));
    }
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) this.topics.get(topic)?.delete(partition);
  }

  has(partition: TopicPartition): boolean {
    return this.of(partition) !== undefined;
  }

  /**
   * Sets the offsets at a partition's first record. A sink that fails there still commits that offset, so it notices if
   * retention deletes the record.
   */
  polled(record: PartitionOffset): void {
    const progress = this.of(record);
    if (progress?.handled === -1) progress.handled = progress.accepted = progress.confirmed = record.offset;
  }

  put(record: Written, isAccepted: boolean): void {
    const progress = this.of(record);
    if (progress === undefined) return;
    progress.handled = record.offset + 1;
    if (!isAccepted) return;
    progress.accepted = record.offset + 1;
    progress.buffered ??= { sinceMs: Date.now(), timestampMs: record.timestampMs ?? -1, bytes: 0 };
    progress.buffered.bytes += RECORD_OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0);
  }

  buffered(): (TopicPartition & Buffered)[] {
    return this.all().flatMap(({ topic, partition, buffered }) => (buffered ? { topic, partition, ...buffered } : []));
  }

  /** Passes over records that were dropped or skipped before `put`, and over transaction markers. */
  handledUpTo(positions: readonly PartitionOffset[]): void {
    for (const position of positions) {
      const progress = this.of(position);
      if (progress) progress.handled = position.offset;
    }
  }

  /**
   * Handles the truncation of a partition. Other records will have the offsets from this one on, so none of them counts as
   * written.
   */
  truncated(from: PartitionOffset): void {
    const progress = this.of(from);
    if (progress === undefined) return;
    for (const key of ["handled", "accepted", "confirmed"] as const)
      progress[key] = Math.min(progress[key], from.offset);
    progress.committed = -1;
  }

  /** Takes the result of the sink's `flush`. Without offsets, all that `put` has accepted is in the target. */
  confirm(offsets?: readonly PartitionOffset[]): void {
    if (offsets === undefined) for (const progress of this.all()) progress.confirmed = progress.accepted;
    for (const position of offsets ?? []) {
      const progress = this.of(position);
      const confirmed = Math.min(position.offset, progress?.accepted ?? -1);
      if (!progress || confirmed <= progress.confirmed) continue;
      progress.confirmed = confirmed;
      // What remains has arrived since the sink last wrote this partition.
      progress.buffered =
        confirmed < progress.accepted ? { sinceMs: Date.now(), timestampMs: -1, bytes: 0 } : undefined;
    }
  }

  uncommitted(): PartitionOffset[] {
    return this.all().flatMap(({ topic, partition, handled, accepted, confirmed, committed }) => {
      // If the sink has confirmed all that it has accepted, the skipped records after those can be committed too.
      const offset = confirmed === accepted ? handled : confirmed;
      return offset < 0 || offset === committed ? [] : { topic, partition, offset };
    });
  }

  committed(offsets: readonly PartitionOffset[]): void {
    for (const position of offsets) {
      const progress = this.of(position);
      if (progress) progress.committed = position.offset;
    }
  }

  private of({ topic, partition }: TopicPartition): Progress | undefined {
    return this.topics.get(topic)?.get(partition);
  }

  private all(): Progress[] {
    return [...this.topics.values()].flatMap((partitions) => [...partitions.values()]);
  }
}
