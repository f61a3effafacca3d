/**
 * Changes of brokers' configuration are validated by the nodes concerned before the controller stores them: only a node
 * knows its own file, stores and ports. Source: ConfigAdminManager.preprocess, KIP-226.
 */
import { KafkaError, type NodeId } from "@moldau/base";
import { brokerConfigDefinitions, dependsOnOthers, ineffectiveKey, isOfListeners, splitList } from "@moldau/config";
import type { ProposedConfig } from "@moldau/contracts";
import { ConfigResourceType } from "@moldau/metadata";
import { AclOperation } from "@moldau/security";
import type { Gateway } from "../gateway";
import { type Call, callContext } from "../requests/call";
import { mayUseCluster } from "../requests/authorization";
import { unavailabilityOf } from "./forward";
import { waitForNode } from "../requests/waits";

export interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
  /** AlterConfigs has no operations: it sets these keys and removes all others. */
  readonly configs: readonly { name: string; value: string | null; configOperation?: number }[];
}

export interface ConfigOutcome {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

type Values = ReadonlyMap<string, string>;

const TIMEOUT_MS = 5_000;
export const ConfigOperation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

/** Returns the resources that a node has rejected, with their errors. The controller reports all other errors itself. */
export async function rejectedBrokerConfigs<R extends ConfigResource>(
  call: Call,
  gateway: Gateway,
  { resources, isIncremental }: { resources: readonly R[]; isIncremental: boolean },
): Promise<Map<R, ConfigOutcome>> {
  const rejected = new Map<R, ConfigOutcome>();
  const ofBrokers = new Map<string, R | "twice">();
  for (const each of resources) {
    if (each.resourceType !== ConfigResourceType.BROKER) continue;
    ofBrokers.set(each.resourceName, ofBrokers.has(each.resourceName) ? "twice" : each);
  }
  // No file is opened for a client without the permission.
  if (ofBrokers.size === 0 || !mayUseCluster(call, gateway, AclOperation.ALTER_CONFIGS, { quiet: true })) {
    return rejected;
  }
  for (const resource of ofBrokers.values()) {
    if (resource === "twice") continue;
    const errorMessage = await problemOf(call, gateway, resource, isIncremental);
    if (errorMessage !== undefined) rejected.set(resource, { errorCode: KafkaError.INVALID_REQUEST, errorMessage });
  }
  return rejected;
}

/**
 * Returns why a change of one broker, or of the default of all brokers (an empty name), cannot be used. The nodes are asked
 * only about keys that the controller cannot validate alone.
 */
async function problemOf(call: Call, gateway: Gateway, resource: ConfigResource, isIncremental: boolean) {
  const { image } = gateway;
  const { resourceName: name, configs } = resource;
  const isDefault = name === "";
  const current = image.configs(ConfigResourceType.BROKER, name);
  const values = valuesAfter(isIncremental ? current : new Map(), configs);
  const removed = [...current.keys()].filter((key) => !values.has(key));
  const setKeys = configs.map((each) => each.name).filter((key) => values.has(key));
  const withNewValue = setKeys.filter((key) => values.get(key) !== current.get(key));
  for (const key of withNewValue) {
    const problem = ineffectiveKey(key);
    if (problem !== undefined) return problem;
  }
  // Setting a store's location again asks for the file's new content.
  const changed = [...removed, ...setKeys.filter((key) => key.endsWith("store.location")), ...withNewValue];
  if (!changed.some((key) => dependsOnOthers(key) || isOfListeners(key))) return undefined;
  if (!isDefault && !(/^\d+$/.test(name) && image.brokers.has(Number(name)))) return undefined;
  const nodeIds = isDefault
    ? [...image.brokers.values()].filter(({ fenced }) => !fenced).map(({ nodeId }) => nodeId)
    : [Number(name)];
  const proposed = { isDefault, changed, values: [...values].map(([key, value]) => ({ key, value })) };
  // A node that is down must not prevent the removal of the value that keeps it down.
  const needsReply = !isDefault && withNewValue.some(isOfListeners);
  const problems = await Promise.all(nodeIds.map((nodeId) => askNode(call, gateway, nodeId, proposed, needsReply)));
  return problems.find((problem) => problem !== undefined);
}

/** Returns the new values as the controller computes them. It rejects the malformed operations that are skipped here. */
function valuesAfter(current: Values, configs: ConfigResource["configs"]): Values {
  const values = new Map(current);
  for (const { name, value, configOperation = ConfigOperation.SET } of configs) {
    if (configOperation === ConfigOperation.DELETE) values.delete(name);
    else if (value === null) continue;
    else if (configOperation === ConfigOperation.SET) values.set(name, value);
    else {
      const items = new Set(splitList(values.get(name) ?? brokerConfigDefinitions.get(name)?.default ?? ""));
      for (const item of splitList(value)) items[configOperation === ConfigOperation.APPEND ? "add" : "delete"](item);
      values.set(name, [...items].join(","));
    }
  }
  return values;
}

async function askNode(
  call: Call,
  gateway: Gateway,
  nodeId: NodeId,
  proposed: ProposedConfig,
  needsReply: boolean,
): Promise<string | undefined> {
  try {
    const node = gateway.context.peers.node(nodeId);
    const replying = node.describe({ proposed }, callContext(call, gateway, TIMEOUT_MS));
    const { problem } = await waitForNode(call, gateway.context, nodeId, replying);
    return problem && `Node ${nodeId} cannot use this configuration: ${problem}`;
  } catch (error) {
    unavailabilityOf(call, gateway, error, `node ${nodeId}`);
    if (!needsReply) return undefined;
    const remedy = "start it, or connect to it directly if it is a gateway without an RPC listener";
    return `Node ${nodeId} cannot be reached to validate the change; ${remedy}`;
  }
}
