// Merges the values of a key before a repartition topic, so that the aggregation after it receives fewer records. A value waits until the
// next commit at most, and never so long that stream time could close one of its windows.
import { synchronous } from "../errors";
import type { Operator } from "../graph/step";
import type { Header } from "../ports";
import { advanceTime } from "../stores/definition";
import type { SessionWindows, TimeWindows } from "./windows";

export interface Combining<K, V> {
  /** Names the step, and the time that it commits. */
  readonly name: string;
  /** Equal for equal keys, as a Map compares them. */
  identify(key: K): unknown;
  /** Associative and commutative. It may return its first argument, changed in place. */
  merge(first: V, second: V): V;
  /** The windows of the aggregation that follows. */
  readonly windows?: TimeWindows | SessionWindows | undefined;
}

/** An estimate of a group, its key, its value and its slot in a map. The record that it keeps alive is added. */
const GROUP_BYTES = 256;
/** Up to this many groups without windows are forwarded by their last timestamps, which is the order in which a cache would emit them. */
const SORTED_GROUPS_MAX = 64;

interface Group {
  readonly key: unknown;
  value: unknown;
  timestampMs: number;
  headers: readonly Header[];
}

/** Time is divided into slices, within which all records of a key belong to the same windows or session. */
interface Slicing {
  /** The records of a slice of this length can be treated as one. */
  readonly sliceMs: number;
  /** The highest stream time at which all windows of a record are still open. */
  deadlineOf(timestampMs: number): number;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

function slicingOf(windows: TimeWindows | SessionWindows | undefined): Slicing {
  if (!windows) return { sliceMs: Infinity, deadlineOf: () => Infinity };
  const { graceMs } = windows;
  if (windows.kind === "session") {
    // As in Kafka, a session leaves the store one millisecond before the last record that could extend it is late.
    const waitMs = Math.max(0, graceMs - 1);
    return { sliceMs: windows.inactivityGapMs, deadlineOf: (timeMs) => timeMs + waitMs };
  }
  const { sizeMs, advanceMs } = windows;
  return {
    sliceMs: greatestCommonDivisor(sizeMs, advanceMs),
    deadlineOf: (timeMs) =>
      Math.floor(Math.max(0, timeMs - sizeMs + advanceMs) / advanceMs) * advanceMs + sizeMs + graceMs - 1,
  };
}

/**
 * Returns the operator that merges records of the same key. A merged record has the highest timestamp of its parts. A
 * session also needs its start, so the earliest record of each slice stays separate. A record that is late or ahead of time
 * is forwarded as it is.
 */
export function combine({ name, identify, merge, windows }: Combining<unknown, unknown>): Operator {
  const { sliceMs, deadlineOf } = slicingOf(windows);
  const keepsEarliest = windows?.kind === "session";
  return ({ task, forward, onFlush }) => {
    const time = task.mark(`${name}#time`, -1);
    /** The groups of each slice, by the identity of their keys. */
    const slices = new Map<number, { earliest: Map<unknown, Group>; merged: Map<unknown, Group> }>();
    let groups: Group[] = [];
    let bytes = 0;
    let deadlineMs = Infinity;

    const flush = (): boolean => {
      if (groups.length === 0) return false;
      const flushed = groups;
      if (!windows && flushed.length <= SORTED_GROUPS_MAX) flushed.sort((a, b) => a.timestampMs - b.timestampMs);
      groups = [];
      slices.clear();
      task.cache.bytes -= bytes;
      bytes = 0;
      deadlineMs = Infinity;
      for (const { key, value, timestampMs, headers } of flushed) forward(key, value, timestampMs, headers);
      return true;
    };
    onFlush(flush);

    const open = (within: Map<unknown, Group>, id: unknown, group: Group): void => {
      within.set(id, group);
      groups.push(group);
      const { record } = task;
      const size = GROUP_BYTES + (record?.key?.length ?? 0) + (record?.value?.length ?? 0);
      bytes += size;
      task.cache.bytes += size;
    };

    return (key, value, timestampMs, headers) => {
      if (key === null) return forward(key, value, timestampMs, headers);
      const ownDeadlineMs = deadlineOf(timestampMs);
      const isUntimely = windows !== undefined && (timestampMs > task.horizonMs || ownDeadlineMs < time.value);
      if (isUntimely || timestampMs > deadlineMs) flush();
      if (isUntimely) return forward(key, value, timestampMs, headers);
      if (windows) advanceTime(time, timestampMs, task);
      if (ownDeadlineMs < deadlineMs) deadlineMs = ownDeadlineMs;

      const index = Math.floor(timestampMs / sliceMs);
      let slice = slices.get(index);
      if (!slice) {
        slice = { earliest: new Map(), merged: new Map() };
        slices.set(index, slice);
      }
      const id = identify(key);
      if (keepsEarliest) {
        const earliest = slice.earliest.get(id);
        if (!earliest) return open(slice.earliest, id, { key, value, timestampMs, headers });
        if (timestampMs < earliest.timestampMs) {
          [earliest.value, value] = [value, earliest.value];
          [earliest.timestampMs, timestampMs] = [timestampMs, earliest.timestampMs];
        }
      }
      const group = slice.merged.get(id);
      if (!group) return open(slice.merged, id, { key, value, timestampMs, headers });
      group.value = synchronous(merge(group.value, value));
      if (timestampMs > group.timestampMs) group.timestampMs = timestampMs;
      group.headers = headers;
    };
  };
}
