// A task keeps all its stores in one LMDB file, with the changelog offsets that match them. A small status file beside it
// records whether the task is open, and in which boot of the operating system, because writes are not synced. Opening a task
// verifies both files, and discards the state if it may be damaged, so that it is restored from the changelogs.

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { isMissing, nodeDisk } from "@moldau/disk";
import type { StorePlan } from "@moldau/topology";
import type { Write } from "../lmdb/journal";
import { LmdbFile } from "../lmdb/lmdb-file";
import { loadLmdb } from "../lmdb/load-lmdb";
import { verifyFile } from "../lmdb/verify-file";
import { type ChangelogOffsets, filterOffsets, offsetsFromJson, type OffsetsJson, offsetsToJson } from "../offsets";
import { ioError, StateStoreError } from "../state-store-error";
import type { Change, ReadableStore } from "../stores/overlay-store";
import { fileNameOf } from "./file-name";
import { type Boot, isComplete, readStatus, STATUS_SUFFIX, type TaskStatus, writeStatus } from "./task-status";

export interface TaskLocation {
  readonly directory: string;
  readonly taskId: string;
  readonly boot: Boot;
}

/** The position of a store in this list, from 1, is the number of its table. Stores that leave the topology stay in the list. */
type StoreList = { name: string; layout: string }[];

/**
 * A fault in LMDB can crash the process with a file that passes verification, and would do so again at each start. A crash cannot be
 * told from a kill, so the file is discarded only if it happens again before a write has succeeded.
 */
const INTERRUPTED_WRITES_MAX = 2;

/** The files of one task: the LMDB file with all its stores on disk, and the status file. */
export class TaskFiles {
  readonly #location: TaskLocation;
  readonly #file: LmdbFile;
  readonly #stores: StoreList;
  #interruptedWrites: number;
  /** The offsets that match the content of the file. */
  offsets: ChangelogOffsets;

  private constructor(
    location: TaskLocation,
    file: LmdbFile,
    plans: readonly StorePlan[],
    status: TaskStatus,
    readonly discarded: string | undefined,
  ) {
    this.#location = location;
    this.#file = file;
    this.#interruptedWrites = status.interruptedWrites ?? 0;
    this.offsets = status.offsets;
    const recovered = file.exists ? this.#whileWriting(() => file.recover()) : undefined;
    const metadata = JSON.parse(recovered ?? "{}") as { stores?: StoreList; offsets?: OffsetsJson };
    this.#stores = metadata.stores ?? [];
    this.offsets = offsetsFromJson(metadata.offsets ?? []);
    for (const { name, layout } of plans) {
      const stored = this.#stores.find((store) => store.name === name);
      if (!stored) this.#stores.push({ name, layout });
      else if (stored.layout !== layout) throw layoutError(location, name, { stored: stored.layout, planned: layout });
    }
  }

  static async open(location: TaskLocation, plans: readonly StorePlan[]): Promise<TaskFiles> {
    const lmdb = loadLmdb();
    const { taskId, boot } = location;
    const paths = pathsOf(location);
    const stored = await readStatus(paths.status);
    let damage = await findDamage(paths.data, stored, boot);
    if (stored && damage === undefined) {
      if (stored.openIn === undefined) {
        writeStatus(paths.status, { taskId, openIn: boot, offsets: stored.offsets });
        await syncFile(paths.status);
      }
      const file = new LmdbFile(lmdb, paths.data, plans.length);
      try {
        return new TaskFiles(location, file, plans, stored, undefined);
      } catch (error) {
        damage = file.damage;
        if (damage === undefined) throw error;
      } finally {
        // An idle task holds no descriptors.
        file.release();
      }
    }
    await removeTaskFiles(location);
    const status = { taskId, openIn: boot, offsets: new Map() };
    // No sync is necessary: without a valid status file, the LMDB file is discarded.
    writeStatus(paths.status, status, { create: true });
    const discarded = damage && `The state file ${paths.data} was discarded: ${damage}.`;
    return new TaskFiles(location, new LmdbFile(lmdb, paths.data, plans.length), plans, status, discarded);
  }

  /** Returns undefined if the file has never had the store. */
  layoutOf(name: string): string | undefined {
    return this.#stores.find((store) => store.name === name)?.layout;
  }

  store(name: string): ReadableStore {
    return this.#file.table(this.#tableOf(name));
  }

