/**
 * IncrementalAlterConfigs, versions 0–1. Logger levels (KIP-412) are not metadata: the named node sets them until its process
 * ends. All other changes go to the controller, those of brokers after the nodes concerned have validated them.
 * KIPs: 339, 412. Source: ConfigAdminManager, RuntimeLoggerManager.
 */
import { KafkaError } from "@moldau/base";
import type { LoggerChange } from "@moldau/contracts";
import { ConfigResourceType } from "@moldau/metadata";
import {
  type IncrementalAlterConfigsRequest,
  readIncrementalAlterConfigsRequest,
  readIncrementalAlterConfigsResponse,
  writeIncrementalAlterConfigsRequest,
  writeIncrementalAlterConfigsResponse,
} from "@moldau/protocol";
import { AclOperation, denialFor } from "@moldau/security";
import { type ResponseFrame, type Call, decode, callContext } from "../requests/call";
import { CLUSTER, mayUseCluster } from "../requests/authorization";
import { ConfigOperation, type ConfigOutcome, rejectedBrokerConfigs } from "../routing/broker-config-checks";
import { unavailabilityOf } from "../routing/forward";
import { forwardConfigs } from "../routing/forward-configs";
import type { Gateway } from "../gateway";
import { isKnownNode } from "../node-descriptions";
import { waitForNode } from "../requests/waits";

const timeoutMs = 30_000;

type Resource = IncrementalAlterConfigsRequest["resources"][number];

export async function incrementalAlterConfigs(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readIncrementalAlterConfigsRequest);
  const { resources } = request;
  const outcomes = await rejectedBrokerConfigs(call, gateway, { resources, isIncremental: true });
  const loggers = resources.filter(({ resourceType }) => resourceType === ConfigResourceType.BROKER_LOGGER);
  const times = new Map<string, number>();
  for (const { resourceName } of loggers) times.set(resourceName, (times.get(resourceName) ?? 0) + 1);
  for (const resource of loggers) {
    outcomes.set(
      resource,
      times.get(resource.resourceName)! > 1
        ? invalid("Each resource must appear at most once.")
        : await alterLoggers(resource, request.validateOnly, call, gateway),
    );
  }
  return forwardConfigs(call, gateway, {
    request,
    settled: outcomes,
    writeRequest: writeIncrementalAlterConfigsRequest,
    readResponse: readIncrementalAlterConfigsResponse,
    writeResponse: writeIncrementalAlterConfigsResponse,
  });
}

function invalid(errorMessage: string): ConfigOutcome {
  return { errorCode: KafkaError.INVALID_REQUEST, errorMessage };
}

async function alterLoggers(
  resource: Resource,
  validateOnly: boolean,
  call: Call,
  gateway: Gateway,
): Promise<ConfigOutcome> {
  // At a listener of controllers, Kafka requires a different permission than at a broker.
  const needed = gateway.controllerListener ? AclOperation.CLUSTER_ACTION : AclOperation.ALTER_CONFIGS;
  if (!mayUseCluster(call, gateway, needed)) return denialFor[CLUSTER];
  const { resourceName, configs } = resource;
  if (!/^(?:0|[1-9]\d*)$/.test(resourceName)) return invalid(`Node id must be an integer, but it is: ${resourceName}`);
  const nodeId = Number(resourceName);
  if (!(await isKnownNode(nodeId, gateway.context))) {
    return invalid(`Unexpected broker id ${resourceName}: no such broker is registered`);
  }
  if (new Set(configs.map(({ name }) => name)).size < configs.length) {
    return invalid("Error due to duplicate config keys");
  }
  const changes: LoggerChange[] = [];
  for (const { name, value, configOperation } of configs) {
    if (configOperation === ConfigOperation.DELETE) changes.push({ name, level: undefined });
    else if (configOperation !== ConfigOperation.SET) {
      return invalid(
        `${configOperation === ConfigOperation.APPEND ? "APPEND" : "SUBTRACT"} operation is not allowed for the BROKER_LOGGER resource`,
      );
    } else if (value === null) return invalid(`Null value not supported for : ${name}`);
    else changes.push({ name, level: value });
  }
  try {
    const replying = gateway.context.peers
      .node(nodeId)
      .alterLoggers({ changes, validateOnly }, callContext(call, gateway, timeoutMs));
    const reply = await waitForNode(call, gateway.context, nodeId, replying);
    return { errorCode: reply.errorCode, errorMessage: reply.errorCode === 0 ? null : reply.errorMessage };
  } catch (error) {
    if (!unavailabilityOf(call, gateway, error, `node ${nodeId}`)) {
      return { errorCode: KafkaError.UNKNOWN_SERVER_ERROR, errorMessage: null };
    }
    return { errorCode: KafkaError.BROKER_NOT_AVAILABLE, errorMessage: `Broker ${nodeId} cannot be reached` };
  }
}
