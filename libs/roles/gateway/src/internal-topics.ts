/**
 * Creates topics on a gateway's own initiative: the coordinators' internal topics, and topics that are created automatically
 * for a client.
 */
import { KafkaError } from "@moldau/base";
import type { NumberKey } from "@moldau/config";
import { GROUP_METADATA_TOPIC, type MetadataImage, SHARE_FEATURE, SHARE_GROUP_STATE_TOPIC } from "@moldau/metadata";
import { ApiKey, Reader, readCreateTopicsResponse, Writer, writeCreateTopicsRequest } from "@moldau/protocol";
import { NODE_PRINCIPAL } from "@moldau/security";
import { rateLimited } from "@moldau/telemetry";
import { doubledPrefixProblem } from "@moldau/tenants";
import type { Call } from "./requests/call";
import type { Gateway } from "./gateway";
import { confinementOf } from "./routing/forward";

const createVersion = 7;
const timeoutMs = 5_000;
const ownersWaitMs = 1_000;

interface WantedTopic {
  name: string;
  numPartitions: number;
  replicationFactor: number;
  configs: readonly (readonly [string, string])[];
}

/** The client on whose behalf a topic is created: its permissions and quota count. */
type Creator = Pick<Call, "requester" | "clientId">;

const thisGateway: Creator = { requester: { principal: NODE_PRINCIPAL, host: "" }, clientId: "moldau-gateway" };

/** Creations in progress, so that many clients cause only one request to the controller. */
const underWay = new WeakMap<Gateway, Map<string, Promise<number>>>();

/**
 * Creates a topic through the controller, unless that is in progress. Resolves with Kafka's error code; TOPIC_ALREADY_EXISTS
 * counts as success.
 */
export function createTopicOnce(
  gateway: Gateway,
  topic: WantedTopic,
  wantedBy: Creator = thisGateway,
): Promise<number> {
  let creations = underWay.get(gateway);
  if (!creations) {
    creations = new Map();
    underWay.set(gateway, creations);
  }
  let creation = creations.get(topic.name);
  if (!creation) {
    creation = create(gateway, topic, wantedBy).finally(() => creations.delete(topic.name));
    creations.set(topic.name, creation);
  }
  return creation;
}

async function create(gateway: Gateway, topic: WantedTopic, wantedBy: Creator): Promise<number> {
  // A tenant's client that adds the tenant's prefix itself would get a topic with that prefix twice.
  const error = doubledPrefixProblem(gateway.image, { principal: wantedBy.requester.principal, topic: topic.name });
  if (error !== undefined) {
    const { clientId } = wantedBy;
    rateLimited(gateway.context.telemetry.log).warn({ topic: topic.name, clientId, error }, "topic was not created");
    // Java's clients stop at this error, and retry after the others.
    return KafkaError.INVALID_TOPIC_EXCEPTION;
  }
  const configs = topic.configs.map(([name, value]) => ({ name, value }));
  // During a mirror's cut-over, writes go to the source cluster, so a new topic may have to be created there.
  if (gateway.mirrors.areForwarding) {
    // The source must not get a topic whose copy this cluster would reject.
    const verdict = await createHere(gateway, topic, { wantedBy, validateOnly: true });
    if (verdict === KafkaError.POLICY_VIOLATION) return verdict;
    const atSource = await gateway.mirrors.createTopic({ ...topic, configs });
    if (atSource) return atSource.errorCode;
  }
  return createHere(gateway, topic, { wantedBy, validateOnly: false });
}

async function createHere(
  gateway: Gateway,
  topic: WantedTopic,
  { wantedBy, validateOnly }: { wantedBy: Creator; validateOnly: boolean },
): Promise<number> {
  const configs = topic.configs.map(([name, value]) => ({ name, value }));
  const writer = new Writer();
  writeCreateTopicsRequest(
    writer,
    {
      topics: [
        {
          name: topic.name,
          numPartitions: topic.numPartitions,
          replicationFactor: topic.replicationFactor,
          configs,
        },
      ],
      timeoutMs,
      validateOnly,
    },
    createVersion,
  );
  const { context } = gateway;
  try {
    const reply = await context.peers.controller().handle(
      {
        apiKey: ApiKey.CreateTopics,
        apiVersion: createVersion,
        clientId: wantedBy.clientId ?? "",
        principal: wantedBy.requester.principal,
        clientHost: wantedBy.requester.host,
        confinement: confinementOf(wantedBy.requester),
        listener: "",
        body: writer.toBytes(),
        targetNodeId: -1,
        byDelegationToken: false,
      },
      { traceparent: "", deadlineMs: timeoutMs, callerNodeId: context.nodeId },
    );
    if (reply.errorCode) return reply.errorCode;
    if (reply.metadataOffset !== undefined)
      await context.observer.waitFor(reply.metadataOffset, timeoutMs).catch(() => undefined);
    const created = readCreateTopicsResponse(new Reader(reply.body), createVersion).topics[0];
    if (created && created.errorCode !== 0 && created.errorCode !== KafkaError.TOPIC_ALREADY_EXISTS) {
      rateLimited(context.telemetry.log).warn(
        { topic: topic.name, error: created.errorMessage },
        "topic was not created",
      );
    }
    return created?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR;
  } catch (error) {
    rateLimited(context.telemetry.log).warn(
      { err: error, topic: topic.name },
      "topic was not created: the controller did not respond",
    );
    return KafkaError.NOT_CONTROLLER;
  }
}

