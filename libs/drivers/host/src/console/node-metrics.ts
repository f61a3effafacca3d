import type { NodeId } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import type { Metrics } from "@moldau/telemetry";

/** Lets alerts tell a node that was stopped on purpose from one that has failed. */
export function registerNodeMetrics(
  metrics: Metrics,
  ownIds: readonly NodeId[],
  image: () => MetadataImage | undefined,
): void {
  metrics.gauge("moldau_node_info", "1 for each node of this process.", ["node_id"], () =>
    ownIds.map((nodeId) => [[String(nodeId)], 1]),
  );
  metrics.gauge(
    "moldau_node_absent",
    "1 for each registered node that is not running. The reason is stopped after a clean shutdown, and otherwise lost.",
    ["node_id", "roles", "reason"],
    () =>
      [...(image()?.brokers.values() ?? [])]
        .filter(({ fenced }) => fenced)
        .map((node) => [[String(node.nodeId), node.roles.join(), node.inControlledShutdown ? "stopped" : "lost"], 1]),
  );
}
