import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { assert } from "@moldau/base";
import { DirectoryInUseError, type HeldLock, isMissing, nodeDisk, readText, replaceFile } from "@moldau/disk";
import type { StorePlan } from "@moldau/topology";
import type { ChangelogOffsets } from "../offsets";
import { ioError, StateStoreError } from "../state-store-error";
import { fileNameOf } from "./file-name";
import { relocateStores, type StoreGroup } from "./relocate-stores";
import { removeTaskFiles, TaskFiles, type TaskLocation } from "./task-files";
import { OpenTaskState, type TaskState } from "./task-state";
import { type Boot, currentBoot, isComplete, readStatus, STATUS_SUFFIX } from "./task-status";

export interface StateDirectoryOptions {
  readonly path: string;
  readonly applicationId: string;
  /** The storage for stores whose plan does not choose. Default: "disk". */
  readonly storage?: "memory" | "disk" | undefined;
}

/** The local state of one instance of an application. */
export interface StateDirectory {
  /** The application's subdirectory. */
  readonly path: string;
  /** A UUID that is the same after a restart. */
  readonly processId: string;
  /** The changelog offsets of the open tasks and of the tasks on disk, by task id. */
  tasks(): Promise<Map<string, ChangelogOffsets>>;
  /** Verifies the task's file, and discards it if it is damaged. */
  openTask(taskId: string, stores: readonly StorePlan[]): Promise<TaskState>;
  /** The task must be closed. */
  removeTask(taskId: string): Promise<void>;
  /** Moves stores to the files of the tasks that now have them, after subtopologies were renumbered, merged or split. No task may be open. */
  relocate(subtopologies: readonly StoreGroup[]): Promise<void>;
  /** What the runtime has noted about its input topics. Undefined if the file is missing or damaged. */
  readInputs(): Promise<unknown>;
  writeInputs(notes: object | undefined): Promise<void>;
  /** Closes the open tasks, and releases the lock. */
  close(): Promise<void>;
}

/**
 * Release 0.7 cannot read state files, and would start each task empty and restore it. It rejects version 2, which a directory gets
 * when it first has a store without a changelog on disk, so that a rollback does not lose that store.
 */
const FORMAT_VERSION = { restorable: 1, irreplaceable: 2 };
const METADATA_FILE = "process.json";
const INPUTS_FILE = "inputs.json";

/** Creates and locks the application's subdirectory. The lock ends with the process at the latest. */
export async function openStateDirectory(options: StateDirectoryOptions): Promise<StateDirectory> {
  const path = resolve(options.path, fileNameOf(options.applicationId));
  let lock: HeldLock | undefined;
  try {
    await nodeDisk.makeDirectory(path);
    lock = await nodeDisk.lock(path, "streams");
    return new LockedDirectory(path, await readProcessId(path), await currentBoot(), lock, options);
  } catch (error) {
    await lock?.release();
    throw error instanceof DirectoryInUseError ? inUseError(error) : ioError(path, error);
  }
}

/** Deletes the application's subdirectory, if it exists and is not in use. */
export async function removeStateDirectory(options: StateDirectoryOptions): Promise<void> {
  const path = resolve(options.path, fileNameOf(options.applicationId));
  if (!existsSync(path)) return;
  await (await openStateDirectory(options)).close();
  await rm(path, { recursive: true, force: true, maxRetries: 5 }).catch((error: unknown) => {
    throw ioError(path, error);
  });
}

class LockedDirectory implements StateDirectory {
  readonly #open = new Map<string, TaskState>();
  /** The last operation on each task's files. Operations on one task run in order. */
  readonly #operations = new Map<string, Promise<unknown>>();
  #closing: Promise<void> | undefined;
  #raisingVersion: Promise<void> | undefined;
  readonly #inputs = { wanted: "", written: "", writing: Promise.resolve() };

  constructor(
    readonly path: string,
    readonly processId: string,
    private readonly boot: Boot,
    private readonly lock: HeldLock,
    private readonly options: StateDirectoryOptions,
  ) {}

