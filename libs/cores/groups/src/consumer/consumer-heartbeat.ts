import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, Draft } from "@moldau/protocol";
import type { CallId } from "@moldau/shards";
import type { GroupCalls } from "../group-calls";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { type Assignment, assignmentOf, isSubset, sameAssignment, topicPartitionsOf } from "./assignment";
import { type ConsumerGroup, memberOrNew } from "./consumer-group";
import {
  type ConsumerMember,
  JOIN_EPOCH,
  LEAVE_EPOCH,
  progressOf,
  sortedNames,
  STATIC_LEAVE_EPOCH,
} from "./consumer-member";
import { replaceStaticMember, applyMemberReport } from "./apply-member-report";
import { upgrade, upgradeOf } from "./migrate";
import { removeMembers } from "./remove-members";
import { awaitRevocation, keepConsumerSession } from "./timers";
import { recordAndApply } from "./record-and-apply";
import { outdatedSubscription } from "./outdated-subscription";

type Ask = GroupCalls["consumerHeartbeat"]["ask"];
type Reply = Draft<ConsumerGroupHeartbeatResponse>;
type Body = ConsumerGroupHeartbeatRequest;

/** An error and its message for the client. */
interface Refusal {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage: string;
}

/** Since this version, clients choose their member ids (KIP-1082). */
const CLIENT_MEMBER_ID_VERSION = 1;
/** Limit of an expression in an error message. */
const SHOWN_MAX = 200;

/**
 * ConsumerGroupHeartbeat, versions 0–1 (KIP-848): a member joins (epoch 0), reports its subscription and its partitions, gets its
 * assignment, leaves (epoch -1), or leaves temporarily as a static member (epoch -2).
 * v1 adds member ids chosen by clients (KIP-1082) and subscriptions by regular expression. The request is checked completely before
 * anything is recorded.
 * Source: GroupMetadataManager.consumerGroupHeartbeat.
 */
export function consumerHeartbeat(state: GroupState, call: CallId, ask: Ask, step: Step): void {
  step.answer("consumerHeartbeat", call, decide(state, ask, step));
}

function decide(state: GroupState, ask: Ask, step: Step): Reply | Refusal {
  const { body, caller } = ask;
  const invalid = checkBody(state, body, caller.apiVersion);
  if (invalid !== undefined) return invalid;
  const group = state.consumerGroups.get(body.groupId);
  if (body.memberEpoch === LEAVE_EPOCH || body.memberEpoch === STATIC_LEAVE_EPOCH)
    return leave(state, group, body, step);

  const memberId = body.memberId === "" ? ask.newMemberId : body.memberId;
  const owned = body.topicPartitions === null ? null : assignmentOf(body.topicPartitions);
  const entry = enter(state, group, body, memberId, owned);
  if ("errorCode" in entry) return entry;
  const rejected = body.subscribedTopicRegex === null ? checkStoredExpression(state, group, memberId) : undefined;
  if (rejected !== undefined) return rejected;
  const outdated =
    body.memberEpoch === JOIN_EPOCH
      ? undefined
      : outdatedSubscription(state.cluster, group?.members.get(memberId), ask);
  if (outdated !== undefined) return outdated;
  if (entry.makeGroup !== undefined) entry.makeGroup(step);
  if (entry.replaces !== undefined) replaceStaticMember(state, body.groupId, entry.replaces, memberId, step);
  return applyHeartbeat(state, ask, memberId, owned, step);
}

/** Checks the fields of the request, independent of the group. */
function checkBody(state: GroupState, body: Body, apiVersion: number): Refusal | undefined {
  const wrong = (errorMessage: string): Refusal => ({ errorCode: KafkaError.INVALID_REQUEST, errorMessage });
  const { memberEpoch } = body;
  if (body.groupId === "") return wrong("The group id must not be empty.");
  if (body.instanceId === "") return wrong("The instance id must not be empty.");
  if (body.rackId === "") return wrong("The rack id must not be empty.");
  if (body.memberId === "" && (apiVersion >= CLIENT_MEMBER_ID_VERSION || memberEpoch !== JOIN_EPOCH)) {
    return wrong("The member id must not be empty.");
  }
  if (memberEpoch < STATIC_LEAVE_EPOCH) return wrong(`The member epoch ${memberEpoch} is invalid.`);
  if (memberEpoch === STATIC_LEAVE_EPOCH && body.instanceId === null) {
    return wrong("Epoch -2 is for static members only; the instance id is missing.");
  }
  if (memberEpoch === JOIN_EPOCH) {
    if (body.rebalanceTimeoutMs === -1) return wrong("A member that joins must have a rebalance timeout.");
    if (body.topicPartitions === null || body.topicPartitions.length > 0) {
      return wrong("A member that joins must not have partitions.");
    }
    if (body.subscribedTopicNames === null && body.subscribedTopicRegex === null) {
      return wrong("A member that joins must subscribe by topic names or by a regular expression.");
    }
  }
  const { serverAssignor, subscribedTopicRegex: expression } = body;
  const { groupConsumerAssignors } = state.config;
  if (serverAssignor !== null && !groupConsumerAssignors.includes(serverAssignor)) {
    return {
      errorCode: KafkaError.UNSUPPORTED_ASSIGNOR,
      errorMessage: `Assignor ${serverAssignor} is not available. Available: ${groupConsumerAssignors.join(", ")}.`,
    };
  }
  return checkExpression(state, expression ?? "");
}

