import { assert } from "@moldau/base";

/** A collection that can revert one of its own changes. Only the collections of this package implement it. */
export interface Revertible {
  /** Restores the value of `key` before a change; `previous` is ABSENT if there was none. */
  undo(key: unknown, previous: unknown): void;
}

/** Means "no value" in the journal, since `undefined` is a valid value. */
export const ABSENT: unique symbol = Symbol("absent");

interface Write {
  readonly target: Revertible;
  readonly key: unknown;
  readonly previous: unknown;
}

interface Snapshot {
  epoch: number;
  /** The length of the journal at that moment, counted from the first change ever. */
  position: number;
}

/**
 * An undo journal for a set of collections, with snapshots that mark moments in it.
 *
 * `snapshot(epoch)` marks the current state; from then on every change records the old value. `revertTo(epoch)` restores the
 * marked state. `forgetBefore` and `forgetAll` make changes final and free their journal. Without a snapshot nothing is recorded,
 * so loading a log costs nothing extra.
 *
 * An epoch is any growing number of the owner (log offsets, sequence numbers).
 * The idea is that of Kafka's `org.apache.kafka.timeline.SnapshotRegistry`, whose snapshots are hash tables of changed elements,
 * from which old epochs can be read. Coordinators only need to return to an old epoch, so here a change costs one array push.
 */
export class Timeline {
  private journal: Write[] = [];
  /** Changes that were removed from the beginning of the journal. */
  private base = 0;
  private snapshots: Snapshot[] = [];

  /** Snapshots, oldest first. */
  get epochs(): number[] {
    return this.snapshots.map((snapshot) => snapshot.epoch);
  }

  /** The number of recorded changes. */
  get journalLength(): number {
    return this.journal.length;
  }

  /** Marks the current state. Marking the newest epoch again moves its mark to the current state. */
  snapshot(epoch: number): void {
    const last = this.snapshots[this.snapshots.length - 1];
    if (last !== undefined && last.epoch === epoch) {
      last.position = this.base + this.journal.length;
      if (this.snapshots.length === 1) this.dropJournalHead();
      return;
    }
    assert(last === undefined || last.epoch < epoch, `snapshot ${epoch} is not after ${last?.epoch}`);
    this.snapshots.push({ epoch, position: this.base + this.journal.length });
  }

  /** Reverts every change since the snapshot `epoch`, newest first. The snapshot remains; later ones are removed. */
  revertTo(epoch: number): void {
    const index = this.snapshots.findIndex((snapshot) => snapshot.epoch === epoch);
    const snapshot = this.snapshots[index];
    assert(snapshot !== undefined, `no snapshot of epoch ${epoch} to revert to`);
    const writes = this.journal.splice(snapshot.position - this.base);
    for (let i = writes.length - 1; i >= 0; i--) {
      const write = writes[i] as Write;
      write.target.undo(write.key, write.previous);
    }
    this.snapshots.length = index + 1;
  }

  /** Removes the snapshots older than `epoch`: earlier changes are final. */
  forgetBefore(epoch: number): void {
    const keep = this.snapshots.findIndex((snapshot) => snapshot.epoch >= epoch);
    if (keep === -1) return this.forgetAll();
    if (keep === 0) return;
    this.snapshots.splice(0, keep);
    this.dropJournalHead();
  }

  /** Makes all changes final. Nothing is recorded until the next snapshot. */
  forgetAll(): void {
    this.snapshots = [];
    this.base += this.journal.length;
    this.journal = [];
  }

  /** The collections call this before a change takes effect. */
  wrote(target: Revertible, key: unknown, previous: unknown): void {
    if (this.snapshots.length > 0) this.journal.push({ target, key, previous });
  }

  private dropJournalHead(): void {
    const oldest = this.snapshots[0];
    if (oldest === undefined) return;
    const drop = oldest.position - this.base;
    if (drop === 0) return;
    if (drop === this.journal.length) this.journal = [];
    else this.journal.splice(0, drop);
    this.base += drop;
  }
}
