import { atOnce, KafkaError, type NodeId, type Random, type Steps } from "@moldau/base";
import type { MetadataImage, MetadataRecord } from "@moldau/metadata";
import type { PolicyCheck } from "@moldau/policies";
import type { CreatePartitionsRequest, CreatePartitionsRequestCreatePartitionsTopic } from "@moldau/protocol";
import { checkAssignment } from "./assignments";
import { newPartition } from "./create-topics";
import {
  type AdmitPartitions,
  type ApiError,
  apiError,
  type Decision,
  noError,
  policyViolation,
  quotaExceeded,
  RECORDS_PER_REQUEST_MAX,
} from "../decision";
import { mirroredTopicError } from "../mirrors/mirrored-topic-guard";
import { isActiveBroker } from "../replicas/leadership";
import { AclOperation } from "@moldau/security";
import { type MayUseTopic, mayUseAnyTopic, topicDenied } from "./topic-authorization";
import { PartitionLimits } from "../tenants/partition-limits";
import { placeReplicas } from "./placement";

export interface ExtendedTopic extends ApiError {
  readonly name: string;
}

/** Adds partitions to topics. Partitions cannot be removed. Source: CreatePartitions 0–3, KIP-195. */
export function* createPartitionsInSteps(
  image: MetadataImage,
  request: CreatePartitionsRequest,
  random: Random,
  admit: AdmitPartitions,
  mayUse: MayUseTopic = mayUseAnyTopic,
  policies?: PolicyCheck,
): Steps<Decision<ExtendedTopic[]>> {
  const records: MetadataRecord[] = [];
  const mentions = new Map<string, number>();
  for (const { name } of request.topics) {
    yield;
    mentions.set(name, (mentions.get(name) ?? 0) + 1);
  }
  const limits = new PartitionLimits(image);
  const reply: ExtendedTopic[] = [];
  for (const topic of request.topics) {
    yield;
    const { name } = topic;
    const times = mentions.get(name) ?? 0;
    // The duplicates of this topic have one response, which is in the reply already.
    if (times === 0) continue;
    if (times > 1) {
      mentions.set(name, 0);
      reply.push({ name, ...apiError(KafkaError.INVALID_REQUEST, "Duplicate topic name.") });
      continue;
    }
    if (!mayUse(AclOperation.ALTER, name)) {
      reply.push({ name, errorCode: topicDenied.errorCode, errorMessage: null });
      continue;
    }
    const outcome = yield* addPartitions(image, topic, {
      random,
      admit,
      policies,
      recordsMax: RECORDS_PER_REQUEST_MAX - records.length,
    });
    const error = Array.isArray(outcome) ? limits.exceeded(name, outcome.length) : outcome;
    if (error !== undefined) reply.push({ name, ...error });
    else if (Array.isArray(outcome)) {
      limits.count(name, outcome.length);
      for (const each of outcome) records.push(each);
      reply.push({ name, ...noError });
    }
  }
  return { records: request.validateOnly ? [] : records, reply };
}

export function createPartitions(...request: Parameters<typeof createPartitionsInSteps>): Decision<ExtendedTopic[]> {
  return atOnce(createPartitionsInSteps(...request));
}

function* addPartitions(
  image: MetadataImage,
  request: CreatePartitionsRequestCreatePartitionsTopic,
  {
    random,
    admit,
    policies,
    recordsMax,
  }: { random: Random; admit: AdmitPartitions; policies: PolicyCheck | undefined; recordsMax: number },
): Steps<MetadataRecord[] | ApiError> {
  const { name, count, assignments } = request;
  const topic = image.topicsByName.get(name);
  if (topic === undefined) {
    return apiError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic-partition.");
  }
  const mirrorError = mirroredTopicError(image, topic.id);
  if (mirrorError !== undefined) return mirrorError;
  const existing = topic.partitions.length;
  if (count === existing) {
    return apiError(KafkaError.INVALID_PARTITIONS, `Topic already has ${existing} partition(s).`);
  }
  if (count < existing) {
    const message = `The topic ${name} currently has ${existing} partition(s); ${count} would not be an increase.`;
    return apiError(KafkaError.INVALID_PARTITIONS, message);
  }
  const additional = count - existing;
  if (additional > recordsMax) {
    const message = `Excessively large number of partitions per request: ${additional} more, at most ${RECORDS_PER_REQUEST_MAX}.`;
    return apiError(KafkaError.POLICY_VIOLATION, message);
  }
  const violation = policyViolation(policies?.ofChange(topic, { partitions: count }));
  if (violation !== undefined) return violation;
  const first = topic.partitions[0];
  // During a reassignment, the replicas to be removed do not count. Kafka counts them, and so places too many replicas.
  const replicationFactor = first === undefined ? 1 : first.replicas.length - first.removing.length;
  let placed: readonly (readonly NodeId[])[];
  if (assignments !== null) {
    if (assignments.length !== additional) {
      return apiError(
        KafkaError.INVALID_REPLICA_ASSIGNMENT,
        `Attempted to add ${additional} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
      );
    }
    for (const { brokerIds } of assignments) {
      yield;
      const error = checkAssignment(image, brokerIds, replicationFactor);
      if (error !== undefined) return error;
    }
    placed = assignments.map((each) => each.brokerIds);
  } else {
    const placement = yield* placeReplicas(image, { partitions: additional, replicationFactor }, random);
    if ("error" in placement) return placement.error;
    placed = placement.assignments;
  }
  if (!admit(additional)) return quotaExceeded;
  const records: MetadataRecord[] = [];
  for (const [index, replicas] of placed.entries()) {
    yield;
    const isr = replicas.filter((each) => isActiveBroker(image, each));
    if (isr.length === 0) {
      return apiError(
        KafkaError.INVALID_REPLICA_ASSIGNMENT,
        `All brokers of partition ${existing + index} are fenced or in controlled shutdown.`,
      );
    }
    records.push(newPartition(image, topic.id, existing + index, replicas, isr));
  }
  return records;
}