  async tasks(): Promise<Map<string, ChangelogOffsets>> {
    const tasks = new Map<string, ChangelogOffsets>();
    try {
      const ofOpenTasks = new Set([...this.#open.keys()].map((taskId) => fileNameOf(taskId) + STATUS_SUFFIX));
      for (const name of await readdir(this.path)) {
        if (!name.endsWith(STATUS_SUFFIX) || ofOpenTasks.has(name)) continue;
        const status = await readStatus(join(this.path, name));
        if (status) tasks.set(status.taskId, isComplete(status, this.boot) ? status.offsets : new Map());
      }
    } catch (error) {
      if (!isMissing(error)) throw ioError(this.path, error);
    }
    for (const [taskId, state] of this.#open) tasks.set(taskId, state.offsets());
    return tasks;
  }

  openTask(taskId: string, stores: readonly StorePlan[]): Promise<TaskState> {
    return this.#withClosedTask(taskId, async (location) => {
      const inMemory = stores.filter((store) => (store.storage ?? this.options.storage) === "memory");
      const onDisk = stores.filter((store) => !inMemory.includes(store));
      if (onDisk.length > 0) await nodeDisk.makeDirectory(this.path);
      await this.#protect(onDisk);
      const files = onDisk.length > 0 ? await TaskFiles.open(location, onDisk) : undefined;
      const state = new OpenTaskState({ inMemory, onDisk }, files, () => this.#open.delete(taskId));
      this.#open.set(taskId, state);
      return state;
    });
  }

  removeTask(taskId: string): Promise<void> {
    return this.#withClosedTask(taskId, removeTaskFiles);
  }

  async relocate(subtopologies: readonly StoreGroup[]): Promise<void> {
    assert(this.#open.size === 0, "stores are relocated while a task is open");
    const onDisk = subtopologies.map(({ id, stores }) => {
      return { id, stores: stores.filter(({ storage = this.options.storage }) => storage !== "memory") };
    });
    await this.#protect(onDisk.flatMap(({ stores }) => stores));
    await relocateStores({ directory: this.path, boot: this.boot }, await this.tasks(), onDisk).catch(
      (error: unknown) => {
        throw ioError(this.path, error);
      },
    );
  }

  async readInputs(): Promise<unknown> {
    const notes = await readJson(join(this.path, INPUTS_FILE)).catch((error: unknown) => {
      throw ioError(this.path, error);
    });
    return notes ?? undefined;
  }

  /** Calls that follow each other closely share a write. */
  writeInputs(notes: object | undefined): Promise<void> {
    if (this.#closing) return Promise.resolve();
    const inputs = this.#inputs;
    inputs.wanted = JSON.stringify(notes ?? null);
    const write = async (): Promise<void> => {
      const { wanted, written } = inputs;
      if (wanted === written) return;
      await replaceFile(nodeDisk, join(this.path, INPUTS_FILE), wanted).catch((error: unknown) => {
        throw ioError(this.path, error);
      });
      inputs.written = wanted;
    };
    return (inputs.writing = inputs.writing.then(write, write));
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    await Promise.allSettled([...this.#operations.values(), this.#inputs.writing]);
    const results = await Promise.allSettled([...this.#open.values()].map((state) => state.close()));
    await this.lock.release();
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  /** Raises the format version if one of the stores could not be restored. */
  async #protect(onDisk: readonly StorePlan[]): Promise<void> {
    if (onDisk.every(({ changelog }) => changelog)) return;
    const metadata = { version: FORMAT_VERSION.irreplaceable, processId: this.processId };
    await (this.#raisingVersion ??= writeMetadata(this.path, metadata).catch((error: unknown) => {
      this.#raisingVersion = undefined;
      throw ioError(this.path, error);
    }));
  }

  async #withClosedTask<T>(taskId: string, operation: (location: TaskLocation) => Promise<T>): Promise<T> {
    if (this.#closing) throw new TypeError(`The state directory ${this.path} is closed.`);
    const run = (): Promise<T> => {
      if (this.#open.has(taskId)) throw new TypeError(`The state of task ${taskId} is open.`);
      return operation({ directory: this.path, taskId, boot: this.boot }).catch((error: unknown) => {
        throw ioError(this.path, error);
      });
    };
    const result = (this.#operations.get(taskId) ?? Promise.resolve()).then(run, run);
    this.#operations.set(taskId, result);
    try {
      return await result;
    } finally {
      if (this.#operations.get(taskId) === result) this.#operations.delete(taskId);
    }
  }
}

/**
 * Reads the process id from the state directory. A missing or damaged file is replaced. The group then sees a new process,
 * which still reports its tasks.
 */
async function readProcessId(directory: string): Promise<string> {
  const path = join(directory, METADATA_FILE);
  const stored = (await readJson(path)) as { version?: unknown; processId?: unknown } | null;
  if (typeof stored?.version === "number" && stored.version > FORMAT_VERSION.irreplaceable) {
    throw new StateStoreError(
      "FORMAT",
      `The state directory ${directory} has format version ${stored.version}, but this release reads version ${FORMAT_VERSION.irreplaceable}. ` +
        "Upgrade, or delete the directory to restore the state from the changelogs.",
    );
  }
  if (typeof stored?.processId === "string" && /^[0-9a-f-]{36}$/.test(stored.processId)) return stored.processId;
  const processId = randomUUID();
  await writeMetadata(directory, { version: FORMAT_VERSION.restorable, processId });
  return processId;
}

function writeMetadata(directory: string, metadata: { version: number; processId: string }): Promise<void> {
  return replaceFile(nodeDisk, join(directory, METADATA_FILE), `${JSON.stringify(metadata)}\n`);
}

/** Returns null if the file is missing or damaged. */
async function readJson(path: string): Promise<unknown> {
  try {
    return JSON.parse(await readText(nodeDisk, path));
  } catch (error) {
    if (isMissing(error) || error instanceof SyntaxError) return null;
    throw error;
  }
}

function inUseError({ directory, holder, unsureOf }: DirectoryInUseError): StateStoreError {
  const message =
    unsureOf === undefined
      ? `The state directory ${directory} is in use by ${holder}. Stop that instance, or give each instance its own stateDir.`
      : `The state directory ${directory} may be in use by ${holder}. If no other instance uses it, delete ${unsureOf}.`;
  return new StateStoreError("IN_USE", message);
}
