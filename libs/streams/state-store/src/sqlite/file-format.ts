// The layout of a state file: an SQLite database with one table for each store, in which a row is an entry.
import { crc32 } from "node:zlib";
import type { StoreKey } from "@moldau/topology";

export const PAGE_BYTES = 8192;
/** Identifies a state file in the database's header: "Mold" in ASCII. */
export const APPLICATION_ID = 0x4d6f6c64;

export function tableNameOf(table: number): string {
  return `store${table}`;
}

export function tableNumberOf(name: string): number {
  return Number(name.slice("store".length));
}

/**
 * A key has one character for each byte, and UTF-8 keeps their order. New rows are appended in the order of their rowids, so scattered
 * inserts change only the pages of the small index of keys, which a table `WITHOUT ROWID` would fill with values.
 */
export function definitionOf(table: number): string {
  return `CREATE TABLE ${tableNameOf(table)} (key TEXT PRIMARY KEY, checksum INTEGER, value BLOB)`;
}

/** SQLite checks the structure of its pages, but not the bytes of a row. */
export function checksumOf(key: StoreKey, value: Uint8Array): number {
  // zlib returns 0 for an empty array that has no memory.
  return (value.length === 0 ? crc32(key) : crc32(value, crc32(key))) | 0;
}

/** The columns of a damaged row can have any type. */
export function isIntact(key: unknown, checksum: unknown, value: unknown): value is Uint8Array {
  return typeof key === "string" && ArrayBuffer.isView(value) && checksum === checksumOf(key, value as Uint8Array);
}

/** The reasons for which a file is discarded. */
export const TRUNCATED = "it is truncated";
export const NOT_A_STATE_FILE = "it is not a state file";
export const CHECKSUM_MISMATCH = "an entry does not match its checksum";

/** SQLITE_ERROR, which our constant statements raise only for a foreign schema, SQLITE_CORRUPT and SQLITE_NOTADB. */
const DAMAGE_CODES = [1, 11, 26];

/** Returns what is wrong with the file, or undefined if the error has another cause. */
export function damageOf(error: unknown): string | undefined {
  const { code, errcode = 0, message } = error as { code?: string; errcode?: number; message: string };
  // Node rejects an integer beyond 2^53, which no intact row has.
  const isDamage = DAMAGE_CODES.includes(errcode & 0xff) || code === "ERR_OUT_OF_RANGE";
  return isDamage ? `SQLite has found it inconsistent (${message})` : undefined;
}

/** SQLite keeps the original pages of a transaction there, and restores them after a crash. */
export function journalPathOf(path: string): string {
  return `${path}-journal`;
}
