import { timerMs } from "@moldau/base";
import type { GroupState } from "@moldau/groups";
import type { GaugeReading, Metrics } from "@moldau/telemetry";
import { forEachLimited } from "@moldau/timers";
import type { ShardsBase } from "../shards/owned-shards";
import { lagOf, type QueueFigures, queueFigures } from "./queue-figures";
import { partitionsOf } from "./share-groups";

export interface QueueMetricsContext extends ShardsBase {
  /** The shards of groups that this node serves. */
  states(): Iterable<GroupState>;
  /** `moldau.group.lag.interval.ms`; 0 disables polling. */
  readonly intervalMs: number;
  /** The groups without members that exceed `moldau.group.lag.idle.series.max`. */
  readonly omitted: () => ReadonlySet<string>;
}

const LABELS = ["group", "topic", "partition"];
const GROUPS_AT_ONCE = 4;

/** The metrics of this node's share groups. Lag and queue figures come from the leaders, once in each interval. */
export class QueueMetrics {
  /** The readings of the last round, by group. */
  private readonly readings = new Map<string, { labels: string[]; figures: QueueFigures }[]>();
  private timer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(
    private readonly context: QueueMetricsContext,
    metrics: Metrics,
  ) {
    const gauge = (name: string, help: string, value: (figures: QueueFigures) => number): void =>
      metrics.gauge(name, help, LABELS, () => this.each().map(({ labels, figures }) => [labels, value(figures)]));
    gauge(
      "moldau_share_group_start_offset",
      "First offset that the share group has not finished.",
      (f) => f.startOffset,
    );
    gauge("moldau_share_group_lag", "Records that the share group has not finished.", lagOf);
    gauge(
      "moldau_share_group_oldest_record_age_seconds",
      "Age of the oldest record that the share group has not finished; 0 if there is none.",
      ({ oldestTimestampMs }) => (oldestTimestampMs < 0 ? 0 : Math.max(0, context.nowMs() - oldestTimestampMs) / 1000),
    );
    gauge(
      "moldau_share_group_waiting_age_seconds",
      "How long the oldest waiting job has been due; 0 if no job waits.",
      ({ waitedMs = 0 }) => waitedMs / 1000,
    );
    gauge(
      "moldau_share_group_retention_used_ratio",
      "Share of retention.ms or retention.bytes that the oldest unfinished record has used. From 1 on, it can be deleted.",
      ({ retentionUsedPermille }) => retentionUsedPermille / 1000,
    );
    metrics.gauge(
      "moldau_share_group_records",
      "Unfinished records of a share group by state: waiting, running, delayed or dead_letter_pending.",
      ["group", "topic", "partition", "state"],
      () =>
        this.each().flatMap(({ labels, figures }): GaugeReading[] => [
          [[...labels, "waiting"], figures.waiting],
          [[...labels, "running"], figures.running],
          [[...labels, "delayed"], figures.delayed],
          [[...labels, "dead_letter_pending"], figures.deadLettersPending],
        ]),
    );
    metrics.gauge("kafka_server_group_coordinator_metrics_share_group_count", "Share groups by state.", ["state"], () =>
      (["Empty", "Stable"] as const).map((wanted) => [
        [wanted.toLowerCase()],
        this.groups().filter(({ state }) => state === wanted).length,
      ]),
    );
  }

  /** Starts polling, unless it has started. */
  start(): void {
    const { intervalMs, log } = this.context;
    if (intervalMs === 0 || this.isStopped || this.timer !== undefined) return;
    this.timer = setTimeout(() => {
      this.poll()
        .catch((error: unknown) => log.error({ err: error }, "failed to measure the lag of share groups"))
        .finally(() => {
          this.timer = undefined;
          this.start();
        });
    }, timerMs(intervalMs));
  }

  stop(): void {
    this.isStopped = true;
    clearTimeout(this.timer);
  }

  private groups() {
    return [...this.context.states()].flatMap(({ shareGroups }) => [...shareGroups.values()]);
  }

  /** Iterates only over the groups that this node still owns. */
  private each() {
    return this.groups().flatMap(({ groupId }) => this.readings.get(groupId) ?? []);
  }

  private async poll(): Promise<void> {
    const omitted = this.context.omitted();
    const groups = this.groups().filter(({ groupId }) => !omitted.has(groupId));
    const owned = new Set(groups.map(({ groupId }) => groupId));
    for (const groupId of this.readings.keys()) if (!owned.has(groupId)) this.readings.delete(groupId);
    await forEachLimited(groups, GROUPS_AT_ONCE, async (group) => {
      if (this.isStopped) return;
      const { groupId } = group;
      const partitions = partitionsOf(group.statePartitions.initialized);
      const all = await queueFigures(this.context, groupId, partitions);
      const { topicsById } = this.context.image();
      const readings = partitions.flatMap(({ topicId, partition }, i) => {
        const topic = topicsById.get(topicId);
        const figures = all[i];
        return topic && figures ? { labels: [groupId, topic.name, String(partition)], figures } : [];
      });
      this.readings.set(groupId, readings);
    });
  }
}
