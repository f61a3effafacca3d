// The limits of the cache and of its subscriptions, with the relations that they depend on. None of them shapes a response: only
// `responseNeeds` does.
import { assert } from "@moldau/base";
import { RESPONSE_BYTES_LEAST, RESPONSE_BYTES_MAX } from "../response-memory";

const KB = 1024;
const MB = 1024 * KB;

/** A *sweep* drops what is unused, reports to the brokers, and hands overdue fetches to them. */
export const SWEEP_MS = 1_000;
/** Batches and positions that no consumer has used for this long are forgotten. */
export const UNUSED_MS = 30_000;
/** How long new records are kept that only the waiting consumers are expected to read. */
export const BRIEF_MS = 500;
/** A subscription ends after this long without records, because the consumers' own reads cost less. */
export const IDLE_MS = 5_000;
/** A broker ends a subscription after one to two such periods without a call. */
export const SILENCE_MS = 5_000;
export const CALL_DEADLINE_MS = 60_000;
/** The calls of a subscription that wait at the broker. Each lets it send one update. */
export const CALLS_MAX = 32;

/** A consumer that shares nothing is subscribed after this many small responses in a row that reached the ends of their partitions. */
export const SMALL_READS = 4;
export const SMALL_READ_BYTES = 48 * KB;
/** A fetch with more partitions has to yield to other requests, which only a read at the broker does. */
export const PARTITIONS_MAX = 5_000;
/** The most that an update has of one partition: the largest batch that a log's end caches. */
export const UPDATE_PARTITION_BYTES_MAX = 256 * KB;
export const UPDATE_BYTES_MAX = 512 * KB;

export const BLOCK_BYTES_MAX = MB;
/** The cache holds at least this many blocks, so that an eviction removes a small part of it. */
export const BLOCKS_MIN = 16;
/** Unsent responses may hold the blocks of the cache's size divided by this number. Further responses get copies. */
export const HELD_PART = 4;

/** The default of `moldau.gateway.cache.bytes`. */
export function defaultCacheBytes(processMemoryBytes: number): number {
  return Math.min(512 * MB, Math.floor(processMemoryBytes / 8));
}

/** The largest read that the cache keeps. New and older records are each entitled to half of it, so a larger read could evict itself. */
export function keptBytesMax({ limitBytes, heldBytes }: { limitBytes: number; heldBytes: number }): number {
  return (limitBytes - heldBytes) / 2;
}

// Each sweep adds a call, and the broker then returns the oldest.
assert(CALLS_MAX * SWEEP_MS < CALL_DEADLINE_MS, "a waiting call would reach its deadline");
assert(2 * SWEEP_MS < SILENCE_MS, "one late sweep would end a subscription");
assert(BRIEF_MS <= SWEEP_MS && SWEEP_MS < IDLE_MS && IDLE_MS < UNUSED_MS, "the cache's lifetimes are out of order");
assert(SMALL_READ_BYTES <= RESPONSE_BYTES_LEAST, "a broker without memory would omit the records of a small read");
assert(SMALL_READ_BYTES <= UPDATE_PARTITION_BYTES_MAX, "an update would omit the records of a small read");
assert(
  UPDATE_PARTITION_BYTES_MAX <= UPDATE_BYTES_MAX && UPDATE_BYTES_MAX <= BLOCK_BYTES_MAX,
  "an update would exceed a block",
);
assert(HELD_PART <= BLOCKS_MIN, "no response could hold a block");
{
  // The least memory that the manual allows for a process.
  const limitBytes = defaultCacheBytes(256 * MB);
  const keptBytes = keptBytesMax({ limitBytes, heldBytes: limitBytes / HELD_PART });
  assert(RESPONSE_BYTES_MAX <= keptBytes, "slow consumers would keep a small gateway from sharing its reads");
}
