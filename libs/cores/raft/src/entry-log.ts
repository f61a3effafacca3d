// A node's Raft log in memory: all entries after `base`, which snapshots move up. Metadata is small enough for that.
//
// An entry passes through these states:
//   appended → persisted   the driver has synced the write that contains it
//   persisted → compacted  a snapshot on disk covers it
//   appended, persisted → truncated   a later leader has another entry at its index; this never happens to a committed entry
//
// Indexes have no gaps, and `persisted` never exceeds the last one. An entry is acknowledged, counts towards a commit,
// and is applied only when it is persisted, so a crash cannot take back a promise. A write that ends late marks nothing
// if its last entry was replaced meanwhile, because an index and a term identify one entry and all before it (Raft
// 5.3). `raft.ts` has the roles of a node.
import { assert } from "@moldau/base";
import type { Entry } from "./messages";

export class EntryLog {
  #baseIndex: number;
  #baseTerm: number;
  #entries: Entry[];
  #persisted: number;

  constructor(base: { index: number; term: number }, entries: readonly Entry[]) {
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#entries = [...entries];
    this.#persisted = base.index + entries.length;
    let term = base.term;
    entries.forEach((entry, i) => {
      assert(entry.index === base.index + i + 1, `entry ${entry.index} follows ${base.index + i}`);
      assert(entry.term >= term, `entry ${entry.index} has term ${entry.term} after ${term}`);
      term = entry.term;
    });
  }

  /** The index before the first entry in memory. */
  get baseIndex(): number {
    return this.#baseIndex;
  }

  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.length === 0 ? this.#baseTerm : this.#entries[this.#entries.length - 1]!.term;
  }

  get persisted(): number {
    return this.#persisted;
  }

  /** The term of the entry at `index`, or of the base; undefined outside the log. */
  termAt(index: number): number | undefined {
    if (index === this.#baseIndex) return this.#baseTerm;
    return this.#entries[index - this.#baseIndex - 1]?.term;
  }

  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.#baseIndex - 1];
  }

  /** The entries from `from` on, up to `bytesMax`, but at least one if there is any. */
  slice(from: number, bytesMax: number): Entry[] {
    const result: Entry[] = [];
    let bytes = 0;
    for (let i = from - this.#baseIndex - 1; i >= 0 && i < this.#entries.length; i++) {
      const entry = this.#entries[i]!;
      bytes += entryBytes(entry);
      if (result.length > 0 && bytes > bytesMax) break;
      result.push(entry);
    }
    return result;
  }

  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, `append of ${entry.index} after ${this.lastIndex}`);
    this.#entries.push(entry);
  }

  /** Removes the entries from `from` on. */
  truncateFrom(from: number): void {
    assert(from > this.#baseIndex, `truncation at ${from} before the snapshot ${this.#baseIndex}`);
    this.#entries.length = from - this.#baseIndex - 1;
    if (this.#persisted >= from) this.#persisted = from - 1;
  }

  /** Removes the entries up to and including `index`, which a snapshot on disk must cover. */
  compactTo(index: number): void {
    if (index <= this.#baseIndex) return;
    const term = this.termAt(index);
    assert(term !== undefined && index <= this.#persisted, `compaction to ${index}, log is at ${this.#persisted}`);
    this.#entries = this.#entries.slice(index - this.#baseIndex);
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  /** Replaces the log by a snapshot from the leader. Nothing counts as persisted until the snapshot is on disk. */
  restore(base: { index: number; term: number }): void {
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#entries = [];
    this.#persisted = 0;
  }

  /**
   * The log up to (`index`, `term`) is on disk. Ignored if that entry was replaced since, because the new one has a write of its own.
   */
  markPersisted(index: number, term: number): void {
    if (index > this.#persisted && this.termAt(index) === term) this.#persisted = index;
  }

  /** Whether a log that ends with (`index`, `term`) has all entries that may be committed in this one. */
  isUpToDate(index: number, term: number): boolean {
    return !isBehind({ index, term }, { index: this.lastIndex, term: this.lastTerm });
  }

  /**
   * Returns the newest index at or below `index` whose term is at most `term`, but at least the base. It is the last place where
   * two logs may agree, so a leader searches term by term instead of entry by entry.
   */
  newestAtMost(index: number, term: number): number {
    let at = Math.min(index, this.lastIndex);
    while (at > this.#baseIndex && this.termAt(at)! > term) at--;
    return at;
  }
}

/** The size of an entry for limits: its payload and a fixed amount, so that empty entries count too. */
export function entryBytes(entry: Entry): number {
  return entry.payload.length + 24;
}

/** The end of a log. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/** Whether a log that ends at `end` is less up to date than one that ends at `other` (Raft 5.4.1). */
export function isBehind(end: LogPosition, other: LogPosition): boolean {
  return end.term < other.term || (end.term === other.term && end.index < other.index);
}
