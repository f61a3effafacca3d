import { entriesOf, KafkaError } from "@moldau/base";
import type { Admin, ConfigEntry } from "../api";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";
import { describeQuorum } from "./cluster-info";
import { registeredNodes } from "./describe-nodes";
import { emitPolicyWarnings, policyTags } from "./policies";

type Resource = Parameters<Admin["describeConfigs"]>[0];

/** Source: org.apache.kafka.common.config.ConfigResource.Type. */
export const resourceTypes = { topic: 2, broker: 4, "broker-logger": 8, "client-metrics": 16, group: 32 } as const;
/** ConfigSource.DEFAULT_CONFIG: the value is built in. */
const DEFAULT_CONFIG = 5;
/** AlterConfigOp: SET and DELETE. */
const SET = 0;
const DELETE = 1;

export function describeConfigs(cluster: Cluster, resource: Resource): Promise<ConfigEntry[]> {
  return callOwner(cluster, resource, async (ask) => {
    const answer = await ask(calls.describeConfigs, (version) => ({
      resources: [{ ...wireResource(resource), configurationKeys: null }],
      ...(version >= 1 ? { includeSynonyms: true } : {}),
      includeDocumentation: version >= 3,
    }));
    const result = answer.results[0];
    check(titleOf(resource), result?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR, result?.errorMessage);
    return (result?.configs ?? []).map((entry) => ({
      name: entry.name,
      value: entry.value,
      source: entry.configSource,
      readOnly: entry.readOnly,
      sensitive: entry.isSensitive,
      isDefault: entry.isDefault || entry.configSource === DEFAULT_CONFIG,
      documentation: entry.documentation,
      type: entry.configType,
      synonyms: entry.synonyms.map(({ name, value, source }) => ({ name, value, source })),
    }));
  });
}

const TOPICS_A_REQUEST = 1_000;

export async function topicConfigValues(
  cluster: Cluster,
  topics: readonly string[],
  key: string,
): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  for (let from = 0; from < topics.length; from += TOPICS_A_REQUEST) {
    const resources = topics
      .slice(from, from + TOPICS_A_REQUEST)
      .map((name) => ({ ...wireResource({ type: "topic", name }), configurationKeys: [key] }));
    const { results } = await cluster.retry(() => cluster.callAny(calls.describeConfigs, { resources }));
    for (const { resourceName, configs } of results) {
      const value = configs.find(({ name }) => name === key)?.value;
      if (typeof value === "string") values.set(resourceName, value);
    }
  }
  return values;
}

/** Changes the named keys and leaves the others (KIP-339; Kafka 2.3). */
export function alterConfigs(
  cluster: Cluster,
  resource: Resource,
  changes: Readonly<Record<string, string | null>>,
  { validateOnly = false, ignorePolicies }: NonNullable<Parameters<Admin["alterConfigs"]>[2]> = {},
): Promise<void> {
  return callOwner(cluster, resource, async (ask) => {
    const configs = entriesOf(changes).map(([name, value]) => ({
      name,
      configOperation: value === null ? DELETE : SET,
      value,
    }));
    const answer = await ask(calls.incrementalAlterConfigs, (version) => ({
      resources: [{ ...wireResource(resource), configs }],
      validateOnly,
      ...policyTags(cluster, { api: "incrementalAlterConfigs", version, ignorePolicies }),
    }));
    const result = answer.responses[0];
    check(`change ${titleOf(resource)}`, result?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR, result?.errorMessage);
    emitPolicyWarnings(cluster, resource.name, result);
  });
}

/**
 * Sends a configuration request to the right node. Only a broker itself knows its own configuration, and any node knows the
 * rest.
 */
function callOwner<T>(cluster: Cluster, resource: Resource, work: (ask: Cluster["callAny"]) => Promise<T>): Promise<T> {
  const ofNode = resource.type === "broker" || resource.type === "broker-logger";
  const nodeId = ofNode && resource.name !== "" ? Number(resource.name) : undefined;
  return cluster.retry(
    async () => {
      const atAny = nodeId === undefined || (await isReachedThroughGateways(cluster, nodeId));
      return work((call, request) => (atAny ? cluster.callAny(call, request) : cluster.call(nodeId, call, request)));
    },
    { again: (error) => error.retriable && error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION },
  );
}

/** Metadata does not list Moldau's controllers, coordinators and gateways. Any gateway handles the requests for their configuration. */
async function isReachedThroughGateways(cluster: Cluster, nodeId: number): Promise<boolean> {
  if (cluster.nodes().some((node) => node.nodeId === nodeId)) return false;
  const nodes = await registeredNodes(cluster);
  if (nodes === undefined) return false;
  const node = nodes.find((each) => each.nodeId === nodeId);
  if (node !== undefined) return !node.roles.includes("broker");
  return (await describeQuorum(cluster))?.voters.some(({ id }) => id === nodeId) === true;
}

function wireResource({ type, name }: Resource): { resourceType: number; resourceName: string } {
  return { resourceType: resourceTypes[type], resourceName: name };
}

function titleOf({ type, name }: Resource): string {
  return `configuration of ${type} ${name === "" ? "(all)" : name}`;
}
