/**
 * DescribeCluster, versions 0–2: the brokers and the cluster id, from the image; fenced brokers on request. It also
 * carries the extension calls for nodes, clients, the pipeline, mirrors, tenants and workloads.
 * KIPs: 700, 919, 1073.
 *
 * An extension call is one of Moldau's own operations. Kafka has no API for it, so its request and response travel as tagged
 * fields.
 */
import { KafkaError } from "@moldau/base";
import type { CallName, CallRequest, RegisteredNode } from "@moldau/extensions";
import { nodeNamesOf } from "@moldau/metadata";
import {
  type DescribeClusterResponse,
  type Draft,
  readDescribeClusterRequest,
  receiveCall,
  responseTag,
  type TaggedField,
  writeDescribeClusterResponse,
} from "@moldau/protocol";
import { aclCheck } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { AdvertisedEndpoint } from "../advertise";
import { clusterOperations, noOperations } from "../authorized-operations";
import { selectClients } from "../clients/select-clients";
import { viewerOf } from "../clients/viewer";
import type { Gateway } from "../gateway";
import { handleMirrorRequest } from "../mirrors/mirror-requests";
import { visiblePipeline } from "../pipeline/visible-pipeline";
import { handleTenantRequest } from "../tenants/tenant-requests";
import { handleServiceReport, handleWorkloadRequest } from "../workloads/workload-requests";
import { controllerNodeId } from "./03-metadata";
import { waitForAllNodes } from "../requests/waits";

const brokersEndpoint = 1;
const controllersEndpoint = 2;

type Fields = Draft<DescribeClusterResponse>;

/** The calls whose response replaces the description of the cluster. */
const calls = [
  extensionCall("serviceReport", handleServiceReport),
  extensionCall("workloads", handleWorkloadRequest),
  extensionCall("mirror", handleMirrorRequest),
  extensionCall("tenants", handleTenantRequest),
  extensionCall("pipeline", describePipeline),
  extensionCall("clients", listClients),
];

/** Returns a function that authorizes and handles one extension call, or returns undefined if the request lacks its tag. */
function extensionCall<Name extends CallName>(
  name: Name,
  handle: (call: Call, gateway: Gateway, request: CallRequest<Name>) => Promise<Fields>,
) {
  return (call: Call, gateway: Gateway, tags: TaggedField[] | undefined): Promise<Fields> | undefined => {
    const received = receiveCall(name, tags, aclCheck(gateway.access, call.requester));
    return received && (received.error ? Promise.resolve(received.error) : handle(call, gateway, received.request));
  };
}

export function describeCluster(call: Call, gateway: Gateway): ResponseFrame | Promise<ResponseFrame> {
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
  for (const serve of calls) {
    const response = serve(call, gateway, request.unknownTags);
    if (response) return response.then((fields) => encodeResponse(call, writeDescribeClusterResponse, fields));
  }
  const { image } = gateway;
  const endpoints = gateway.endpointsForClient(call);
  const wantsNodes = receiveCall("nodes", request.unknownTags, aclCheck(gateway.access, call.requester))?.request;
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
    unknownTags: wantsNodes ? [responseTag("nodes", registeredNodes(call, gateway))] : [],
  });
}

async function describePipeline(
  call: Call,
  gateway: Gateway,
  { stages: wantsStages }: CallRequest<"pipeline">,
): Promise<Fields> {
  const pipeline = await waitForAllNodes(call, gateway.context, Promise.resolve(gateway.pipeline.examine()));
  const { image, access } = gateway;
  const visible = pipeline && visiblePipeline(pipeline, image, { requester: call.requester, access, wantsStages });
  return { unknownTags: visible ? [responseTag("pipeline", visible)] : [] };
}

async function listClients(call: Call, gateway: Gateway, query: CallRequest<"clients">): Promise<Fields> {
  const gathered = await waitForAllNodes(call, gateway.context, Promise.resolve(gateway.clients.gather()));
  const list = gathered && selectClients(gathered, query, viewerOf(call.requester, gateway.access, gateway.image));
  return { unknownTags: list ? [responseTag("clients", list)] : [] };
}

function registeredNodes({ listener }: Call, { image }: Gateway): RegisteredNode[] {
  const names = nodeNamesOf(image);
  return [...image.brokers.values()].map(({ nodeId, roles, fenced, rack, endpoints }) => {
    const { host = "", port = -1 } = endpoints.get(listener) ?? endpoints.get("RPC") ?? {};
    const machine = endpoints.get("RPC")?.host;
    return { nodeId, roles, state: fenced ? "down" : "up", host, port, rack, machine, name: names.get(nodeId) };
  });
}

function brokerAt({ nodeId, host, port, rack }: AdvertisedEndpoint, isFenced: boolean) {
  return { brokerId: nodeId, host, port, rack, isFenced };
}
