import { KafkaError } from "@moldau/base";
import type { StreamsGroupHeartbeatRequest } from "@moldau/protocol";
import type { CallId } from "@moldau/shards";
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from "../consumer/consumer-member";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import { findGroup } from "../group-types";
import type { Step } from "../step";
import { sessionKey } from "../timer-key";
import {
  checkBody,
  checkEpoch,
  checkJoin,
  checkOwnedTasks,
  findMember,
  invalidRequest,
  type Rejection,
} from "./check-heartbeat";
import { endpointInformationOf } from "./endpoints";
import { recordMetadata, recordTaskOffsets } from "./member-report";
import { awaitRevocation, removeMember, replaceStaticMember, suspendStaticMember } from "./membership";
import { reconcile } from "./reconcile";
import { shortenText, type Status, StatusCode } from "./status";
import type { StreamsCalls, StreamsHeartbeatReply } from "./streams-calls";
import type { StreamsGroup } from "./streams-group";
import type { StreamsMember } from "./streams-member";
import { type StreamsSettings, streamsSettingsOf } from "./streams-settings";
import { refreshEpoch, reportIfStable, updateTargetAssignment } from "./target-assignment";
import { NO_TASKS, sameTasks, taskListsOf, type Tasks, tasksOf } from "./tasks";
import { copyTopology, sameTopology } from "./topology";

type Ask = StreamsCalls["streamsHeartbeat"]["ask"];
type Body = StreamsGroupHeartbeatRequest;
type Decided = StreamsHeartbeatReply | Rejection;

/** Clients of version 0 fail on a status that they do not know (KAFKA-20744). */
const CLIENT_TAGS_STATUS_VERSION = 1;
/**
 * Responses must carry these two values. They matter for warm-up tasks, which neither Moldau nor Kafka 4.4 assigns, so they are
 * fixed.
 */
const TASK_OFFSET_INTERVAL_MS = 60_000;
const ACCEPTABLE_RECOVERY_LAG = 10_000;

/**
 * StreamsGroupHeartbeat, versions 0–1 (KIP-1071): a member joins with its topology (epoch 0), reports its tasks, gets
 * its assignment, leaves (epoch -1), or leaves temporarily as a static member (epoch -2). The request is checked
 * completely before anything is recorded. Source: GroupMetadataManager.streamsGroupHeartbeat.
 */
export function streamsHeartbeat(state: GroupState, call: CallId, ask: Ask, step: Step): void {
  const reply: StreamsHeartbeatReply = { status: [], ...decide(state, ask, step) };
  const { errorMessage, status } = reply;
  step.answer("streamsHeartbeat", call, {
    ...reply,
    ...(errorMessage ? { errorMessage: shortenText(errorMessage) } : {}),
    status: status.map(({ statusCode, statusDetail }) => ({ statusCode, statusDetail: shortenText(statusDetail) })),
  });
}

function decide(state: GroupState, ask: Ask, step: Step): Decided {
  const { body } = ask;
  const invalid = checkBody(body);
  if (invalid !== undefined) return invalid;
  if (body.memberEpoch === JOIN_EPOCH) return join(state, ask, step);
  const group = state.streamsGroups.get(body.groupId);
  if (group === undefined) return notAStreamsGroup(state, body.groupId);
  const member = findMember(group, body);
  if ("errorCode" in member) return member;
  if (body.memberEpoch < 0) return leave(state, group, { member, body }, step);
  const { activeTasks, standbyTasks, warmupTasks } = body;
  const owned = activeTasks && standbyTasks && warmupTasks && tasksOf({ activeTasks, standbyTasks, warmupTasks });
  return (
    checkEpoch(member, body.memberEpoch, owned) ??
    checkOwnedTasks(owned ?? NO_TASKS, member.current, group.configured(state.cluster)) ??
    applyHeartbeat(state, group, { ...ask, owned }, step)
  );
}

/**
 * Adds a member. In a group with members, its topology must match theirs or be older. The first member sets the group's
 * topology, and starts the initial rebalance delay.
 */
function join(state: GroupState, ask: Ask, step: Step): Decided {
  const { groupId, memberId, instanceId } = ask.body;
  const topology = copyTopology(ask.body.topology!);
  let group = state.streamsGroups.get(groupId);
  if (group !== undefined && group.members.size > 0) {
    const rejection = checkJoin(group, ask.body, state.config.groupStreamsMaxSize);
    if (rejection !== undefined) return rejection;
    if (topology.epoch >= group.topology.epoch && !sameTopology(topology, group.topology)) {
      return invalidRequest("The topology differs from that of the group's members. Stop them before you change it.");
    }
    const old = instanceId === null ? undefined : group.staticMember(instanceId);
    if (old !== undefined && old.memberId !== memberId) replaceStaticMember(state, group, { old, memberId }, step);
    return applyHeartbeat(state, group, { ...ask, owned: NO_TASKS }, step);
  }

  if (group === undefined) {
    const other = findGroup(state, groupId);
    // An application that has used the classic protocol keeps its offsets.
    if (other !== undefined && !(other.type.name === "classic" && other.type.isEmpty(other.group))) {
      return notAStreamsGroup(state, groupId);
    }
    for (const record of other?.type.tombstonesOf(other.group) ?? []) recordAndApply(state, step, record);
  }
  // Kafka rejects a new topology even in an empty group, which then has to be deleted together with its offsets.
  if (group === undefined || !sameTopology(topology, group.topology)) {
    recordAndApply(state, step, { kind: "streams topology", groupId, value: topology });
  }
  group = state.streamsGroups.get(groupId)!;
  const delayedUntilMs = step.nowMs + streamsSettingsOf(state, groupId).initialRebalanceDelayMs;
  group.soft.value = { ...group.soft.value, delayedUntilMs };
  return applyHeartbeat(state, group, { ...ask, owned: NO_TASKS }, step);
}

