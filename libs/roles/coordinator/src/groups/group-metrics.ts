import { type GroupState, streamsGroupStates } from "@moldau/groups";
import type { Metrics } from "@moldau/telemetry";
import type { MetadataImage } from "@moldau/metadata";
import { tenantOwning } from "@moldau/tenants";

const states = ["PreparingRebalance", "CompletingRebalance", "Stable", "Empty"] as const;
const consumerStates = ["Empty", "Assigning", "Reconciling", "Stable"] as const;
const PROTOCOLS = ["classic", "consumer", "share", "streams"] as const;
type Protocol = (typeof PROTOCOLS)[number];
const prefix = "kafka_coordinator_group_groupmetadatamanager";

/**
 * Metrics of this node's groups, with the names of Kafka's JMX metrics in the Prometheus exporter. They are computed on each scrape, so
 * requests do not pay for them. Returns a function that counts a completed rebalance.
 */
export function registerGroupMetrics(metrics: Metrics, current: () => Iterable<GroupState>): (groupId: string) => void {
  const countOf = (protocol: Protocol) =>
    [...current()].reduce((sum, state) => sum + groupsOf(state, protocol).size, 0);
  metrics.gauge(`${prefix}_numgroups`, "Classic groups of the shards that this node owns.", [], () => [
    [[], countOf("classic")],
  ]);
  metrics.gauge("kafka_server_group_coordinator_metrics_group_count", "Groups by protocol.", ["protocol"], () =>
    PROTOCOLS.map((protocol) => [[protocol], countOf(protocol)]),
  );
  for (const wanted of states) {
    const name = wanted.toLowerCase();
    metrics.gauge(`${prefix}_numgroups${name}`, `Classic groups in state ${wanted}.`, [], () => {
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
  const counter = (name: string, protocol: string) =>
    metrics
      .counter(
        `kafka_server_group_coordinator_metrics_${name}_rebalance_count`,
        `Completed rebalances of ${protocol} groups.`,
      )
      .cell();
  const rebalances = {
    classic: counter("group_completed", "classic"),
    consumer: counter("consumer_group", "consumer"),
    share: counter("share_group", "share"),
    streams: counter("streams_group", "streams"),
  };
  return (groupId) => {
    const shards = [...current()];
    const protocol = PROTOCOLS.find((each) => shards.some((state) => groupsOf(state, each).has(groupId)));
    if (protocol !== undefined) rebalances[protocol].value++;
  };
}

function groupsOf(state: GroupState, protocol: Protocol) {
  return protocol === "classic" ? state.groups : state[`${protocol}Groups`];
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