/**
 * Rejects an invalid regular expression. An expression passes while its result is unknown, so that a slow matcher does not
 * hold up heartbeats.
 */
function checkExpression(state: GroupState, expression: string): Refusal | undefined {
  const matched = expression === "" ? undefined : state.cluster.topicsMatching(expression);
  if (matched === undefined || "topics" in matched) return undefined;
  const shown = expression.length > SHOWN_MAX ? `${expression.slice(0, SHOWN_MAX)}…` : expression;
  return {
    errorCode: KafkaError.INVALID_REGULAR_EXPRESSION,
    errorMessage: `The regular expression ${shown} is rejected: ${matched.refused}.`,
  };
}

/**
 * Clients send their expression only once, so a rejection that was not known then belongs in a later response. An
 * expression with recorded topics was valid under earlier limits, and keeps them.
 */
function checkStoredExpression(
  state: GroupState,
  group: ConsumerGroup | undefined,
  memberId: string,
): Refusal | undefined {
  const expression = group?.members.get(memberId)?.subscribedTopicRegex ?? "";
  const recordedTopics = group?.expressions.get(expression)?.topics ?? [];
  return recordedTopics.length > 0 ? undefined : checkExpression(state, expression);
}

/** What must be done before an accepted member enters the group. An empty object means that nothing must be done. */
interface Entry {
  /** Creates the group by converting a classic group. */
  readonly makeGroup?: (step: Step) => void;
  /** The static member that it replaces. */
  readonly replaces?: ConsumerMember;
}

/**
 * Checks the member's id, instance id and epoch against the group, without changing anything. `owned` has the partitions that
 * the member reports, or is null if it reports none.
 */
function enter(
  state: GroupState,
  group: ConsumerGroup | undefined,
  body: Body,
  memberId: string,
  owned: Assignment | null,
): Entry | Refusal {
  const joins = body.memberEpoch === JOIN_EPOCH;
  if (group === undefined) return joins ? enterNew(state, body, memberId) : noGroup(body.groupId);
  const instanceOwner = body.instanceId === null ? undefined : group.staticMember(body.instanceId);
  const member = group.members.get(memberId);
  if (member === undefined && instanceOwner === undefined && group.members.size >= state.config.groupConsumerMaxSize) {
    return full(state);
  }
  if (body.instanceId !== null && instanceOwner?.memberId !== memberId) {
    if (!joins) return instanceOwner === undefined ? unknownInstance(body) : fencedInstance(body, instanceOwner);
    if (instanceOwner === undefined) return member === undefined ? {} : checkEpoch(member, body.memberEpoch, owned);
    if (instanceOwner.classic === null && instanceOwner.memberEpoch !== STATIC_LEAVE_EPOCH)
      return unreleased(body, instanceOwner);
    return { replaces: instanceOwner };
  }
  if (member !== undefined) return checkEpoch(member, body.memberEpoch, owned);
  return joins ? {} : unknownMember(memberId, body.groupId);
}

/** There is no group of the consumer protocol yet. If there is a classic one, it is replaced if it is empty, and otherwise converted. */
function enterNew(state: GroupState, body: Body, memberId: string): Entry | Refusal {
  if (state.shareGroups.has(body.groupId) || state.streamsGroups.has(body.groupId)) return noGroup(body.groupId);
  const classic = state.groups.get(body.groupId);
  if (classic === undefined) return {};
  if (classic.state === "Empty") return { makeGroup: (step) => upgrade(state, classic, [], step) };
  const members = upgradeOf(state, classic);
  if (members === undefined) return noGroup(body.groupId);
  const replaces = members.find((member) => member.instanceId !== null && member.instanceId === body.instanceId);
  if (replaces === undefined && members.length >= state.config.groupConsumerMaxSize) return full(state);
  const same = members.find((member) => member.memberId === memberId);
  if (same !== undefined) return fenced(same, body.memberEpoch);
  const makeGroup = (step: Step): void => upgrade(state, classic, members, step);
  return replaces === undefined ? { makeGroup } : { makeGroup, replaces };
}

/**
 * Accepts the member's current epoch, and a member that joins again: it was fenced, and has given up its partitions (KAFKA-19233). The
 * previous epoch is accepted if the member owns only partitions that are assigned to it: then the response with the current epoch was lost.
 */
function checkEpoch(member: ConsumerMember, epoch: number, owned: Assignment | null): Entry | Refusal {
  if (member.state === "Unknown" && (owned === null || owned.size > 0)) return fenced(member, epoch);
  if (epoch === member.memberEpoch || epoch === JOIN_EPOCH) return {};
  const lostAnswer =
    epoch < member.memberEpoch &&
    epoch === member.previousMemberEpoch &&
    owned !== null &&
    isSubset(owned, member.assigned);
  return lostAnswer ? {} : fenced(member, epoch);
}