/** Kafka 4 accepts segments below 1 MiB only under the internal key. */
function segmentBytes(bytes: number): [string, string] {
  return [bytes < 1024 * 1024 ? "internal.segment.bytes" : "segment.bytes", String(bytes)];
}

/**
 * Creates the topic whose partitions are the coordinators' shards, and waits briefly for their owners. The first
 * FindCoordinator of a cluster then succeeds; kafkajs logs COORDINATOR_NOT_AVAILABLE as an error before it retries.
 */
export async function ensureShardTopic(gateway: Gateway, name: string): Promise<number> {
  const errorCode = await createShardTopic(gateway, name);
  const { observer } = gateway.context;
  const deadlineMs = gateway.clock.monotonicMs() + ownersWaitMs;
  while (lacksOwners(observer.image, name) && gateway.clock.monotonicMs() < deadlineMs) {
    try {
      await observer.waitFor(observer.image.offset + 1, deadlineMs - gateway.clock.monotonicMs());
    } catch {
      break;
    }
  }
  return errorCode;
}

function lacksOwners(image: MetadataImage, name: string): boolean {
  const topic = image.topicsByName.get(name);
  return topic?.partitions.some((_, shard) => (image.shardOwner(topic.id, shard)?.ownerId ?? -1) < 0) ?? false;
}

function configured({ config }: Gateway, key: NumberKey): number | undefined {
  return config.isSet(key) ? config.number(key) : undefined;
}

function minIsrConfig(minIsr: number | undefined): [string, string][] {
  return minIsr === undefined ? [] : [["min.insync.replicas", String(minIsr)]];
}

/**
 * Creates the internal topic of a coordinator, with the same settings as Kafka. Without a configured replication factor, its
 * replicas and their minimum follow the size of the cluster.
 */
function createShardTopic(gateway: Gateway, name: string): Promise<number> {
  const { config } = gateway;
  if (name === SHARE_GROUP_STATE_TOPIC) return createShareStateTopic(gateway);
  if (name === GROUP_METADATA_TOPIC) {
    return createTopicOnce(gateway, {
      name,
      numPartitions: config.number("offsets.topic.num.partitions"),
      replicationFactor: configured(gateway, "offsets.topic.replication.factor") ?? -1,
      configs: [
        ["cleanup.policy", "compact"],
        segmentBytes(config.number("offsets.topic.segment.bytes")),
        ["compression.type", "producer"],
      ],
    });
  }
  const replicationFactor = configured(gateway, "transaction.state.log.replication.factor");
  return createTopicOnce(gateway, {
    name,
    numPartitions: config.number("transaction.state.log.num.partitions"),
    replicationFactor: replicationFactor ?? -1,
    // A lost decision about a transaction leaves it half committed. Source: TransactionStateManager.transactionTopicConfigs.
    configs: [
      ["cleanup.policy", "compact"],
      segmentBytes(config.number("transaction.state.log.segment.bytes")),
      ["compression.type", "uncompressed"],
      ...minIsrConfig(configured(gateway, "transaction.state.log.min.isr") ?? (replicationFactor && 2)),
      ["unclean.leader.election.enable", "false"],
    ],
  });
}

/**
 * The coordinators prune this topic themselves. Its size follows that of the offsets topic unless it is set, so that
 * the configuration of a small cluster needs no change. Source: ShareCoordinatorService.shareGroupStateTopicConfigs.
 */
function createShareStateTopic(gateway: Gateway): Promise<number> {
  const { config, image } = gateway;
  if (!image.features.has(SHARE_FEATURE)) return Promise.resolve(KafkaError.UNSUPPORTED_VERSION);
  const replicationFactor =
    configured(gateway, "share.coordinator.state.topic.replication.factor") ??
    configured(gateway, "offsets.topic.replication.factor");
  const minIsr =
    configured(gateway, "share.coordinator.state.topic.min.isr") ??
    (replicationFactor && Math.min(2, replicationFactor));
  return createTopicOnce(gateway, {
    name: SHARE_GROUP_STATE_TOPIC,
    numPartitions:
      configured(gateway, "share.coordinator.state.topic.num.partitions") ??
      config.number("offsets.topic.num.partitions"),
    replicationFactor: replicationFactor ?? -1,
    configs: [
      ["cleanup.policy", "delete"],
      ["retention.ms", "-1"],
      ["retention.bytes", "-1"],
      segmentBytes(config.number("share.coordinator.state.topic.segment.bytes")),
      ["compression.type", "producer"],
      ...minIsrConfig(minIsr),
    ],
  });
}
