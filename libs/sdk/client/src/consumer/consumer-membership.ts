// Drives a member of a KIP-848 group: sends its heartbeats, one at a time, and carries out the steps of `ConsumerMember`. Partitions
// are revoked only during `poll`, so never while the application works on their records; heartbeats continue meanwhile. There is no
// `max.poll.interval.ms`: the coordinator removes a member that does not poll after the rebalance timeout, if other members wait for
// its partitions.
import { randomUUID } from "node:crypto";
import { KafkaError, type Uuid, timerMs } from "@moldau/base";
import { within } from "@moldau/timers";
import { calls } from "../calls";
import { isClientError, KafkaClientError, refused } from "../client-error";
import { ANSWER_SLACK_MS, type Cluster } from "../cluster";
import type { TopicPartition } from "../topic-partition";
import { ConsumerMember, type ConsumerMemberOptions, type GroupSubscription, type MemberStep } from "./consumer-member";
import type { GroupMembership, MembershipEvents } from "./group-membership";
import { FAST_HEARTBEAT_MS, FAST_HEARTBEAT_PERIOD_MS } from "./topic-watch";

const LEAVE_MS = 3_000;
/** Delay after a heartbeat that reached no coordinator. */
const RETRY_MS = 1_000;
/** The first version with regular expressions. */
const PATTERN_VERSION = 1;

const staleEpochErrors: readonly number[] = [
  KafkaError.STALE_MEMBER_EPOCH,
  KafkaError.UNKNOWN_MEMBER_ID,
  KafkaError.FENCED_MEMBER_EPOCH,
];

export class ConsumerMembership implements GroupMembership {
  private readonly member: ConsumerMember;
  private heartbeatInFlight: Promise<void> | undefined;
  private runningStep: Promise<void> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private usesPattern = false;
  /** The names, by id, of the topics whose partitions this member owns or has owned. A recreated topic has a new id. */
  private readonly names = new Map<Uuid, string>();
  private hasLeft = false;
  /** Until this time, heartbeats are sent more often, because `hurry` has announced that a new assignment is likely. */
  private hurriedUntilMs = 0;

  constructor(
    private readonly cluster: Cluster,
    options: Omit<ConsumerMemberOptions, "memberId">,
    private readonly events: MembershipEvents,
  ) {
    this.member = new ConsumerMember({ ...options, memberId: newMemberId() });
  }

  get memberId(): string {
    return this.member.memberId;
  }

  get generationId(): number {
    return this.member.epoch;
  }

  get active(): boolean {
    return this.member.isActive;
  }

  subscribe(subscription: GroupSubscription): void {
    this.usesPattern = subscription.pattern !== undefined;
    this.member.subscribe(subscription);
    this.beat();
  }

  advance(): void {
    this.step(true);
  }

  notice(errorCode: number): void {
    // The group has moved on: the next response has the new epoch, or says that this member is fenced.
    if (staleEpochErrors.includes(errorCode)) this.beat();
  }

  hurry(): void {
    this.hurriedUntilMs = performance.now() + FAST_HEARTBEAT_PERIOD_MS;
    this.beat();
  }

  async leave(): Promise<void> {
    this.hasLeft = true;
    clearTimeout(this.timer);
    const leaveRequest = this.member.leave();
    if (leaveRequest === undefined) return;
    const { groupId } = this.member.options;
    const leaving = this.cluster.withCoordinator(
      groupId,
      (ask) => ask(calls.consumerGroupHeartbeat, leaveRequest, { timeoutMs: LEAVE_MS }),
      { deadlineMs: performance.now() },
    );
    await within(LEAVE_MS, leaving, undefined).catch(() => undefined);
  }

  /** Sends a heartbeat unless one is in flight. */
  private beat(): void {
    if (this.hasLeft || this.heartbeatInFlight !== undefined || !this.member.speaks) return;
    clearTimeout(this.timer);
    let pauseMs = 0;
    this.heartbeatInFlight = this.sendHeartbeat()
      .catch((error: unknown) => {
        pauseMs = RETRY_MS;
        if (!this.hasLeft) this.events.onError(error instanceof Error ? error : new Error(String(error)));
      })
      .finally(() => {
        this.heartbeatInFlight = undefined;
        this.step(false);
        this.beatLater(pauseMs);
        this.events.onNews();
      });
  }