/** Applies an accepted heartbeat and builds the response. A field that is null or -1 keeps the member's previous value. */
function applyHeartbeat(
  state: GroupState,
  { body, caller }: Ask,
  memberId: string,
  owned: Assignment | null,
  step: Step,
): Reply {
  const { groupId } = body;
  const before = memberOrNew(state.consumerGroups.get(groupId), memberId);
  const instance = body.instanceId === null ? "" : ` (instance ${body.instanceId})`;
  const facts = {
    instanceId: body.instanceId ?? before.instanceId,
    rackId: body.rackId ?? before.rackId,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    subscribedTopicNames:
      body.subscribedTopicNames === null ? before.subscribedTopicNames : sortedNames(body.subscribedTopicNames),
    subscribedTopicRegex: body.subscribedTopicRegex ?? before.subscribedTopicRegex,
    rebalanceTimeoutMs: body.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : body.rebalanceTimeoutMs,
    serverAssignor: body.serverAssignor ?? before.serverAssignor,
    classic: null,
  };
  const member = applyMemberReport(
    state,
    groupId,
    { memberId, facts, owned, joins: `member ${memberId}${instance} joins` },
    step,
  );
  keepConsumerSession(state, groupId, member, step);
  const hasSubscription = body.subscribedTopicNames !== null || body.subscribedTopicRegex !== null;
  // Clients omit unchanged fields. They send all fields after an error, when they may have missed their assignment.
  const isFullRequest = body.rebalanceTimeoutMs !== -1 && hasSubscription && body.topicPartitions !== null;
  const sendsAssignment =
    body.memberEpoch === JOIN_EPOCH || isFullRequest || !sameAssignment(before.assigned, member.assigned);
  return {
    errorCode: KafkaError.NONE,
    memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs:
      state.cluster.overrides(groupId).consumerHeartbeatIntervalMs ?? state.config.groupConsumerHeartbeatIntervalMs,
    assignment: sendsAssignment ? { topicPartitions: topicPartitionsOf(member.assigned) } : null,
  };
}

function leave(state: GroupState, group: ConsumerGroup | undefined, body: Body, step: Step): Reply | Refusal {
  if (group === undefined) return noGroup(body.groupId);
  const { memberId, memberEpoch, instanceId, groupId } = body;
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  if (member === undefined) return instanceId === null ? unknownMember(memberId, groupId) : unknownInstance(body);
  if (member.memberId !== memberId) return fencedInstance(body, member);
  if (memberEpoch === STATIC_LEAVE_EPOCH) {
    // It keeps its partitions until it returns or its session ends.
    const value = { ...progressOf(member), memberEpoch: STATIC_LEAVE_EPOCH, pendingRevocation: new Map() };
    recordAndApply(state, step, { kind: "consumer current", groupId, memberId, value });
    awaitRevocation(groupId, { ...member, state: "Stable" }, step);
  } else removeMembers(state, group, [{ member, reason: "left" }], step);
  return { errorCode: KafkaError.NONE, memberId, memberEpoch };
}

const noGroup = (groupId: string): Refusal => ({
  errorCode: KafkaError.GROUP_ID_NOT_FOUND,
  errorMessage: `There is no consumer group ${groupId}.`,
});

const full = (state: GroupState): Refusal => ({
  errorCode: KafkaError.GROUP_MAX_SIZE_REACHED,
  errorMessage: `The group already has the maximum of ${state.config.groupConsumerMaxSize} members.`,
});

const unknownMember = (memberId: string, groupId: string): Refusal => ({
  errorCode: KafkaError.UNKNOWN_MEMBER_ID,
  errorMessage: `Group ${groupId} has no member ${memberId}.`,
});

const unknownInstance = ({ instanceId, groupId }: Body): Refusal => ({
  errorCode: KafkaError.UNKNOWN_MEMBER_ID,
  errorMessage: `Group ${groupId} has no static member ${instanceId}.`,
});

const fencedInstance = ({ instanceId }: Body, owner: ConsumerMember): Refusal => ({
  errorCode: KafkaError.FENCED_INSTANCE_ID,
  errorMessage: `Instance ${instanceId} is member ${owner.memberId} now.`,
});

const unreleased = ({ instanceId }: Body, owner: ConsumerMember): Refusal => ({
  errorCode: KafkaError.UNRELEASED_INSTANCE_ID,
  errorMessage: `Instance ${instanceId} is in use by member ${owner.memberId}, which has not left.`,
});

const fenced = (member: ConsumerMember, epoch: number): Refusal => ({
  errorCode: KafkaError.FENCED_MEMBER_EPOCH,
  errorMessage: `Member ${member.memberId} is at epoch ${member.memberEpoch}, not ${epoch}. It must revoke its partitions and join again.`,
});
