// A member of a classic consumer group (member ids by KIP-394). States: out → joining → member → (told to rejoin) → joining …;
// left. With the assignor "range" all partitions are revoked before each rebalance; with "cooperative-sticky" only those that move,
// after it, and then the member joins again (KIP-429). Joining begins only during `poll`, and then continues in the background.
// Partitions are revoked only during `poll`, too, so never while the application works on their records; heartbeats continue
// meanwhile, since that may take long.
import { KafkaError, timerMs } from "@moldau/base";
import type { JoinGroupResponse } from "@moldau/protocol";
import { within } from "@moldau/timers";
import type { MemberAssignment, PartitionAssignor } from "../api";
import { calls } from "../calls";
import { check, isClientError, refused } from "../client-error";
import { ANSWER_SLACK_MS, type Cluster } from "../cluster";
import type { TopicPartition } from "../topic-partition";
import { partitionName } from "../topic-partition";
import { consumerProtocol } from "./consumer-protocol";
import type { GroupSubscription } from "./consumer-member";
import type { GroupMembership, MembershipEvents } from "./group-membership";
import { TopicPattern } from "./topic-pattern";
import { FAST_HEARTBEAT_MS, FAST_HEARTBEAT_PERIOD_MS } from "./topic-watch";

export interface MembershipOptions {
  groupId: string;
  /** A static member (KIP-345): it does not leave the group on close, and returns under this name. */
  groupInstanceId?: string;
  assignor: PartitionAssignor;
  sessionTimeoutMs: number;
  heartbeatIntervalMs: number;
  /** How long the group waits for a member that does not call `poll`. */
  rebalanceTimeoutMs: number;
}

const PROTOCOL_TYPE = "consumer";
/** How often the leader checks, with its heartbeats, whether a topic has new partitions. */
const TOPICS_AGE_MS = 2_000;
const LEAVE_MS = 3_000;
/** After these errors, the member joins again without an id. (FENCED_INSTANCE_ID is final: another member has taken the name.) */
const unknownMemberErrors: readonly number[] = [KafkaError.UNKNOWN_MEMBER_ID];
/** From these versions on, members may be static. */
const STATIC_JOIN_VERSION = 5;
const STATIC_VERSION = 3;
/** Errors after which the member joins again. */
const rebalanceErrors: readonly number[] = [KafkaError.REBALANCE_IN_PROGRESS, KafkaError.ILLEGAL_GENERATION];

