// Reads and writes the JSON files of a backup. Each run of `moldau backup` adds a snapshot, snapshots/NUMBER.json, which lists
// the settings and the record files. While a run is in progress, the checkpoint unfinished.json lists the files so far, so that
// it can be resumed.
import { type CallOptions, type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { BackupError, some } from "../backup-error";
import { sha256, snapshotOfPath } from "./record-files";
import { type Checkpoint, filesOf, type Snapshot } from "./snapshot";

const FORMAT = "moldau-backup";
const VERSION = 2;
export const CHECKPOINT_PATH = "unfinished.json";

export function snapshotPath(number: number): string {
  return `snapshots/${String(number).padStart(6, "0")}.json`;
}

function documentOf(content: Checkpoint): Buffer {
  const document = { format: FORMAT, version: VERSION, sha256: sha256(JSON.stringify(content)), content };
  return Buffer.from(`${JSON.stringify(document)}\n`);
}

export function writeCheckpoint(store: ObjectStore, checkpoint: Checkpoint, { signal }: CallOptions): Promise<void> {
  return store.put(CHECKPOINT_PATH, documentOf(checkpoint), { signal });
}

/**
 * Returns false if another backup has taken the number. Its snapshot must stay: it may have been verified, and the
 * files of this one may have been pruned since.
 */
export async function createSnapshot(
  store: ObjectStore,
  snapshot: Snapshot,
  { signal }: CallOptions,
): Promise<boolean> {
  const path = snapshotPath(snapshot.number);
  const bytes = documentOf(snapshot);
  // The result is undefined if there is no such file, and false if another backup has written it.
  const isOwn = async () => (await store.get(path, { signal }))?.equals(bytes);
  // `swap` writes only if the file does not exist. Some stores ignore that condition and others reject it. With such stores,
  // the reads before and after it leave only a brief window for a collision.
  if ((await isOwn()) === false) return false;
  try {
    return (await store.swap(path, bytes, { expected: null, signal })) !== undefined;
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
  }
  const isStoredOwn = await isOwn();
  if (isStoredOwn !== undefined) return isStoredOwn;
  await store.put(path, bytes, { signal });
  return true;
}

async function readDocument<T extends Checkpoint>(
  store: ObjectStore,
  path: string,
  { signal }: CallOptions,
): Promise<T | undefined> {
  const bytes = await store.get(path, { signal });
  if (bytes === undefined) return undefined;
  const damaged = (why: string) =>
    new BackupError(`${path} in ${store.location} is damaged (${why}); move it away to go on with the other snapshots`);
  let document: { format?: string; version?: number; sha256?: string; content?: T } | null;
  try {
    document = JSON.parse(bytes.toString()) as typeof document;
  } catch {
    throw damaged("not JSON");
  }
  if (document?.format !== FORMAT) throw damaged("not of a backup");
  const { version, content } = document;
  // Backups without tenants had version 1 up to release 0.7. Their content has the same form.
  if (version !== 1 && version !== VERSION) {
    throw new BackupError(
      `${path} has format version ${version}, and this release reads up to ${VERSION}; use a newer one`,
    );
  }
  if (!content || sha256(JSON.stringify(content)) !== document.sha256) throw damaged("wrong checksum");
  if (filesOf(content.topics).some((file) => !snapshotOfPath(file.path))) throw damaged("a path outside the backup");
  return content;
}

/** Returns the numbers of the store's snapshots, in ascending order. */
export async function snapshotNumbers(store: ObjectStore, { signal }: CallOptions): Promise<number[]> {
  const numbers = [];
  for await (const { key } of store.list("snapshots/", { signal })) {
    const digits = /^snapshots\/(\d{6,})\.json$/.exec(key)?.[1];
    if (digits) numbers.push(Number(digits));
  }
  return numbers.sort((a, b) => a - b);
}

/** Reads the checkpoint of the backup after `newest`, if one has begun. */
export async function readCheckpoint(
  store: ObjectStore,
  newest: number | undefined,
  call: CallOptions,
): Promise<Checkpoint | undefined> {
  const checkpoint = await readDocument(store, CHECKPOINT_PATH, call);
  return checkpoint?.number === (newest ?? 0) + 1 ? checkpoint : undefined;
}

/** Reads a snapshot, by default the newest. @throws BackupError if it is missing or damaged */
export async function readSnapshot(
  store: ObjectStore,
  wanted: number | undefined,
  call: CallOptions,
): Promise<Snapshot> {
  const number = wanted ?? (await snapshotNumbers(store, call)).at(-1);
  const snapshot = number && (await readDocument<Snapshot>(store, snapshotPath(number), call));
  // The snapshots that earlier releases stored may lack the share groups.
  if (snapshot) return { ...snapshot, shareGroups: snapshot.shareGroups ?? [] };
  const others = (await snapshotNumbers(store, call)).reverse().map(String);
  if (others.length > 0) throw new BackupError(`${store.location} has no snapshot ${number}, only ${some(others)}`);
  throw new BackupError(
    (await readCheckpoint(store, undefined, call))
      ? `the backup in ${store.location} is unfinished; moldau backup goes on with it`
      : `there is no backup in ${store.location}`,
  );
}
