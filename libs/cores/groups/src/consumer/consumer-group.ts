import { type Timeline, TimelineMap, TimelineSet, TimelineValue } from "@moldau/timeline";
import { type Assignment, NO_PARTITIONS } from "./assignment";
import {
  type ConsumerMember,
  factsOf,
  isReconciledTo,
  LEAVE_EPOCH,
  NEW_FACTS,
  NEW_PROGRESS,
  newMember,
  progressOf,
  sameNames,
} from "./consumer-member";
import type { ConsumerRecord, ResolvedExpression, SubscribedTopic } from "./consumer-record";
import { OwnedPartitions } from "./owned-partitions";
import { NO_RACKS_HASH } from "./topic-racks";

export type ConsumerGroupState = "Empty" | "Assigning" | "Reconciling" | "Stable";

/** The reason and start of the current rebalance, for logs. Not in records. */
export interface ConsumerRebalance {
  readonly reason: string;
  readonly startedAtMs: number;
  readonly assignor: string;
}

const NO_TOPICS: ReadonlyMap<string, SubscribedTopic> = new Map();

/**
 * A group of the consumer protocol (KIP-848). Its state comes from records, see `replay`, except for `rebalance`, `reconcileTimes`,
 * `joinAwaited` and `topicsSeen`.
 *
 * There are three kinds of epochs. A change of members, subscriptions or topics raises `epoch`. The next heartbeat computes a target
 * assignment for it and sets `targetEpoch`. The epoch of each member follows when it has revoked partitions and can get new ones.
 *
 * States (source: ConsumerGroup.ConsumerGroupState; a deleted group is removed and has no state Dead):
 * - Empty: no members.
 * - Assigning: `epoch` is above `targetEpoch`.
 * - Reconciling: some members have not reached their target.
 * - Stable: all members have.
 *
 * A partition changes its owner in two records, see `reconcile`: the first shows that its former owner has revoked it
 * or has left, and the second gives it to the next. `owned` follows the members' records, and also counts partitions
 * that are still being revoked. So the coordinator never gives a partition to two members, and a new coordinator
 * reaches the same conclusion from the log.
 */
export class ConsumerGroup {
  readonly members: TimelineMap<string, ConsumerMember>;
  /** Target assignment by member. */
  readonly target: TimelineMap<string, Assignment>;
  /** The resolved form of each expression, as long as a member subscribes with it. */
  readonly expressions: TimelineMap<string, ResolvedExpression>;
  /** Time that each member took to reach its target in the current rebalance. */
  readonly reconcileTimes: TimelineMap<string, number>;
  /** Classic members that were told to join again and have not done so. Not in records. */
  readonly joinAwaited: TimelineSet<string>;
  private readonly epochs: TimelineValue<{
    readonly epoch: number;
    readonly racksHash: bigint;
    readonly targetEpoch: number;
  }>;
  private readonly topicsNow: TimelineValue<ReadonlyMap<string, SubscribedTopic>>;
  private readonly staticMembers: TimelineMap<string, string>;
  private readonly owned: OwnedPartitions;
  /** State that is not in records, and is lost when the shard moves. */
  private readonly soft: TimelineValue<{ readonly rebalance: ConsumerRebalance | null; readonly topicsSeen: number }>;

  constructor(
    readonly groupId: string,
    timeline: Timeline,
  ) {
    this.members = new TimelineMap(timeline);
    this.target = new TimelineMap(timeline);
    this.expressions = new TimelineMap(timeline);
    this.reconcileTimes = new TimelineMap(timeline);
    this.joinAwaited = new TimelineSet(timeline);
    this.epochs = new TimelineValue(timeline, { epoch: 0, racksHash: NO_RACKS_HASH, targetEpoch: 0 });
    this.topicsNow = new TimelineValue(timeline, NO_TOPICS);
    this.staticMembers = new TimelineMap(timeline);
    this.owned = new OwnedPartitions(timeline);
    this.soft = new TimelineValue(timeline, { rebalance: null, topicsSeen: -1 });
  }

