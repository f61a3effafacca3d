/**
 * Metadata, versions 0–13. The response comes from the image; addresses come from `advertise`, and node ids are the true ones, except
 * as `shared-addresses.ts` explains. A null list means all topics, an empty one none (v0: empty means all).
 * A missing topic is created if the client and
 * `auto.create.topics.enable` allow it; the first response contains LEADER_NOT_AVAILABLE or UNKNOWN_TOPIC_OR_PARTITION, and the next
 * one the topic. With `moldau.auto.create.topics.describe`, the first one contains the topic.
 * Topics that the client may not describe look alike, whether they exist or not. KIPs: 4, 430 (authorized operations), 516 (topic ids), 526, 1102 (rebootstrap).
 */
import { KafkaError, topicNameProblem, ZERO_UUID } from "@moldau/base";
import type { NumberKey } from "@moldau/config";
import { DEDUPLICATION_KEY } from "@moldau/extensions";
import {
  ConfigResourceType,
  formerIdsOf,
  GROUP_METADATA_TOPIC,
  isGrowing,
  isInternalTopic,
  type MetadataImage,
  type TopicImage,
} from "@moldau/metadata";
import {
  type MetadataRequest,
  readMetadataRequest,
  receiveCall,
  responseTag,
  writeMetadataResponse,
} from "@moldau/protocol";
import { LoopTurn, mapInTurns } from "@moldau/host";
import { AclOperation } from "@moldau/security";
import { bindingPolicies, boundedSize, type TopicSize } from "@moldau/policies";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { mayUse, mayUseCluster, TOPIC, TOPIC_DENIED } from "../requests/authorization";
import type { Gateway } from "../gateway";
import { encodedTopicsFor } from "../encoded-topics";
import type { AdvertisedEndpoint, AdvertisedEndpoints } from "../advertise";
import { createTopicOnce, ensureShardTopic } from "../internal-topics";
import { offlineReplicas } from "../offline-replicas";
import { type Substitutes, substitutesFor } from "../shared-addresses";
import { clusterOperations, noOperations, topicOperations } from "../authorized-operations";
import { waitForController } from "../requests/waits";
import { noteFailure } from "../requests/request-trace";

const { DESCRIBE, CREATE } = AclOperation;
const authorizedFrom = 8;
/** The first version that can ask for topics by id. Versions 10 and 11 carry the field, but must not be served by it. */
const idsSince = 12;
const clusterAuthorizedUntil = 10;
/** Topics that one request may create; each takes a request to the controller. */
const createdPerRequestMax = 100;

type WantedTopic = NonNullable<MetadataRequest["topics"]>[number];

