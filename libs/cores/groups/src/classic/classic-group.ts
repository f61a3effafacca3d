import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import { type Timeline, TimelineMap, TimelineSet, TimelineValue } from "@moldau/timeline";
import { type ClassicMember, metadataFor, offers } from "./classic-member";
import type { GroupMetadata } from "../group-record";
import type { SubscribedTopics } from "../subscribed-topics";
import { NO_CALLS } from "./waiting-calls";

export type ClassicGroupState = "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable";

/** The reason and start of the current rebalance, for logs and `moldau group describe`. */
export interface Rebalance {
  readonly reason: string;
  readonly startedAtMs: number;
}

/**
 * The group's scalar fields. They are kept in one `TimelineValue`, which is rolled back if the coordinator cannot append the
 * records of a change.
 */
interface Facts {
  readonly state: ClassicGroupState;
  readonly previousState: ClassicGroupState;
  readonly generation: number;
  /** Empty if the group never had a member: a "simple" group that only holds offsets. */
  readonly protocolType: string;
  readonly protocolName: string | null;
  readonly leaderId: string | null;
  /** When the group entered its state; null if it was loaded from an old record without that time. */
  readonly stateSinceMs: number | null;
  /** Topics that the members of a `consumer` group subscribe to; undefined if unknown. */
  readonly subscribedTopics: SubscribedTopics;
  /** A member joined during the initial delay, which is then extended once. */
  readonly newMemberAdded: boolean;
  readonly rebalance: Rebalance | null;
}

/**
 * A group of the classic protocol: of consumers, Connect workers or any other protocol type.
 *
 * Transitions (source: Kafka's ClassicGroupState; a deleted group is removed and has no state Dead):
 * - Empty → PreparingRebalance: a member joins; the initial delay runs.
 * - PreparingRebalance → CompletingRebalance: all members joined, or the rebalance timeout is over; new generation.
 * - PreparingRebalance → Empty: the last member left; new generation, recorded.
 * - CompletingRebalance → Stable: the record with the leader's assignment is replayed. If its append is rejected, the group awaits the
 *   assignment again.
 * - CompletingRebalance → PreparingRebalance, Stable → PreparingRebalance: a member joined, left, failed or changed.
 * The log has only Stable and Empty generations. Other states and waiting calls are lost with the coordinator; the members of the last
 * recorded generation then continue with their ids and that generation.
 */
export class ClassicGroup {
  private readonly facts: TimelineValue<Facts>;
  readonly members: TimelineMap<string, ClassicMember>;
  /** Ids that were returned with MEMBER_ID_REQUIRED and have not joined yet. */
  readonly pendingJoin: TimelineSet<string>;
  /** Members of this generation that have not sent SyncGroup yet. */
  readonly pendingSync: TimelineSet<string>;
  /** Member id by instance id. */
  private readonly staticMembers: TimelineMap<string, string>;

  constructor(
    readonly groupId: string,
    timeline: Timeline,
    nowMs: number | null,
  ) {
    this.facts = new TimelineValue<Facts>(timeline, {
      state: "Empty",
      previousState: "Empty",
      generation: 0,
      protocolType: "",
      protocolName: null,
      leaderId: null,
      stateSinceMs: nowMs,
      subscribedTopics: () => undefined,
      newMemberAdded: false,
      rebalance: null,
    });
    this.members = new TimelineMap(timeline);
    this.pendingJoin = new TimelineSet(timeline);
    this.pendingSync = new TimelineSet(timeline);
    this.staticMembers = new TimelineMap(timeline);
  }

  get state(): ClassicGroupState {
    return this.facts.value.state;
  }
  get previousState(): ClassicGroupState {
    return this.facts.value.previousState;
  }
  get generation(): number {
    return this.facts.value.generation;
  }
  get protocolType(): string {
    return this.facts.value.protocolType;
  }
  get protocolName(): string | null {
    return this.facts.value.protocolName;
  }
  get leaderId(): string | null {
    return this.facts.value.leaderId;
  }
  get stateSinceMs(): number | null {
    return this.facts.value.stateSinceMs;
  }
  get newMemberAdded(): boolean {
    return this.facts.value.newMemberAdded;
  }
  get rebalance(): Rebalance | null {
    return this.facts.value.rebalance;
  }

  /**
   * Whether the group is only the result of a JoinGroup whose member never joined. Unlike Kafka, the coordinator writes no record
   * for it.
   */
  get isBlank(): boolean {
    const { state, generation, protocolType } = this.facts.value;
    return state === "Empty" && generation === 0 && protocolType === "" && this.pendingJoin.size === 0;
  }

  get isConsumerType(): boolean {
    return this.protocolType === "consumer";
  }

  /** Whether a member subscribes to the topic. If the subscriptions of a `consumer` group are unknown, all topics count as subscribed. */
  isSubscribedTo(topic: string): boolean {
    return this.facts.value.subscribedTopics()?.has(topic) ?? this.isConsumerType;
  }

  get knowsSubscribedTopics(): boolean {
    return this.facts.value.subscribedTopics() !== undefined;
  }

