import { atOnce, KafkaError, type NodeId, type Steps } from "@moldau/base";
import {
  LeaderRecoveryState,
  type MetadataImage,
  type MetadataRecord,
  ownMoveRecord,
  ownMovesOf,
  type PartitionImage,
  partitionKey,
  stopGrowing,
  type TopicImage,
} from "@moldau/metadata";
import type { PolicyCheck } from "@moldau/policies";
import type { AlterPartitionReassignmentsRequest, ListPartitionReassignmentsRequest } from "@moldau/protocol";
import { checkAssignment } from "./assignments";
import { type ApiError, apiError, type Decision, noError, policyViolation, RECORDS_PER_REQUEST_MAX } from "../decision";
import { electionByConfig, onlyDirectory, unchangedPartition } from "../replicas/leadership";
import { changePartition, isReassigning, type PartitionChange } from "../replicas/partition-change";
import { type ControlSettings, uncleanElectionEnabled } from "../configuration/settings";

type ReassignmentSettings = Pick<ControlSettings, "topicDefaults">;

export interface ReassignedPartition extends ApiError {
  readonly partitionIndex: number;
}

export interface Reassignments extends ApiError {
  readonly responses: readonly { name: string; partitions: readonly ReassignedPartition[] }[];
}

/**
 * Starts, replaces and cancels reassignments. Each partition is handled separately. A reassignment is:
 * - started: the requested replicas come first in `replicas`, then those to remove. `adding` and `removing` list the differences;
 * - completed by any change that brings all replicas that stay into the ISR, such as an ISR change or an election: the replicas in
 *   `removing` leave, and if one of them led, another replica is elected. If no data has to be copied (fewer replicas, or another
 *   order), the record that starts the reassignment also completes it;
 * - replaced: like started, from the current state. Replicas that an earlier reassignment was adding stay in `adding`, so that a
 *   cancellation restores the replicas before both. Kafka forgets them, and a cancellation then keeps such a replica forever;
 * - cancelled (null): the replicas in `adding` leave. If the ISR has no others, a replica that is not in sync has to lead, so the
 * topic must allow unclean elections, and the partition is marked as recovering.
 * Source: AlterPartitionReassignments 0–1, KIP-455, KIP-860; Kafka's ReplicationControlManager.
 */