  get epoch(): number {
    return this.epochs.value.epoch;
  }
  /** Hash of the racks of the topics' replicas when the epoch was last raised. */
  get racksHash(): bigint {
    return this.epochs.value.racksHash;
  }
  get targetEpoch(): number {
    return this.epochs.value.targetEpoch;
  }
  /** The existing subscribed topics when the epoch was last raised. */
  get topics(): ReadonlyMap<string, SubscribedTopic> {
    return this.topicsNow.value;
  }
  get rebalance(): ConsumerRebalance | null {
    return this.soft.value.rebalance;
  }
  set rebalance(rebalance: ConsumerRebalance | null) {
    this.soft.value = { ...this.soft.value, rebalance };
  }
  /** The `ClusterView.topicsVersion` for which `topics` was last checked; -1 for never. */
  get topicsSeen(): number {
    return this.soft.value.topicsSeen;
  }
  set topicsSeen(topicsSeen: number) {
    if (topicsSeen !== this.topicsSeen) this.soft.value = { ...this.soft.value, topicsSeen };
  }

  /** Checks every member, so it takes time in large groups. */
  get state(): ConsumerGroupState {
    if (this.members.size === 0) return "Empty";
    if (this.epoch > this.targetEpoch) return "Assigning";
    for (const member of this.members.values()) if (!isReconciledTo(member, this.targetEpoch)) return "Reconciling";
    return "Stable";
  }

  /** Number of members that use the classic protocol. */
  get classicCount(): number {
    let count = 0;
    for (const member of this.members.values()) if (member.classic !== null) count++;
    return count;
  }

  /** Whether racks matter to the group because a member has one. */
  get usesRacks(): boolean {
    for (const { rackId } of this.members.values()) if (rackId !== null) return true;
    return false;
  }

  staticMember(instanceId: string): ConsumerMember | undefined {
    const memberId = this.staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.members.get(memberId);
  }

  targetOf(memberId: string): Assignment {
    return this.target.get(memberId) ?? NO_PARTITIONS;
  }

  /** Whether a member may be working on the partition. */
  isOwned(topicId: string, partition: number): boolean {
    return this.owned.has(topicId, partition);
  }

  /** All topics that a member subscribes to, by name or by expression. */
  *subscriptionOf(member: ConsumerMember): Generator<string> {
    yield* member.subscribedTopicNames;
    if (member.subscribedTopicRegex !== "") yield* this.expressions.get(member.subscribedTopicRegex)?.topics ?? [];
  }

  /** Names of all subscribed topics, whether they exist or not. */
  subscribedNames(): Set<string> {
    return new Set(this.subscriptions());
  }

  /** Works like `subscribedNames`, without a set; names may be repeated. */
  *subscriptions(): Generator<string> {
    const lists = new Set<readonly string[]>();
    for (const { subscribedTopicNames } of this.members.values()) lists.add(subscribedTopicNames);
    for (const list of lists) yield* list;
    for (const expression of this.expressionsInUse()) yield* this.expressions.get(expression)?.topics ?? [];
  }

  expressionsInUse(): Set<string> {
    const used = new Set<string>();
    for (const { subscribedTopicRegex } of this.members.values()) {
      if (subscribedTopicRegex !== "") used.add(subscribedTopicRegex);
    }
    return used;
  }

  /** The assignor that most members prefer; after a tie, the one that was named first. Undefined if no member names one. */
  preferredAssignor(): string | undefined {
    const votes = new Map<string, number>();
    for (const { serverAssignor } of this.members.values()) {
      if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
    }
    let best: string | undefined;
    for (const [name, count] of votes) if (best === undefined || count > (votes.get(best) ?? 0)) best = name;
    return best;
  }

  /** Whether the member waits for a partition that another one has not revoked yet. */
  waitsForOthers(member: ConsumerMember): boolean {
    for (const [topicId, partitions] of this.targetOf(member.memberId)) {
      const assigned = new Set(member.assigned.get(topicId));
      for (const partition of partitions) {
        if (!assigned.has(partition) && this.isOwned(topicId, partition)) return true;
      }
    }
    return false;
  }