  /** The longest rebalance timeout of the members; a rebalance waits this long for them. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const member of this.members.values()) longest = Math.max(longest, member.rebalanceTimeoutMs);
    return longest;
  }

  get awaitingJoinCount(): number {
    let count = 0;
    for (const member of this.members.values()) if (member.awaitingJoin.length > 0) count++;
    return count;
  }

  get allMembersJoined(): boolean {
    if (this.pendingJoin.size > 0) return false;
    for (const member of this.members.values()) if (member.awaitingJoin.length === 0) return false;
    return true;
  }

  staticMemberId(groupInstanceId: string): string | undefined {
    return this.staticMembers.get(groupInstanceId);
  }

  /** Checks the member of a request: NONE, UNKNOWN_MEMBER_ID, or FENCED_INSTANCE_ID if another member has taken over its instance id. */
  checkMember(memberId: string, groupInstanceId: string | null): KafkaErrorCode {
    if (groupInstanceId !== null) {
      const owner = this.staticMembers.get(groupInstanceId);
      if (owner === undefined) return KafkaError.UNKNOWN_MEMBER_ID;
      if (owner !== memberId) return KafkaError.FENCED_INSTANCE_ID;
    }
    return this.members.has(memberId) ? KafkaError.NONE : KafkaError.UNKNOWN_MEMBER_ID;
  }

  /** Whether a member with these protocols can join: all members must have one in common. */
  supportsProtocols(protocolType: string, protocols: readonly { name: string }[]): boolean {
    if (this.state === "Empty") return protocolType !== "" && protocols.length > 0;
    return protocolType === this.protocolType && protocols.some(({ name }) => this.everyoneOffers(name));
  }

  /**
   * Each member votes for the first of its protocols that all members offer. Most votes win; after a tie, the protocol that got the first
   * vote.
   */
  selectProtocol(): string {
    const votes = new Map<string, number>();
    const candidates = new Map<string, boolean>();
    for (const member of this.members.values()) {
      const vote = member.protocols.find(({ name }) => {
        let candidate = candidates.get(name);
        if (candidate === undefined) {
          candidate = this.everyoneOffers(name);
          candidates.set(name, candidate);
        }
        return candidate;
      });
      assert(vote !== undefined, `group ${this.groupId}: member ${member.memberId} offers no protocol that all share`);
      votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1);
    }
    return [...votes.keys()].reduce((best, name) => (votes.get(name)! > votes.get(best)! ? name : best));
  }

  change(facts: Partial<Facts>): void {
    this.facts.value = { ...this.facts.value, ...facts };
  }

  moveTo(state: ClassicGroupState, nowMs: number): void {
    this.change({ previousState: this.state, state, stateSinceMs: nowMs });
  }

  /** Adds or replaces a member. The first one becomes the leader. */
  put(member: ClassicMember): void {
    this.members.set(member.memberId, member);
    if (member.groupInstanceId !== null) this.staticMembers.set(member.groupInstanceId, member.memberId);
    this.pendingJoin.delete(member.memberId);
    if (this.leaderId === null) this.change({ leaderId: member.memberId });
  }

  /** Removes a member or a pending id. If it was the leader, the next member becomes leader. */
  remove(memberId: string): void {
    const member = this.members.get(memberId);
    if (member !== undefined) {
      this.members.delete(memberId);
      const { groupInstanceId } = member;
      if (groupInstanceId !== null && this.staticMembers.get(groupInstanceId) === memberId) {
        this.staticMembers.delete(groupInstanceId);
      }
      if (this.leaderId === memberId) {
        const next = this.members.keys().next();
        this.change({ leaderId: next.done === true ? null : next.value });
      }
    }
    this.pendingJoin.delete(memberId);
    this.pendingSync.delete(memberId);
  }

  /**
   * Sets the group to the state in a replayed record. Members that are already known keep their waiting requests, and also the
   * protocols that they offer, of which the record has only the chosen one.
   */
  load(value: GroupMetadata, topics: SubscribedTopics): void {
    const kept = new Set(value.members.map((member) => member.memberId));
    for (const memberId of [...this.members.keys()]) if (!kept.has(memberId)) this.remove(memberId);
    for (const { subscription, ...recorded } of value.members) {
      const known = this.members.get(recorded.memberId);
      const protocol = value.protocol ?? "";
      const protocols =
        known !== undefined && metadataFor(known, protocol) === subscription
          ? known.protocols
          : [{ name: protocol, metadata: subscription }];
      this.put({
        isNew: false,
        awaitingJoin: NO_CALLS,
        awaitingSync: NO_CALLS,
        joinedAtMs: 0,
        ...known,
        ...recorded,
        protocols,
      });
    }
    const state = value.members.length > 0 ? "Stable" : "Empty";
    this.change({
      state,
      previousState: this.state,
      generation: value.generation,
      protocolType: value.protocolType,
      protocolName: value.protocol,
      leaderId: value.leader,
      stateSinceMs: value.currentStateTimestampMs === -1 ? null : value.currentStateTimestampMs,
      subscribedTopics: topics,
      newMemberAdded: false,
      rebalance: null,
    });
  }

  /** The current record of the group with these assignments. Members without one get an empty one. */
  toMetadata(options: {
    generation: number;
    assignments: ReadonlyMap<string, Uint8Array> | "current";
    nowMs: number;
  }): GroupMetadata {
    const protocol = this.members.size === 0 ? null : this.protocolName;
    return {
      protocolType: this.protocolType,
      generation: options.generation,
      protocol,
      leader: this.leaderId,
      currentStateTimestampMs: options.nowMs,
      members: [...this.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        sessionTimeoutMs: member.sessionTimeoutMs,
        subscription: metadataFor(member, protocol ?? ""),
        assignment:
          options.assignments === "current"
            ? member.assignment
            : (options.assignments.get(member.memberId) ?? new Uint8Array(0)),
      })),
    };
  }

  private everyoneOffers(name: string): boolean {
    for (const member of this.members.values()) if (!offers(member, name)) return false;
    return true;
  }
}
