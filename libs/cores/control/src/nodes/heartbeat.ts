import { atOnce, KafkaError, type KafkaErrorCode, type NodeId, type Steps, type Uuid } from "@moldau/base";
import {
  applyRecords,
  demotionRecords,
  type Demotions,
  type MetadataImage,
  type MetadataRecord,
  newAbsenceRecord,
  type NodeRegistration,
  record,
} from "@moldau/metadata";
import { directoriesOffline } from "../replicas/assign-directories";
import type { Decision } from "../decision";
import { handOverDemotedInSteps } from "../replicas/demote";
import { partitionChangesAfterInSteps, type Silences } from "../replicas/leadership";
import { checkNodeEpoch } from "./registration";
import type { NodeSessions } from "./sessions";
import type { ControlSettings } from "../configuration/settings";

export interface HeartbeatRequest {
  readonly nodeId: NodeId;
  readonly nodeEpoch: number;
  /** Offset of the last record that the node has applied. */
  readonly metadataOffset: number;
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
  readonly offlineLogDirs: readonly Uuid[];
  readonly demotions?: Demotions | undefined;
}

export interface HeartbeatOutcome {
  readonly errorCode: KafkaErrorCode;
  readonly isFenced: boolean;
  readonly isCaughtUp: boolean;
  readonly shouldShutDown: boolean;
}

/** The values of a flag in a BrokerRegistrationChangeRecord. */
const Flag = { CLEAR: -1, UNCHANGED: 0, SET: 1 } as const;

type HeartbeatSettings = Pick<ControlSettings, "topicDefaults">;

/**
 * Handles a heartbeat, which can change the node's state:
 * - fenced -> unfenced: if the node does not ask to be fenced, and has applied its own registration;
 * - unfenced -> fenced: if the node asks for it;
 * - any -> shutting down: if the node asks for it. The entry that fences the node also moves its leaders and shards to other nodes.
 *   When that entry is committed, the node may stop: `shouldShutDown`. Kafka also waits until all other brokers have applied it.
 *   Here that is not necessary: gateways route by the same image, and a late request is answered with the new leader (KIP-951).
 * A node whose session has expired is fenced by `fenceNode`.
 */
export function* heartbeatInSteps(
  image: MetadataImage,
  settings: HeartbeatSettings,
  sessions: NodeSessions,
  request: HeartbeatRequest,
  nowMs: number,
): Steps<Decision<HeartbeatOutcome>> {
  const { nodeId, nodeEpoch } = request;
  const errorCode = checkNodeEpoch(image, nodeId, nodeEpoch);
  const node = image.brokers.get(nodeId);
  if (errorCode !== KafkaError.NONE || node === undefined) {
    return { records: [], reply: { errorCode, isFenced: true, isCaughtUp: false, shouldShutDown: false } };
  }
  sessions.touch(nodeId, nodeEpoch, nowMs);
  // A node's epoch is the offset of its registration record.
  const isCaughtUp = request.metadataOffset >= nodeEpoch;
  const answer = (records: MetadataRecord[], isFenced: boolean): Decision<HeartbeatOutcome> => ({
    records,
    reply: { errorCode: KafkaError.NONE, isFenced, isCaughtUp, shouldShutDown: request.wantShutDown },
  });
  if (request.wantShutDown) return answer(yield* shutDown(image, settings, node), true);
  const directories = directoriesOffline(image, settings, node, request.offlineLogDirs);
  // A node whose log directories have all failed cannot serve anything. It can return with a new registration.
  const wantFence = request.wantFence || directories?.online.length === 0;
  if (wantFence) return answer(yield* fenceNodeInSteps(image, settings, nodeId), true);
  const records = [...(directories?.records ?? []), ...demotionRecords(image, nodeId, request.demotions)];
  if (!node.fenced) {
    // A demoted broker stays active, but hands the partitions that it leads over to other replicas.
    const after = records.length === 0 ? image : applyRecords(image, records, image).image;
    return answer([...records, ...(yield* handOverDemotedInSteps(after, settings, nodeId))], false);
  }
  if (!isCaughtUp || node.inControlledShutdown) return answer(records, true);
  return answer([...records, ...(yield* unfenceNodeInSteps(image, settings, nodeId, sessions))], false);
}

export function heartbeat(...request: Parameters<typeof heartbeatInSteps>): Decision<HeartbeatOutcome> {
  return atOnce(heartbeatInSteps(...request));
}

/** A quick estimate of whether a heartbeat changes the node's state. */
export function mayChangeNode(image: MetadataImage, request: HeartbeatRequest): boolean {
  const node = image.brokers.get(request.nodeId);
  if (node?.epoch !== request.nodeEpoch) return false;
  if (request.wantShutDown) return !node.inControlledShutdown;
  return node.fenced ? !request.wantFence && request.metadataOffset >= node.epoch : request.wantFence;
}

/** Fences a node and moves its leaders to other nodes. No records if it is already fenced, or not registered. */
export function* fenceNodeInSteps(
  image: MetadataImage,
  settings: HeartbeatSettings,
  nodeId: NodeId,
  silences?: Silences,
): Steps<MetadataRecord[]> {
  const node = image.brokers.get(nodeId);
  if (node === undefined || node.fenced) return [];
  return [
    ...(yield* partitionChangesAfterInSteps(image, settings, { kind: "inactive", nodeId }, silences)),
    record("BrokerRegistrationChangeRecord", { brokerId: nodeId, brokerEpoch: node.epoch, fenced: Flag.SET }),
    ...absenceRecords(image, node),
  ];
}

/** Unfences a node. Partitions without a leader get one if this node may lead them. */
export function* unfenceNodeInSteps(
  image: MetadataImage,
  settings: HeartbeatSettings,
  nodeId: NodeId,
  silences?: Silences,
): Steps<MetadataRecord[]> {
  const node = image.brokers.get(nodeId);
  if (node === undefined || !node.fenced) return [];
  const unfence = record("BrokerRegistrationChangeRecord", {
    brokerId: nodeId,
    brokerEpoch: node.epoch,
    fenced: Flag.CLEAR,
  });
  if (!node.roles.includes("broker")) return [unfence];
  return [unfence, ...(yield* partitionChangesAfterInSteps(image, settings, { kind: "active", nodeId }, silences))];
}

export function fenceNode(...node: Parameters<typeof fenceNodeInSteps>): MetadataRecord[] {
  return atOnce(fenceNodeInSteps(...node));
}

export function unfenceNode(...node: Parameters<typeof unfenceNodeInSteps>): MetadataRecord[] {
  return atOnce(unfenceNodeInSteps(...node));
}

function* shutDown(image: MetadataImage, settings: HeartbeatSettings, node: NodeRegistration): Steps<MetadataRecord[]> {
  const { nodeId } = node;
  if (node.fenced && node.inControlledShutdown) return [];
  return [
    ...(yield* partitionChangesAfterInSteps(image, settings, { kind: "inactive", nodeId })),
    record("BrokerRegistrationChangeRecord", {
      brokerId: nodeId,
      brokerEpoch: node.epoch,
      fenced: node.fenced ? Flag.UNCHANGED : Flag.SET,
      inControlledShutdown: node.inControlledShutdown ? Flag.UNCHANGED : Flag.SET,
    }),
    ...absenceRecords(image, node),
  ];
}

/** Counts the fencing of an active broker. The count tells one period of its absence from the next. */
function absenceRecords(image: MetadataImage, { nodeId, fenced, roles }: NodeRegistration): MetadataRecord[] {
  return fenced || !roles.includes("broker") ? [] : [newAbsenceRecord(image, nodeId)];
}