export async function metadata(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readMetadataRequest);
  const all = request.topics === null || (call.version === 0 && request.topics.length === 0);
  const mayCreate =
    gateway.config.boolean("auto.create.topics.enable") && (call.version < 4 || request.allowAutoTopicCreation);

  const asked = request.topics ?? [];
  if (call.version < idsSince && asked.some(({ name, topicId }) => name === null || topicId !== ZERO_UUID)) {
    return encodeResponse(call, writeMetadataResponse, {
      controllerId: -1,
      topics: asked.map(({ name, topicId }) => topicWithError(KafkaError.INVALID_REQUEST, name ?? "", topicId)),
    });
  }
  const wanted = withoutDuplicates(asked);
  const created = mayCreate ? await autoCreate(call, gateway, wanted) : undefined;

  const beganMs = gateway.clock.monotonicMs();
  const { image } = gateway;
  const endpoints = gateway.endpointsForClient(call);
  // Some clients cannot handle several brokers at one address. For them, one broker is named in place of the others there.
  const substitutes = substitutesFor(call, endpoints, gateway.policyOf(call.listener));
  const operationsOn = (name: string) =>
    request.includeTopicAuthorizedOperations ? topicOperations(call, gateway, name) : noOperations;
  const mayDescribe = (name: string) => mayUse(call, gateway, DESCRIBE, name);
  // The encoded description of each topic is cached.
  const encoded = encodedTopicsFor(call, image);
  // Moldau's own client requests these tagged fields of each topic.
  const wantsFormerIds = receiveCall("formerTopicIds", request.unknownTags)?.request;
  const wantsDeduplication = receiveCall("deduplication", request.unknownTags)?.request;
  const wantsGrowing = receiveCall("growing", request.unknownTags)?.request;
  const describe = (topic: TopicImage) => {
    const operations = operationsOn(topic.name);
    const description = () => describeTopic({ image, endpoints, substitutes }, topic, operations);
    const formerIds = wantsFormerIds ? formerIdsOf(image, topic.id) : [];
    const period = wantsDeduplication && image.configs(ConfigResourceType.TOPIC, topic.name).get(DEDUPLICATION_KEY);
    const unknownTags = formerIds.length > 0 ? [responseTag("formerTopicIds", formerIds)] : [];
    if (period) unknownTags.push(responseTag("deduplication", Number(period)));
    if (wantsGrowing && isGrowing(image, topic.id)) unknownTags.push(responseTag("growing", true));
    // The cached encodings have the true leaders, and no tags.
    if (substitutes.size === 0 && unknownTags.length === 0) return encoded.of(topic, operations, description);
    return { ...description(), unknownTags };
  };
  const listed = new Set(listedBrokers(endpoints).map((broker) => substitutes.get(broker.nodeId) ?? broker));
  const brokers = Array.from(listed, ({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack }));
  const firstBrokerId = controllerNodeId(gateway);
  const controllerId = substitutes.get(firstBrokerId)?.nodeId ?? firstBrokerId;
  const items: readonly (WantedTopic | TopicImage)[] = all ? await describable(call, gateway) : wanted;
  const operationsOnCluster =
    call.version >= authorizedFrom &&
    call.version <= clusterAuthorizedUntil &&
    request.includeClusterAuthorizedOperations
      ? clusterOperations(call, gateway)
      : noOperations;
  const describeOrReject = (topic: WantedTopic | TopicImage) => {
    if ("partitions" in topic) return describe(topic);
    const { name, topicId } = topic;
    // Clients that give an id leave the name null or empty.
    if (name === null || topicId !== ZERO_UUID) {
      const found = image.topicsById.get(topicId);
      if (found === undefined) return topicWithError(KafkaError.UNKNOWN_TOPIC_ID, null, topicId);
      return mayDescribe(found.name) ? describe(found) : topicWithError(TOPIC_DENIED, null, topicId);
    }
    if (!mayDescribe(name)) {
      // Most clients get no further than this, so only here can the operator learn which topic they want.
      noteFailure(call, TOPIC_DENIED, name);
      if (image.topicsByName.has(name)) gateway.clients.table.countTopic(call, "fetch", name, 0, TOPIC_DENIED);
      return { ...topicWithError(TOPIC_DENIED, name), isInternal: false };
    }
    const creation = created?.get(name);
    if (creation === TOPIC_DENIED) return topicWithError(creation, name);
    // Kafka also returns the authorized operations of topics that do not exist.
    const absent = (errorCode: number) => ({
      ...topicWithError(errorCode, name),
      topicAuthorizedOperations: operationsOn(name),
    });
    if (creation !== undefined) return absent(creation);
    const found = image.topicsByName.get(name);
    if (found) return describe(found);
    const isInvalid = topicNameProblem(name) !== undefined;
    return absent(isInvalid ? KafkaError.INVALID_TOPIC_EXCEPTION : KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
  };
  const topics = await mapInTurns(gateway.clock, items, (item) => {
    const topic = describeOrReject(item);
    return "errorCode" in topic ? encoded.encode(topic) : topic;
  });
  const { clusterId } = image;
  const fields = { brokers, clusterId, controllerId, clusterAuthorizedOperations: operationsOnCluster };
  const response = encoded.response(call, fields, topics);
  // `workMs` covers only the synchronous start of the handler. The rest waits for no other node, so it is reported as
  // processing time too, for the limits of tenants.
  call.laterWorkMs = Math.max(0, gateway.clock.monotonicMs() - Math.max(beganMs, call.startedMs + call.workMs));
  return response;
}

/**
 * The live brokers, or the fenced ones if none is live. After an empty list, librdkafka can lose all its addresses and
 * never connect again (confluentinc/librdkafka#5301).
 */
function listedBrokers(endpoints: AdvertisedEndpoints): readonly AdvertisedEndpoint[] {
  return endpoints.all().length > 0 ? endpoints.all() : endpoints.fenced();
}

/** All topics that the client may describe; the others are not mentioned. */
async function describable(call: Call, { image, access, clock }: Gateway): Promise<TopicImage[]> {
  if (!access.isOn) return [...image.topicsByName.values()];
  const turn = new LoopTurn(clock);
  const found: TopicImage[] = [];
  for (const topic of image.topicsByName.values()) {
    if (access.allows(call.requester, DESCRIBE, TOPIC, topic.name, { quiet: true })) found.push(topic);
    if (turn.isOver()) await turn.next();
  }
  return found;
}

/** Each requested topic once. If there are ids, names are ignored. */
function withoutDuplicates(asked: readonly WantedTopic[]): WantedTopic[] {
  const byId = asked.filter(({ topicId }) => topicId !== ZERO_UUID);
  const key = ({ name, topicId }: WantedTopic) => (topicId === ZERO_UUID ? `name ${name}` : topicId);
  return [...new Map((byId.length > 0 ? byId : asked).map((wanted) => [key(wanted), wanted])).values()];
}

