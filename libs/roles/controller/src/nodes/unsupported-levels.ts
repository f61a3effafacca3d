import type { NodeId } from "@moldau/base";
import type { NodeHeartbeatRequest } from "@moldau/contracts";
import { isEphemeral, type MetadataImage, SHARE_FEATURE, STREAMS_FEATURE } from "@moldau/metadata";
import { noContext, type PeersOf } from "@moldau/rpc";

/** The levels of release 0.7, which every node supports that may register. They can be finalized while nodes are down. */
const levelsOfAllReleases: ReadonlyMap<string, number> = new Map([
  ["metadata.version", 25],
  ["kraft.version", 1],
  ["group.version", 1],
  ["transaction.version", 2],
  ["eligible.leader.replicas.version", 1],
  [SHARE_FEATURE, 2],
  [STREAMS_FEATURE, 1],
]);
const RESPONSE_WAIT_MS = 3_000;

export interface WantedLevel {
  readonly feature: string;
  readonly maxVersionLevel: number;
}

/** The last heartbeat of each node that this controller has accepted. */
export type LastHeartbeats = Map<NodeId, Pick<NodeHeartbeatRequest, "nodeEpoch" | "release" | "configuredMinIsr">>;

export interface ClusterNodes {
  readonly heartbeats: LastHeartbeats;
  readonly peers: Pick<PeersOf<"controller">, "node">;
  readonly nodeId: NodeId;
  image(): Pick<MetadataImage, "brokers" | "features">;
  /** Voters and observers of the quorum. */
  controllers(): readonly NodeId[];
}

/**
 * Checks that all nodes support the feature levels that UpdateFeatures would raise. Returns the reasons against that, or
 * undefined. A stopped node that lacks a level would fail at its first record, so a node that does not
 * respond blocks the change too. Source: Kafka's QuorumFeatures.reasonNotSupported.
 */
export async function unsupportedLevels(
  cluster: ClusterNodes,
  wanted: readonly WantedLevel[],
): Promise<string | undefined> {
  const { brokers, features } = cluster.image();
  const raised = wanted.filter(
    ({ feature, maxVersionLevel: level }) =>
      level > (features.get(feature) ?? 0) && level > (levelsOfAllReleases.get(feature) ?? 0),
  );
  if (raised.length === 0) return undefined;
  // An ephemeral node that has ended does not return.
  const lasting = [...brokers].filter(([, node]) => !(node.fenced && isEphemeral(node))).map(([id]) => id);
  const ids = [...new Set([...cluster.controllers(), ...lasting])].filter((id) => id !== cluster.nodeId);
  const reasons = await Promise.all(ids.sort((a, b) => a - b).map((id) => reasonOf(cluster, id, raised)));
  const found = reasons.filter((reason) => reason !== undefined);
  return found.length === 0 ? undefined : `${found.join("; ")}.`;
}

async function reasonOf(
  { peers, heartbeats, image }: ClusterNodes,
  nodeId: NodeId,
  raised: readonly WantedLevel[],
): Promise<string | undefined> {
  try {
    const last = heartbeats.get(nodeId);
    const isCurrent = last !== undefined && last.nodeEpoch === image().brokers.get(nodeId)?.epoch;
    // Controllers send no heartbeats, and a gateway may have no listener at which it could be asked.
    const { features } =
      (isCurrent ? last.release : undefined) ??
      (await peers.node(nodeId).describe({}, { ...noContext, deadlineMs: RESPONSE_WAIT_MS }));
    const known = new Map(features.map(({ name, maxLevel }) => [name, maxLevel]));
    const lacking = raised.find(({ feature, maxVersionLevel }) => maxVersionLevel > (known.get(feature) ?? 0));
    if (lacking === undefined) return undefined;
    return `node ${nodeId} runs a release that does not support ${lacking.feature} ${lacking.maxVersionLevel}: upgrade it first`;
  } catch {
    return `node ${nodeId} does not respond, so its release is unknown: start it, or remove it from the cluster`;
  }
}
