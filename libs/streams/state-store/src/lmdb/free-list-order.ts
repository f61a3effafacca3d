// Works around a fault in the page allocator of lmdb-js 3, which differs from that of LMDB itself. Source: mdb_page_alloc and
// mdb_freelist_save in its mdb.c.
//
// The free pages are listed in a tree, in one record for each transaction. The allocator keeps a range of these records in memory, and
// extends the range when it needs more pages. A new range begins at the newest record, and is extended backwards. A commit rewrites the
// records of the range, which needs pages too, so the allocator may walk backwards into a leaf that the commit has just emptied. It then
// fails with MDB_NOTFOUND or MDB_BAD_TXN, or follows an invalid pointer.
//
// A new range begins whenever a file is opened, and also after an aborted transaction, after 300 transactions that have not extended the
// range, and when the range has grown too large. This module makes each new range begin at the oldest record, as LMDB does, so the
// allocator never walks backwards. lmdb-js has no option for that, so the two fields are set in its memory.
import type { Environment, LmdbModule } from "./load-lmdb";

/** The defaults of lmdb-js. They are adjacent in MDB_env, and mark the place of the range there, which depends on the system. */
export const FREE_LIST_OPTIONS = { maxFreeSpaceToLoad: 50_000, maxFreeSpaceToRetain: 75_000 };
const OPTIONS_WORD =
  (BigInt(FREE_LIST_OPTIONS.maxFreeSpaceToRetain) << 32n) | BigInt(FREE_LIST_OPTIONS.maxFreeSpaceToLoad);
/** MDB_pgstate ends with the start and the end of the range and four 32-bit integers. The options follow it. */
const RANGE_WORDS_BEFORE_OPTIONS = 4;
/**
 * Consecutive members of EnvWrap in lmdb-js.h outside of a transaction, with 0 for a null pointer and p for another: compression, env,
 * currentWriteTxn, writeTxn, writingLock, writingCond, jsThreadWrite, and the empty vector workers. Their offset depends on the compiler.
 */
const WRAPPER_MEMBERS = "0p00ppp000";
/** Both structures are longer than this on every system. Unit: 64-bit words. */
const SEARCHED_WORDS = { wrapper: 24, environment: 40 };
const OLDEST_TRANSACTION = 1n;

/** The type declarations lack these members. */
interface NativeModule {
  readonly nativeAddon: { createBufferForAddress(address: number, length: number): Buffer };
}
interface NativeEnvironment {
  readonly env: { readonly address: number };
}

/** Call it at the start of each write transaction. It must not be called after the environment was closed. */
export type OrderFreeList = () => void;

/**
 * Returns a function that orders LMDB's free list. The environment must have been opened with `FREE_LIST_OPTIONS`, and be
 * outside of a transaction. Undefined if its structures are unknown.
 */
export function findFreeListOrder(lmdb: LmdbModule, environment: Environment): OrderFreeList | undefined {
  const { nativeAddon } = lmdb as unknown as NativeModule;
  const wordsAt = (address: number, count: number): BigUint64Array =>
    new BigUint64Array(nativeAddon.createBufferForAddress(address, 8 * count).buffer);

  const wrapper = wordsAt((environment as unknown as NativeEnvironment).env.address, SEARCHED_WORDS.wrapper);
  const members = Array.from(wrapper, (word) => (word === 0n ? "0" : "p")).join("");
  const compression = members.indexOf(WRAPPER_MEMBERS);
  if (compression < 0) return undefined;

  const fields = wordsAt(Number(wrapper[compression + 1]), SEARCHED_WORDS.environment);
  const start = fields.indexOf(OPTIONS_WORD) - RANGE_WORDS_BEFORE_OPTIONS;
  if (start < 0) return undefined;
  const range = fields.subarray(start, start + 2);
  return () => {
    // A start of 0 means that there is no range. The end is exclusive, so the new range is empty.
    if (range[0] === 0n) range.fill(OLDEST_TRANSACTION);
  };
}
