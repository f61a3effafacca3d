import { join } from "node:path";
import { NO_NODE, type NodeId, type Uuid } from "@moldau/base";
import { type Disk, errnoOf, isMissing, makeDurableDirectory, readText, replaceFile, writeFile } from "@moldau/disk";
import type { Entry, HardState, LogPosition, SnapshotMetadata, Write } from "@moldau/raft";
import { EntryFiles } from "./entry-files";
import { DAMAGE_ADVICE, type OnDamage, QuorumStorageError } from "./files";
import { LOG_END_FILE, LogEndFile } from "./log-end-file";
import { keepReplacedLog } from "./replaced-log";
import { SnapshotFiles, type StoredSnapshot } from "./snapshot-files";

const STATE_FILE = "quorum-state";
/** Version 1 had no directory id and no `recovering`. */
const STATE_VERSION = 2;

export interface StorageOptions {
  disk: Disk;
  /** `<metadata.log.dir>/__cluster_metadata-0`. */
  directory: string;
  nodeId: NodeId;
  clusterId: string;
  segmentBytes: number;
  /** Makes the id of a new directory. */
  newDirectoryId: () => Uuid;
  /** Whether a node with a new directory has to recover before it votes, like a static voter: see `recovery.ts` in `libs/cores/raft`. */
  recoverIfNew: boolean;
  /** Whether other voters have the entries that are being written, and could thus repair this log. Default: no. */
  hasOtherVoters?: () => boolean;
}

export interface OpenedStorage {
  readonly storage: QuorumStorage;
  readonly hardState: HardState;
  readonly directoryId: Uuid;
  readonly snapshot: StoredSnapshot | undefined;
  /** The entries after the snapshot. */
  readonly entries: readonly Entry[];
  readonly tornBytes: number;
  /** What was wrong with the files that have been copied to `*.damaged`. */
  readonly damage: readonly string[];
  /** Where the log ended, if it has lost synced entries. */
  readonly lostEnd: LogPosition | undefined;
}

/**
 * The durable state of a quorum member: term and vote, log, snapshots. Call `write` for one batch at a time; it resolves when the batch
 * is synced. `saveSnapshot` and `readChunk` may run at the same time. Pre-allocated files and `O_DSYNC` are not worth their complexity
 * for a few hundred entries per second.
 */
export class QuorumStorage {
  readonly #options: StorageOptions;
  readonly #directoryId: Uuid;
  readonly #entries: EntryFiles;
  readonly #snapshots: SnapshotFiles;
  readonly #end: LogEndFile;

  private constructor(
    options: StorageOptions,
    directoryId: Uuid,
    entries: EntryFiles,
    snapshots: SnapshotFiles,
    end: LogEndFile,
  ) {
    this.#options = options;
    this.#directoryId = directoryId;
    this.#entries = entries;
    this.#snapshots = snapshots;
    this.#end = end;
  }

  /**
   * Opens or creates the files. After a crash, it removes the part of the log that the newest snapshot replaces.
   * @throws QuorumStorageError if the directory is damaged and no other voter can repair it, or belongs to another node or cluster
   */
  static async open(options: StorageOptions): Promise<OpenedStorage> {
    const { disk, directory } = options;
    await makeDurableDirectory(disk, directory);
    const { hardState, directoryId } = await openState(options);
    const end = await LogEndFile.open(disk, directory);
    try {
      const { files, snapshots, ...found } = await openLog(options, end);
      const storage = new QuorumStorage(options, directoryId, files, snapshots, end);
      return { storage, hardState, directoryId, ...found };
    } catch (error) {
      await end.close();
      throw error;
    }
  }

  /** Size of the log in bytes. */
  get logBytes(): number {
    return this.#entries.bytes;
  }

  /** Index of the oldest entry on disk. */
  get firstIndex(): number | undefined {
    return this.#entries.firstIndex;
  }

