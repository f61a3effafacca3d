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
import { type Boot, isComplete, readStatus, STATUS_SUFFIX, writeStatus } from "./task-status";

export interface TaskLocation {
  readonly directory: string;
  readonly taskId: string;
  readonly boot: Boot;
}

/** The position of a store in this list, from 1, is the number of its table. Stores that leave the topology stay in the list. */
type StoreList = { name: string; layout: string }[];

/** The files of one task: the LMDB file with all its stores on disk, and the status file. */
export class TaskFiles {
  readonly #location: TaskLocation;
  readonly #file: LmdbFile;
  readonly #stores: StoreList;
  /** The offsets that match the content of the file. */
  offsets: ChangelogOffsets;

  private constructor(
    location: TaskLocation,
    file: LmdbFile,
    plans: readonly StorePlan[],
    readonly discarded: string | undefined,
  ) {
    this.#location = location;
    this.#file = file;
    const metadata = JSON.parse(file.recover() ?? "{}") as { stores?: StoreList; offsets?: OffsetsJson };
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
    const status = await readStatus(paths.status);
    let damage: string | undefined;
    if (!existsSync(paths.data)) damage = status?.offsets.size ? "it is missing" : undefined;
    else if (!status) damage = "it was found to be damaged, or its status file is missing or invalid";
    else if (!isComplete(status, boot)) damage = "the operating system stopped while it was in use";
    else damage = await verifyFile(paths.data);

    if (!status || damage !== undefined) {
      await removeTaskFiles(location);
      // No sync is necessary: without a valid status file, the LMDB file is discarded.
      writeStatus(paths.status, { taskId, openIn: boot, offsets: new Map() }, { create: true });
    } else if (status.openIn === undefined) {
      writeStatus(paths.status, { taskId, openIn: boot, offsets: status.offsets });
      await syncFile(paths.status);
    }
    const file = new LmdbFile(lmdb, paths.data, plans.length);
    try {
      return new TaskFiles(location, file, plans, damage && `The state file ${paths.data} was discarded: ${damage}.`);
    } finally {
      // An idle task holds no descriptors.
      file.release();
    }
  }

  /** Undefined if the file has never had the store. */
  layoutOf(name: string): string | undefined {
    return this.#stores.find((store) => store.name === name)?.layout;
  }

  store(name: string): ReadableStore {
    return this.#file.table(this.#tableOf(name));
  }

  /** Writes the changes and the offsets atomically. */
  write(changes: ReadonlyMap<string, readonly Change[]>, offsets: ChangelogOffsets): void {
    const writes = ([] as Write[]).concat(...[...changes].map(([name, ofStore]) => this.#writesOf(name, ofStore)));
    this.#file.write(writes, this.#metadata(offsets));
    this.#wrote(offsets);
  }

  /** For changes of which a crash may leave any part. */
  writeInParts(name: string, changes: readonly Change[]): void {
    this.#file.writeInParts(this.#writesOf(name, changes));
  }

  clear(name: string): void {
    const offsets = filterOffsets(this.offsets, (store) => store !== name);
    this.#file.clear(this.#tableOf(name), this.#metadata(offsets));
    this.#wrote(offsets);
  }

  get failure(): StateStoreError | undefined {
    return this.#file.failure;
  }

  async close(): Promise<void> {
    const paths = pathsOf(this.#location);
    this.#file.close();
    try {
      if (this.failure?.code === "DAMAGED") await rm(paths.status, { force: true });
      if (this.failure) return;
      if (this.#file.exists) await syncFile(paths.data);
      writeStatus(paths.status, { taskId: this.#location.taskId, offsets: this.offsets });
    } catch (error) {
      // The next start rebuilds state that was deleted.
      if (!isMissing(error)) throw ioError(paths.data, error);
    }
  }

  #writesOf(name: string, changes: readonly Change[]): Write[] {
    const table = this.#tableOf(name);
    return changes.map((change) => [table, change[0], change[1]]);
  }

  #tableOf(name: string): number {
    return this.#stores.findIndex((store) => store.name === name) + 1;
  }

  #metadata(offsets: ChangelogOffsets): string {
    return JSON.stringify({ stores: this.#stores, offsets: offsetsToJson(offsets) });
  }

  #wrote(offsets: ChangelogOffsets): void {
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
    `The topology no longer fits its state: the store "${store}" of task ${location.taskId} was written as ${layouts.stored}, but ` +
      `the topology defines it as ${layouts.planned}. Give the step a new name, or reset the application with ` +
      `kafka-streams-application-reset and delete ${location.directory}.`,
  );
}