  /** Writes the changes and the offsets atomically. */
  write(changes: ReadonlyMap<string, readonly Change[]>, offsets: ChangelogOffsets): void {
    const writes = ([] as Write[]).concat(...[...changes].map(([name, ofStore]) => this.#writesOf(name, ofStore)));
    this.#whileWriting(() => {
      this.#file.write(writes, this.#metadata(offsets));
      this.offsets = offsets;
      this.#interruptedWrites = 0;
    });
  }

  /** Writes changes of which a crash may leave any part. */
  writeInParts(name: string, changes: readonly Change[]): void {
    this.#whileWriting(() => this.#file.writeInParts(this.#writesOf(name, changes)));
  }

  clear(name: string): void {
    const offsets = filterOffsets(this.offsets, (store) => store !== name);
    this.#whileWriting(() => {
      this.#file.clear(this.#tableOf(name), this.#metadata(offsets));
      this.offsets = offsets;
    });
  }

  get failure(): StateStoreError | undefined {
    return this.#file.failure;
  }

  async close(): Promise<void> {
    const paths = pathsOf(this.#location);
    const { taskId, boot } = this.#location;
    const { damage } = this.#file;
    this.#file.close();
    try {
      if (damage !== undefined) writeStatus(paths.status, { taskId, openIn: boot, offsets: new Map(), damage });
      if (this.failure) return;
      if (this.#file.exists) await syncFile(paths.data);
      writeStatus(paths.status, { taskId, offsets: this.offsets });
    } catch (error) {
      // The next start rebuilds state that was deleted.
      if (!isMissing(error)) throw ioError(paths.data, error);
    }
  }

  #writesOf(name: string, changes: readonly Change[]): Write[] {
    const table = this.#tableOf(name);
    return changes.map(({ 0: key, 1: value }) => [table, key, value]);
  }

  #tableOf(name: string): number {
    return this.#stores.findIndex((store) => store.name === name) + 1;
  }

  #metadata(offsets: ChangelogOffsets): string {
    return JSON.stringify({ stores: this.#stores, offsets: offsetsToJson(offsets) });
  }

  /** If the process ends during `write`, the status file keeps the higher count. */
  #whileWriting<T>(write: () => T): T {
    this.#saveStatus(this.#interruptedWrites + 1);
    try {
      return write();
    } finally {
      this.#saveStatus(this.#interruptedWrites);
    }
  }

  #saveStatus(interruptedWrites: number): void {
    const { taskId, boot } = this.#location;
    const path = pathsOf(this.#location).status;
    try {
      writeStatus(path, { taskId, openIn: boot, offsets: this.offsets, interruptedWrites });
    } catch (error) {
      throw isMissing(error) ? this.#file.damaged("its status file was deleted") : ioError(path, error);
    }
  }
}

/** Returns why the LMDB file at `path` must be discarded, or undefined if it is intact or was never written. */
async function findDamage(path: string, status: TaskStatus | undefined, boot: Boot): Promise<string | undefined> {
  if (status?.damage !== undefined) return status.damage;
  if (!existsSync(path)) return status?.offsets.size ? "it is missing" : undefined;
  if (!status) return "its status file is missing or invalid";
  if (!isComplete(status, boot)) return "the operating system stopped while it was in use";
  if ((status.interruptedWrites ?? 0) >= INTERRUPTED_WRITES_MAX)
    return `the process has crashed or was killed ${INTERRUPTED_WRITES_MAX} times in a row while it wrote to the file`;
  return verifyFile(path);
}

export async function removeTaskFiles(location: TaskLocation): Promise<void> {
  const { status, data } = pathsOf(location);
  // On Windows, a virus scanner can keep a file open for a moment.
  for (const path of [status, data, `${data}-lock`]) await rm(path, { force: true, maxRetries: 5, recursive: true });
}

function pathsOf({ directory, taskId }: TaskLocation): { data: string; status: string } {
  const stem = join(directory, fileNameOf(taskId));
  return { data: `${stem}.mdb`, status: stem + STATUS_SUFFIX };
}

async function syncFile(path: string): Promise<void> {
  const descriptor = await nodeDisk.open(path);
  await nodeDisk.sync(descriptor).finally(() => nodeDisk.close(descriptor));
}

function layoutError(location: TaskLocation, store: string, layouts: { stored: string; planned: string }): Error {
  return new StateStoreError(
    "LAYOUT",
    "The topology no longer fits its state: " +
      `the store "${store}" of task ${location.taskId} was written as ${layouts.stored}, but the topology defines it as ${layouts.planned}. ` +
      `Give the step a new name, or reset the application with kafka-streams-application-reset and delete ${location.directory}.`,
  );
}
