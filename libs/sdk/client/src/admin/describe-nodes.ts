import { KafkaError } from "@moldau/base";
import type { RegisteredNode } from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import type { Admin, ClusterNode, QuorumReplica } from "../api";
import { calls } from "../calls";
import { check, isClientError } from "../client-error";
import type { Cluster } from "../cluster";
import { describeCluster, describeQuorum } from "./cluster-info";

/** A controller that has not contacted the leader for this long is down or disconnected. */
const SILENT_MS = 5_000;

type Quorum = NonNullable<Awaited<ReturnType<Admin["describeQuorum"]>>>;

/**
 * Lists the nodes of all roles. It combines three sources: Kafka's list of brokers, the nodes that have registered with a
 * Moldau controller, and the members of the controller quorum.
 */
export async function describeNodes(cluster: Cluster): ReturnType<Admin["describeNodes"]> {
  const [described, registered, quorum] = await Promise.all([
    describeCluster(cluster),
    registeredNodes(cluster),
    // The other nodes are still worth listing if no controller responds, or if the client may not describe the quorum.
    describeQuorum(cluster).catch((error: unknown) => {
      if (isClientError(error)) return undefined;
      throw error;
    }),
  ]);
  return {
    clusterId: described.clusterId,
    controllerId: quorum?.leaderId ?? (registered === undefined ? described.controllerId : -1),
    nodes: mergeNodes(described.nodes, registered, quorum),
    quorum,
  };
}

/**
 * Requests Moldau's brokers, coordinators and gateways with a tagged field of DescribeCluster. Returns undefined if the
 * cluster ignores that field, as Apache Kafka does, or if the client lacks Describe on the cluster.
 */
export async function registeredNodes(cluster: Cluster): Promise<RegisteredNode[] | undefined> {
  try {
    return await cluster.retry(async () => {
      const response = await cluster.callAny(calls.describeCluster, { unknownTags: [callTag("nodes", true)] });
      check("the cluster", response.errorCode, response.errorMessage);
      return readResponseTag("nodes", response.unknownTags);
    });
  } catch (error) {
    if (isClientError(error, KafkaError.UNSUPPORTED_VERSION)) return undefined;
    throw error;
  }
}

/** One entry for each node id. A broker keeps the address that Metadata gives this client. */
export function mergeNodes(
  brokers: readonly Pick<ClusterNode, "nodeId" | "host" | "port" | "rack">[],
  registered: readonly RegisteredNode[] | undefined,
  quorum: Pick<Quorum, "leaderId" | "voters" | "observers"> | undefined,
): ClusterNode[] {
  const nodes = new Map<number, ClusterNode>();
  for (const node of registered ?? []) nodes.set(node.nodeId, { ...node, roles: [...node.roles] });
  for (const broker of brokers) {
    // The registered state wins, because a gateway still lists a broker when all are down.
    nodes.set(broker.nodeId, { roles: ["broker"], state: "up", ...nodes.get(broker.nodeId), ...broker });
  }
  // The leader's own entry has the current time of its clock.
  const nowMs = quorum?.voters.find(({ id }) => id === quorum.leaderId)?.lastFetchTimestamp ?? -1;
  for (const voter of quorum?.voters ?? []) {
    const node = nodes.get(voter.id) ?? controllerNode(voter, nowMs);
    nodes.set(voter.id, { ...node, roles: ["controller", ...node.roles] });
  }
  // An observer that has not registered is a controller without a vote. Apache Kafka's dead brokers look the same.
  for (const observer of registered === undefined ? [] : (quorum?.observers ?? [])) {
    if (!nodes.has(observer.id)) nodes.set(observer.id, { ...controllerNode(observer, nowMs), roles: ["controller"] });
  }
  return [...nodes.values()].sort((a, b) => a.nodeId - b.nodeId);
}

function controllerNode(
  { id, endpoints, logEndOffset, lastFetchTimestamp }: QuorumReplica,
  nowMs: number,
): ClusterNode {
  const { host = "", port = -1 } = endpoints[0] ?? {};
  const isSilent = logEndOffset < 0 || (lastFetchTimestamp >= 0 && nowMs - lastFetchTimestamp > SILENT_MS);
  return { nodeId: id, host, port, rack: null, roles: [], state: isSilent ? "down" : "up" };
}
