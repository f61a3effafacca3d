import type { RoleContext } from "@moldau/host";
import { type MetadataImage, type OwnMove, ownMovesOf, partitionKey } from "@moldau/metadata";
import { isThrottled, ReplicationThrottle, StrictThrottle } from "@moldau/partition";
import type { HostedPartition } from "../partitions/hosted-partition";

const RATES = {
  leader: "leader.replication.throttled.rate",
  follower: "follower.replication.throttled.rate",
} as const;

export const BALANCER_RATE = "moldau.balancer.throttle.bytes.per.second";

/**
 * This broker's replication throttles (KIP-73): limits on what it sends as a leader and fetches as a follower, for the replicas that
 * topics list as throttled. In-sync replicas are never throttled. Source: kafka.server.ReplicationQuotaManager.
 *
 * The balancer's copies have limits of their own. The metadata tell which replicas it is adding, so no setting has to be removed afterwards.
 */
export class ReplicationThrottles {
  readonly #context: RoleContext<"broker">;
  readonly #throttles: Record<keyof typeof RATES, ReplicationThrottle>;
  readonly #balancer = { leader: new StrictThrottle(), follower: new StrictThrottle() };
  #image: MetadataImage | undefined;
  #ownMoves: ReadonlyMap<string, OwnMove> = new Map();

  constructor(context: RoleContext<"broker">) {
    const { config } = context;
    const window = {
      samples: config.number("replication.quota.window.num"),
      sampleMs: config.number("replication.quota.window.size.seconds") * 1000,
    };
    this.#context = context;
    this.#throttles = { leader: new ReplicationThrottle(window), follower: new ReplicationThrottle(window) };
    this.configure();
  }

  /** Applies the configured rates. */
  configure(): void {
    const { config } = this.#context;
    for (const side of ["leader", "follower"] as const) {
      const rate = config.number(RATES[side]);
      this.#throttles[side].limit = Number.isFinite(rate) && rate <= Number.MAX_SAFE_INTEGER ? rate : Infinity;
      this.#balancer[side].limit = config.number(BALANCER_RATE);
    }
  }

  /** Whether this broker, as the leader, gives this follower no records of the partition now. */
  holdsBackReader(hosted: HostedPartition, followerId: number): boolean {
    const { replica, settings, partition } = hosted;
    if (replica.isr.has(followerId)) return false;
    if (this.#isBalancerCopy(hosted, followerId) && this.#balancer.leader.isExceeded(this.#nowMs())) return true;
    if (!this.#isThrottled(settings.leaderThrottled, partition)) return false;
    return this.#throttles.leader.isExceeded(this.#nowMs());
  }

  /** Whether this broker, as a follower, does not fetch the partition now. `inSync`: it had everything at the last response. */
  holdsBackFetch(hosted: HostedPartition, inSync: boolean): boolean {
    if (inSync) return false;
    const { settings, partition } = hosted;
    if (this.#isBalancerCopy(hosted, this.#context.nodeId) && this.#balancer.follower.isExceeded(this.#nowMs()))
      return true;
    if (!this.#isThrottled(settings.followerThrottled, partition)) return false;
    return this.#throttles.follower.isExceeded(this.#nowMs());
  }

  /** `followerId` is absent for a replication stream, which carries only followers that have caught up. */
  noteSent(hosted: HostedPartition, bytes: number, followerId?: number): void {
    const { settings, partition } = hosted;
    if (bytes > 0 && followerId !== undefined && this.#isBalancerCopy(hosted, followerId)) {
      this.#balancer.leader.record(bytes, this.#nowMs());
    }
    if (bytes > 0 && this.#isThrottled(settings.leaderThrottled, partition)) {
      this.#throttles.leader.record(bytes, this.#nowMs());
    }
  }

  noteReceived(hosted: HostedPartition, bytes: number): void {
    const { settings, partition } = hosted;
    if (bytes > 0 && this.#isBalancerCopy(hosted, this.#context.nodeId))
      this.#balancer.follower.record(bytes, this.#nowMs());
    if (bytes > 0 && this.#isThrottled(settings.followerThrottled, partition)) {
      this.#throttles.follower.record(bytes, this.#nowMs());
    }
  }

  #isBalancerCopy(hosted: HostedPartition, nodeId: number): boolean {
    const { image } = this.#context.observer;
    if (image !== this.#image) [this.#image, this.#ownMoves] = [image, ownMovesOf(image)];
    if (this.#ownMoves.size === 0) return false;
    const partition = image.partition(hosted.topicId, hosted.partition);
    if (!partition?.adding.includes(nodeId) || partition.isr.includes(nodeId)) return false;
    return this.#ownMoves.has(partitionKey(hosted));
  }

  #isThrottled(replicas: Parameters<typeof isThrottled>[0], partition: number): boolean {
    return isThrottled(replicas, partition, this.#context.nodeId);
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs();
  }
}