/**
 * The node to which clients send changes of the metadata. Every gateway forwards them to the active controller, so any node would
 * do; a broker is named, as in KRaft, where clients do not talk to controllers.
 */
export function controllerNodeId(gateway: Gateway): number {
  const broker = gateway.endpoints
    .all()
    .find(({ nodeId }) => gateway.image.brokers.get(nodeId)?.roles.includes("broker"));
  return broker?.nodeId ?? -1;
}

function describeTopic(
  { image, endpoints, substitutes }: { image: MetadataImage; endpoints: AdvertisedEndpoints; substitutes: Substitutes },
  topic: TopicImage,
  topicAuthorizedOperations: number,
) {
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map((partition, partitionIndex) => ({
      errorCode: partition.leader < 0 ? KafkaError.LEADER_NOT_AVAILABLE : 0,
      partitionIndex,
      leaderId: substitutes.get(partition.leader)?.nodeId ?? partition.leader,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: [...partition.replicas],
      isrNodes: [...partition.isr],
      offlineReplicas: offlineReplicas(image, endpoints, partition),
    })),
    topicAuthorizedOperations,
  };
}

function topicWithError(errorCode: number, name: string | null, topicId: string = ZERO_UUID) {
  return {
    errorCode,
    name,
    topicId,
    isInternal: name !== null && isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: noOperations,
  };
}

/**
 * Creates the missing topics that are named and that the client may describe and create, and returns the error code of each. One request creates a limited number of them;
 * for the others, too, it returns LEADER_NOT_AVAILABLE: the client asks again, which creates the next ones.
 */
async function autoCreate(
  call: Call,
  gateway: Gateway,
  asked: readonly WantedTopic[],
): Promise<ReadonlyMap<string, number>> {
  const missingNames = new Set<string>();
  const denied: string[] = [];
  const { access } = gateway;
  const { requester } = call;
  for (const { name, topicId } of asked) {
    if (name === null || topicId !== ZERO_UUID || gateway.image.topicsByName.has(name)) continue;
    if (topicNameProblem(name) !== undefined || !access.allows(requester, DESCRIBE, TOPIC, name, { quiet: true }))
      continue;
    const mayCreate =
      mayUseCluster(call, gateway, CREATE, { quiet: true }) || access.allows(requester, CREATE, TOPIC, name);
    if (mayCreate) missingNames.add(name);
    else denied.push(name);
  }
  const names = [...missingNames];
  const codes = await Promise.all(names.slice(0, createdPerRequestMax).map((name) => createOne(call, gateway, name)));
  const describesNew = gateway.config.boolean("moldau.auto.create.topics.describe");
  const isDescribed = (name: string) => describesNew && gateway.image.topicsByName.has(name);
  return new Map([
    ...denied.map((name) => [name, TOPIC_DENIED] as const),
    ...names
      .map((name, i) => [name, codes[i] ?? KafkaError.LEADER_NOT_AVAILABLE] as const)
      .filter(([name]) => !isDescribed(name)),
  ]);
}

async function createOne(call: Call, gateway: Gateway, name: string): Promise<number> {
  if (isInternalTopic(name) && name !== GROUP_METADATA_TOPIC) return KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
  const creating =
    name === GROUP_METADATA_TOPIC
      ? ensureShardTopic(gateway, name)
      : createTopicOnce(gateway, { name, ...ownTopicDefaults(gateway, name), configs: [] }, call);
  const errorCode = await waitForController(call, gateway.context, creating);
  switch (errorCode) {
    case KafkaError.NONE:
    case KafkaError.TOPIC_ALREADY_EXISTS:
      return KafkaError.LEADER_NOT_AVAILABLE;
    case KafkaError.INVALID_REPLICATION_FACTOR:
    case KafkaError.INVALID_TOPIC_EXCEPTION:
    case KafkaError.POLICY_VIOLATION:
      return errorCode;
    default:
      return KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
  }
}

/**
 * In Kafka, the broker that receives the request chooses the partition count and replication factor of a topic that it creates
 * automatically. If its configuration does not set them, -1 selects the controller's defaults. Source:
 * AutoTopicCreationManager.creatableTopic.
 */
function ownTopicDefaults(
  { config, image }: Gateway,
  topic: string,
): { numPartitions: number; replicationFactor: number } {
  const policies = bindingPolicies(image, topic);
  const own = (key: NumberKey, rule: keyof TopicSize) =>
    config.isSet(key) ? boundedSize(policies, rule, config.number(key)) : -1;
  return {
    numPartitions: own("num.partitions", "partitions"),
    replicationFactor: own("default.replication.factor", "replicationFactor"),
  };
}
