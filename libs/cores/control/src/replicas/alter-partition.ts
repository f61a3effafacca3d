import { atOnce, KafkaError, type KafkaErrorCode, type NodeId, type Steps, type Uuid } from "@moldau/base";
import {
  hasOnlineDirectory,
  isActive,
  LeaderRecoveryState,
  type MetadataImage,
  type MetadataRecord,
  partitionAfter,
  type PartitionImage,
  storeReplicaDoubt,
} from "@moldau/metadata";
import type { Decision } from "../decision";
import { electionByConfig, unchangedPartition } from "./leadership";
import { changePartition } from "./partition-change";
import type { ControlSettings } from "../configuration/settings";

/** A change of the ISR that a leader requests. */
export interface IsrChangeRequest {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** `brokerEpoch` -1: the leader does not know it, so it is not checked (KIP-903). */
  readonly newIsr: readonly { readonly brokerId: NodeId; readonly brokerEpoch: number }[];
  readonly leaderRecoveryState: number;
}

export interface IsrChangeOutcome {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly errorCode: KafkaErrorCode;
  readonly leaderId: NodeId;
  readonly leaderEpoch: number;
  readonly isr: readonly NodeId[];
  readonly leaderRecoveryState: number;
  readonly partitionEpoch: number;
}

export interface AlterPartitionOutcome {
  readonly errorCode: KafkaErrorCode;
  readonly partitions: readonly IsrChangeOutcome[];
}

/**
 * Changes ISRs as their leaders request. While a leader is alive, this is the only way to change its ISR (KIP-497). Refused are
 * requests with an old leader epoch or partition epoch, those of an earlier incarnation of the broker, and members that are
 * fenced or shutting down (KIP-841), have registered again meanwhile, or are in a failed log directory. The reply has the new
 * state of each partition, or NEW_LEADER_ELECTED if the change completed a reassignment that elected another leader.
 * Source: AlterPartition 3, KIP-497, KIP-704, KIP-841, KIP-903.
 */
export function* alterPartitionInSteps(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  request: { brokerId: NodeId; brokerEpoch: number; partitions: readonly IsrChangeRequest[] },
): Steps<Decision<AlterPartitionOutcome>> {
  const { brokerId, brokerEpoch } = request;
  if (image.brokers.get(brokerId)?.epoch !== brokerEpoch) {
    return { records: [], reply: { errorCode: KafkaError.STALE_BROKER_EPOCH, partitions: [] } };
  }
  const records: MetadataRecord[] = [];
  /** New states by former state, for requests that contain a partition twice. */
  const changed = new Map<PartitionImage, PartitionImage>();
  const altered = (change: IsrChangeRequest): IsrChangeOutcome => {
    const { topicId, partition: id } = change;
    const refuse = (errorCode: KafkaErrorCode) => refused(change, errorCode);
    const topic = image.topicsById.get(topicId);
    if (topic === undefined) return refuse(KafkaError.UNKNOWN_TOPIC_ID);
    const former = topic.partitions[id];
    if (former === undefined) return refuse(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    const partition = changed.get(former) ?? former;
    const errorCode = problemOf(image, brokerId, partition, change);
    if (errorCode !== KafkaError.NONE) return refuse(errorCode);
    const next = changePartition({
      ...unchangedPartition(image, settings, topic, partition),
      election: electionByConfig(image, settings, topic.name),
      targetIsr: change.newIsr.map((each) => each.brokerId),
      targetRecoveryState: change.leaderRecoveryState,
    });
    if (next !== undefined) records.push(next);
    const updated = next === undefined ? partition : partitionAfter(partition, next.value);
    changed.set(former, updated);
    for (const nodeId of updated.isr) records.push(...storeReplicaDoubt(image, change, nodeId, {}));
    // The change was made, but it elected a successor for a removed or demoted leader. The error makes that broker read the new state.
    if (updated.leader !== brokerId) return refuse(KafkaError.NEW_LEADER_ELECTED);
    return outcome(topicId, updated);
  };
  const partitions: IsrChangeOutcome[] = [];
  for (const change of request.partitions) {
    yield;
    partitions.push(altered(change));
  }
  return { records, reply: { errorCode: KafkaError.NONE, partitions } };
}

export function alterPartition(...request: Parameters<typeof alterPartitionInSteps>): Decision<AlterPartitionOutcome> {
  return atOnce(alterPartitionInSteps(...request));
}

function problemOf(
  image: MetadataImage,
  brokerId: NodeId,
  partition: PartitionImage,
  change: IsrChangeRequest,
): KafkaErrorCode {
  // The leader knows a newer state than this controller, so it must ask another controller.
  if (change.leaderEpoch > partition.leaderEpoch) return KafkaError.NOT_CONTROLLER;
  if (change.partitionEpoch > partition.partitionEpoch) return KafkaError.NOT_CONTROLLER;
  if (change.leaderEpoch < partition.leaderEpoch) return KafkaError.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return KafkaError.INVALID_REQUEST;
  if (change.partitionEpoch < partition.partitionEpoch) return KafkaError.INVALID_UPDATE_VERSION;
  const isr = change.newIsr.map((each) => each.brokerId);
  const sound = new Set(isr).size === isr.length && isr.every((each) => partition.replicas.includes(each));
  if (!sound || !isr.includes(partition.leader)) return KafkaError.INVALID_REQUEST;
  const recovering = change.leaderRecoveryState === LeaderRecoveryState.RECOVERING;
  if (recovering && isr.length > 1) return KafkaError.INVALID_REQUEST;
  if (recovering && partition.leaderRecoveryState === LeaderRecoveryState.RECOVERED) return KafkaError.INVALID_REQUEST;
  for (const member of change.newIsr) {
    const node = image.brokers.get(member.brokerId);
    if (node === undefined || !isActive(node)) return KafkaError.INELIGIBLE_REPLICA;
    // The leader may not know yet that this replica's disk has failed (KIP-858).
    if (!hasOnlineDirectory(image, partition, member.brokerId)) return KafkaError.INELIGIBLE_REPLICA;
    if (member.brokerEpoch !== -1 && member.brokerEpoch !== node.epoch) return KafkaError.INELIGIBLE_REPLICA;
  }
  return KafkaError.NONE;
}

function outcome(topicId: Uuid, partition: PartitionImage): IsrChangeOutcome {
  return {
    topicId,
    partition: partition.partition,
    errorCode: KafkaError.NONE,
    leaderId: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    isr: partition.isr,
    leaderRecoveryState: partition.leaderRecoveryState,
    partitionEpoch: partition.partitionEpoch,
  };
}

function refused(change: IsrChangeRequest, errorCode: KafkaErrorCode): IsrChangeOutcome {
  const { topicId, partition } = change;
  return {
    topicId,
    partition,
    errorCode,
    leaderId: -1,
    leaderEpoch: -1,
    isr: [],
    leaderRecoveryState: 0,
    partitionEpoch: -1,
  };
}
