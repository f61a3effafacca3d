// The stores of an open task. Writes go to an overlay in memory, and a commit only makes them permanent there. The overlay
// is written to the task's file when it has grown large, or after an interval. Both limits come from a write policy for the
// whole process, which is "crowded" when there are more tasks than files that may stay open.

import type { ByteStore, StorePlan } from "@moldau/topology";
import { type ChangelogOffsets, filterOffsets, mergeOffsets } from "../offsets";
import { openFiles } from "../sqlite/open-files";
import type { StateStoreError } from "../state-store-error";
import { MirroredTable } from "../stores/mirrored-table";
import { type ByteSnapshot, OverlayStore } from "../stores/overlay-store";
import type { TaskFiles } from "./task-files";
import { writePolicyOf } from "./write-policy";

/** The stores of one task, with the changelog offsets that match them. */
export interface TaskState {
  /** Why earlier state was discarded when the task was opened. */
  readonly discarded: string | undefined;
  /** Set once the task's file has failed, also in a read whose caller has caught the error. */
  readonly failure: StateStoreError | undefined;
  /** Writes are visible in this store at once, and can be rolled back until the next commit. */
  store(name: string): ByteStore;
  /** A read-only view of the store as of the last commit. */
  committed(name: string): ByteStore;
  /** Works like `committed`, but later commits do not change the result. */
  snapshot(name: string): ByteSnapshot;
  /** Returns the offsets as of the last commit. */
  offsets(): ChangelogOffsets;
  /** An estimate of the heap that uncommitted writes occupy. */
  readonly uncommittedBytes: number;
  /**
   * Commits the writes, and merges `offsets` into the earlier ones. After a crash, the stores and offsets on disk are those of one
   * commit, which can be older than the last; see write-policy.ts.
   */
  commit(offsets: ChangelogOffsets): void;
  rollback(): void;
  /** Empties a store and forgets its offsets. This cannot be rolled back. */
  clear(name: string): void;
  /** Rolls back, and makes the last commit durable. */
  close(): Promise<void>;
}

/** A write deletes this many expired keys, and two for each change, so that expiry keeps up but never takes long. */
const EXPIRED_KEYS_MIN = 10_000;

/** The open tasks with a file, in all state directories of the process. */
let fileCount = 0;
let policy = writePolicyOf(fileCount);

function countFiles(change: number): void {
  fileCount += change;
  policy = writePolicyOf(fileCount);
  openFiles.countMax = policy.openFilesMax;
}

export class OpenTaskState implements TaskState {
  readonly #stores = new Map<string, OverlayStore>();
  readonly #onDisk = new Map<string, OverlayStore>();
  readonly #tables = new Map<string, MirroredTable>();
  /** The stores without a changelog. Each commit writes their changes to the file, because they could not be restored. */
  readonly #unlogged: OverlayStore[] = [];
  readonly #files: TaskFiles | undefined;
  readonly #onClosed: () => void;
  #offsets: ChangelogOffsets;
  #writeAtMs = -Infinity;
  #closing: Promise<void> | undefined;

  constructor(
    plans: { readonly inMemory: readonly StorePlan[]; readonly onDisk: readonly StorePlan[] },
    files: TaskFiles | undefined,
    onClosed: () => void,
  ) {
    this.#files = files;
    this.#onClosed = onClosed;
    for (const { name } of plans.inMemory) this.#stores.set(name, new OverlayStore());
    for (const { name, changelog } of plans.onDisk) {
      const table = new MirroredTable(files!.store(name), () => policy.mirrorBytesMax);
      const store = new OverlayStore(table);
      this.#tables.set(name, table);
      this.#stores.set(name, store);
      this.#onDisk.set(name, store);
      if (!changelog) this.#unlogged.push(store);
    }
    this.#offsets = filterOffsets(files?.offsets ?? new Map(), (name) => this.#onDisk.has(name));
    if (files) countFiles(1);
    if (policy.isCrowded) this.#scheduleWrite();
  }

  get discarded(): string | undefined {
    return this.#files?.discarded;
  }

  get failure(): StateStoreError | undefined {
    return this.#files?.failure;
  }

  store(name: string): OverlayStore {
    const store = this.#stores.get(name);
    if (!store) throw new TypeError(`The task has no store named "${name}".`);
    return store;
  }

  committed(name: string): ByteStore {
    return this.store(name).committed;
  }

  snapshot(name: string): ByteSnapshot {
    return this.store(name).snapshot();
  }

  offsets(): ChangelogOffsets {
    return this.#offsets;
  }

  get uncommittedBytes(): number {
    let bytes = 0;
    for (const store of this.#stores.values()) bytes += store.uncommittedBytes;
    return bytes;
  }

  commit(offsets: ChangelogOffsets): void {
    if (this.#closing) throw new TypeError("The task's state is closed.");
    if (this.failure) throw this.failure;
    this.#offsets = mergeOffsets(this.#offsets, offsets);
    let unwrittenBytes = 0;
    for (const store of this.#stores.values()) {
      store.commit();
      unwrittenBytes += store.unwrittenBytes;
    }
    const isDue =
      unwrittenBytes >= policy.unwrittenBytesMax ||
      performance.now() >= this.#writeAtMs ||
      this.#unlogged.some((store) => store.unwrittenBytes > 0);
    if (isDue) this.#write();
  }

  rollback(): void {
    for (const store of this.#stores.values()) store.rollback();
  }

  clear(name: string): void {
    if (this.#onDisk.has(name)) this.#files!.clear(name);
    this.#tables.get(name)?.onCleared();
    this.store(name).dropOverlay();
    this.#offsets = filterOffsets(this.#offsets, (store) => store !== name);
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close().finally(this.#onClosed));
  }

  async #close(): Promise<void> {
    try {
      this.rollback();
      if (!this.failure) this.#write();
    } catch (error) {
      // Damaged state is rebuilt when the task is opened again.
      if (this.failure?.code !== "DAMAGED") throw error;
    } finally {
      if (this.#files) countFiles(-1);
      await this.#files?.close();
    }
  }

  #write(): void {
    const files = this.#files;
    if (!files) return;
    const offsets = mergeOffsets(
      files.offsets,
      filterOffsets(this.#offsets, (name) => this.#onDisk.has(name)),
    );
    const changed = [...this.#onDisk].filter(([, store]) => store.unwrittenBytes > 0);
    if (changed.length === 0 && offsets === files.offsets) return;
    const changes = new Map(changed.map(([name, store]) => [name, store.changes()]));
    files.write(changes, offsets);
    for (const [name, store] of changed) {
      this.#tables.get(name)!.onWritten(changes.get(name)!);
      store.dropOverlay();
      this.#deleteExpired(name, EXPIRED_KEYS_MIN + 2 * changes.get(name)!.length);
    }
    this.#scheduleWrite();
  }

  /** Deletes up to `countMax` expired entries of a store. The file must hold the commit that has let the entries expire. */
  #deleteExpired(name: string, countMax: number): void {
    const store = this.store(name);
    if (!store.expired) return;
    const deleted = this.#files!.deleteFirst(name, store.expired, countMax);
    this.#tables.get(name)!.onDeleted(deleted);
    if (deleted.to === store.expired.to) store.expired = undefined;
  }

  /** The random part keeps many tasks from writing in the same commit. */
  #scheduleWrite(): void {
    this.#writeAtMs = performance.now() + policy.intervalMs * (policy.isCrowded ? 1 - Math.random() / 2 : 1);
  }
}
