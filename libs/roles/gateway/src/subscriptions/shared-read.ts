import { KafkaError, Lent, type NodeId } from "@moldau/base";
import type { ReadRequest, ReadResult } from "@moldau/contracts";
import type { CallContext } from "@moldau/rpc";
import { bytesOf } from "../routing/read-routes";
import type { Retention } from "./cache-memory";
import type { CachedPartition, Isolation, ReadInFlight, ReadWaiter } from "./cached-partition";
import type { SubscriptionOptions } from "./subscription-options";

/** Longer than a broker waits for a download from remote storage. */
const DEADLINE_MS = 30_000;
const READ_BYTES_MAX = 16 * 1024 * 1024;
/**
 * How far the reads may be ahead of a consumer with small limits, so that it does not cause many. The amount is for all its partitions
 * together, and at most a part of the cache, because batches that are evicted before they are served have to be read again.
 */
const AHEAD_BYTES_MAX = 1024 * 1024;
const AHEAD_PART = 64;

/** Batches that a consumer needs and the cache lacks. */
export interface Gap {
  readonly partition: CachedPartition;
  readonly fetchOffset: number;
  /** The consumer's limit for the partition. */
  readonly maxBytes: number;
}

/** The fetch that begins a read. */
export interface Demand {
  readonly isolation: Isolation;
  /** Whether the broker may wait for a download from remote storage. */
  readonly mayWait: boolean;
  /** What its response can take besides the cached batches. Negative if those exceed its limit. */
  readonly roomBytes: number;
  /** The number of its partitions, with or without a gap. */
  readonly partitions: number;
}

/**
 * One `Broker.Read` that fills gaps of the gateway's cache, for all consumers that need them. It outlives the fetch that has
 * begun it. The object is also the context of its own call, and `giveBack` returns the reply's memory once the batches are
 * copied.
 */
export class SharedRead extends Lent implements CallContext, ReadInFlight {
  readonly traceparent = "";
  readonly deadlineMs = DEADLINE_MS;
  readonly callerNodeId: NodeId;
  readonly waiters = new Set<ReadWaiter>();
  readonly mayWait: boolean;
  readonly isStable: boolean;
  /** The retentions, by the index of `gaps`. */
  readonly #retentions: readonly Retention[];

  constructor(
    private readonly options: SubscriptionOptions,
    private readonly gaps: readonly Gap[],
    demand: Demand,
  ) {
    super();
    this.callerNodeId = options.callerNodeId;
    this.mayWait = demand.mayWait;
    this.isStable = gaps.every(({ partition, fetchOffset }) => fetchOffset < partition.lastStableOffset);
    for (const { partition, fetchOffset } of gaps) partition.reads.set(fetchOffset, this);
    const request = this.#request(demand);
    this.#retentions = gaps.map(({ partition, fetchOffset }) => partition.retentionOf(fetchOffset));
    options
      .broker()
      .read(request, this)
      .then(
        ({ partitions }) => this.#end(partitions),
        () => this.#end([]),
      );
  }

  #request({ isolation, roomBytes, partitions }: Demand): ReadRequest {
    const aheadBytes = Math.ceil(Math.min(AHEAD_BYTES_MAX, this.options.memory.limitBytes / AHEAD_PART) / partitions);
    return {
      replicaId: -1,
      replicaEpoch: -1,
      // With 0, the broker still waits for a download from remote storage. With -1, it waits for nothing.
      maxWaitMs: this.mayWait ? 0 : -1,
      minBytes: 0,
      maxBytes: Math.max(aheadBytes, Math.min(READ_BYTES_MAX, roomBytes)),
      // Isolation level 1, read_committed, makes the broker list the aborted transactions.
      isolationLevel: this.isStable ? 1 : 0,
      rackId: this.options.rackId,
      isForCache: true,
      partitions: this.gaps.map(({ partition, fetchOffset, maxBytes: wantedBytes }) => ({
        topicId: partition.subscribed.topicId,
        partition: partition.subscribed.partition,
        currentLeaderEpoch: partition.subscribed.leaderEpoch,
        fetchOffset,
        lastFetchedEpoch: -1,
        logStartOffset: -1,
        maxBytes: Math.max(aheadBytes, wantedBytes),
        highWatermark: -1,
        // Later records come with the next update.
        endOffset: Math.min(
          partition.endOffset(this.isStable ? "committed" : isolation),
          partition.ranges.endOfGap(fetchOffset, isolation === "committed"),
        ),
      })),
    };
  }

  #end(results: readonly ReadResult[]): void {
    const failed = new Set<CachedPartition>();
    let sizeBytes = 0;
    this.gaps.forEach(({ partition, fetchOffset }, i) => {
      if (partition.reads.get(fetchOffset) === this) partition.reads.delete(fetchOffset);
      const result = results[i];
      if (result !== undefined) sizeBytes += bytesOf(result);
      if (result === undefined || !this.#keep(i, result)) failed.add(partition);
    });
    this.giveBack();
    this.options.onReceived(sizeBytes);
    const partitions = this.gaps.map(({ partition }) => partition);
    for (const waiter of this.waiters) waiter.onReadEnd(partitions, failed);
  }

  /** Adds one partition's result to the cache. Returns false if its consumers have to read from the broker themselves. */
  #keep(index: number, result: ReadResult): boolean {
    const { partition, fetchOffset } = this.gaps[index]!;
    if (partition.state === "ended") return true;
    if (result.errorCode !== KafkaError.NONE || result.preferredReadReplica >= 0) return false;
    const retention = this.#retentions[index]!;
    const nowMs = this.options.clock.monotonicMs();
    return partition.keep(result, { fetchOffset, isStable: this.isStable, retention, isDelivered: false, nowMs });
  }
}
