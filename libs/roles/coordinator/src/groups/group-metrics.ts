import { countGroups, type GroupState, streamsGroupStates } from "@moldau/groups";
import type { Cell, Metrics } from "@moldau/telemetry";
import type { MetadataImage } from "@moldau/metadata";
import { tenantOwning } from "@moldau/tenants";

const states = ["PreparingRebalance", "CompletingRebalance", "Stable", "Empty"] as const;
const consumerStates = ["Empty", "Assigning", "Reconciling", "Stable"] as const;
const prefix = "kafka_coordinator_group_groupmetadatamanager";

/**
 * Metrics of this node's groups, with the names of Kafka's JMX metrics in the Prometheus exporter. They are computed on each scrape, so
 * requests do not pay for them. Returns the counter of completed rebalances.
 */
export function registerGroupMetrics(metrics: Metrics, current: () => Iterable<GroupState>): Cell {
  metrics.gauge(`${prefix}_numgroups`, "Groups of the shards that this node owns.", [], () => {
    let count = 0;
    for (const state of current()) count += countGroups(state);
    return [[[], count]];
  });
  for (const wanted of states) {
    const name = wanted.toLowerCase();
    metrics.gauge(`${prefix}_numgroups${name}`, `Groups in state ${wanted}.`, [], () => {
      let count = 0;
      for (const { groups } of current()) for (const group of groups.values()) if (group.state === wanted) count++;
      return [[[], count]];
    });
  }
  metrics.gauge(
    "kafka_server_group_coordinator_metrics_consumer_group_count",
    "Groups of the consumer protocol (KIP-848) by state.",
    ["state"],
    () =>
      countByState(
        consumerStates,
        [...current()].flatMap(({ consumerGroups }) => [...consumerGroups.values()]),
      ),
  );
  metrics.gauge(
    "kafka_server_group_coordinator_metrics_streams_group_count",
    "Streams groups (KIP-1071) by state.",
    ["state"],
    () =>
      countByState(
        streamsGroupStates,
        [...current()].flatMap(({ streamsGroups }) => [...streamsGroups.values()]),
      ),
  );
  metrics.gauge(`${prefix}_numoffsets`, "Committed offsets of the shards that this node owns.", [], () => {
    let count = 0;
    for (const state of current()) {
      for (const groupId of state.groupsWithOffsets()) count += state.offsetCountOf(groupId);
    }
    return [[[], count]];
  });
  return metrics
    .counter("kafka_server_group_coordinator_metrics_group_completed_rebalance_count", "Completed rebalances.")
    .cell();
}

/** Labels are in snake case, as in Kafka: `not_ready`. */
function countByState(known: readonly string[], groups: readonly { state: string }[]): [string[], number][] {
  const counts = new Map(known.map((state) => [state, 0]));
  for (const { state } of groups) counts.set(state, (counts.get(state) ?? 0) + 1);
  return [...counts].map(([state, count]) => [[state.replace(/\B[A-Z]/g, "_$&").toLowerCase()], count]);
}

/** Lets alerts tell the queues of tenants from those of the cluster. */
export function registerTenantQueues(
  metrics: Metrics,
  current: () => Iterable<GroupState>,
  { image, omitted }: { image: () => MetadataImage; omitted: () => ReadonlySet<string> },
): void {
  metrics.gauge("moldau_tenant_share_group", "1 for each share group of a tenant.", ["tenant", "group"], function* () {
    for (const { shareGroups } of current()) {
      for (const groupId of shareGroups.keys()) {
        const tenant = tenantOwning(image(), groupId);
        if (tenant !== undefined && !omitted().has(groupId)) yield [[tenant.name, groupId], 1];
      }
    }
  });
}
