/**
 * DescribeCluster at a listener of controllers, versions 0–2: the controllers, as the active one knows them. Administrators' clients
 * with `bootstrap.controllers` begin with it. As in Kafka it needs Alter on the cluster here, and nothing at a broker. Any controller listener takes requests for the active controller. KIPs: 700, 919.
 */
import { KafkaError } from "@moldau/base";
import {
  ApiKey,
  readDescribeClusterRequest,
  readDescribeQuorumResponse,
  Reader,
  writeDescribeClusterResponse,
  writeDescribeQuorumRequest,
  Writer,
} from "@moldau/protocol";
import { AclOperation, NODE_PRINCIPAL, denialFor } from "@moldau/security";
import { clusterOperations, noOperations } from "../authorized-operations";
import type { Gateway } from "../gateway";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CLUSTER, mayUseCluster } from "../requests/authorization";
import { askController } from "../routing/forward";

const BROKERS = 1;
const CONTROLLERS = 2;
const TIMEOUT_MS = 5_000;
/** The first version of DescribeQuorum whose response has addresses. */
const QUORUM_VERSION = 2;

export async function describeControllers(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeClusterRequest);
  if (!mayUseCluster(call, gateway, AclOperation.ALTER)) {
    return encodeResponse(call, writeDescribeClusterResponse, { ...denialFor[CLUSTER], endpointType: CONTROLLERS });
  }
  if (call.version >= 1 && request.endpointType !== CONTROLLERS) {
    const isKnown = request.endpointType === BROKERS;
    return encodeResponse(call, writeDescribeClusterResponse, {
      errorCode: isKnown ? KafkaError.MISMATCHED_ENDPOINT_TYPE : KafkaError.UNSUPPORTED_ENDPOINT_TYPE,
      errorMessage: isKnown
        ? "The request was sent to an endpoint of type CONTROLLER, but we wanted an endpoint of type BROKER"
        : `Unsupported endpoint type ${request.endpointType}`,
      endpointType: CONTROLLERS,
    });
  }
  const { leaderId, nodes } = await controllersOf(call, gateway);
  return encodeResponse(call, writeDescribeClusterResponse, {
    errorCode: 0,
    endpointType: CONTROLLERS,
    clusterId: gateway.image.clusterId,
    controllerId: leaderId,
    brokers: nodes.map((node) => ({ ...node, rack: null, isFenced: false })),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? clusterOperations(call, gateway)
      : noOperations,
  });
}

/**
 * Requests the controllers and their leader with DescribeQuorum, as this node and not as the client. If the controllers' own
 * addresses are not listeners for administrators, only this listener is returned.
 */
async function controllersOf(call: Call, gateway: Gateway) {
  const writer = new Writer();
  const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
  writeDescribeQuorumRequest(writer, { topics }, QUORUM_VERSION);
  const requester = { principal: NODE_PRINCIPAL, host: "" };
  const asked = { ...call, requester, apiKey: ApiKey.DescribeQuorum, version: QUORUM_VERSION, body: writer.toBytes() };
  const reply = await askController(asked, gateway, { timeoutMs: TIMEOUT_MS });
  const quorum =
    reply.error === undefined ? readDescribeQuorumResponse(new Reader(reply.body), QUORUM_VERSION) : undefined;
  const leaderId = quorum?.topics[0]?.partitions[0]?.leaderId ?? -1;
  const { host, port, isOfQuorum } = gateway.controllerListener!;
  const nodes = (quorum?.nodes ?? []).flatMap(({ nodeId, listeners: [address] }) =>
    address === undefined ? [] : [{ brokerId: nodeId, host: address.host, port: address.port }],
  );
  // This listener stands in for controllers without one.
  if (isOfQuorum && nodes.length > 0) return { leaderId, nodes };
  return { leaderId, nodes: [{ brokerId: leaderId < 0 ? gateway.context.nodeId : leaderId, host, port }] };
}
