/**
 * DescribeConfigs, versions 0–4: topics, brokers, loggers of a broker's process, client metrics subscriptions and groups, each
 * with all its keys, their sources and synonyms. Dynamic values come from the image, a node's own configuration from that node.
 * Every gateway responds for every broker, whereas Kafka's brokers respond only for themselves: clients ask the right one anyway, and
 * under `ports` no gateway is a broker. KIPs: 133, 226 (synonyms, v1), 412 (loggers), 569 (types and documentation, v3), 714,
 * 1043. Source: ConfigHelper.
 */
import { KafkaError, type NodeId, topicNameProblem } from "@moldau/base";
import {
  type BrokerLayers,
  type ConfigEntry,
  describeBroker,
  describeBrokerDefaults,
  describeClientMetrics,
  describeGroup,
  describeLoggers,
  describeTopic,
} from "@moldau/config";
import { LoopTurn } from "@moldau/host";
import {
  ConfigResourceType as Resource,
  automaticFactorOf,
  type MetadataImage,
  replicationFactorOf,
} from "@moldau/metadata";
import {
  type DescribeConfigsRequest,
  readDescribeConfigsRequest,
  writeDescribeConfigsResponse,
} from "@moldau/protocol";
import { AclOperation, aclResourceOfConfig, denialFor } from "@moldau/security";
import { type ResponseFrame, type Call, decode } from "../requests/call";
import { unavailabilityOf } from "../routing/forward";
import type { Gateway } from "../gateway";
import { describeNode, isKnownNode } from "../node-descriptions";
import { respondInSlices } from "../slices";

type Wanted = DescribeConfigsRequest["resources"][number];
type Described = { configs: ConfigEntry[] } | { errorCode: number; errorMessage: string | null };

export async function describeConfigs(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeConfigsRequest);
  const resources = await withoutDuplicates(request.resources, gateway);
  const { image } = gateway;
  const denied = new Map(resources.map((resource) => [resource, refusalOf(call, gateway, resource)]));
  const allowed = resources.filter((resource) => denied.get(resource) === undefined);
  const needsDefaults = allowed.some(({ resourceType: type }) => type === Resource.TOPIC || type === Resource.GROUP);
  const brokerDefaults = needsDefaults ? await layersOfRequested(call, gateway) : undefined;
  // The nodes are asked concurrently. `ofNode` rejects the ids of unregistered nodes.
  const nodes = new Map(
    await Promise.all(
      allowed
        .filter(({ resourceType: type }) => type === Resource.BROKER || type === Resource.BROKER_LOGGER)
        .map(async (resource) => [resource, await describeNodeResource(call, gateway, resource)] as const),
    ),
  );
  return respondInSlices(call, gateway.clock, writeDescribeConfigsResponse, {
    items: resources,
    describe: (resource) => {
      const { resourceType, resourceName, configurationKeys } = resource;
      const found = denied.get(resource) ?? nodes.get(resource) ?? describe(image, resource, brokerDefaults);
      if ("errorCode" in found) return { ...found, resourceType, resourceName, configs: [] };
      const wanted =
        configurationKeys === null || configurationKeys.length === 0 ? undefined : new Set(configurationKeys);
      return {
        errorCode: 0,
        errorMessage: null,
        resourceType,
        resourceName,
        configs: found.configs
          .filter(({ name }) => !wanted || wanted.has(name))
          .map((entry) => ({
            name: entry.name,
            value: entry.value,
            readOnly: entry.readOnly,
            // Version 0 has this flag instead of the source.
            isDefault: call.version === 0 && entry.isDefault,
            configSource: entry.source,
            isSensitive: entry.sensitive,
            synonyms: request.includeSynonyms ? entry.synonyms : [],
            configType: entry.type,
            documentation: request.includeDocumentation ? entry.documentation : null,
          })),
      };
    },
    messageWith: (results) => ({ results }),
  });
}

/** Returns the authorization error for a resource that the client may not describe. Source: ConfigHelper. */
function refusalOf(
  call: Call,
  { access }: Gateway,
  { resourceType, resourceName }: Wanted,
): { errorCode: number; errorMessage: string } | undefined {
  if (!access.isOn) return undefined;
  const { type, name } = aclResourceOfConfig(resourceType, resourceName);
  return access.allows(call.requester, AclOperation.DESCRIBE_CONFIGS, type, name) ? undefined : denialFor[type];
}