export function* alterPartitionReassignmentsInSteps(
  image: MetadataImage,
  settings: ReassignmentSettings,
  request: AlterPartitionReassignmentsRequest,
  policies?: PolicyCheck,
): Steps<Decision<Reassignments>> {
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const resized = new Set<string>();
  const responses: { name: string; partitions: ReassignedPartition[] }[] = [];
  for (const topic of request.topics) {
    const partitions: ReassignedPartition[] = [];
    for (const partition of topic.partitions) {
      // Each `yield` ends a step, after which the controller may let other work run.
      yield;
      partitions.push(answerTo(topic.name, partition));
    }
    responses.push({ name: topic.name, partitions });
  }
  return { records, reply: { ...noError, responses } };

  function answerTo(
    name: string,
    { partitionIndex, replicas }: { partitionIndex: number; replicas: readonly NodeId[] | null },
  ): ReassignedPartition {
    const answer = (error: ApiError) => ({ partitionIndex, ...error });
    const key = `${partitionIndex}:${name}`;
    if (seen.has(key)) return answer(apiError(KafkaError.INVALID_REQUEST, "Duplicate partition."));
    seen.add(key);
    const topic = image.topicsByName.get(name);
    if (topic === undefined) {
      return answer(apiError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find a topic named ${name}.`));
    }
    const partition = topic.partitions[partitionIndex];
    if (partition === undefined) {
      const message = `Unable to find partition ${name}:${partitionIndex}.`;
      return answer(apiError(KafkaError.UNKNOWN_TOPIC_OR_PARTITION, message));
    }
    if (records.length >= RECORDS_PER_REQUEST_MAX) {
      const message = `Excessively large number of partitions per request: at most ${RECORDS_PER_REQUEST_MAX}.`;
      return answer(apiError(KafkaError.POLICY_VIOLATION, message));
    }
    const requested =
      replicas === null
        ? cancelled(image, settings, topic, partition)
        : reassigned(image, partition, replicas, request.allowReplicationFactorChange);
    if ("errorCode" in requested) return answer(requested);
    const factor = partition.replicas.length - partition.removing.length;
    if (replicas !== null && replicas.length !== factor) {
      const violation = policyViolation(policies?.ofChange(topic, { replicationFactors: [replicas.length] }, [factor]));
      if (violation !== undefined) return answer(violation);
      if (!resized.has(name)) records.push(...stopGrowing(image, topic.id));
      resized.add(name);
    }
    const change = reassignmentRecord(image, settings, topic, { partition, ...requested });
    if (change !== undefined) records.push(change);
    // From now on, the move is the operator's: the balancer neither throttles nor cancels it.
    const moveKey = partitionKey({ topicId: topic.id, partition: partitionIndex });
    if (ownMovesOf(image).has(moveKey)) records.push(ownMoveRecord(moveKey, null));
    return answer(noError);
  }
}

export function alterPartitionReassignments(
  ...request: Parameters<typeof alterPartitionReassignmentsInSteps>
): Decision<Reassignments> {
  return atOnce(alterPartitionReassignmentsInSteps(...request));
}

type RequestedChange = Partial<PartitionChange>;

/** The record for a change of a partition's replicas; undefined if nothing changes. */
export function reassignmentRecord(
  image: MetadataImage,
  settings: ReassignmentSettings,
  topic: TopicImage,
  requested: RequestedChange & Pick<PartitionChange, "partition">,
): MetadataRecord | undefined {
  return changePartition({
    ...unchangedPartition(image, settings, topic, requested.partition),
    directoryOf: (nodeId) => onlyDirectory(image, nodeId),
    ...requested,
  });
}

function reassigned(
  image: MetadataImage,
  partition: PartitionImage,
  targets: readonly NodeId[],
  allowReplicationFactorChange: boolean,
): RequestedChange | ApiError {
  const invalid = checkAssignment(image, targets, undefined, partition.replicas);
  if (invalid !== undefined) return invalid;
  const { replicas, removing } = partition;
  // During a reassignment, this is the replication factor after it.
  const factor = replicas.length - removing.length;
  if (!allowReplicationFactorChange && targets.length !== factor) {
    const message = `The replication factor is changed from ${factor} to ${targets.length}`;
    return apiError(KafkaError.INVALID_REPLICATION_FACTOR, message);
  }
  return reassignmentTo(partition, targets);
}

/** The change that starts or replaces a reassignment. */
export function reassignmentTo({ replicas, adding }: PartitionImage, targets: readonly NodeId[]): RequestedChange {
  const targetRemoving = replicas.filter((each) => !targets.includes(each)).sort(byId);
  const added = targets.filter((each) => !replicas.includes(each));
  return {
    targetReplicas: [...targets, ...targetRemoving],
    targetRemoving,
    targetAdding: [...adding, ...added].sort(byId),
  };
}

function byId(a: NodeId, b: NodeId): number {
  return a - b;
}

/** The change that removes the replicas that a reassignment has added. */
export function cancellationOf(
  partition: PartitionImage,
): RequestedChange & { targetReplicas: NodeId[]; targetIsr: NodeId[] } {
  const stays = (nodeId: NodeId) => !partition.adding.includes(nodeId);
  const targetReplicas = partition.replicas.filter(stays);
  const targetIsr = partition.isr.filter(stays);
  return { targetReplicas, targetIsr, targetAdding: [], targetRemoving: [] };
}

/** Returns the change that cancels a reassignment, or an error if that could lose records and the topic forbids unclean elections. */
function cancelled(
  image: MetadataImage,
  settings: ReassignmentSettings,
  topic: TopicImage,
  partition: PartitionImage,
): RequestedChange | ApiError {
  if (!isReassigning(partition)) {
    return apiError(KafkaError.NO_REASSIGNMENT_IN_PROGRESS, "No partition reassignment is in progress.");
  }
  const requested = { election: electionByConfig(image, settings, topic.name), ...cancellationOf(partition) };
  const { targetReplicas, targetIsr } = requested;
  const [first] = targetReplicas;
  // The cancellation is safe if a replica that stays is in sync. If no replica stays, there is none to elect.
  if (targetIsr.length > 0 || first === undefined) return requested;
  // With an empty ISR, it is also safe if no replica leaves, or if one that stays is an eligible leader replica (ELR), which has
  // all committed records. Otherwise, an adding replica may be the only complete one.
  const losesNoRecords = partition.adding.length === 0 || partition.elr.some((id) => targetReplicas.includes(id));
  if (partition.isr.length === 0 && losesNoRecords) return requested;
  if (!uncleanElectionEnabled(image, settings, topic.name)) {
    const message = `Unable to revert partition assignment for ${topic.name}:${partition.partition} because it would require an unclean leader election.`;
    return apiError(KafkaError.INVALID_REPLICA_ASSIGNMENT, message);
  }
  // The topic accepts the loss. Without an ISR, there is no leader to replace, and an ordinary unclean election chooses one.
  if (partition.isr.length === 0) return requested;
  // Only adding replicas are in sync, so the first replica that stays takes over without their latest records.
  return { ...requested, targetIsr: [first], targetRecoveryState: LeaderRecoveryState.RECOVERING };
}

export interface OngoingTopic {
  readonly name: string;
  readonly partitions: readonly {
    partitionIndex: number;
    replicas: readonly NodeId[];
    addingReplicas: readonly NodeId[];
    removingReplicas: readonly NodeId[];
  }[];
}

/** The current reassignments of the requested partitions, or of all partitions (null). Source: ListPartitionReassignments 0, KIP-455. */
export function* listPartitionReassignmentsInSteps(
  image: MetadataImage,
  request: Pick<ListPartitionReassignmentsRequest, "topics">,
): Steps<OngoingTopic[]> {
  const reply: OngoingTopic[] = [];
  const add = function* (topic: TopicImage | undefined, indexes: Iterable<number>): Steps<void> {
    yield;
    if (topic === undefined) return;
    const partitions = [...new Set(indexes)].flatMap((partitionIndex) => {
      const partition = topic.partitions[partitionIndex];
      if (partition === undefined || !isReassigning(partition)) return [];
      const { replicas, adding: addingReplicas, removing: removingReplicas } = partition;
      return [{ partitionIndex, replicas, addingReplicas, removingReplicas }];
    });
    if (partitions.length > 0) reply.push({ name: topic.name, partitions });
  };
  if (request.topics === null) {
    for (const topic of image.topicsById.values()) yield* add(topic, topic.partitions.keys());
  } else {
    for (const { name, partitionIndexes } of request.topics) yield* add(image.topicsByName.get(name), partitionIndexes);
  }
  return reply;
}

export function listPartitionReassignments(
  ...request: Parameters<typeof listPartitionReassignmentsInSteps>
): OngoingTopic[] {
  return atOnce(listPartitionReassignmentsInSteps(...request));
}
