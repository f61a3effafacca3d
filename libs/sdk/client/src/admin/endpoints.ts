import { MOLDAU_VERSION } from "@moldau/base";
import { callTag } from "@moldau/protocol";
import type { Admin, NodeApiVersions } from "../api";
import { calls } from "../calls";
import { check, isClientError } from "../client-error";
import type { Cluster } from "../cluster";

/** The node types of DescribeCluster. */
const BROKERS = 1;
const CONTROLLERS = 2;
/** KIP-919 and KIP-1073. */
const ENDPOINT_TYPE_SINCE_VERSION = 1;
const FENCED_SINCE_VERSION = 2;

/** Works with any node, also with a controller, which does not serve Metadata. Source: KIP-700, KIP-919, KIP-1073. */
export function describeEndpoints(
  cluster: Cluster,
  { controllers = false, includeFenced = false }: NonNullable<Parameters<Admin["describeEndpoints"]>[0]> = {},
): ReturnType<Admin["describeEndpoints"]> {
  let min = 0;
  if (includeFenced) min = FENCED_SINCE_VERSION;
  else if (controllers) min = ENDPOINT_TYPE_SINCE_VERSION;
  return cluster.retry(async () => {
    const answer = await cluster.callAny({ ...calls.describeCluster, min }, (version) => ({
      ...(version >= ENDPOINT_TYPE_SINCE_VERSION ? { endpointType: controllers ? CONTROLLERS : BROKERS } : {}),
      ...(version >= FENCED_SINCE_VERSION ? { includeFencedBrokers: includeFenced } : {}),
    }));
    check("the cluster", answer.errorCode, answer.errorMessage);
    return {
      clusterId: answer.clusterId,
      controllerId: answer.controllerId,
      nodes: answer.brokers
        .map(({ brokerId, host, port, rack, isFenced }) => ({ nodeId: brokerId, host, port, rack, fenced: isFenced }))
        .sort((a, b) => a.nodeId - b.nodeId),
    };
  });
}

/** Source: KIP-35. A node that cannot be reached does not hide the others. */
export function apiVersions(cluster: Cluster): Promise<NodeApiVersions[]> {
  return cluster.retry(async () => {
    await cluster.metadata([]);
    return Promise.all(
      cluster.nodes().map(async (node): Promise<NodeApiVersions> => {
        try {
          const answer = await cluster.call(node.nodeId, calls.apiVersions, {
            clientSoftwareName: "moldau-client",
            clientSoftwareVersion: MOLDAU_VERSION,
          });
          check(`versions of node ${node.nodeId}`, answer.errorCode);
          const apis = answer.apiKeys.map(({ apiKey, minVersion, maxVersion }) => ({
            key: apiKey,
            min: minVersion,
            max: maxVersion,
          }));
          return { ...node, apis, error: null };
        } catch (error) {
          if (!isClientError(error)) throw error;
          return { ...node, apis: undefined, error };
        }
      }),
    );
  });
}

/** Source: KIP-500's UnregisterBroker. */
export async function unregisterBroker(
  cluster: Cluster,
  brokerId: number,
  { acceptDataLoss = false } = {},
): Promise<void> {
  await cluster.retry(async () => {
    const answer = await cluster.callAny(calls.unregisterBroker, {
      brokerId,
      unknownTags: acceptDataLoss ? [callTag("acceptDataLoss", true)] : [],
    });
    check(`unregister broker ${brokerId}`, answer.errorCode, answer.errorMessage);
  });
}

export async function unregisterController(cluster: Cluster, controllerId: number): Promise<void> {
  await cluster.retry(async () => {
    const response = await cluster.callAny(calls.unregisterController, { controllerId });
    check(`unregister controller ${controllerId}`, response.errorCode, response.errorMessage);
  });
}