export class Membership implements GroupMembership {
  memberId = "";
  generationId = -1;
  private topics: readonly string[] = [];
  /** Set if the topics are those that match a regular expression. */
  private pattern: TopicPattern | undefined;
  private owned: readonly TopicPartition[] = [];
  /** Whether the group has continued without this member, so that its partitions may have other owners. */
  private isExpelled = false;
  private needsRejoin = false;
  /** This promise lasts from the revocation before the rebalance to the one after it. */
  private joining: Promise<void> | undefined;
  /** Whether JoinGroup or SyncGroup is in progress. The coordinator expects no heartbeats meanwhile. */
  private isJoinInFlight = false;
  /** Called with the next `poll`. */
  private onNextPoll: () => void = () => undefined;
  private hasAssignment = false;
  private hasLeft = false;
  private timer: NodeJS.Timeout | undefined;
  /** If this member is the leader: the number of partitions it has assigned, by topic. */
  private assignedCounts: ReadonlyMap<string, number> | undefined;
  private topicsCheckedMs = 0;
  private isChecking = false;
  /** Until this time, heartbeats are sent more often, because `hurry` has announced that a rebalance is likely. */
  private hurriedUntilMs = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly options: MembershipOptions,
    private readonly events: MembershipEvents,
  ) {}

  subscribe({ topics, pattern }: GroupSubscription): void {
    this.topics = [...topics];
    this.pattern = pattern === undefined ? undefined : new TopicPattern(this.cluster, pattern);
    this.needsRejoin = true;
    this.joinAgain();
  }

  get active(): boolean {
    return this.hasAssignment && !this.isExpelled;
  }

  advance(): void {
    this.onNextPoll();
    this.joinAgain();
  }

  private joinAgain(): void {
    if (!this.needsRejoin || this.joining !== undefined || this.hasLeft) return;
    this.needsRejoin = false;
    this.joining = (this.isCooperative ? Promise.resolve() : this.releaseAll())
      .then(() => this.join())
      .catch((error: Error) => {
        this.needsRejoin = true;
        if (!this.hasLeft) this.events.onError(error);
        if (isClientError(error, KafkaError.FENCED_INSTANCE_ID)) this.stopAsFenced();
      })
      .finally(() => {
        this.joining = undefined;
        this.isJoinInFlight = false;
        this.events.onNews();
      });
  }

  notice(errorCode: number, generationId = this.generationId): void {
    // An error from an earlier generation is obsolete, because this member has joined again since.
    if (generationId !== this.generationId) return;
    if (errorCode === KafkaError.FENCED_INSTANCE_ID) this.stopAsFenced();
    this.noteLostMembership(errorCode);
    if (!unknownMemberErrors.includes(errorCode) && !rebalanceErrors.includes(errorCode)) return;
    this.needsRejoin = true;
    this.events.onNews();
  }

  hurry(): void {
    this.hurriedUntilMs = performance.now() + FAST_HEARTBEAT_PERIOD_MS;
    this.topicsCheckedMs = -Infinity;
    if (this.active && !this.hasLeft && !this.isJoinInFlight) this.beatLater(0);
  }

  async leave(): Promise<void> {
    this.hasLeft = true;
    clearTimeout(this.timer);
    const { memberId } = this;
    // A static member returns, and keeps its partitions unless its session expires before that.
    if (memberId === "" || this.options.groupInstanceId !== undefined) return;
    const leaving = this.cluster.withCoordinator(
      this.options.groupId,
      (ask) =>
        ask(
          calls.leaveGroup,
          (version) => ({
            groupId: this.options.groupId,
            ...(version >= 3 ? { members: [{ memberId, groupInstanceId: null }] } : { memberId }),
          }),
          // The group's own connection may be blocked by a waiting join.
          { lane: "main", timeoutMs: LEAVE_MS },
        ),
      { deadlineMs: performance.now() },
    );
    await within(LEAVE_MS, leaving, undefined).catch(() => undefined);
    this.memberId = "";
    this.hasAssignment = false;
  }

  /** Ends the membership when another member has taken this static member's name. Joining again would fence that member. */
  private stopAsFenced(): void {
    if (this.hasLeft) return;
    this.hasLeft = true;
    this.hasAssignment = false;
    clearTimeout(this.timer);
    this.events.onLost("all").catch((error: Error) => this.events.onError(error));
  }

  private get isCooperative(): boolean {
    return this.options.assignor.isCooperative === true;
  }

  private noteLostMembership(errorCode: number): void {
    if (unknownMemberErrors.includes(errorCode)) this.memberId = "";
    if (unknownMemberErrors.includes(errorCode) || errorCode === KafkaError.ILLEGAL_GENERATION) this.isExpelled = true;
  }

  private instanceIdField(isInVersion: boolean): { groupInstanceId?: string } {
    const { groupInstanceId } = this.options;
    return isInVersion && groupInstanceId !== undefined ? { groupInstanceId } : {};
  }

  private async releaseAll(): Promise<void> {
    if (!this.hasAssignment) return;
    await this.release("all");
    this.hasAssignment = false;
    this.owned = [];
  }

  /**
   * Tells the listener that partitions are revoked or lost. If the listener fails, the member continues, and uncommitted
   * records are delivered again.
   */
  private async release(partitions: readonly TopicPartition[] | "all"): Promise<void> {
    try {
      await (this.isExpelled ? this.events.onLost(partitions) : this.events.onRevoked(partitions));
    } catch (error) {
      this.events.onError(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** Reports the partitions that a cooperative member kept during the rebalance as lost, after the member was expelled. */
  private async lose(): Promise<void> {
    this.isExpelled = false;
    if (this.owned.length === 0) return;
    this.owned = [];
    await this.events.onLost("all").catch((error: Error) => this.events.onError(error));
  }

  private async join(): Promise<void> {
    // A heartbeat during the revocation may have set the flag again, for this same rebalance.
    this.needsRejoin = false;
    this.isJoinInFlight = true;
    clearTimeout(this.timer);
    while (!this.hasLeft) {
      if (this.isExpelled) await this.lose();
      this.topics = (await this.pattern?.topics()) ?? this.topics;
      const joined = await this.joinGroup();
      if (joined === undefined) continue;
      const assignment = await this.syncGroup(joined);
      if (assignment === undefined) continue;
      if (this.hasLeft) return;
      this.hasAssignment = true;
      this.isJoinInFlight = false;
      this.beatLater(this.options.heartbeatIntervalMs);
      this.options.assignor.onAssignment?.(assignment, this.generationId);
      await this.applyAssignment(assignment.partitions);
      return;
    }
  }

  /** Changes from what this member owns to what it was assigned. */
  private async applyAssignment(assigned: readonly TopicPartition[]): Promise<void> {
    const without = (all: readonly TopicPartition[], others: readonly TopicPartition[]): TopicPartition[] => {
      const names = new Set(others.map(partitionName));
      return all.filter((each) => !names.has(partitionName(each)));
    };
    const { owned } = this;
    this.owned = assigned;
    const gone = without(owned, assigned);
    if (gone.length > 0) {
      // A second rebalance assigns the revoked partitions to other members.
      this.needsRejoin = true;
      await new Promise<void>((resolve) => {
        // The revocation starts synchronously, so that this `poll` returns no more records of these partitions.
        this.onNextPoll = () => {
          this.onNextPoll = () => undefined;
          resolve(this.release(gone));
        };
        this.events.onNews();
      });
    }
    this.events.onAssigned(without(assigned, owned), this.generationId);
  }

  private subscription(): Uint8Array {
    const owned = this.isCooperative ? { ownedPartitions: this.owned, generationId: this.generationId } : {};
    const userData = this.options.assignor.userData?.();
    return consumerProtocol.writeSubscription({ topics: this.topics, userData, ...owned });
  }

  /** Sends JoinGroup. Returns undefined if the member must join again. */
  private joinGroup(): Promise<JoinGroupResponse | undefined> {
    const { groupId, sessionTimeoutMs, rebalanceTimeoutMs } = this.options;
    return this.cluster.withCoordinator(groupId, async (ask) => {
      const response = await ask(
        calls.joinGroup,
        (version) => ({
          groupId,
          sessionTimeoutMs,
          rebalanceTimeoutMs: version >= 1 ? rebalanceTimeoutMs : undefined,
          memberId: this.memberId,
          ...this.instanceIdField(version >= STATIC_JOIN_VERSION),
          protocolType: PROTOCOL_TYPE,
          protocols: [{ name: this.options.assignor.name, metadata: this.subscription() }],
        }),
        { timeoutMs: rebalanceTimeoutMs + ANSWER_SLACK_MS },
      );
      const { errorCode, memberId, generationId } = response;
      this.noteLostMembership(errorCode);
      if (errorCode === KafkaError.MEMBER_ID_REQUIRED) this.memberId = memberId;
      else if (!unknownMemberErrors.includes(errorCode) && !rebalanceErrors.includes(errorCode)) {
        check(`join group ${groupId}`, errorCode);
        this.memberId = memberId;
        this.generationId = generationId;
        return response;
      }
      return undefined;
    });
  }

  /** Sends SyncGroup, and returns the assignment; undefined if the member must join again. */
  private async syncGroup(joined: JoinGroupResponse): Promise<MemberAssignment | undefined> {
    const { groupId, rebalanceTimeoutMs } = this.options;
    const { memberId, generationId } = this;
    const leads = joined.leader === memberId && !joined.skipAssignment;
    this.assignedCounts = undefined;
    const assignments = leads ? await this.computeAssignments(joined) : [];
    return this.cluster.withCoordinator(groupId, async (ask) => {
      const response = await ask(
        calls.syncGroup,
        (version) => ({
          groupId,
          generationId,
          memberId,
          ...this.instanceIdField(version >= STATIC_VERSION),
          ...(version >= 5 ? { protocolType: PROTOCOL_TYPE, protocolName: joined.protocolName } : {}),
          assignments,
        }),
        { timeoutMs: rebalanceTimeoutMs + ANSWER_SLACK_MS },
      );
      const { errorCode } = response;
      this.noteLostMembership(errorCode);
      if (unknownMemberErrors.includes(errorCode) || rebalanceErrors.includes(errorCode)) return undefined;
      check(`sync group ${groupId}`, errorCode);
      return consumerProtocol.readAssignment(response.assignment);
    });
  }

  /** Computes the assignment, as the group's leader. */
  private async computeAssignments(joined: JoinGroupResponse): Promise<{ memberId: string; assignment: Uint8Array }[]> {
    const members = joined.members.map(({ memberId, metadata }) => ({
      memberId,
      ...consumerProtocol.readSubscription(metadata),
    }));
    const topics = [...new Set(members.flatMap((member) => member.topics))];
    const counts = await this.countPartitions(topics);
    this.assignedCounts = counts;
    this.topicsCheckedMs = performance.now();
    const assignments = await this.options.assignor.assign(members, counts);
    return members.map(({ memberId }) => ({
      memberId,
      assignment: consumerProtocol.writeAssignment(assignments.get(memberId) ?? { partitions: [] }),
    }));
  }

  private async countPartitions(topics: readonly string[]): Promise<Map<string, number>> {
    await this.cluster.retry(() => this.cluster.metadata(topics));
    return new Map(topics.map((topic) => [topic, this.cluster.topic(topic)?.partitions.length ?? 0]));
  }

  private beatLater(ms: number): void {
    clearTimeout(this.timer);
    const pauseMs = performance.now() < this.hurriedUntilMs ? Math.min(ms, FAST_HEARTBEAT_MS) : ms;
    this.timer = setTimeout(() => void this.beat(), timerMs(pauseMs));
  }

  private async beat(): Promise<void> {
    const { groupId, heartbeatIntervalMs, sessionTimeoutMs } = this.options;
    const { generationId, memberId } = this;
    try {
      const { errorCode } = await this.cluster.withCoordinator(
        groupId,
        async (ask) => {
          const response = await ask(
            calls.heartbeat,
            (version) => ({ groupId, generationId, memberId, ...this.instanceIdField(version >= STATIC_VERSION) }),
            { timeoutMs: sessionTimeoutMs },
          );
          const expected =
            unknownMemberErrors.includes(response.errorCode) || rebalanceErrors.includes(response.errorCode);
          if (!expected) check(`heartbeat of group ${groupId}`, response.errorCode);
          return response;
        },
        { deadlineMs: performance.now() + sessionTimeoutMs },
      );
      if (this.hasLeft || this.isJoinInFlight || generationId !== this.generationId) return;
      this.notice(errorCode);
      void this.checkTopics();
    } catch (error) {
      if (this.hasLeft) return;
      if (!isClientError(error) || !error.retriable) {
        this.events.onError(error instanceof Error ? error : refused(`heartbeat of group ${groupId}`, -1));
      }
      if (isClientError(error, KafkaError.FENCED_INSTANCE_ID)) this.stopAsFenced();
    }
    // Continues after REBALANCE_IN_PROGRESS: the session must not expire before the next `poll`.
    if (!this.hasLeft && !this.isJoinInFlight && !this.isExpelled) this.beatLater(heartbeatIntervalMs);
  }

  /** Requests a rebalance if the topics have changed. It never rejects, and heartbeats do not wait for it. */
  private async checkTopics(): Promise<void> {
    if (this.isChecking) return;
    this.isChecking = true;
    try {
      await this.compareTopics();
    } catch (error) {
      if (!this.hasLeft && (!isClientError(error) || !error.retriable)) this.events.onError(error as Error);
    } finally {
      this.isChecking = false;
    }
  }

  private async compareTopics(): Promise<void> {
    if (await this.pattern?.hasChanged(this.topics)) this.notice(KafkaError.REBALANCE_IN_PROGRESS);
    const { assignedCounts } = this;
    if (assignedCounts === undefined || performance.now() - this.topicsCheckedMs < TOPICS_AGE_MS) return;
    this.topicsCheckedMs = performance.now();
    const counts = await this.countPartitions([...assignedCounts.keys()]);
    if ([...counts].some(([topic, count]) => count !== assignedCounts.get(topic)))
      this.notice(KafkaError.REBALANCE_IN_PROGRESS);
  }
}
