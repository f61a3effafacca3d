import type { NodeId } from "@moldau/base";
import type { HostedPartition } from "../partitions/hosted-partition";
import { FetchLoop, type FetchLoopOwner, type FetchRound } from "./fetch-loop";
import type { FetchOptions, Following } from "./following";
import { StreamFromLeader } from "./stream/stream-from-leader";
import { usesStreams } from "./stream/stream-support";

/** A partition that got no records for this long counts as idle. */
const IDLE_AFTER_MS = 5_000;
/** In a busy loop with more partitions than an idle one, this many rounds without records count as idle too. */
const IDLE_AFTER_ROUNDS = 16;
/** Idle partitions change loops together, since each change restarts a waiting read. */
const SORT_INTERVAL_MS = 1_000;
/** The most partitions in an idle loop, which bounds the size of the fetch that is sent again when one of them changes. */
const IDLE_LOOP_PARTITIONS = 256;

/**
 * Replicates the partitions of one leader. A fetch lists all partitions of its loop, so partitions in different states are in different
 * loops. Incremental fetch sessions (KIP-227) would need state that both brokers agree on.
 *
 * - new -> joining. Its reads do not wait, so a further partition interrupts nothing.
 * - any loop -> stream: the partition has caught up, and is in the ISR.
 * - joining -> idle | busy: the leader has accepted a fetch, and the partition has caught up or is behind.
 * - idle -> busy: it got records, or is behind.
 * - busy -> idle: it got no records for a while.
 * - any -> joining: the leader has rejected a fetch, or the partition has dropped out of the stream.
 */
export class LeaderFetcher {
  readonly #options: FetchOptions;
  readonly #leader: FetchLoopOwner["leader"];
  readonly #joining: FetchLoop;
  readonly #busy: FetchLoop;
  readonly #idle = new Set<FetchLoop>();
  /** Undefined if this broker does not use replication streams. */
  readonly #stream: StreamFromLeader | undefined;
  /** The loop of each partition; undefined for the stream. */
  readonly #loopOf = new Map<HostedPartition, FetchLoop | undefined>();
  /** When the busy loop was last searched for idle partitions. */
  #lastIdleCheck = { atMs: 0, roundsAgo: 0 };
  #isStopped = false;

  constructor(options: FetchOptions, leaderId: NodeId) {
    this.#options = options;
    this.#leader = { id: leaderId, isUnreachable: false };
    const responseBytesMax = () => options.settings.responseMaxBytes;
    this.#joining = this.#newLoop({
      waits: false,
      responseBytesMax,
      onRound: (round) => this.#afterJoiningRound(round),
    });
    this.#busy = this.#newLoop({ waits: true, responseBytesMax, onRound: (round) => this.#afterBusyRound(round) });
    this.#stream = usesStreams(options.context)
      ? new StreamFromLeader(options, leaderId, (dropped) => this.#put(dropped, this.#joining))
      : undefined;
  }

  get size(): number {
    return this.#loopOf.size;
  }

  /** The largest distance (offsets) to the leader's high watermark. */
  get maxLag(): number {
    return Math.max(...this.#loops().map(({ maxLag }) => maxLag));
  }

  get streamedCount(): number {
    return this.#stream?.streamedCount ?? 0;
  }

  add(following: Following): void {
    this.#put([following], this.#joining);
  }

  remove(hosted: HostedPartition): void {
    (this.#loopOf.get(hosted) ?? this.#stream)?.remove(hosted);
    this.#loopOf.delete(hosted);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all([...this.#loops().map((loop) => loop.stop()), this.#stream?.stop()]);
  }

  #loops(): FetchLoop[] {
    return [this.#joining, this.#busy, ...this.#idle];
  }

  #newLoop({ waits, responseBytesMax, onRound }: Omit<FetchLoopOwner, "leader">): FetchLoop {
    const loop: FetchLoop = new FetchLoop(this.#options, {
      leader: this.#leader,
      waits,
      responseBytesMax,
      onRound: (round) => {
        if (this.#isStopped) return;
        // Within the joining loop, this moves them behind the partitions that have not been fetched yet.
        this.#put(takeFrom(loop, round.rejected), this.#joining);
        if (round.offersStream) this.#moveToStream(round.accepted, loop);
        onRound(round);
      },
    });
    return loop;
  }

  #newIdleLoop(): FetchLoop {
    const loop: FetchLoop = this.#newLoop({
      waits: true,
      // All idle loops may get records at once.
      responseBytesMax: () => Math.ceil(this.#options.settings.responseMaxBytes / this.#idle.size),
      onRound: ({ received, accepted }) => {
        this.#put(takeFrom(loop, [...received, ...accepted.filter(isBehind)]), this.#busy);
        if (loop.size === 0 && this.#idle.delete(loop)) void loop.stop();
      },
    });
    this.#idle.add(loop);
    return loop;
  }

  #afterJoiningRound({ accepted }: FetchRound): void {
    this.#put(takeFrom(this.#joining, accepted.filter(isBehind)), this.#busy);
    this.#putIdle(takeFrom(this.#joining, accepted));
  }

  #afterBusyRound({ received }: FetchRound): void {
    // A response is filled in the order of its request, so the first partitions would starve the others (KIP-74).
    this.#busy.moveToEnd(received);
    const nowMs = this.#options.context.clock.monotonicMs();
    const roundsMax = this.#busy.size > IDLE_LOOP_PARTITIONS ? IDLE_AFTER_ROUNDS : Infinity;
    if (++this.#lastIdleCheck.roundsAgo < roundsMax && nowMs - this.#lastIdleCheck.atMs < SORT_INTERVAL_MS) return;
    this.#lastIdleCheck = { atMs: nowMs, roundsAgo: 0 };
    const isIdle = ({ inSync, lastRecordsMs, emptyRounds }: Following) =>
      inSync && (nowMs - lastRecordsMs > IDLE_AFTER_MS || emptyRounds >= roundsMax);
    this.#putIdle(takeFrom(this.#busy, this.#busy.partitions().filter(isIdle)));
  }

  #moveToStream(some: readonly Following[], from: FetchLoop): void {
    for (const following of some) {
      if (!following.inSync || !this.#stream?.admits(following) || !from.take(following)) continue;
      this.#loopOf.set(following.hosted, undefined);
      this.#stream.add(following);
    }
  }

  #putIdle(some: Following[]): void {
    if (some.length === 0) return;
    for (const loop of this.#idle) this.#put(some.splice(0, IDLE_LOOP_PARTITIONS - loop.size), loop);
    while (some.length > 0) this.#put(some.splice(0, IDLE_LOOP_PARTITIONS), this.#newIdleLoop());
  }

  #put(some: readonly Following[], loop: FetchLoop): void {
    for (const { hosted } of some) this.#loopOf.set(hosted, loop);
    loop.add(some);
  }
}

function isBehind({ inSync }: Following): boolean {
  return !inSync;
}

/** Removes the partitions that are still in the loop, and returns them. */
function takeFrom(loop: FetchLoop, some: readonly Following[]): Following[] {
  return some.filter((following) => loop.take(following));
}
