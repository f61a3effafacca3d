// Checks a state file before it is used. SQLite checks its pages and indexes, and each entry is compared with its checksum.
import { once } from "node:events";
import { closeSync, openSync, readSync, statSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { setImmediate as nextIteration } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import {
  APPLICATION_ID,
  CHECKSUM_MISMATCH,
  damageOf,
  definitionOf,
  isIntact,
  NOT_A_STATE_FILE,
  PAGE_BYTES,
  tableNameOf,
  tableNumberOf,
  TRUNCATED,
} from "./file-format";
import { loadSqlite } from "./load-sqlite";

/** Source: the database header in SQLite's file format. */
const HEADER = { bytes: 100, pageCount: 28, applicationId: 68 };
/** The magic string, the page size, the versions for a rollback journal, no reserved bytes, and three constants. */
const HEADER_START = `SQLite format 3\0${String.fromCharCode(PAGE_BYTES >> 8, PAGE_BYTES & 0xff, 1, 1, 0, 64, 32, 32)}`;
/** SQLite's check cannot be interrupted. For a larger file it takes longer than the start of a thread. */
const BLOCKING_CHECK_BYTES_MAX = 8 * 2 ** 20;
const BYTES_PER_ITERATION = 2 ** 20;
/** Reading a row costs as much as checking this many bytes. */
const ROW_OVERHEAD_BYTES = 200;
const INTEGRITY_CHECK = "PRAGMA integrity_check(1)";
/** Its text is here because the bundle of an application cannot contain another file. */
const THREAD_SOURCE = `
  const { parentPort, workerData } = process.getBuiltinModule("node:worker_threads");
  const database = new (process.getBuiltinModule("node:sqlite").DatabaseSync)(workerData, { readOnly: true });
  try {
    database.exec("PRAGMA cache_size = -16384");
    parentPort.postMessage(database.prepare("${INTEGRITY_CHECK}").get().integrity_check);
  } finally {
    database.close();
  }`;

/** Large files are checked one at a time, so that many tasks need no more threads and memory than one. */
let largeChecks: Promise<unknown> = Promise.resolve();

/**
 * Rolls back a write that a crash has interrupted. Returns what is wrong with the file, or undefined if it is intact. Errors of the
 * operating system are thrown.
 */
export function verifyFile(path: string): Promise<string | undefined> {
  if (statSync(path).size <= BLOCKING_CHECK_BYTES_MAX) return checkFile(path);
  const result = largeChecks.then(() => checkFile(path));
  largeChecks = Promise.allSettled([result]);
  return result;
}

async function checkFile(path: string): Promise<string | undefined> {
  const database = new (loadSqlite().DatabaseSync)(path);
  try {
    // The first read restores the pages in the journal, so the header is only valid afterwards.
    const tables = database.prepare("SELECT name, sql FROM sqlite_schema WHERE type = 'table'").all();
    const damage = checkHeader(path);
    if (damage !== undefined) return damage;
    const numbers = tables.map(({ name }) => tableNumberOf(String(name)));
    if (tables.some(({ sql }, index) => sql !== definitionOf(numbers[index]!))) return NOT_A_STATE_FILE;
    return (await checkPages(database, path)) ?? (await checkEntries(database, numbers));
  } catch (error) {
    const damage = damageOf(error);
    if (damage === undefined) throw error;
    return checkHeader(path) ?? damage;
  } finally {
    database.close();
  }
}

function checkHeader(path: string): string | undefined {
  const header = Buffer.alloc(HEADER.bytes);
  const descriptor = openSync(path, "r");
  try {
    if (readSync(descriptor, header) < header.length) return TRUNCATED;
  } finally {
    closeSync(descriptor);
  }
  const isOurs =
    header.toString("latin1").startsWith(HEADER_START) && header.readUInt32BE(HEADER.applicationId) === APPLICATION_ID;
  if (!isOurs) return NOT_A_STATE_FILE;
  return statSync(path).size < header.readUInt32BE(HEADER.pageCount) * PAGE_BYTES ? TRUNCATED : undefined;
}

async function checkPages(database: DatabaseSync, path: string): Promise<string | undefined> {
  const result =
    statSync(path).size > BLOCKING_CHECK_BYTES_MAX
      ? await checkInThread(path)
      : (database.prepare(INTEGRITY_CHECK).get()!.integrity_check as string);
  return result === "ok" ? undefined : `SQLite has found it inconsistent (${result.split("\n").at(-1)})`;
}

/** Waits until the thread has ended, because Windows cannot delete a file that is open. */
async function checkInThread(path: string): Promise<string> {
  // The thread must not run the modules that the application preloads.
  const worker = new Worker(THREAD_SOURCE, { eval: true, workerData: path, execArgv: [], env: {} });
  const [[result]] = await Promise.all([once(worker, "message"), once(worker, "exit")]);
  return result as string;
}

async function checkEntries(database: DatabaseSync, tables: readonly number[]): Promise<string | undefined> {
  let bytes = 0;
  for (const table of tables) {
    const query = `SELECT key, checksum, value FROM ${tableNameOf(table)}`;
    const rows = database.prepare(query, { returnArrays: true }).iterate() as unknown as Iterable<unknown[]>;
    for (const { 0: key, 1: checksum, 2: value } of rows) {
      if (!isIntact(key, checksum, value)) return CHECKSUM_MISMATCH;
      bytes += (key as string).length + value.length + ROW_OVERHEAD_BYTES;
      if (bytes < BYTES_PER_ITERATION) continue;
      bytes = 0;
      await nextIteration();
    }
  }
  return undefined;
}
