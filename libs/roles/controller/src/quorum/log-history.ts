import { EMPTY_LOG, type Entry, type LogIdentity, type Write } from "@moldau/raft";

/** Finds the id of the history in a payload or a snapshot, which the quorum cannot read itself. */
export type HistoryReader = (payload: Uint8Array) => { readonly id: string; readonly isMigrated: boolean } | undefined;

/** A data entry or a snapshot that determines the identity of the log from its index on. */
interface Mark {
  readonly index: number;
  readonly identity: LogIdentity;
}

/**
 * Tracks the *identity* of the metadata log, by which controllers recognize unrelated logs: whether it has data, and its
 * random *history id*, which one entry introduces. The identity is derived from the log's content, including uncommitted
 * entries, so a truncation can take it back. Its last change counts as committed once the commit index has reached it, or
 * another data entry follows it, because the leader proposes that only after the commit. No other file repeats the identity,
 * so none can contradict the log after a crash.
 */
export class LogHistory {
  /** There are at most four marks: the first data entry and the one with the id, each with its successor. */
  #marks: Mark[] = [];
  /** A snapshot has replaced the log, but cannot be read before it is on disk. The entries after it say nothing alone. */
  #awaitsSnapshot = false;

  constructor(private readonly read: HistoryReader) {}

  /** Returns the current identity, with the index of the entry that has last changed it. */
  at(commitIndex: number): Mark {
    const mark = this.#marks.at(-1) ?? { index: 0, identity: EMPTY_LOG };
    const { index, identity } = mark;
    if (identity.isCommitted || !identity.hasData || index > commitIndex) return mark;
    return { index, identity: { ...identity, isCommitted: true } };
  }

  /** Call this when the snapshot replaces the log. Entries after it must be appended again. */
  onSnapshot(index: number, bytes: Uint8Array): void {
    const { id: historyId = "", isMigrated = false } = this.read(bytes) ?? {};
    this.#awaitsSnapshot = false;
    this.#marks = [{ index, identity: { hasData: true, historyId, isMigrated, isCommitted: true } }];
  }

  onWrite({ snapshotChunk, truncateFrom, entries }: Pick<Write, "snapshotChunk" | "truncateFrom" | "entries">): void {
    if (snapshotChunk?.done) this.#awaitsSnapshot = true;
    if (this.#awaitsSnapshot) return;
    if (truncateFrom !== undefined) this.#marks = this.#marks.filter(({ index }) => index < truncateFrom);
    this.append(entries);
  }

  append(entries: readonly Entry[]): void {
    for (const { index, type, payload } of entries) {
      const identity = type === "data" ? this.#identityWith(payload) : undefined;
      if (identity !== undefined) this.#marks.push({ index, identity });
    }
  }

  /** Returns undefined if another data entry changes nothing. */
  #identityWith(payload: Uint8Array): LogIdentity | undefined {
    const before = this.#marks.at(-1)?.identity ?? EMPTY_LOG;
    const found = before.historyId === "" ? this.read(payload) : undefined;
    if (found) return { hasData: true, historyId: found.id, isMigrated: found.isMigrated, isCommitted: false };
    if (before.isCommitted) return undefined;
    return { ...before, hasData: true, isCommitted: before.hasData };
  }
}
