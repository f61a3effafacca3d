// A task keeps all its stores in one SQLite file, with the changelog offsets that match them. A small status file beside it
// records whether the task is open, and in which boot of the operating system, because writes are not synced. Opening a task
// verifies both files, and discards the state if it may be damaged, so that it is restored from the changelogs.

import { existsSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { isMissing } from "@moldau/disk";
import type { StorePlan } from "@moldau/topology";
import { convertLmdbFile, hasLmdbFile, lmdbPathsOf } from "../lmdb/convert-file";
import { type ChangelogOffsets, filterOffsets, offsetsFromJson, type OffsetsJson, offsetsToJson } from "../offsets";
import { journalPathOf } from "../sqlite/file-format";
import { loadSqlite } from "../sqlite/load-sqlite";
import { SqliteFile } from "../sqlite/sqlite-file";
import { verifyFile } from "../sqlite/verify-file";
import { ioError, StateStoreError } from "../state-store-error";
import type { Bounds, Change, ReadableStore } from "../stores/overlay-store";
import { fileNameOf } from "./file-name";
import { syncFile, syncFileAndName } from "./sync-file";
import { type Boot, isComplete, readStatus, STATUS_SUFFIX, type TaskStatus, writeStatus } from "./task-status";

export interface TaskLocation {
  readonly directory: string;
  readonly taskId: string;
  readonly boot: Boot;
}

interface TaskPaths {
  /** The path without an extension. */
  readonly stem: string;
  readonly data: string;
  readonly status: string;
}

/** The position of a store in this list, from 1, is the number of its table. Stores that leave the topology stay in the list. */
type StoreList = { name: string; layout: string }[];

/** The files of one task: the state file with all its stores on disk, and the status file. */
export class TaskFiles {
  readonly #location: TaskLocation;
  readonly #file: SqliteFile;
  readonly #stores: StoreList;
  /** The offsets that match the content of the file. */
  offsets: ChangelogOffsets;

  private constructor(
    location: TaskLocation,
    file: SqliteFile,
    plans: readonly StorePlan[],
    readonly discarded: string | undefined,
  ) {
    this.#location = location;
    this.#file = file;
    const metadata = JSON.parse(file.metadata() ?? "{}") as { stores?: StoreList; offsets?: OffsetsJson };
    this.#stores = metadata.stores ?? [];
    this.offsets = offsetsFromJson(metadata.offsets ?? []);
    for (const { name, layout } of plans) {
      const stored = this.#stores.find((store) => store.name === name);
      if (!stored) this.#stores.push({ name, layout });
      else if (stored.layout !== layout) throw layoutError(location, name, { stored: stored.layout, planned: layout });
    }
  }

  static async open(location: TaskLocation, plans: readonly StorePlan[]): Promise<TaskFiles> {
    loadSqlite();
    const { taskId, boot } = location;
    const paths = pathsOf(location);
    const stored = await readStatus(paths.status);
    const damage = await findDamage(paths, stored, boot);
    if (!stored || damage !== undefined) {
      await removeTaskFiles(location);
      // No sync is necessary: without a valid status file, the state file is discarded.
      writeStatus(paths.status, { taskId, openIn: boot, offsets: new Map() }, { create: true });
    } else if (stored.openIn === undefined) {
      writeStatus(paths.status, { taskId, openIn: boot, offsets: stored.offsets });
      await syncFile(paths.status);
    }
    const file = new SqliteFile(paths.data);
    try {
      return new TaskFiles(location, file, plans, damage && `The state file ${paths.data} was discarded: ${damage}.`);
    } finally {
      // An idle task holds no descriptors.
      file.release();
    }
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
    const byTable = [...changes].map(([name, ofStore]) => [this.#tableOf(name), ofStore] as const);
    this.#file.write(byTable, this.#metadata(offsets));
    this.#onWritten(offsets);
  }

  /** Deletes the first `countMax` entries of a range. Returns the part of the range that is now empty. */
  deleteFirst(name: string, range: Bounds, countMax: number): Bounds {
    return this.#file.deleteFirst(this.#tableOf(name), range, countMax);
  }

  clear(name: string): void {
    const offsets = filterOffsets(this.offsets, (store) => store !== name);
    this.#file.clear(this.#tableOf(name), this.#metadata(offsets));
    this.#onWritten(offsets);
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
      // A deleted journal that came back after a power failure would undo a part of the file.
      if (this.#file.exists) await syncFileAndName(paths.data);
      writeStatus(paths.status, { taskId, offsets: this.offsets });
    } catch (error) {
      // The next start rebuilds state that was deleted.
      if (!isMissing(error)) throw ioError(paths.data, error);
    }
  }

  #tableOf(name: string): number {
    return this.#stores.findIndex((store) => store.name === name) + 1;
  }

  #metadata(offsets: ChangelogOffsets): string {
    return JSON.stringify({ stores: this.#stores, offsets: offsetsToJson(offsets) });
  }

  #onWritten(offsets: ChangelogOffsets): void {
    this.offsets = offsets;
    const { taskId, boot } = this.#location;
    const path = pathsOf(this.#location).status;
    try {
      writeStatus(path, { taskId, openIn: boot, offsets });
    } catch (error) {
      throw isMissing(error) ? this.#file.damaged("its status file was deleted") : ioError(path, error);
    }
  }
}

/** Returns why the task's state must be discarded, or undefined if it is intact or was never written. */
async function findDamage(paths: TaskPaths, status: TaskStatus | undefined, boot: Boot): Promise<string | undefined> {
  if (status?.damage !== undefined) return status.damage;
  if (existsSync(paths.data) || hasLmdbFile(paths)) {
    if (!status) return "its status file is missing or invalid";
    if (!isComplete(status, boot)) return "the operating system stopped while it was in use";
  }
  const damage = await convertLmdbFile(paths);
  if (damage !== undefined) return damage;
  if (!existsSync(paths.data)) return status?.offsets.size ? "it is missing" : undefined;
  const found = await verifyFile(paths.data);
  // The rollback of a first write leaves an empty file.
  return statSync(paths.data).size === 0 && status?.offsets.size === 0 ? undefined : found;
}

export async function removeTaskFiles(location: TaskLocation): Promise<void> {
  const paths = pathsOf(location);
  // On Windows, a virus scanner can keep a file open for a moment.
  for (const path of [paths.status, paths.data, journalPathOf(paths.data), ...lmdbPathsOf(paths)]) {
    await rm(path, { force: true, maxRetries: 5, recursive: true });
  }
}

function pathsOf({ directory, taskId }: TaskLocation): TaskPaths {
  const stem = join(directory, fileNameOf(taskId));
  return { stem, data: `${stem}.sqlite`, status: stem + STATUS_SUFFIX };
}

function layoutError(location: TaskLocation, store: string, layouts: { stored: string; planned: string }): Error {
  return new StateStoreError(
    "LAYOUT",
    "The topology no longer fits its state: " +
      `the store "${store}" of task ${location.taskId} was written as ${layouts.stored}, but the topology defines it as ${layouts.planned}. ` +
      `Give the step a new name, or reset the application with kafka-streams-application-reset and delete ${location.directory}.`,
  );
}
