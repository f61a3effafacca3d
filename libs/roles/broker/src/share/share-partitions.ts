import { BufferPool, KafkaError } from "@moldau/base";
import type { TopicPartitionRef } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { Rejection } from "@moldau/share-partition";
import { rateLimited } from "@moldau/telemetry";
import { Semaphore } from "@moldau/timers";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { WheelTimer } from "../timer-wheel";
import { GatewayWatch } from "./gateway-watch";
import { LedSharePartition } from "./led-share-partition";
import { Persister } from "./persister";
import type { ShareHost } from "./share-host";
import type { ShareMetrics } from "./share-metrics";

const SWEEP_MS = 1_000;
const LOAD_WAIT_MS = 2_000;
const CENSUS_READS_MAX = 4;
const IDLE_BUFFER_BYTES = 8 * 1024 * 1024;

/**
 * The share-partitions that this broker has loaded, by group. A share-partition is the state of one partition for one share
 * group. This object is created by the first request of a share group.
 */
export class SharePartitions {
  readonly host: ShareHost;
  readonly #groups = new Map<string, Map<HostedPartition, LedSharePartition>>();
  readonly #gateways: GatewayWatch;
  #sweepTimer: WheelTimer | undefined;
  #isStopped = false;

  constructor(context: RoleContext<"broker">, core: BrokerCore, metrics: ShareMetrics) {
    this.host = {
      context,
      core,
      metrics,
      persister: new Persister(context),
      pageBudget: { usedBytes: 0 },
      censusReads: new Semaphore(CENSUS_READS_MAX),
      buffers: new BufferPool(IDLE_BUFFER_BYTES),
      log: rateLimited(context.telemetry.log),
    };
    this.#gateways = new GatewayWatch(context, (incarnationId) => {
      // A holder is a share session, whose name begins with the id of its gateway's process. When that is gone, its records
      // are released.
      for (const each of this.all()) each.release((holder) => holder.startsWith(incarnationId), "gateway gone");
    });
  }

  all(): LedSharePartition[] {
    return [...this.#groups.values()].flatMap((partitions) => [...partitions.values()]);
  }

  ofGroup(groupId: string): LedSharePartition[] {
    return [...(this.#groups.get(groupId)?.values() ?? [])];
  }

  /** The share-partition, which may not be loaded yet, or why this broker cannot serve it. */
  open(groupId: string, address: TopicPartitionRef): LedSharePartition | Rejection {
    const { partitions } = this.host.core;
    const hosted = partitions.get(address.topicId, address.partition);
    if (hosted === undefined) return { error: partitions.absence(address), message: "" };
    const known = this.#groups.get(groupId)?.get(hosted);
    if (known?.checkLeader() === true) return known;
    const error = this.#isStopped ? KafkaError.NOT_LEADER_OR_FOLLOWER : hosted.replica.checkLeader(-1);
    if (error !== KafkaError.NONE) return { error, message: "" };

    const ofGroup = this.#groups.get(groupId) ?? new Map<HostedPartition, LedSharePartition>();
    const opened = new LedSharePartition(this.host, groupId, hosted, () => {
      if (ofGroup.delete(hosted) && ofGroup.size === 0) this.#groups.delete(groupId);
    });
    this.#groups.set(groupId, ofGroup.set(hosted, opened));
    this.#sweepLater();
    return opened;
  }

  /** Works like `open`, but also waits a moment for the stored state. */
  async load(groupId: string, address: TopicPartitionRef): Promise<LedSharePartition | Rejection> {
    const led = this.open(groupId, address);
    if (!(led instanceof LedSharePartition)) return led;
    const isLoaded = await new Promise<boolean>((resolve) => {
      const timer = this.host.core.timers.after(LOAD_WAIT_MS, () => resolve(false));
      void led.load().then(() => {
        timer.cancel();
        resolve(true);
      });
    });
    return led.closedBy ?? (isLoaded ? led : { error: KafkaError.COORDINATOR_NOT_AVAILABLE, message: "" });
  }

  stop(): void {
    this.#isStopped = true;
    this.#sweepTimer?.cancel();
    this.#gateways.stop();
    for (const each of this.all()) each.close({ error: KafkaError.NOT_LEADER_OR_FOLLOWER, message: "" });
  }

  #sweepLater(): void {
    this.#sweepTimer ??= this.host.core.timers.after(SWEEP_MS, () => {
      this.#sweepTimer = undefined;
      this.#gateways.check();
      for (const each of this.all()) each.sweep();
      this.host.buffers.shrink();
      if (this.#groups.size > 0) this.#sweepLater();
    });
  }
}