  /**
   * Carries out several writes in order. Their entries share one sync. After a failure, none of them is acknowledged, and there must be no
   * further writes: the next start removes the incomplete ones.
   * @throws QuorumStorageError with advice
   */
  async write(writes: readonly Write[]): Promise<void> {
    try {
      await this.#write(writes);
    } catch (error) {
      throw writeError(this.#options.directory, error);
    }
  }

  async #write(writes: readonly Write[]): Promise<void> {
    const hardState = writes.findLast((write) => write.hardState !== undefined)?.hardState;
    if (hardState !== undefined) await writeState(this.#options, hardState, this.#directoryId);
    let waiting: Entry[] = [];
    let end: LogPosition | undefined;
    for (const write of writes) {
      const restored = write.snapshotChunk?.done ? write.snapshotChunk.snapshot : undefined;
      // Entries are about to be removed on purpose. The recorded end of the log is cleared, so that a crash does not look like
      // a loss.
      if (restored !== undefined || write.truncateFrom !== undefined) {
        await keepReplacedLog(this.#options.disk, this.#options.directory);
        await this.#end.clear();
        end = restored;
      }
      end = write.entries.at(-1) ?? end;
      if (write.snapshotChunk !== undefined || write.truncateFrom !== undefined) {
        await this.#entries.append(waiting);
        waiting = [];
      }
      if (write.snapshotChunk !== undefined) {
        await this.#snapshots.receive(write.snapshotChunk);
        if (write.snapshotChunk.done) await this.#entries.reset();
      }
      if (write.truncateFrom !== undefined) await this.#entries.truncateFrom(write.truncateFrom);
      for (const entry of write.entries) waiting.push(entry);
    }
    await this.#entries.append(waiting);
    if (end === undefined) return;
    const hasOtherVoters = this.#options.hasOtherVoters?.() ?? false;
    await this.#end.record({ index: end.index, term: end.term, hasOtherVoters });
  }

  /** Deletes files without entries after `index`. Must not run at the same time as `write`. */
  async deleteUpTo(index: number): Promise<void> {
    await this.#entries.deleteUpTo(index);
  }

  async saveSnapshot(snapshot: SnapshotMetadata, bytes: Uint8Array): Promise<void> {
    await this.#snapshots.save(snapshot, bytes);
  }

  async readSnapshot(snapshot: SnapshotMetadata): Promise<StoredSnapshot> {
    return this.#snapshots.read(snapshot);
  }

  async readChunk(
    snapshot: SnapshotMetadata,
    offset: number,
    bytesMax: number,
  ): Promise<{ bytes: Uint8Array; done: boolean } | undefined> {
    return this.#snapshots.readChunk(snapshot, offset, bytesMax);
  }

  async close(): Promise<void> {
    await this.#entries.close();
    await this.#snapshots.close();
    await this.#end.close();
  }
}

/** Reads the snapshot and the entries. A voter that knows where its log ended keeps the intact beginning, and gets the rest from a leader. */
async function openLog({ disk, directory, segmentBytes }: StorageOptions, end: LogEndFile) {
  const isRepairable = end.found?.hasOtherVoters === true;
  const damage: string[] = [];
  const onDamage: OnDamage = async (problem, paths) => {
    if (!isRepairable) throw new QuorumStorageError(`${problem}. ${DAMAGE_ADVICE}`);
    damage.push(problem);
    for (const path of paths) await writeFile(disk, `${path}.damaged`, await disk.readFile(path), true);
  };
  const snapshots = new SnapshotFiles(disk, directory);
  const snapshot = await snapshots.open(onDamage);
  const syncedIndex = isRepairable ? end.found.index : 0;
  const { files, tornBytes, ...read } = await EntryFiles.open(disk, directory, { segmentBytes, syncedIndex, onDamage });
  const entries = await reconcile(files, read.entries, snapshot?.metadata, onDamage);
  const last = entries.at(-1) ?? snapshot?.metadata ?? { index: 0, term: 0 };
  const lostEnd = end.compare(last);
  if (lostEnd && !isRepairable) {
    throw new QuorumStorageError(
      `${directory}: the metadata log ends with entry ${last.index}, but was written up to entry ${lostEnd.index}. ` +
        `Restore the directory from a backup, or delete its file ${LOG_END_FILE} to continue without the lost entries.`,
    );
  }
  return { files, snapshots, snapshot, entries, tornBytes, damage, lostEnd };
}

/**
 * Removes the log if a snapshot from the leader has replaced it, but the process crashed before the deletion. Returns the entries after the
 * snapshot.
 */
async function reconcile(
  files: EntryFiles,
  entries: Entry[],
  snapshot: SnapshotMetadata | undefined,
  onDamage: OnDamage,
): Promise<Entry[]> {
  const base = snapshot?.index ?? 0;
  const first = entries[0];
  if (first === undefined) {
    if (files.firstIndex !== undefined && files.firstIndex !== base + 1) await files.reset();
    return entries;
  }
  if (first.index > base + 1) {
    await onDamage(
      `${files.paths[0]}: the entries ${base + 1} to ${first.index - 1} before it are missing`,
      files.paths,
    );
    await files.reset();
    return [];
  }
  const last = entries[entries.length - 1]!;
  const atBase = entries[base - first.index];
  const divergesFromSnapshot = atBase !== undefined && atBase.term !== snapshot?.term;
  if (snapshot !== undefined && (last.index < base || divergesFromSnapshot)) {
    await files.reset();
    return [];
  }
  return entries.filter((entry) => entry.index > base);
}

function writeError(directory: string, error: unknown): Error {
  const code = errnoOf(error);
  if (code === undefined) return error instanceof Error ? error : new Error(String(error));
  const advice =
    code === "ENOSPC" || code === "EDQUOT"
      ? "Free space there and start this controller again; it resumes where it stopped"
      : "Check the disk. If it is lost, start this controller with an empty directory; " +
        "it gets the log from the other controllers";
  return new QuorumStorageError(
    `${directory}: the metadata log cannot be written (${(error as Error).message}). ${advice}.`,
    { cause: error },
  );
}

interface StateFile {
  clusterId: string;
  nodeId: NodeId;
  directoryId?: Uuid;
  leaderEpoch: number;
  votedId: NodeId;
  recovering?: boolean;
  data_version: number;
}

/** Reads the term, the vote and the id of this directory. A new directory gets them before it is used. */
async function openState(options: StorageOptions): Promise<{ hardState: HardState; directoryId: Uuid }> {
  const state = await readState(options);
  const hardState =
    state === undefined
      ? { term: 0, vote: NO_NODE, recovering: options.recoverIfNew }
      : { term: state.leaderEpoch, vote: state.votedId, recovering: state.recovering ?? false };
  const directoryId = state?.directoryId ?? options.newDirectoryId();
  if (state?.directoryId === undefined) await writeState(options, hardState, directoryId);
  return { hardState, directoryId };
}

async function writeState(options: StorageOptions, state: HardState, directoryId: Uuid): Promise<void> {
  const content: StateFile = {
    clusterId: options.clusterId,
    nodeId: options.nodeId,
    directoryId,
    leaderEpoch: state.term,
    votedId: state.vote,
    recovering: state.recovering,
    data_version: STATE_VERSION,
  };
  await replaceFile(options.disk, join(options.directory, STATE_FILE), JSON.stringify(content) + "\n");
}

/** Rejects the state of another cluster or node: starting a node with another one's directory could silently lose the quorum's data. */
async function readState(options: StorageOptions): Promise<StateFile | undefined> {
  const path = join(options.directory, STATE_FILE);
  let text: string;
  try {
    text = await readText(options.disk, path);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw new QuorumStorageError(`${path}: cannot be read (${(error as Error).message}).`);
  }
  const state = parseState(text);
  if (state === undefined) {
    throw new QuorumStorageError(`${path}: damaged. ${DAMAGE_ADVICE}`);
  }
  if (state.data_version > STATE_VERSION) {
    throw new QuorumStorageError(
      `${path}: written by a newer version (${state.data_version}). Start that version, or a newer one.`,
    );
  }
  // "" means unknown. The cluster id in the log is checked later.
  if (state.clusterId !== options.clusterId && state.clusterId !== "" && options.clusterId !== "") {
    throw new QuorumStorageError(
      `${path}: belongs to cluster ${state.clusterId}, but this is ${options.clusterId}. Use another metadata.log.dir.`,
    );
  }
  if (state.nodeId !== options.nodeId) {
    throw new QuorumStorageError(
      `${path}: belongs to node ${state.nodeId}, but this is ${options.nodeId}. Use another metadata.log.dir.`,
    );
  }
  return state;
}

function parseState(text: string): StateFile | undefined {
  try {
    const state = JSON.parse(text) as Partial<StateFile> | null;
    if (typeof state !== "object" || state === null) return undefined;
    const { clusterId, nodeId, directoryId, leaderEpoch, votedId, recovering, data_version: version } = state;
    if (typeof clusterId !== "string" || typeof version !== "number") return undefined;
    if (![nodeId, leaderEpoch, votedId].every((value) => Number.isSafeInteger(value))) return undefined;
    if (directoryId !== undefined && (typeof directoryId !== "string" || directoryId.length !== 22)) return undefined;
    if (recovering !== undefined && typeof recovering !== "boolean") return undefined;
    return state as StateFile;
  } catch {
    return undefined;
  }
}
