import {
  atOnce,
  DEFAULT_REPLICAS,
  KafkaError,
  type NodeId,
  type Random,
  type Steps,
  topicNameProblem,
  type Uuid,
  ZERO_UUID,
} from "@moldau/base";
import {
  automaticFactorOf,
  ConfigResourceType,
  growingRecord,
  isBrokerFull,
  type MetadataImage,
  type MetadataRecord,
  record,
} from "@moldau/metadata";
import type { PolicyCheck, TopicSize } from "@moldau/policies";
import type {
  CreateTopicsRequest,
  CreateTopicsRequestCreatableTopic,
  CreateTopicsRequestCreatableReplicaAssignment,
} from "@moldau/protocol";
import { checkAssignment } from "./assignments";
import {
  type AdmitPartitions,
  type ApiError,
  apiError,
  type Decision,
  noError,
  policyViolation,
  quotaExceeded,
  RECORDS_PER_REQUEST_MAX,
  WrittenRecords,
} from "../decision";
import { isActiveBroker, onlyDirectory } from "../replicas/leadership";
import { AclOperation } from "@moldau/security";
import { configuredFactorOf } from "./default-replication";
import { type MayUseTopic, mayUseAnyTopic } from "./topic-authorization";
import { placeReplicas } from "./placement";
import type { ControlSettings, NewUuid } from "../configuration/settings";
import { UNDELETE_KEY, undeleteTopic } from "./deleted-topics";
import { PartitionLimits, tenantCollision } from "../tenants/partition-limits";
import { collisionFinder } from "./topic-collisions";

/** The name of the metadata log, which is not a topic. */
const CLUSTER_METADATA_TOPIC = "__cluster_metadata";

export interface CreatedTopic extends ApiError {
  readonly name: string;
  /** The zero UUID if the topic was not created. */
  readonly topicId: Uuid;
  /** -1 if the topic was not created. */
  readonly numPartitions: number;
  readonly replicationFactor: number;
  /** The requested dynamic configuration; null if the topic was not created. */
  readonly configs: ReadonlyMap<string, string> | null;
}

export interface CreateTopicsContext {
  readonly image: MetadataImage;
  readonly settings: ControlSettings;
  readonly random: Random;
  readonly newUuid: NewUuid;
  readonly admit: AdmitPartitions;
  /** Default: everything is allowed. */
  readonly mayUse?: MayUseTopic;
  /** Default: no policy applies. An undeleted topic is restored, so it is never checked. */
  readonly policies?: PolicyCheck | undefined;
  /** The keys whose requested values give way to a policy's bound, as defaults do. */
  readonly adjustableConfigs?: readonly string[] | undefined;
  readonly ignoresTenantLimits?: boolean;
}

/** Creates topics. An invalid one does not affect the others. Source: CreateTopics 0–7, KIP-464, KIP-525. */
export function* createTopicsInSteps(
  context: CreateTopicsContext,
  request: CreateTopicsRequest,
): Steps<Decision<CreatedTopic[]>> {
  const seen = new Map<string, CreateTopicsRequestCreatableTopic>();
  const duplicates = new Set<string>();
  for (const topic of request.topics) {
    yield;
    if (seen.has(topic.name)) duplicates.add(topic.name);
    else seen.set(topic.name, topic);
  }

  const collision = collisionFinder(context.image);
  const { mayUse = mayUseAnyTopic } = context;
  const limits = context.ignoresTenantLimits ? undefined : new PartitionLimits(context.image);
  const written = new WrittenRecords();
  const reply: CreatedTopic[] = [];
  for (const [name, topic] of seen) {
    yield;
    if (duplicates.has(name)) {
      reply.push(refused(name, apiError(KafkaError.INVALID_REQUEST, "Duplicate topic name.")));
      continue;
    }
    if (name !== CLUSTER_METADATA_TOPIC && !mayUse(AclOperation.CREATE, name)) {
      reply.push(refused(name, apiError(KafkaError.TOPIC_AUTHORIZATION_FAILED, "Authorization failed.")));
      continue;
    }
    const outcome = yield* createTopic(context, topic, {
      collision,
      recordsMax: RECORDS_PER_REQUEST_MAX - written.all.length,
    });
    if ("error" in outcome) {
      reply.push(refused(name, outcome.error));
      continue;
    }
    const { numPartitions } = outcome.topic;
    const tooMuch = limits?.exceeded(name, numPartitions) ?? written.add(outcome.records);
    if (tooMuch !== undefined) reply.push(refused(name, tooMuch));
    else {
      limits?.count(name, numPartitions);
      // Like Kafka, no id with validateOnly, since there is no topic.
      reply.push({ ...outcome.topic, topicId: request.validateOnly ? ZERO_UUID : outcome.topic.topicId });
    }
  }
  return { records: request.validateOnly ? [] : written.all, reply };
}

export function createTopics(context: CreateTopicsContext, request: CreateTopicsRequest): Decision<CreatedTopic[]> {
  return atOnce(createTopicsInSteps(context, request));
}

