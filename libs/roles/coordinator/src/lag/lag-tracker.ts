import { OffsetHistory } from "@moldau/base";

/** A partition by topic id, because a topic that is deleted and created again is another one. */
export interface TrackedPartition {
  readonly topicId: string;
  readonly partition: number;
}

export interface Lag {
  /** Records between the committed offset and the end. */
  readonly records: number;
  /** Age of the oldest of them. 0 if there are none. */
  readonly seconds: number;
}

/** Each transactional producer of a partition may have left a marker at its end. */
export const MARKERS_MAX = 64;

/**
 * Computes the lag of groups, in records and in seconds, from what `LagPoller` learns from the leaders. Each partition has a
 * *history* of its recent end offsets with their times, which tells when an offset was written. For an offset before the
 * history, the leader is asked for that time. Transaction markers at the end of a log do not count as lag.
 */
export class LagTracker {
  private readonly histories = new Map<string, OffsetHistory>();
  /** Log start offsets, of the partitions for which a group has no committed offset. */
  private readonly starts = new Map<string, number>();
  /** The last run of transaction markers that has ended a log, and the end offset at which the log was last examined. */
  private readonly markers = new Map<string, { from: number; to: number; examinedEnd: number }>();
  /** The times at which the records that groups read next were written, by offset, if they predate the history. */
  private readonly writeTimes = new Map<string, Map<number, number>>();

  /**
   * Returns the groups' offsets that predate the history, and whose write time therefore has to be requested from the leader. It
   * also forgets the times that no group needs any more.
   */
  undated(partition: TrackedPartition, committed: readonly number[], hasUncommitted: boolean): number[] {
    const key = keyOf(partition);
    const historyStart = this.histories.get(key)?.startOffset ?? Infinity;
    const start = hasUncommitted ? this.starts.get(key) : undefined;
    const positions = [...new Set([...committed, start ?? Infinity])].filter((offset) => offset < historyStart);
    const times = this.writeTimes.get(key);
    if (times === undefined) return positions;
    // A time remains in use until that of a later position is known.
    const used = new Set(positions.map((offset) => nearestOffset(times, offset)));
    for (const offset of times.keys()) if (!used.has(offset)) times.delete(offset);
    return positions.filter((offset) => !times.has(offset));
  }

  /** Notes when the record at an offset before the history was written. */
  written(partition: TrackedPartition, offset: number, timeMs: number): void {
    const key = keyOf(partition);
    this.writeTimes.set(key, (this.writeTimes.get(key) ?? new Map<number, number>()).set(offset, timeMs));
  }

  /** Notes the partition's log start offset. */
  started(partition: TrackedPartition, logStartOffset: number): void {
    this.starts.set(keyOf(partition), logStartOffset);
  }

  /** Adds the partition's current end offset to its history. */
  ended(partition: TrackedPartition, timeMs: number, endOffset: number): void {
    const key = keyOf(partition);
    let history = this.histories.get(key);
    if (history === undefined) {
      history = new OffsetHistory();
      this.histories.set(key, history);
    }
    // A truncation may have replaced the markers.
    if (endOffset < (history.endOffset ?? 0)) this.markers.delete(key);
    history.add(timeMs, endOffset);
  }

  /**
   * Whether the leader has to be asked if only transaction markers follow one of these offsets. Many clients do not commit past a
   * marker.
   */
  needsMarkers(partition: TrackedPartition, committed: readonly number[]): boolean {
    const end = this.histories.get(keyOf(partition))?.endOffset;
    if (end === undefined || this.markers.get(keyOf(partition))?.examinedEnd === end) return false;
    return committed.some((offset) => offset < end && offset >= end - MARKERS_MAX);
  }

  /** Records that there are only transaction markers between `from` and the last known end offset. */
  endsWithMarkers(partition: TrackedPartition, from: number): void {
    const key = keyOf(partition);
    const end = this.histories.get(key)?.endOffset;
    if (end === undefined) return;
    const run = (from < end ? undefined : this.markers.get(key)) ?? { from, to: end };
    this.markers.set(key, { from: run.from, to: run.to, examinedEnd: end });
  }

  /** Removes all other partitions. */
  keepOnly(partitions: Iterable<TrackedPartition>): void {
    const kept = new Set<string>();
    for (const partition of partitions) kept.add(keyOf(partition));
    for (const map of [this.histories, this.starts, this.markers, this.writeTimes])
      for (const key of map.keys()) if (!kept.has(key)) map.delete(key);
  }

  /** Without a committed offset, the lag begins at the log start offset. Undefined if an offset is unknown. */
  lagOf(partition: TrackedPartition, committedOffset: number | undefined, nowMs: number): Lag | undefined {
    const history = this.histories.get(keyOf(partition));
    const end = history?.endOffset;
    let from = committedOffset ?? this.starts.get(keyOf(partition));
    if (history === undefined || end === undefined || from === undefined) return undefined;
    const run = this.markers.get(keyOf(partition));
    if (run && from >= run.from && from < run.to) from = run.to;
    const records = Math.max(end - from, 0);
    const times = from < history.startOffset! ? this.writeTimes.get(keyOf(partition)) : undefined;
    const since = records === 0 ? undefined : (times?.get(nearestOffset(times, from)) ?? history.writtenAtMs(from));
    return { records, seconds: since === undefined ? 0 : Math.max(nowMs - since, 0) / 1_000 };
  }

  get size(): number {
    return this.histories.size;
  }
}

/** The highest dated offset up to `offset`; -1 if there is none. */
function nearestOffset(times: ReadonlyMap<number, number>, offset: number): number {
  let nearest = -1;
  for (const each of times.keys()) if (each <= offset && each > nearest) nearest = each;
  return nearest;
}

function keyOf({ topicId, partition }: TrackedPartition): string {
  return `${topicId}:${partition}`;
}
