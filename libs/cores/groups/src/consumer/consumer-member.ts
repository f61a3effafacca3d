import type { MemberProtocol } from "../classic/classic-member";
import { sameProtocols } from "../classic/classic-member";
import { type Assignment, NO_PARTITIONS, sameAssignment } from "./assignment";

/** Epoch in the heartbeat of a member that joins, for the first time or after it was fenced. */
export const JOIN_EPOCH = 0;
/** Epoch in the heartbeat of a member that leaves. */
export const LEAVE_EPOCH = -1;
/** Epoch in the heartbeat of a static member that leaves temporarily, and of that member until it returns. */
export const STATIC_LEAVE_EPOCH = -2;

/**
 * The progress of a member towards its target assignment.
 * - Stable: it has its target.
 * - UnrevokedPartitions: it must revoke partitions, and stays in its epoch until it has reported that.
 * - UnreleasedPartitions: it is in the newest epoch and waits for partitions that other members have not revoked.
 * - Unknown: written by a later release; the member has to join again.
 * Source: MemberState of Kafka's group coordinator.
 */
export type MemberState = "Stable" | "UnrevokedPartitions" | "UnreleasedPartitions" | "Unknown";

/** Data from the JoinGroup of a classic member. */
export interface ClassicFacts {
  readonly sessionTimeoutMs: number;
  readonly protocols: readonly MemberProtocol[];
}

/** What a member reported about itself. Stored in a record. */
export interface MemberFacts {
  /** `group.instance.id` of a static member. */
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  /** An expression in RE2 syntax, for whole topic names; empty for none. */
  readonly subscribedTopicRegex: string;
  /** How long the member may take to revoke partitions. */
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  /** Null for a member that uses the consumer protocol. */
  readonly classic: ClassicFacts | null;
}

/** The epoch and partitions of a member. Stored in another record, which is written far more often. */
export interface MemberProgress {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  /** Partitions that it may work on. */
  readonly assigned: Assignment;
  /** Partitions that it must revoke. No other member gets them before. */
  readonly pendingRevocation: Assignment;
}

/** A member of a group of the consumer protocol. Immutable: each change puts a new object into the group's map. */
export interface ConsumerMember extends MemberFacts, MemberProgress {
  readonly memberId: string;
}

export const NEW_FACTS: MemberFacts = {
  instanceId: null,
  rackId: null,
  clientId: "",
  clientHost: "",
  subscribedTopicNames: [],
  subscribedTopicRegex: "",
  rebalanceTimeoutMs: -1,
  serverAssignor: null,
  classic: null,
};

export const NEW_PROGRESS: MemberProgress = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: "Stable",
  assigned: NO_PARTITIONS,
  pendingRevocation: NO_PARTITIONS,
};

/** A member without data. */
export function newMember(memberId: string): ConsumerMember {
  return { memberId, ...NEW_FACTS, ...NEW_PROGRESS };
}

export function factsOf(member: ConsumerMember): MemberFacts {
  const { instanceId, rackId, clientId, clientHost, subscribedTopicNames } = member;
  const { subscribedTopicRegex, rebalanceTimeoutMs, serverAssignor, classic } = member;
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    subscribedTopicNames,
    subscribedTopicRegex,
    rebalanceTimeoutMs,
    serverAssignor,
    classic,
  };
}

export function progressOf(member: ConsumerMember): MemberProgress {
  const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = member;
  return { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation };
}

export function sameFacts(a: MemberFacts, b: MemberFacts): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    sameNames(a.subscribedTopicNames, b.subscribedTopicNames) &&
    sameClassic(a.classic, b.classic)
  );
}

export function sameProgress(a: MemberProgress, b: MemberProgress): boolean {
  return (
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    sameAssignment(a.assigned, b.assigned) &&
    sameAssignment(a.pendingRevocation, b.pendingRevocation)
  );
}

/** Whether the member has reached the target of this epoch. */
export function isReconciledTo(member: ConsumerMember, targetEpoch: number): boolean {
  return member.state === "Stable" && member.memberEpoch === targetEpoch;
}

export function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((name, i) => name === b[i]));
}

export function sortedNames(names: Iterable<string>): string[] {
  const list = [...names];
  const isSorted = list.every((name, i) => i === 0 || (list[i - 1] as string) < name);
  return isSorted ? list : [...new Set(list)].sort();
}

function sameClassic(a: ClassicFacts | null, b: ClassicFacts | null): boolean {
  if (a === null || b === null) return a === b;
  return a.sessionTimeoutMs === b.sessionTimeoutMs && sameProtocols(a.protocols, b.protocols);
}