function refused(name: string, error: ApiError): CreatedTopic {
  return { name, ...error, topicId: ZERO_UUID, numPartitions: -1, replicationFactor: -1, configs: null };
}

type Outcome = { error: ApiError } | { topic: CreatedTopic; records: MetadataRecord[] };

function* createTopic(
  context: CreateTopicsContext,
  request: CreateTopicsRequestCreatableTopic,
  { collision, recordsMax }: { collision: (name: string) => string | undefined; recordsMax: number },
): Steps<Outcome> {
  const { image } = context;
  const { name } = request;
  const nameProblem = topicNameProblem(name);
  if (nameProblem !== undefined) return { error: apiError(KafkaError.INVALID_TOPIC_EXCEPTION, nameProblem) };
  if (name === CLUSTER_METADATA_TOPIC) {
    const message = `Creation of internal topic ${name} is prohibited.`;
    return { error: apiError(KafkaError.INVALID_REQUEST, message) };
  }
  if (image.topicsByName.has(name)) {
    return { error: apiError(KafkaError.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`) };
  }
  const ofTenant = tenantCollision(image, name);
  if (ofTenant !== undefined) return { error: ofTenant };
  const other = collision(name);
  if (other !== undefined) {
    const message = `Topic '${name}' collides with existing topic: ${other}`;
    return { error: apiError(KafkaError.INVALID_TOPIC_EXCEPTION, message) };
  }
  const named = readConfigs(request);
  if ("error" in named) return named;
  if (named.values.has(UNDELETE_KEY)) return yield* undeleted(context, request, named.values.get(UNDELETE_KEY)!);
  const configs = validConfigs(context, name, named.values);
  if ("error" in configs) return configs;

  // Checked before the replicas are placed, since one request could cause that work for thousands of topics.
  const size = sizeOf(context, request);
  const { partitions } = size;
  const isDefault = request.assignments.length === 0 && request.replicationFactor === -1;
  const grows =
    isDefault && size.replicationFactor < DEFAULT_REPLICAS && configuredFactorOf(context.settings, name) === undefined;
  if (1 + partitions + configs.values.size + Number(grows) > recordsMax) {
    const message = `Excessively large number of partitions per request: ${partitions} more, at most ${RECORDS_PER_REQUEST_MAX} records.`;
    return { error: apiError(KafkaError.POLICY_VIOLATION, message) };
  }
  const placed =
    request.assignments.length > 0 ? placedManually(image, request) : yield* placedAutomatically(context, size);
  if ("error" in placed) return placed;
  const shape = { partitions, replicationFactors: [placed.assignments[0]!.length], configs: configs.values };
  const violation = context.policies && policyViolation(yield* context.policies.ofCreation(name, shape));
  if (violation !== undefined) return { error: violation };

  const topicId = context.newUuid();
  const records: MetadataRecord[] = [record("TopicRecord", { name, topicId })];
  for (const [partitionId, replicas] of placed.assignments.entries()) {
    yield;
    const isr = replicas.filter((each) => isActiveBroker(image, each));
    if (isr.length === 0) return { error: allBrokersInactive(partitionId) };
    records.push(newPartition(image, topicId, partitionId, replicas, isr));
  }
  if (!context.admit(placed.assignments.length)) return { error: quotaExceeded };
  for (const [key, value] of configs.values) {
    records.push(
      record("ConfigRecord", { resourceType: ConfigResourceType.TOPIC, resourceName: name, name: key, value }),
    );
  }
  if (grows) records.push(growingRecord(topicId));
  const topic: CreatedTopic = {
    name,
    ...noError,
    topicId,
    numPartitions: placed.assignments.length,
    replicationFactor: placed.assignments[0]?.length ?? -1,
    configs: configs.values,
  };
  return { topic, records };
}

function* undeleted(
  context: CreateTopicsContext,
  request: CreateTopicsRequestCreatableTopic,
  id: string,
): Steps<Outcome> {
  const { name, configs, assignments, numPartitions, replicationFactor } = request;
  if (configs.length > 1 || assignments.length > 0 || numPartitions !== -1 || replicationFactor !== -1) {
    const message = `With ${UNDELETE_KEY}, a topic gets its former partitions and settings, so the request must not give any.`;
    return { error: apiError(KafkaError.INVALID_REQUEST, message) };
  }
  const outcome = yield* undeleteTopic(context, { name, id });
  if ("error" in outcome) return outcome;
  const { topic, records } = outcome;
  if (!context.admit(topic.replicas.length)) return { error: quotaExceeded };
  const size = { numPartitions: topic.replicas.length, replicationFactor: topic.replicas[0]!.length };
  return { topic: { name, ...noError, topicId: topic.id, configs: topic.configs, ...size }, records };
}

/** The record of a new partition. Its leader is the first replica in the ISR. */
export function newPartition(
  image: MetadataImage,
  topicId: Uuid,
  partitionId: number,
  replicas: readonly NodeId[],
  isr: readonly NodeId[],
): MetadataRecord {
  return record("PartitionRecord", {
    partitionId,
    topicId,
    replicas,
    isr,
    removingReplicas: [],
    addingReplicas: [],
    leader: isr.find((nodeId) => !isBrokerFull(image, nodeId)) ?? isr[0] ?? -1,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: replicas.map((nodeId) => onlyDirectory(image, nodeId)),
  });
}

function readConfigs(
  request: CreateTopicsRequestCreatableTopic,
): { values: ReadonlyMap<string, string> } | { error: ApiError } {
  const values = new Map<string, string>();
  for (const { name, value } of request.configs) {
    if (value === null) {
      const message = `Null value not supported for topic configs: ${name}`;
      return { error: apiError(KafkaError.INVALID_CONFIG, message) };
    }
    values.set(name, value);
  }
  return { values };
}

/** Adds the bounds of the policies, which can only be compared with valid values. */
function validConfigs(
  { settings, policies, adjustableConfigs }: CreateTopicsContext,
  name: string,
  named: ReadonlyMap<string, string>,
): ReturnType<typeof readConfigs> {
  const problemOf = (values: ReadonlyMap<string, string>) =>
    settings.configRules.validate(ConfigResourceType.TOPIC, name, values);
  const problem = problemOf(named);
  if (problem !== undefined) return { error: problem };
  const values = policies?.withBounds(name, named, adjustableConfigs) ?? named;
  const error = values === named ? undefined : problemOf(values);
  return error === undefined ? { values } : { error };
}

/** Replaces -1 by the default, within the bounds of the policies. */
function sizeOf(
  { image, settings, policies }: CreateTopicsContext,
  request: CreateTopicsRequestCreatableTopic,
): TopicSize {
  const { name, assignments, numPartitions, replicationFactor } = request;
  if (assignments.length > 0) return { partitions: assignments.length, replicationFactor };
  const bounded = (rule: keyof TopicSize, size: number) => policies?.defaultSize(name, rule, size) ?? size;
  const defaultFactor = configuredFactorOf(settings, name) ?? automaticFactorOf(image);
  return {
    partitions: numPartitions === -1 ? bounded("partitions", settings.defaultPartitions) : numPartitions,
    replicationFactor: replicationFactor === -1 ? bounded("replicationFactor", defaultFactor) : replicationFactor,
  };
}

type Placed = { assignments: NodeId[][] } | { error: ApiError };

function* placedAutomatically({ image, random }: CreateTopicsContext, size: TopicSize): Steps<Placed> {
  if (size.replicationFactor < 1) {
    const message = "Replication factor must be larger than 0, or -1 to use the default value.";
    return { error: apiError(KafkaError.INVALID_REPLICATION_FACTOR, message) };
  }
  if (size.partitions < 1) {
    const message = "Number of partitions was set to an invalid non-positive value.";
    return { error: apiError(KafkaError.INVALID_PARTITIONS, message) };
  }
  return yield* placeReplicas(image, size, random);
}

function placedManually(image: MetadataImage, request: CreateTopicsRequestCreatableTopic): Placed {
  if (request.replicationFactor !== -1) {
    const message = "A manual partition assignment was specified, but replication factor was not set to -1.";
    return { error: apiError(KafkaError.INVALID_REQUEST, message) };
  }
  if (request.numPartitions !== -1) {
    const message = "A manual partition assignment was specified, but numPartitions was not set to -1.";
    return { error: apiError(KafkaError.INVALID_REQUEST, message) };
  }
  const invalid = (message: string) => ({ error: apiError(KafkaError.INVALID_REPLICA_ASSIGNMENT, message) });
  const byPartition = new Map<number, CreateTopicsRequestCreatableReplicaAssignment>();
  for (const each of request.assignments) {
    if (byPartition.has(each.partitionIndex)) {
      return invalid(`Found multiple manual partition assignments for partition ${each.partitionIndex}`);
    }
    byPartition.set(each.partitionIndex, each);
  }
  const assignments: NodeId[][] = [];
  for (let partition = 0; partition < byPartition.size; partition++) {
    const each = byPartition.get(partition);
    if (each === undefined) return invalid("partitions should be a consecutive 0-based integer sequence");
    const error = checkAssignment(image, each.brokerIds, assignments[0]?.length);
    if (error !== undefined) return { error };
    if (!each.brokerIds.some((id) => isActiveBroker(image, id))) {
      return invalid(
        `All brokers specified in the manual partition assignment for partition ${partition} are fenced or in controlled shutdown.`,
      );
    }
    assignments.push([...each.brokerIds]);
  }
  return { assignments };
}

function allBrokersInactive(partition: number): ApiError {
  const message = `Unable to place partition ${partition}: all of its brokers are currently fenced or in controlled shutdown.`;
  return apiError(KafkaError.INVALID_REPLICATION_FACTOR, message);
}
