import { KafkaError, Lent } from "@moldau/base";
import type { ReadPartition, ReadResult } from "@moldau/contracts";
import { bytesOf } from "../partition-read";
import type { CacheContext, Route } from "./cache-context";
import type { CachedPartition } from "./cached-partition";

/** Batches that a fetch needs and the cache lacks. */
export interface Gap {
  readonly partition: CachedPartition;
  readonly fetchOffset: number;
  /** What the response can still take of this partition. */
  readonly maxBytes: number;
  /** What it can still take of this and the later partitions. */
  readonly roomBytes: number;
}

export interface ReadWaiter {
  /** `failed`: the partitions for which the broker has to give each consumer its own response. */
  onReadEnd(read: SharedRead, failed: ReadonlySet<CachedPartition>): void;
}

/**
 * One `Broker.Read` that fills gaps of the cache, for all consumers that need them. It requests what the fetch that has begun it
 * would have requested itself, and outlives that fetch.
 */
export class SharedRead {
  static readonly #inFlight = new WeakMap<CachedPartition, Map<number, SharedRead>>();

  /** The read at the broker that is in flight for this offset. */
  static at(partition: CachedPartition, fetchOffset: number): SharedRead | undefined {
    return SharedRead.#inFlight.get(partition)?.get(fetchOffset);
  }

  readonly waiters = new Set<ReadWaiter>();
  /** What it has requested of each partition. */
  readonly partitions = new Map<CachedPartition, ReadPartition & { endOffset: number }>();
  /** Whether the results list their aborted transactions, and so can serve both isolation levels. */
  readonly #isStable: boolean;

  constructor(
    private readonly context: CacheContext,
    { nodeId, rackId, isolation }: Route,
    gaps: readonly Gap[],
    /** Whether the broker waits for a download from remote storage if it has no records. */
    readonly mayWait: boolean,
  ) {
    this.#isStable = gaps.every(({ partition, fetchOffset }) => fetchOffset < partition.lastStableOffset);
    for (const { partition, fetchOffset, maxBytes } of gaps) {
      SharedRead.#inFlight.getOrInsertComputed(partition, () => new Map()).set(fetchOffset, this);
      this.partitions.set(partition, {
        topicId: partition.subscribed.topicId,
        partition: partition.subscribed.partition,
        currentLeaderEpoch: partition.subscribed.leaderEpoch,
        fetchOffset,
        lastFetchedEpoch: -1,
        logStartOffset: -1,
        maxBytes,
        highWatermark: -1,
        // Later records come with the next update.
        endOffset: Math.min(
          partition.endOffset(this.#isStable ? "committed" : isolation),
          partition.ranges.endOfGap(fetchOffset, isolation === "committed"),
        ),
      });
    }
    const request = {
      replicaId: -1,
      replicaEpoch: -1,
      // With 0, the broker still waits for a download from remote storage. With -1, it waits for nothing.
      maxWaitMs: mayWait ? 0 : -1,
      minBytes: 0,
      maxBytes: gaps[0]!.roomBytes,
      // Isolation level 1, read_committed, makes the broker list the aborted transactions.
      isolationLevel: this.#isStable ? 1 : 0,
      rackId,
      isForCache: true,
      partitions: [...this.partitions.values()],
    };
    const lent = new Lent();
    context.effects.push({ kind: "read", nodeId, request, lent, onReply: (results) => this.#end(results, lent) });
  }

  /** Whether a fetch can wait for this read instead of its own. One with much lower limits would shorten its response. */
  covers({ partition, maxBytes }: Gap, { isolation }: Route): boolean {
    return (this.#isStable || isolation === "uncommitted") && 2 * this.partitions.get(partition)!.maxBytes >= maxBytes;
  }

  #end(results: readonly ReadResult[], lent: Lent): void {
    const fits = results.reduce((sum, result) => sum + bytesOf(result), 0) <= this.context.memory.keptBytesMax;
    const failed = new Set<CachedPartition>();
    let i = 0;
    for (const [partition, { fetchOffset }] of this.partitions) {
      const result = results[i++];
      if (SharedRead.at(partition, fetchOffset) === this) SharedRead.#inFlight.get(partition)!.delete(fetchOffset);
      if (partition.state === "ended") continue;
      partition.lacksMemory ||= !fits;
      const hasRecords = result?.errorCode === KafkaError.NONE && result.preferredReadReplica < 0;
      if (!hasRecords || !fits || !partition.keepRead(result, fetchOffset, this.#isStable)) failed.add(partition);
    }
    lent.giveBack();
    for (const waiter of this.waiters) waiter.onReadEnd(this, failed);
  }
}
