/**
 * DescribeCluster, versions 0–2: the brokers and the cluster id, from the image; fenced brokers on request. Moldau's
 * own client can ask for the nodes of all roles, which needs Describe on the cluster, and for the pipeline with its
 * health, and manage mirrors. The HTTP services report their state, which needs Read on their group.
 * KIPs: 700, 919, 1073.
 */
import { KafkaError } from "@moldau/base";
import {
  jsonTag,
  MIRROR_TAG,
  nodesTag,
  PIPELINE_TAG,
  readJsonTag,
  SERVICE_REPORT_TAG,
  readDescribeClusterRequest,
  type RegisteredNode,
  wantsNodes,
  writeDescribeClusterResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { GROUP, mayUseCluster } from "../requests/authorization";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { AdvertisedEndpoint } from "../advertise";
import { clusterOperations, noOperations } from "../authorized-operations";
import type { Gateway } from "../gateway";
import { handleMirrorRequest, MIRROR_REQUEST_BYTES_MAX } from "../mirrors/mirror-requests";
import { isServiceReport, REPORT_BYTES_MAX } from "../pipeline/service-reports";
import { visiblePipeline } from "../pipeline/visible-pipeline";
import { controllerNodeId } from "./03-metadata";

const brokersEndpoint = 1;
const controllersEndpoint = 2;
const QUERY_BYTES_MAX = 1024;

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
  const report = readJsonTag(request.unknownTags, SERVICE_REPORT_TAG, REPORT_BYTES_MAX);
  if (report !== undefined)
    return encodeResponse(call, writeDescribeClusterResponse, receiveReport(call, gateway, report));
  const ofMirrors = readJsonTag(request.unknownTags, MIRROR_TAG, MIRROR_REQUEST_BYTES_MAX);
  if (ofMirrors !== undefined)
    return handleMirrorRequest(call, gateway, ofMirrors).then((fields) =>
      encodeResponse(call, writeDescribeClusterResponse, fields),
    );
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

function receiveReport({ requester }: Call, { access, pipeline, clock }: Gateway, report: unknown) {
  if (!isServiceReport(report)) {
    const errorMessage = `The report is malformed, or has more than ${REPORT_BYTES_MAX} bytes.`;
    return { errorCode: KafkaError.INVALID_REQUEST, errorMessage };
  }
  if (!access.allows(requester, AclOperation.READ, GROUP, report.groupId, { quiet: true })) {
    const errorMessage = "A service needs the Read permission on its group to report its state.";
    return { errorCode: KafkaError.GROUP_AUTHORIZATION_FAILED, errorMessage };
  }
  if (pipeline.services.receive(report, clock.monotonicMs()))
    return { unknownTags: [jsonTag(SERVICE_REPORT_TAG, true)] };
  return { errorCode: KafkaError.POLICY_VIOLATION, errorMessage: "The gateway has no room for more service reports." };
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