  private beatLater(pauseMs: number): void {
    clearTimeout(this.timer);
    if (this.hasLeft || !this.member.speaks) return;
    if (pauseMs === 0 && this.member.isUrgent) return this.beat();
    const longestMs = performance.now() < this.hurriedUntilMs ? FAST_HEARTBEAT_MS : Infinity;
    const intervalMs = Math.min(this.member.heartbeatIntervalMs, longestMs);
    this.timer = setTimeout(() => this.beat(), timerMs(pauseMs || intervalMs));
  }

  private async sendHeartbeat(): Promise<void> {
    const { member } = this;
    const { groupId } = member.options;
    await this.cluster.withCoordinator(
      groupId,
      async (ask) => {
        const response = await ask(
          calls.consumerGroupHeartbeat,
          (version) => {
            if (this.usesPattern && version < PATTERN_VERSION)
              throw unsupported("regular expressions in consumer group subscriptions");
            return member.heartbeat(version);
          },
          { timeoutMs: member.heartbeatIntervalMs + ANSWER_SLACK_MS },
        ).catch((error: unknown) => {
          member.heartbeatFailed();
          if (!isClientError(error, KafkaError.UNSUPPORTED_VERSION)) throw error;
          member.giveUp();
          throw unsupported(
            this.usesPattern ? "regular expressions in consumer group subscriptions" : 'groupProtocol "consumer"',
          );
        });
        const { errorCode, errorMessage } = response;
        const wasJoining = member.state === "joining";
        const verdict = member.answered(response);
        // If the member was fenced while joining, an immediate new join could loop forever.
        const isJoinRejected = verdict === "fenced" && wasJoining;
        if (verdict === "again" || verdict === "failed" || isJoinRejected) {
          throw refused(`group ${groupId}`, errorCode, errorMessage);
        }
      },
      { deadlineMs: Infinity, again: (error) => error.retriable && !this.hasLeft && member.speaks },
    );
    const unknown = member.targetTopicIds.filter((id) => this.nameOf(id) === undefined);
    // A deleted topic stays without a name until the coordinator learns of the deletion as well.
    if (unknown.length > 0) await this.cluster.metadataById(unknown).catch(() => undefined);
  }

  /** Carries out pending steps in order; revokes partitions only if `isInPoll`. */
  private step(isInPoll: boolean): void {
    if (this.hasLeft || this.runningStep !== undefined) return;
    const step = this.member.next((id) => this.nameOf(id) !== undefined);
    if (step === undefined || (step.kind !== "assign" && !isInPoll)) return;
    if (step.kind === "assign") {
      this.member.stepDone(step);
      this.events.onAssigned(this.named(step), this.member.epoch);
      this.afterStep();
      return;
    }
    const done =
      step.kind === "revoke" ? this.events.onRevoked(this.named(step)) : this.events.onLost(this.named(step));
    this.runningStep = done
      // If the callback fails, uncommitted records are delivered again. The partitions are still given up.
      .catch((error: unknown) => this.events.onError(error instanceof Error ? error : new Error(String(error))))
      .finally(() => {
        this.runningStep = undefined;
        this.member.stepDone(step);
        this.afterStep();
      });
  }

  private afterStep(): void {
    this.step(false);
    if (this.runningStep === undefined && this.member.isUrgent) this.beat();
    this.events.onNews();
  }

  private named({ partitions }: MemberStep): TopicPartition[] {
    return partitions.map(({ topicId, partition }) => ({ topic: this.nameOf(topicId)!, partition }));
  }

  private nameOf(topicId: Uuid): string | undefined {
    const name = this.names.get(topicId) ?? this.cluster.topicName(topicId);
    if (name !== undefined) this.names.set(topicId, name);
    return name;
  }
}

/** Sixteen random bytes, as in Java's client. Source: KIP-1082, org.apache.kafka.common.Uuid. */
export function newMemberId(): Uuid {
  return Buffer.from(randomUUID().replaceAll("-", ""), "hex").toString("base64url") as Uuid;
}

function unsupported(what: string): KafkaClientError {
  return new KafkaClientError(
    `the cluster does not support ${what} (KIP-848, Apache Kafka 4.0); use groupProtocol "classic"`,
    KafkaError.UNSUPPORTED_VERSION,
  );
}
