// If a key of a table is in several partitions, an older row can be read after a newer one, and replace it. This file
// reports that for queries without state on disk. It remembers the last partition and timestamp of recent keys in two
// generations, and drops the old one when the young one is full. Of the dropped keys it keeps only the highest timestamps.
// An unknown key with a lower timestamp may be such a row, which is reported once as a warning.

import type { Value } from "@moldau/rows";
import { inspectKeys } from "@moldau/topology";
import type { Source } from "../catalog";
import { identityOf } from "../values/compare";
import type { LogEntry, QueryContext } from "./context";
import type { Stream } from "./flow";
import { keyRowOf, type RecordMetadata, windowOf } from "./record-rows";

/** Room for 10,000 keys of 32 characters. */
const GENERATION_BYTES = 1_280_000;
const ENTRY_BYTES = 96;

type Position = Pick<RecordMetadata, "partition" | "timestampMs">;

/** Replaces the partition number of a key that has been seen in several partitions. */
const SEVERAL = -1;

export function olderRowEntry({ topic }: Pick<Source, "topic">): LogEntry {
  const message =
    `A key is in several partitions of topic ${topic}, and an older row has replaced a newer one. ` +
    "Write the current row again, and keep each key in one partition.";
  return { stage: "deserialization", message, topic, isKept: true, isMisplaced: true };
}

/** The keys of a windowed table include the bounds of their windows. */
export class RowOrder {
  /** The last row of each key. */
  private young = new Map<Value, Position>();
  private old = new Map<Value, Position>();
  private bytes = 0;
  /** The newest row that was forgotten, and the time of the newest one from any other partition. */
  private forgotten: Position = { partition: SEVERAL, timestampMs: -Infinity };
  private otherForgottenMs = -Infinity;
  private hasWarned = false;

  constructor(
    private readonly source: Pick<Source, "topic">,
    private readonly log: QueryContext["log"],
  ) {}

  readonly check = (key: Value, { partition, timestampMs }: Position): void => {
    const id = idOf(key);
    const isSpread = this.compareWithLast(id, { partition, timestampMs });
    const { size } = this.young;
    this.young.set(id, { partition: isSpread ? SEVERAL : partition, timestampMs });
    if (this.young.size > size) this.bytes += ENTRY_BYTES + (typeof id === "string" ? id.length : 0);
    if (this.bytes > GENERATION_BYTES) this.forgetOld();
  };

  /** As `check`, for a row that the caller remembers itself. */
  compare(key: Value, position: Position): void {
    this.compareWithLast(idOf(key), position);
  }

  /** Returns whether the key is known to be in several partitions. */
  private compareWithLast(id: Value, { partition, timestampMs }: Position): boolean {
    const last = this.young.get(id) ?? this.old.get(id);
    if (last === undefined) {
      const { forgotten, otherForgottenMs } = this;
      if (timestampMs < (partition === forgotten.partition ? otherForgottenMs : forgotten.timestampMs))
        this.warnOfPossibleReorder();
      return false;
    }
    if (last.partition === partition) return false;
    if (timestampMs < last.timestampMs) this.log?.(olderRowEntry(this.source));
    return true;
  }

  private forgetOld(): void {
    for (const row of this.old.values()) {
      const [newer, older] =
        row.timestampMs > this.forgotten.timestampMs ? [row, this.forgotten] : [this.forgotten, row];
      if (newer.partition !== older.partition)
        this.otherForgottenMs = Math.max(this.otherForgottenMs, older.timestampMs);
      this.forgotten = newer;
    }
    [this.old, this.young, this.bytes] = [this.young, new Map(), 0];
  }

  private warnOfPossibleReorder(): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    const { topic } = this.source;
    const message =
      `Rows of topic ${topic} are far out of order. If a key is in several partitions, an older row may have replaced a newer one. ` +
      "To check every key, use CREATE SOURCE TABLE.";
    this.log?.({ stage: "deserialization", message, topic, isKept: true });
  }
}

/** A key of one scalar needs no text. */
function idOf(key: Value): Value {
  return identityOf(Array.isArray(key) && key.length === 1 ? (key[0] as Value) : key);
}

export function watchRows(stream: Stream, watch: RowOrder["check"]): Stream {
  return inspectKeys(stream, (key, record) => {
    const [row, window] = [keyRowOf(key), windowOf(key)];
    if (row !== null) watch(window ? [row, window.startMs, window.endMs] : row, record);
  });
}