function leave(
  state: GroupState,
  group: StreamsGroup,
  { member, body }: { member: StreamsMember; body: Body },
  step: Step,
): Decided {
  const { groupId, memberId, memberEpoch } = body;
  noteShutdownRequest(group, body);
  if (memberEpoch === STATIC_LEAVE_EPOCH) suspendStaticMember(state, groupId, member, step);
  else removeMember(state, group, { memberId, reason: "left" }, step);
  return { errorCode: KafkaError.NONE, memberId, memberEpoch, status: [] };
}

/** Updates the member, then the group's epoch, then the target assignment, and then the member's assignment. */
function applyHeartbeat(
  state: GroupState,
  group: StreamsGroup,
  { body, caller, owned }: Ask & { owned: Tasks | null },
  step: Step,
): StreamsHeartbeatReply {
  const { groupId, memberId } = body;
  const settings = streamsSettingsOf(state, groupId);
  const memberChange = recordMetadata(state, group, { body, caller }, step);
  recordTaskOffsets(group, body, group.configured(state.cluster));
  noteShutdownRequest(group, body);
  refreshEpoch(state, group, { memberChange, settings }, step);
  const isDelayed = step.nowMs < group.soft.value.delayedUntilMs;
  if (!isDelayed && group.groupEpoch.epoch > group.targetEpoch) updateTargetAssignment(state, group, settings, step);

  const before = group.members.get(memberId)!;
  const current = reconcile(group, before, owned);
  if (current !== before.current) {
    recordAndApply(state, step, { kind: "streams current", groupId, memberId, value: current });
    awaitRevocation(groupId, { ...before, current }, step);
    reportIfStable(group, step);
  }
  step.scheduleIn(sessionKey(groupId, memberId), settings.sessionTimeoutMs);

  // A member that reports other tasks than it should have may have lost the response that carried them.
  const reportsOtherTasks = owned !== null && !sameTasks(owned, current.assigned);
  const sendsTasks =
    body.memberEpoch === JOIN_EPOCH || !sameTasks(before.current.assigned, current.assigned) || reportsOtherTasks;
  const { epoch: endpointInformationEpoch, endpoints } = endpointInformationOf(group, state.cluster);
  const { problem, missingTopics } = group.configured(state.cluster);
  return {
    errorCode: KafkaError.NONE,
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs: settings.heartbeatIntervalMs,
    taskOffsetIntervalMs: TASK_OFFSET_INTERVAL_MS,
    acceptableRecoveryLag: ACCEPTABLE_RECOVERY_LAG,
    status: [
      ...staleTopologyStatus(group, before),
      ...(isDelayed ? [ASSIGNMENT_DELAYED] : []),
      ...(problem === undefined ? [] : [problem]),
      ...shutdownStatus(group),
      ...(caller.apiVersion >= CLIENT_TAGS_STATUS_VERSION ? clientTagsStatus(before, settings) : []),
    ],
    ...(sendsTasks ? taskListsOf(current.assigned) : {}),
    endpointInformationEpoch,
    partitionsByUserEndpoint: endpointInformationEpoch === body.endpointInformationEpoch ? null : endpoints,
    // Topics are created with the member's ACLs, so they must be those of the topology that it has sent.
    missingTopics: before.metadata.topologyEpoch === group.topology.epoch ? missingTopics : [],
  };
}

function noteShutdownRequest({ soft }: StreamsGroup, { shutdownApplication, memberId }: Body): void {
  if (shutdownApplication && soft.value.shutdownRequestedBy === null) {
    soft.value = { ...soft.value, shutdownRequestedBy: memberId };
  }
}

const ASSIGNMENT_DELAYED: Status = {
  statusCode: StatusCode.ASSIGNMENT_DELAYED,
  statusDetail: "Assignment delayed due to the configured initial rebalance delay.",
};

function staleTopologyStatus({ topology }: StreamsGroup, { metadata: { topologyEpoch } }: StreamsMember): Status[] {
  if (topologyEpoch >= topology.epoch) return [];
  const statusDetail = `The member's topology epoch ${topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`;
  return [{ statusCode: StatusCode.STALE_TOPOLOGY, statusDetail }];
}

function shutdownStatus({ soft }: StreamsGroup): Status[] {
  const { shutdownRequestedBy: memberId } = soft.value;
  if (memberId === null) return [];
  const statusDetail = `Streams group member ${memberId} encountered a fatal error and requested a shutdown for the entire application.`;
  return [{ statusCode: StatusCode.SHUTDOWN_APPLICATION, statusDetail }];
}

function clientTagsStatus({ metadata }: StreamsMember, { rackAwareAssignmentTags }: StreamsSettings): Status[] {
  const missing = rackAwareAssignmentTags.filter((tag) => !metadata.clientTags.some(({ key }) => key === tag));
  if (missing.length === 0) return [];
  const statusDetail =
    `Missing required client tags for rack-aware standby assignment: [${missing.join(", ")}]. ` +
    "Configure them via 'client.tag.<tagKey>' in your Streams config.";
  return [{ statusCode: StatusCode.MISSING_CLIENT_TAGS, statusDetail }];
}

function notAStreamsGroup(state: GroupState, groupId: string): Rejection {
  const type = findGroup(state, groupId)?.type.name;
  return {
    errorCode: KafkaError.GROUP_ID_NOT_FOUND,
    errorMessage:
      type === undefined
        ? `Streams group ${groupId} not found.`
        : `Group ${groupId} is a ${type} group, not a streams group.`,
  };
}
