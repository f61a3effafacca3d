import type { NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { FetchLoop } from "./fetch-loop";
import { type FetchOptions, type Following, RETRY_MS } from "./following";
import type { HostedPartition } from "../partitions/hosted-partition";
import { usesStreams } from "./stream/stream-support";
import { StreamFromLeader } from "./stream/stream-from-leader";

/** A partition that got no records for this long counts as idle. */
const IDLE_AFTER_MS = 5_000;
/** Idle partitions change loops together, at most this often: each change restarts a waiting read. */
const SORT_INTERVAL_MS = 1_000;

/**
 * The partitions of one leader, in two loops: those that got records lately, and the idle ones. So a record costs a round over the busy
 * partitions only, while one read waits at the leader for all idle ones. Incremental fetch sessions (KIP-227) would need state that both
 * brokers agree on. A partition that has caught up moves from its loop to the stream, and back to the busy loop if it drops out.
 */
interface LeaderLoops {
  busy: FetchLoop;
  idle: FetchLoop;
  /** Undefined if this broker does not use replication streams. */
  stream: StreamFromLeader | undefined;
  lastSortedMs: number;
}

/** Replicates the partitions that this broker follows, with two fetch loops and a stream for each leader. */
export class ReplicaFetchers {
  readonly #options: FetchOptions;
  readonly #loops = new Map<NodeId, LeaderLoops>();
  readonly #leaderOf = new Map<HostedPartition, NodeId>();
  #stopped = false;

  constructor(
    context: RoleContext,
    parts: Pick<FetchOptions, "registration" | "fsync" | "throttles" | "metrics" | "tiering">,
  ) {
    const { config } = context;
    const settings = {
      waitMaxMs: config.number("replica.fetch.wait.max.ms"),
      minBytes: config.number("replica.fetch.min.bytes"),
      partitionMaxBytes: config.number("replica.fetch.max.bytes"),
      responseMaxBytes: config.number("replica.fetch.response.max.bytes"),
      backoffMs: Math.min(RETRY_MS, config.number("replica.fetch.backoff.ms")),
      rejoinMs: config.number("replica.fetch.backoff.ms"),
    };
    this.#options = { context, settings, schemaTopic: config.string("moldau.schema.topic"), ...parts };
  }

  follow(hosted: HostedPartition, leaderId: NodeId, leaderEpoch: number): void {
    this.unfollow(hosted);
    if (leaderId < 0 || this.#stopped) return;
    let loops = this.#loops.get(leaderId);
    if (!loops) this.#loops.set(leaderId, (loops = this.#newLeaderLoops(leaderId)));
    this.#leaderOf.set(hosted, leaderId);
    loops.busy.add([
      {
        hosted,
        leaderEpoch,
        lastRecordsMs: this.#nowMs(),
        notBeforeMs: 0,
        streamNotBeforeMs: 0,
        refusals: 0,
        inSync: false,
      },
    ]);
  }

  unfollow(hosted: HostedPartition): void {
    const leaderId = this.#leaderOf.get(hosted);
    if (leaderId === undefined) return;
    this.#leaderOf.delete(hosted);
    const loops = this.#loops.get(leaderId);
    if (!loops) return;
    for (const source of [loops.busy, loops.idle, loops.stream]) source?.remove(hosted);
    if (loops.busy.size + loops.idle.size + (loops.stream?.size ?? 0) > 0) return;
    this.#loops.delete(leaderId);
    void stopAll(loops);
  }

  /** The largest distance (offsets) to a leader's high watermark. */
  maxLag(): number {
    let lag = 0;
    for (const { busy, idle } of this.#loops.values()) lag = Math.max(lag, busy.maxLag, idle.maxLag);
    return lag;
  }

  /** How many partitions are pushed to this broker. */
  streamedCount(): number {
    let count = 0;
    for (const { stream } of this.#loops.values()) count += stream?.streamedCount ?? 0;
    return count;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all([...this.#loops.values()].map(stopAll));
    this.#loops.clear();
    this.#leaderOf.clear();
  }

  #newLeaderLoops(leaderId: NodeId): LeaderLoops {
    const busy = new FetchLoop(this.#options, leaderId, ({ streamable }) => {
      moveToStream(streamable, busy);
      moveIdle();
    });
    // Partitions move between rounds only, when no answer for them is under way.
    const idle = new FetchLoop(this.#options, leaderId, ({ received, streamable }) => {
      moveToStream(streamable, idle);
      move(received, idle, busy);
    });
    const stream = usesStreams(this.#options.context)
      ? new StreamFromLeader(this.#options, leaderId, (dropped) => busy.add(dropped))
      : undefined;
    const moveToStream = (some: readonly Following[], from: FetchLoop) => {
      for (const following of some) if (stream?.admits(following) && from.take(following)) stream.add(following);
    };
    const loops: LeaderLoops = { busy, idle, stream, lastSortedMs: this.#nowMs() };
    const moveIdle = () => {
      const nowMs = this.#nowMs();
      if (nowMs - loops.lastSortedMs < SORT_INTERVAL_MS) return;
      loops.lastSortedMs = nowMs;
      move([...busy.idleSince(nowMs - IDLE_AFTER_MS)], busy, idle);
    };
    return loops;
  }

  #nowMs(): number {
    return this.#options.context.clock.monotonicMs();
  }
}

function stopAll({ busy, idle, stream }: LeaderLoops): Promise<unknown> {
  return Promise.all([busy.stop(), idle.stop(), stream?.stop()]);
}

function move(some: readonly Following[], from: FetchLoop, to: FetchLoop): void {
  const moved = some.filter((following) => from.take(following));
  if (moved.length > 0) to.add(moved);
}
