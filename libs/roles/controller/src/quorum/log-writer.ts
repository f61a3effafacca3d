// Carries out Raft's writes to the disk, in order. Writes that arrive during another write share the next one; no timer delays
// the first.
//
//   idle → writing   `flush` finds work
//   writing → idle   nothing is left, or a write has failed
//   any → stopped    its owner has failed, and no further round begins
//
// A round syncs the writes, reads a received snapshot back, deletes the entries that a snapshot covers, and only then
// reports the writes. Raft sends votes and acknowledgements after that report, and takes it to cover all earlier
// writes. That is safe because only one round runs at a time, and it takes the writes in the order of their sequence
// numbers.
import { assert } from "@moldau/base";
import type { SnapshotMetadata, Write } from "@moldau/raft";
import type { StoredSnapshot } from "./snapshot-files";
import type { QuorumStorage } from "./storage";

export interface LogWriterOptions {
  storage: QuorumStorage;
  /** These writes are on disk. */
  written(writes: readonly Write[]): void;
  failed(error: Error): void;
}

export class LogWriter {
  readonly #options: LogWriterOptions;
  #writes: Write[] = [];
  #compactTo = 0;
  #writing: Promise<void> | undefined;
  #lastSequence = 0;
  #stopped = false;
  /** A snapshot from the leader. It is read back from disk before raft is told that it was written. */
  #received: StoredSnapshot | undefined;

  constructor(options: LogWriterOptions) {
    this.#options = options;
  }

  add(write: Write | undefined, compactTo: number | undefined): void {
    if (write !== undefined) {
      assert(write.sequence > this.#lastSequence, "the writes of the quorum are out of order");
      this.#lastSequence = write.sequence;
      this.#writes.push(write);
    }
    if (compactTo !== undefined) this.#compactTo = compactTo;
  }

  /** Begins to write unless it is writing already, or there is nothing to write. */
  flush(): void {
    if (this.#hasWork) this.#writing ??= this.#write();
  }

  /** The snapshot from the leader that was written last. */
  takeReceived(snapshot: SnapshotMetadata): StoredSnapshot {
    const received = this.#received;
    assert(received?.metadata.index === snapshot.index, `snapshot ${snapshot.index} was not read back`);
    this.#received = undefined;
    return received;
  }

  /** Writes nothing more, after a failure. */
  stop(): void {
    this.#stopped = true;
  }

  /** Resolves when everything is written. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  get #hasWork(): boolean {
    return this.#writes.length > 0 || this.#compactTo > 0;
  }

  async #write(): Promise<void> {
    const { storage, written, failed } = this.#options;
    try {
      while (this.#hasWork && !this.#stopped) {
        const batch = this.#writes;
        this.#writes = [];
        await storage.write(batch);
        const received = batch.findLast((write) => write.snapshotChunk?.done === true)?.snapshotChunk;
        if (received !== undefined) this.#received = await storage.readSnapshot(received.snapshot);
        if (this.#compactTo > 0) {
          const index = this.#compactTo;
          this.#compactTo = 0;
          await storage.deleteUpTo(index);
        }
        written(batch);
      }
    } catch (error) {
      failed(error as Error);
    }
    this.#writing = undefined;
  }
}
