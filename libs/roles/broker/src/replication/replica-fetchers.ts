import type { NodeId } from "@moldau/base";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import { FetchLoop, type FetchOptions, type Following } from "./fetch-loop";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { ReplicationThrottles } from "./replication-throttles";

/** Delay after an error that the next metadata update will explain. */
const RETRY_MS = 100;
/** A partition that got no records for this long counts as idle. */
const IDLE_AFTER_MS = 5_000;
/** Idle partitions change loops together, at most this often: each change restarts a waiting read. */
const SORT_INTERVAL_MS = 1_000;

/**
 * The partitions of one leader, in two loops: those that got records lately, and the idle ones. So a record costs a round over the busy
 * partitions only, while one read waits at the leader for all idle ones. Incremental fetch sessions (KIP-227) would need state that both
 * brokers agree on.
 */
interface LeaderLoops {
  busy: FetchLoop;
  idle: FetchLoop;
  lastSortedMs: number;
}

/** Fetches the partitions that this broker follows, with two loops for each leader. */
export class ReplicaFetchers {
  readonly #options: FetchOptions;
  readonly #loops = new Map<NodeId, LeaderLoops>();
  readonly #leaderOf = new Map<HostedPartition, NodeId>();
  #stopped = false;

  constructor(context: RoleContext, registration: NodeRegistration, fsync: boolean, throttles: ReplicationThrottles) {
    const { config } = context;
    const settings = {
      waitMaxMs: config.number("replica.fetch.wait.max.ms"),
      minBytes: config.number("replica.fetch.min.bytes"),
      partitionMaxBytes: config.number("replica.fetch.max.bytes"),
      responseMaxBytes: config.number("replica.fetch.response.max.bytes"),
      backoffMs: Math.min(RETRY_MS, config.number("replica.fetch.backoff.ms")),
    };
    this.#options = { context, registration, fsync, throttles, settings };
  }

  follow(hosted: HostedPartition, leaderId: NodeId, leaderEpoch: number): void {
    this.unfollow(hosted);
    if (leaderId < 0 || this.#stopped) return;
    let loops = this.#loops.get(leaderId);
    if (!loops) this.#loops.set(leaderId, (loops = this.#newLeaderLoops(leaderId)));
    this.#leaderOf.set(hosted, leaderId);
    loops.busy.add([{ hosted, leaderEpoch, lastRecordsMs: this.#nowMs(), notBeforeMs: 0, refusals: 0, inSync: false }]);
  }

  unfollow(hosted: HostedPartition): void {
    const leaderId = this.#leaderOf.get(hosted);
    if (leaderId === undefined) return;
    this.#leaderOf.delete(hosted);
    const loops = this.#loops.get(leaderId);
    if (!loops) return;
    for (const loop of [loops.busy, loops.idle]) loop.remove(hosted);
    if (loops.busy.size + loops.idle.size > 0) return;
    this.#loops.delete(leaderId);
    for (const loop of [loops.busy, loops.idle]) void loop.stop();
  }

  /** The largest distance (offsets) to a leader's high watermark. */
  maxLag(): number {
    let lag = 0;
    for (const { busy, idle } of this.#loops.values()) lag = Math.max(lag, busy.maxLag, idle.maxLag);
    return lag;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all([...this.#loops.values()].flatMap(({ busy, idle }) => [busy.stop(), idle.stop()]));
    this.#loops.clear();
    this.#leaderOf.clear();
  }

  #newLeaderLoops(leaderId: NodeId): LeaderLoops {
    const busy = new FetchLoop(this.#options, leaderId, () => moveIdle());
    // Partitions move between rounds only, when no answer for them is under way.
    const idle = new FetchLoop(this.#options, leaderId, (received) => move(received, idle, busy));
    const loops: LeaderLoops = { busy, idle, lastSortedMs: this.#nowMs() };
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

function move(some: readonly Following[], from: FetchLoop, to: FetchLoop): void {
  const moved = some.filter((following) => from.take(following));
  if (moved.length > 0) to.add(moved);
}
