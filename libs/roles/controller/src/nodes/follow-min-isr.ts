import type { NodeId } from "@moldau/base";
import type { NodeHeartbeatRequest } from "@moldau/contracts";
import { type ControlSettings, followConfiguredMinIsr } from "@moldau/control";
import { hasRole, type MetadataImage, type MetadataRecord } from "@moldau/metadata";

/**
 * The records that store the min.insync.replicas of the configuration files for the whole cluster. Brokers report theirs in their
 * heartbeats, so a new controller waits until it has heard from all that are running, unless its own file decides.
 */
export function minIsrRecords(
  image: MetadataImage,
  settings: ControlSettings,
  lastHeartbeatOf: (nodeId: NodeId) => Pick<NodeHeartbeatRequest, "nodeEpoch" | "configuredMinIsr"> | undefined,
): MetadataRecord[] {
  if (settings.topicDefaults.has("min.insync.replicas")) return followConfiguredMinIsr(image, settings, []);
  const values: number[] = [];
  for (const node of image.brokers.values()) {
    if (!hasRole(node, "broker")) continue;
    const last = lastHeartbeatOf(node.nodeId);
    // A broker of release 0.7 reports nothing, and commits with a single replica unless a value is stored.
    if (last?.nodeEpoch === node.epoch) values.push(last.configuredMinIsr ?? 1);
    else if (!node.fenced) return [];
  }
  return values.length === 0 ? [] : followConfiguredMinIsr(image, settings, values.filter(Boolean));
}
