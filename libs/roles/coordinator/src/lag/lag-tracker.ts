import { OffsetHistory } from "./offset-history";

/** A partition by topic id, because a topic that is deleted and created again is another one. */
export interface TrackedPartition {
  readonly topicId: string;
  readonly partition: number;
}

export interface Lag {
  /** Records between the committed offset and the end. */
  readonly records: number;
  /** Minimum age of the oldest of them, see `OffsetHistory.writtenAtMs`. 0 if there are none. */
  readonly seconds: number;
}

/** Recent end offsets of the partitions that groups read. */
export class LagTracker {
  private readonly histories = new Map<string, OffsetHistory>();
  /** Log start offsets, of the partitions for which a group has no committed offset. */
  private readonly starts = new Map<string, number>();

  started(partition: TrackedPartition, logStartOffset: number): void {
    this.starts.set(keyOf(partition), logStartOffset);
  }

  ended(partition: TrackedPartition, timeMs: number, endOffset: number): void {
    const key = keyOf(partition);
    let history = this.histories.get(key);
    if (history === undefined) this.histories.set(key, (history = new OffsetHistory()));
    history.add(timeMs, endOffset);
  }

  /** Removes all other partitions. */
  keepOnly(partitions: Iterable<TrackedPartition>): void {
    const kept = new Set<string>();
    for (const partition of partitions) kept.add(keyOf(partition));
    for (const key of [...this.histories.keys()]) if (!kept.has(key)) this.histories.delete(key);
    for (const key of [...this.starts.keys()]) if (!kept.has(key)) this.starts.delete(key);
  }

  /** Without a committed offset, the lag begins at the log start offset. Undefined if an offset is unknown. */
  lagOf(partition: TrackedPartition, committedOffset: number | undefined, nowMs: number): Lag | undefined {
    const history = this.histories.get(keyOf(partition));
    const end = history?.endOffset;
    const from = committedOffset ?? this.starts.get(keyOf(partition));
    if (history === undefined || end === undefined || from === undefined) return undefined;
    const records = Math.max(end - from, 0);
    const since = records === 0 ? undefined : history.writtenAtMs(from);
    return { records, seconds: since === undefined ? 0 : Math.max(nowMs - since, 0) / 1_000 };
  }

  get size(): number {
    return this.histories.size;
  }
}

function keyOf({ topicId, partition }: TrackedPartition): string {
  return `${topicId}:${partition}`;
}
