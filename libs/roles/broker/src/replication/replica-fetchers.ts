import type { NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { type FetchOptions, RETRY_MS } from "./following";
import type { HostedPartition } from "../partitions/hosted-partition";
import { LeaderFetcher } from "./leader-fetcher";

/** Replicates the partitions that this broker follows, with a fetcher for each leader. */
export class ReplicaFetchers {
  readonly #options: FetchOptions;
  readonly #fetchers = new Map<NodeId, LeaderFetcher>();
  readonly #leaderOf = new Map<HostedPartition, NodeId>();
  #stopped = false;

  constructor(
    context: RoleContext<"broker">,
    parts: Pick<FetchOptions, "kernel" | "registration" | "fsync" | "throttles" | "setAside" | "metrics" | "tiering">,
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
    let fetcher = this.#fetchers.get(leaderId);
    if (!fetcher) {
      fetcher = new LeaderFetcher(this.#options, leaderId);
      this.#fetchers.set(leaderId, fetcher);
    }
    this.#leaderOf.set(hosted, leaderId);
    fetcher.add({
      hosted,
      leaderEpoch,
      lastRecordsMs: this.#options.context.clock.monotonicMs(),
      emptyRounds: 0,
      notBeforeMs: 0,
      streamNotBeforeMs: 0,
      refusals: 0,
      inSync: false,
    });
  }

  unfollow(hosted: HostedPartition): void {
    const leaderId = this.#leaderOf.get(hosted);
    if (leaderId === undefined) return;
    this.#leaderOf.delete(hosted);
    const fetcher = this.#fetchers.get(leaderId);
    fetcher?.remove(hosted);
    if (fetcher?.size !== 0) return;
    this.#fetchers.delete(leaderId);
    void fetcher.stop();
  }

  /** The largest distance (offsets) to a leader's high watermark. */
  maxLag(): number {
    let lag = 0;
    for (const { maxLag } of this.#fetchers.values()) lag = Math.max(lag, maxLag);
    return lag;
  }

  /** How many partitions are pushed to this broker. */
  streamedCount(): number {
    let count = 0;
    for (const { streamedCount } of this.#fetchers.values()) count += streamedCount;
    return count;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all([...this.#fetchers.values()].map((fetcher) => fetcher.stop()));
    this.#fetchers.clear();
    this.#leaderOf.clear();
  }
}
