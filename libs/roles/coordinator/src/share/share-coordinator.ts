import { setMaxListeners } from "node:events";
import type { Config } from "@moldau/config";
import { type MetadataDelta, type MetadataImage, SHARE_GROUP_STATE_TOPIC } from "@moldau/metadata";
import type { Metrics } from "@moldau/telemetry";
import type { GroupShards } from "../groups/group-kind";
import { ImageWatch } from "../image-watch";
import type { ShardsBase } from "../shards/owned-shards";
import { QueueMetrics, type QueueMetricsContext } from "./queue-metrics";
import { ShareGroups } from "./share-groups";
import { ShareStateClient } from "./share-state-client";
import { createShareStateShards, type ShareStateShards } from "./share-state-shards";

/** The coordinator's part of share groups (KIP-932). It is idle until `__share_group_state` exists. */
export class ShareCoordinator {
  /** The shards of share state that this node owns. */
  readonly shards: ShareStateShards;
  /** Reaches the shards of share state on all nodes. */
  readonly state: ShareStateClient;
  readonly groups: ShareGroups;
  private readonly queueMetrics: QueueMetrics;
  private readonly watch = new ImageWatch();
  private readonly stopping = new AbortController();

  constructor(
    base: ShardsBase,
    groupShards: GroupShards,
    { config, metrics, omitted }: { config: Config; metrics: Metrics } & Pick<QueueMetricsContext, "omitted">,
  ) {
    const { watch } = this;
    const { signal } = this.stopping;
    // Every request that waits for a retry listens.
    setMaxListeners(0, signal);
    this.shards = createShareStateShards(base, config, signal);
    const timeoutMs = config.number("share.coordinator.write.timeout.ms");
    this.state = new ShareStateClient({ ...base, watch, signal, timeoutMs });
    this.groups = new ShareGroups({ ...base, shards: groupShards, state: this.state });
    const intervalMs = config.number("moldau.group.lag.interval.ms");
    this.queueMetrics = new QueueMetrics({ ...base, states: () => groupShards.states(), intervalMs, omitted }, metrics);
  }

  onImage(delta: MetadataDelta, image: MetadataImage): void {
    this.shards.onImage(delta, image);
    this.watch.changed();
    if (image.topicsByName.has(SHARE_GROUP_STATE_TOPIC)) this.queueMetrics.start();
  }

  stop(): void {
    this.stopping.abort();
    this.queueMetrics.stop();
    this.shards.stop();
  }
}
