/**
 * DescribeCluster, versions 0–2: the brokers and the cluster id, from the image; fenced brokers on request. Moldau's
 * own client can ask for the nodes of all roles, which needs Describe on the cluster. KIPs: 700, 919, 1073.
 */
import { KafkaError } from "@moldau/base";
import {
  nodesTag,
  readDescribeClusterRequest,
  type RegisteredNode,
  wantsNodes,
  writeDescribeClusterResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { mayUseCluster } from "../requests/authorization";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { AdvertisedEndpoint } from "../advertise";
import { clusterOperations, noOperations } from "../authorized-operations";
import type { Gateway } from "../gateway";
import { controllerNodeId } from "./03-metadata";

const brokersEndpoint = 1;
const controllersEndpoint = 2;

export function describeCluster(call: Call, gateway: Gateway): ResponseFrame {
  const request = decode(call, readDescribeClusterRequest);
  if (call.version >= 1 && request.endpointType !== brokersEndpoint) {
    return encodeResponse(call, writeDescribeClusterResponse, {
      ...(request.endpointType === controllersEndpoint
        ? {
            errorCode: KafkaError.MISMATCHED_ENDPOINT_TYPE,
            errorMessage:
              "The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type CONTROLLER",
          }
        : {
            errorCode: KafkaError.UNSUPPORTED_ENDPOINT_TYPE,
            errorMessage: `Unsupported endpoint type ${request.endpointType}`,
          }),
      endpointType: brokersEndpoint,
    });
  }
  const { image } = gateway;
  const endpoints = gateway.endpointsForClient(call);
  const hasNodes =
    wantsNodes(request.unknownTags) && mayUseCluster(call, gateway, AclOperation.DESCRIBE, { quiet: true });
  return encodeResponse(call, writeDescribeClusterResponse, {
    errorCode: 0,
    endpointType: brokersEndpoint,
    clusterId: image.clusterId,
    controllerId: controllerNodeId(gateway),
    brokers: [
      ...endpoints.all().map((endpoint) => brokerAt(endpoint, false)),
      ...(request.includeFencedBrokers ? endpoints.fenced().map((endpoint) => brokerAt(endpoint, true)) : []),
    ],
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? clusterOperations(call, gateway)
      : noOperations,
    unknownTags: hasNodes ? [nodesTag(registeredNodes(call, gateway))] : [],
  });
}

function registeredNodes({ listener }: Call, { image }: Gateway): RegisteredNode[] {
  return [...image.brokers.values()].map(({ nodeId, roles, fenced, rack, endpoints }) => {
    const { host = "", port = -1 } = endpoints.get(listener) ?? endpoints.get("RPC") ?? {};
    return { nodeId, roles, state: fenced ? "down" : "up", host, port, rack, machine: endpoints.get("RPC")?.host };
  });
}

function brokerAt({ nodeId, host, port, rack }: AdvertisedEndpoint, isFenced: boolean) {
  return { brokerId: nodeId, host, port, rack, isFenced };
}
