export type { CacheEffect, CacheFetch, CachedResponse, CacheOutcome, Route, Timed } from "./cache/cache-context";
export { CacheClient } from "./cache/cache-client";
export {
  CALL_DEADLINE_MS,
  CALLS_MAX,
  defaultCacheBytes,
  SILENCE_MS,
  SWEEP_MS,
  UPDATE_BYTES_MAX,
  UPDATE_PARTITION_BYTES_MAX,
} from "./cache/limits";
export { RecordCache } from "./cache/record-cache";
export { type FetchContext, type FetchSessionRequest, FetchSessions, type WantedPartition } from "./fetch-sessions";
export { bytesOf, bytesOfAll, type PartitionRead } from "./partition-read";
export { ResponseMemory } from "./response-memory";
export { responseNeeds } from "./response-needs";