  /**
   * Replays a record. This is idempotent. Tombstones of unknown data are ignored, because compaction may have removed the data. The
   * tombstone of the group itself is handled by `GroupState`.
   */
  replay(record: ConsumerRecord): void {
    switch (record.kind) {
      case "consumer group":
        if (record.value !== null) this.epochs.value = { ...this.epochs.value, ...record.value };
        return;
      case "consumer target epoch":
        // Kafka uses epoch -1 for a deleted target.
        this.epochs.value = { ...this.epochs.value, targetEpoch: record.value?.epoch ?? -1 };
        return;
      case "consumer topics":
        this.topicsNow.value = record.value ?? NO_TOPICS;
        return;
      case "consumer member":
        if (record.value === null) this.remove(record.memberId);
        else
          this.put({
            ...NEW_PROGRESS,
            ...this.members.get(record.memberId),
            ...record.value,
            memberId: record.memberId,
          });
        return;
      case "consumer target":
        if (record.value === null) this.target.delete(record.memberId);
        else this.target.set(record.memberId, record.value);
        return;
      case "consumer current": {
        const member = this.members.get(record.memberId);
        if (record.value !== null) {
          this.put({ ...NEW_FACTS, ...member, ...record.value, memberId: record.memberId });
        } else if (member !== undefined) {
          this.put({ ...member, ...NEW_PROGRESS, memberEpoch: LEAVE_EPOCH, previousMemberEpoch: LEAVE_EPOCH });
        }
        return;
      }
      case "consumer expression":
        if (record.value === null) this.expressions.delete(record.expression);
        else this.expressions.set(record.expression, record.value);
    }
  }

  /** Records that recreate this group, in Kafka's order. */
  *records(): Generator<ConsumerRecord> {
    const { groupId } = this;
    for (const member of this.members.values()) {
      yield { kind: "consumer member", groupId, memberId: member.memberId, value: factsOf(member) };
    }
    yield { kind: "consumer topics", groupId, value: this.topics };
    yield { kind: "consumer group", groupId, value: { epoch: this.epoch, racksHash: this.racksHash } };
    for (const [memberId, value] of this.target) yield { kind: "consumer target", groupId, memberId, value };
    yield { kind: "consumer target epoch", groupId, value: { epoch: this.targetEpoch } };
    for (const member of this.members.values()) {
      yield { kind: "consumer current", groupId, memberId: member.memberId, value: progressOf(member) };
    }
    for (const [expression, value] of this.expressions) {
      yield { kind: "consumer expression", groupId, expression, value };
    }
  }

  /** Tombstones of all records of the group. */
  *tombstones(): Generator<ConsumerRecord> {
    const { groupId } = this;
    const memberIds = [...this.members.keys()];
    for (const memberId of memberIds) yield { kind: "consumer current", groupId, memberId, value: null };
    for (const memberId of new Set([...memberIds, ...this.target.keys()])) {
      yield { kind: "consumer target", groupId, memberId, value: null };
    }
    yield { kind: "consumer target epoch", groupId, value: null };
    for (const memberId of memberIds) yield { kind: "consumer member", groupId, memberId, value: null };
    for (const expression of [...this.expressions.keys()]) {
      yield { kind: "consumer expression", groupId, expression, value: null };
    }
    yield { kind: "consumer topics", groupId, value: null };
    yield { kind: "consumer group", groupId, value: null };
  }

  private put(given: ConsumerMember): void {
    const { memberId } = given;
    const member = { ...given, subscribedTopicNames: this.shared(given.subscribedTopicNames) };
    const old = this.members.get(memberId);
    this.owned.replace(old, member);
    this.members.set(memberId, member);
    if (member.instanceId !== null) this.staticMembers.set(member.instanceId, memberId);
  }

  /**
   * Returns the first member's list if it has the same names. Most members subscribe to the same topics, so they then share one
   * array.
   */
  private shared(names: readonly string[]): readonly string[] {
    for (const { subscribedTopicNames } of this.members.values()) {
      return sameNames(subscribedTopicNames, names) ? subscribedTopicNames : names;
    }
    return names;
  }

  private remove(memberId: string): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    this.owned.replace(member, undefined);
    this.members.delete(memberId);
    this.reconcileTimes.delete(memberId);
    this.joinAwaited.delete(memberId);
    const { instanceId } = member;
    if (instanceId !== null && this.staticMembers.get(instanceId) === memberId) this.staticMembers.delete(instanceId);
  }
}

/** The member of the group, or a new one. */
export function memberOrNew(group: ConsumerGroup | undefined, memberId: string): ConsumerMember {
  return group?.members.get(memberId) ?? newMember(memberId);
}
