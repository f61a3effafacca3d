/**
 * DescribeCluster, versions 0–2: the brokers and the cluster id, from the image; fenced brokers on request. Moldau's
 * own client can ask for the nodes of all roles, which needs Describe on the cluster, and for the pipeline with its
 * health, and manage mirrors. Workloads declare themselves and report their state, which needs Read on their group.
 * KIPs: 700, 919, 1073.
 */
import { KafkaError } from "@moldau/base";
import {
  jsonTag,
  MIRROR_TAG,
  nodesTag,
  PIPELINE_TAG,
  readDescribeClusterRequest,
  readJsonTag,
  type RegisteredNode,
  SERVICE_REPORT_TAG,
  wantsNodes,
  WORKLOADS_TAG,
  writeDescribeClusterResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { mayUseCluster } from "../requests/authorization";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { AdvertisedEndpoint } from "../advertise";
import { clusterOperations, noOperations } from "../authorized-operations";
import type { Gateway } from "../gateway";
import { handleMirrorRequest, MIRROR_REQUEST_BYTES_MAX } from "../mirrors/mirror-requests";
import { REPORT_BYTES_MAX } from "../pipeline/service-reports";
import { visiblePipeline } from "../pipeline/visible-pipeline";
import { handleServiceReport, handleWorkloadRequest } from "../workloads/workload-requests";
import { controllerNodeId } from "./03-metadata";

const brokersEndpoint = 1;
const controllersEndpoint = 2;
const QUERY_BYTES_MAX = 1024;
const TAGGED_REQUESTS = [
  { tag: SERVICE_REPORT_TAG, bytesMax: REPORT_BYTES_MAX, handle: handleServiceReport },
  { tag: WORKLOADS_TAG, bytesMax: REPORT_BYTES_MAX, handle: handleWorkloadRequest },
  { tag: MIRROR_TAG, bytesMax: MIRROR_REQUEST_BYTES_MAX, handle: handleMirrorRequest },
];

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
  for (const { tag, bytesMax, handle } of TAGGED_REQUESTS) {
    const tagged = readJsonTag(request.unknownTags, tag, bytesMax);
    if (tagged !== undefined)
      return handle(call, gateway, tagged).then((fields) => encodeResponse(call, writeDescribeClusterResponse, fields));
  }
  const query = readJsonTag(request.unknownTags, PIPELINE_TAG, QUERY_BYTES_MAX) as { stages?: unknown } | undefined;
  if (query) return describePipeline(call, gateway, query.stages === true);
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

async function describePipeline(call: Call, gateway: Gateway, wantsStages: boolean): Promise<ResponseFrame> {
  const pipeline = await gateway.pipeline.examine();
  const { image, access } = gateway;
  const visible = pipeline && visiblePipeline(pipeline, image, { requester: call.requester, access, wantsStages });
  return encodeResponse(call, writeDescribeClusterResponse, {
    unknownTags: visible ? [jsonTag(PIPELINE_TAG, visible)] : [],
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
