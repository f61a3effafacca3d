// What the parts of the cache share with each other, and with their driver.
import type { Lent, NodeId } from "@moldau/base";
import type { ReadRequest, ReadResult, SubscribeReply, SubscribeRequest } from "@moldau/contracts";
import type { FetchContext, WantedPartition } from "../fetch-sessions";
import type { PartitionRead } from "../partition-read";
import type { ResponseMemory } from "../response-memory";
import type { FetchLimits } from "../response-needs";
import type { CacheMemory } from "./cache-memory";
import type { FetchMarks } from "./fetch-marks";

/** An isolation level, by its field in `FollowedPartition`. */
export type Isolation = "uncommitted" | "committed";

export type PartitionName = Pick<WantedPartition, "topicId" | "topicName" | "partition">;

/** The broker of all partitions of a fetch, by one version of the metadata. */
export interface Route {
  readonly nodeId: NodeId;
  /** The broker is in this process, so its reads cost no more than those of the cache. Only its new records are worth caching. */
  readonly isLocal: boolean;
  readonly rackId: string;
  readonly isolation: Isolation;
  /** With TLS, a remote broker's records pass through this process's memory even without the cache. */
  readonly isEncrypted: boolean;
  /** False once leaders or ACLs may have changed. */
  isCurrent(): boolean;
  topicIdOf(name: PartitionName): string;
  /** Whether a further partition has this route too. */
  includes(wanted: WantedPartition, topicId: string): boolean;
  leaderEpochOf(topicId: string, partition: number): number;
  partitionCountOf(topicId: string): number;
}

export interface CacheFetch extends FetchLimits {
  readonly session: FetchContext;
  readonly maxWaitMs: number;
  /** Monotonic. */
  readonly deadlineMs: number;
}

export interface CachedResponse {
  /** The partitions that may have changed. */
  readonly reads: PartitionRead[];
  readonly sizeBytes: number;
  /** The part of `sizeBytes` that another consumer had received before. */
  readonly savedBytes: number;
  /** Whether the fetch has begun a read at the broker. */
  readonly hasMissed: boolean;
  /** Call this when the response has been sent. */
  readonly release: () => void;
}

/**
 * How a fetch has ended in the cache.
 *
 * - `outdated`: a partition has left the subscription, or the metadata have changed. The fetch may be routed again.
 * - `uncached`: only the broker can respond, or no other consumer needs the records.
 */
export type CacheOutcome = CachedResponse | "outdated" | "uncached";

export interface Timed {
  onTimer(): void;
}

/**
 * What the driver has to do. It passes each result to `RecordCache.step`, with the effect's function. A reply's memory must stay
 * valid until `lent` is given back.
 */
export type CacheEffect =
  | {
      readonly kind: "subscribe";
      readonly nodeId: NodeId;
      readonly request: SubscribeRequest;
      readonly lent: Lent;
      /** Undefined after a failure. */
      onReply(reply: SubscribeReply | undefined): void;
    }
  | {
      readonly kind: "read";
      readonly nodeId: NodeId;
      readonly request: ReadRequest;
      readonly lent: Lent;
      /** Empty after a failure. */
      onReply(results: readonly ReadResult[]): void;
    }
  /** Replaces the owner's timer; Infinity only cancels it. */
  | { readonly kind: "timer"; readonly owner: Timed; readonly atMs: number }
  | { readonly kind: "end"; readonly fetch: CacheFetch; readonly outcome: CacheOutcome };

export interface CacheContext {
  /** The time of the current step (monotonic). */
  readonly time: { readonly nowMs: number };
  readonly effects: CacheEffect[];
  readonly memory: CacheMemory;
  readonly responses: ResponseMemory;
  readonly marks: FetchMarks;
}