/** A resource's configuration takes thousands of bytes, so each one is described once; clients put the responses into maps anyway. */
async function withoutDuplicates(resources: readonly Wanted[], { clock }: Gateway): Promise<Wanted[]> {
  const found = new Map<string, Wanted>();
  const turn = new LoopTurn(clock);
  for (const each of resources) {
    found.set(`${each.resourceType} ${each.resourceName}`, each);
    if (turn.isOver()) await turn.next();
  }
  return [...found.values()];
}

/** Describes resources from the metadata. `brokerDefaults`: the configuration of the node whose defaults topics and groups take. */
function describe(
  image: MetadataImage,
  { resourceType: type, resourceName: name }: Wanted,
  brokerDefaults: BrokerLayers | undefined,
): Described {
  switch (type) {
    case Resource.TOPIC: {
      const problem = topicNameProblem(name);
      if (problem) return { errorCode: KafkaError.INVALID_TOPIC_EXCEPTION, errorMessage: problem };
      const topic = image.topicsByName.get(name);
      if (topic === undefined) return { errorCode: KafkaError.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: "" };
      return { configs: describeTopic(image.configs(type, name), brokerDefaults!, replicationFactorOf(topic)) };
    }
    case Resource.CLIENT_METRICS:
      if (name === "") return invalid("Client metrics subscription name must not be empty");
      return { configs: describeClientMetrics(image.configs(type, name)) };
    case Resource.GROUP:
      if (name === "") return invalid("Group name must not be empty");
      return { configs: describeGroup(image.configs(type, name), brokerDefaults!) };
    default:
      return invalid(`Unexpected resource type ${type} for resource ${name}`);
  }
}

async function describeNodeResource(
  call: Call,
  gateway: Gateway,
  { resourceType, resourceName: name }: Wanted,
): Promise<Described> {
  if (resourceType === Resource.BROKER) {
    if (name === "") return { configs: describeBrokerDefaults(gateway.image.configs(resourceType, "")) };
    return ofNode(call, gateway, name, async (nodeId) =>
      describeBroker(await layersOf(nodeId, call, gateway), automaticFactorOf(gateway.image)),
    );
  }
  if (name === "") return invalid("Broker id must not be empty");
  return ofNode(call, gateway, name, async (nodeId) => {
    const { loggers } = await describeNode(nodeId, call, gateway.context);
    return describeLoggers(loggers.map(({ name: logger, level }) => [logger, level] as const));
  });
}

function invalid(errorMessage: string): Described {
  return { errorCode: KafkaError.INVALID_REQUEST, errorMessage };
}

/**
 * Returns the layers of a node's configuration: its own dynamic values, the cluster-wide ones, and those with which it has
 * started.
 */
async function layersOf(nodeId: NodeId, call: Call, gateway: Gateway): Promise<BrokerLayers> {
  const { image } = gateway;
  return {
    dynamic: image.configs(Resource.BROKER, String(nodeId)),
    dynamicDefault: image.configs(Resource.BROKER, ""),
    static: await gateway.nodes.startConfigOf(nodeId, call, gateway.context),
  };
}

/**
 * Topics and groups are shown with the defaults of the broker that the client asked. If it cannot be reached, this process's own
 * configuration is used: the processes of a cluster normally have the same topic defaults.
 */
async function layersOfRequested(call: Call, gateway: Gateway): Promise<BrokerLayers> {
  const nodeId = call.targetNode ?? gateway.homeNode();
  try {
    return await layersOf(nodeId, call, gateway);
  } catch (error) {
    unavailabilityOf(call, gateway, error, `node ${nodeId}`);
    return layersOf(gateway.context.nodeId, call, gateway);
  }
}

/** A node's own configuration, or its loggers. */
async function ofNode(
  call: Call,
  gateway: Gateway,
  name: string,
  ask: (nodeId: NodeId) => Promise<ConfigEntry[]>,
): Promise<Described> {
  // Accepts one spelling of an id only, so that a request cannot ask a node more than once.
  if (!/^(?:0|[1-9]\d*)$/.test(name)) return invalid(`Broker id must be an integer, but it is: ${name}`);
  const nodeId = Number(name);
  if (!(await isKnownNode(nodeId, gateway.context))) {
    return invalid(`Unexpected broker id ${name}: no such broker is registered`);
  }
  try {
    return { configs: await ask(nodeId) };
  } catch (error) {
    if (!unavailabilityOf(call, gateway, error, `node ${nodeId}`)) {
      return { errorCode: KafkaError.UNKNOWN_SERVER_ERROR, errorMessage: null };
    }
    return { errorCode: KafkaError.BROKER_NOT_AVAILABLE, errorMessage: `Broker ${nodeId} cannot be reached` };
  }
}
