import type { PartitionOffset, TopicPartition } from "@moldau/connect";

/** All offsets are exclusive, and -1 while they are unknown. */
interface Progress extends TopicPartition {
  /** The records below it have been put, dropped or skipped. */
  handled: number;
  /** The end of the records that `put` has accepted. */
  accepted: number;
  /** The end of the records that are in the target. */
  confirmed: number;
  committed: number;
}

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

  put(record: PartitionOffset, isAccepted: boolean): void {
    const progress = this.of(record);
    if (progress === undefined) return;
    progress.handled = record.offset + 1;
    if (isAccepted) progress.accepted = record.offset + 1;
  }

  /** Passes over records that were dropped or skipped before `put`, and over transaction markers. */
  handledUpTo(positions: readonly PartitionOffset[]): void {
    for (const position of positions) {
      const progress = this.of(position);
      if (progress) progress.handled = position.offset;
    }
  }

  /** Takes the result of the sink's `flush`. Without offsets, all that `put` has accepted is in the target. */
  confirm(offsets?: readonly PartitionOffset[]): void {
    if (offsets === undefined) for (const progress of this.all()) progress.confirmed = progress.accepted;
    for (const position of offsets ?? []) {
      const progress = this.of(position);
      if (progress) progress.confirmed = Math.max(progress.confirmed, Math.min(position.offset, progress.accepted));
    }
  }

  uncommitted(): PartitionOffset[] {
    return this.all().flatMap(({ topic, partition, handled, accepted, confirmed, committed }) => {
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
