// Converts the LMDB file of a task, as releases 0.3 to 0.7 stored it, when the task is first opened.
//
// While LMDB's files exist they are the task's state, and an SQLite file beside them is deleted: it is an unfinished copy, or it
// dates from before a rollback to 0.7. They are removed only when the copy is durable, so a crash at any point loses nothing.
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { setImmediate as nextIteration } from "node:timers/promises";
import { syncFileAndName } from "../directory/sync-file";
import { removeSqliteFile, SqliteFile } from "../sqlite/sqlite-file";
import { type Entry, sizeOf } from "../stores/overlay-store";
import { decodeJournal, LmdbDamage, LmdbReader } from "./read-file";

interface Paths {
  /** The path of the task's files without an extension. */
  readonly stem: string;
  /** The SQLite file. */
  readonly data: string;
}

/** It has the keys "metadata", and "journal" if a crash has interrupted a batch. */
const SYSTEM_TABLE = 0;
const BATCH_BYTES = 2 ** 20;

/** The lock file, which exists as soon as a task has been opened, and the data file. */
export function lmdbPathsOf({ stem }: Paths): [lock: string, data: string] {
  return [`${stem}.mdb-lock`, `${stem}.mdb`];
}

export function hasLmdbFile(paths: Paths): boolean {
  return existsSync(lmdbPathsOf(paths)[1]);
}

/** Returns what is wrong with the LMDB file, or undefined if it was converted or there is none. */
export async function convertLmdbFile(paths: Paths): Promise<string | undefined> {
  const files = lmdbPathsOf(paths);
  if (!files.some((path) => existsSync(path))) return undefined;
  removeSqliteFile(paths.data);
  try {
    if (hasLmdbFile(paths)) await copyFile({ from: files[1], to: paths.data });
  } catch (error) {
    removeSqliteFile(paths.data);
    if (error instanceof LmdbDamage) return `${files[1]} cannot be converted, because ${error.message}`;
    throw error;
  }
  for (const path of files) await rm(path, { force: true, maxRetries: 5 });
  return undefined;
}

async function copyFile({ from, to }: { from: string; to: string }): Promise<void> {
  const target = new SqliteFile(to, { isAtomic: false });
  const source = new LmdbReader(from);
  try {
    let system = new Map<string, Uint8Array>();
    for (const [table, entries] of source.tables()) {
      if (table === SYSTEM_TABLE) system = new Map(entries);
      else await copyTable(entries, target, table);
    }
    const [journal, metadata] = [system.get("journal"), system.get("metadata")];
    // The metadata was written with the journal, so it describes the state after the batch.
    if (metadata) target.write(journal ? decodeJournal(journal) : [], Buffer.from(metadata).toString());
  } finally {
    source.close();
    target.close();
  }
  if (target.exists) await syncFileAndName(to);
}

async function copyTable(entries: Iterable<Entry>, target: SqliteFile, table: number): Promise<void> {
  const batch: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    batch.push(entry);
    bytes += sizeOf(entry[0], entry[1]);
    if (bytes < BATCH_BYTES) continue;
    target.write([[table, batch.splice(0)]]);
    bytes = 0;
    await nextIteration();
  }
  target.write([[table, batch]]);
}
