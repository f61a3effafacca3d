// The heartbeats of a share group's member. The coordinator sends the assignment, and a member never confirms or
// revokes it, since several members may read the same partition. Source: KIP-932.
import { KafkaError, type Uuid } from "@moldau/base";
import { within } from "@moldau/timers";
import { isClientError, KafkaClientError, refused } from "../client-error";
import { ANSWER_SLACK_MS, type Cluster } from "../cluster";
import { Waker } from "../consumer/waker";
import { retryPauseMs } from "../retry";
import { shareCalls } from "./share-calls";
import type { ShareIdentity } from "./share-channel";

export type ShareAssignment = readonly { topicId: Uuid; partitions: readonly number[] }[];

export interface ShareMembershipEvents {
  onAssignment(assignment: ShareAssignment): void;
  /** A heartbeat has failed, and will be repeated after `pauseMs`. */
  onError(error: KafkaClientError, attempt: number, pauseMs: number): void;
  /** The group has not admitted this member within the timeout, and the member continues to try. */
  onWaiting(error: KafkaClientError): void;
}

const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
const LEAVE_MS = 3_000;
const DEFAULT_INTERVAL_MS = 5_000;
const FIRST_INTERVAL_MS = 25;

const fenced: readonly number[] = [KafkaError.UNKNOWN_MEMBER_ID, KafkaError.FENCED_MEMBER_EPOCH];

export class ShareMembership {
  private epoch = JOIN_EPOCH;
  private topics: readonly string[] = [];
  /** The subscription that the coordinator is known to have. A request with a subscription returns the assignment. */
  private confirmed: readonly string[] | undefined;
  private assignedTopics = 0;
  private intervalMs = DEFAULT_INTERVAL_MS;
  /** A topic is assigned only after its state is initialized, so heartbeats are frequent while one is missing. */
  private hurriedMs = FIRST_INTERVAL_MS;
  private beating: Promise<void> = Promise.resolve();
  private isStarted = false;
  private hasLeft = false;
  private readonly waker = new Waker();

  constructor(
    private readonly cluster: Cluster,
    private readonly member: ShareIdentity & { rackId: string | null; takesAllPartitions: boolean },
    private readonly events: ShareMembershipEvents,
  ) {}

  /** Resolves when the coordinator has the subscription, or with false when it has held the group for the whole timeout. */
  async subscribe(topics: readonly string[]): Promise<boolean> {
    this.topics = topics;
    this.hurriedMs = FIRST_INTERVAL_MS;
    let isAdmitted = true;
    await this.beat().catch((error: unknown) => {
      // A mirrored group gets this error for as long as it has members in the source cluster.
      if (this.hasLeft || !isClientError(error, KafkaError.COORDINATOR_LOAD_IN_PROGRESS)) throw error;
      isAdmitted = false;
      this.events.onWaiting(error);
    });
    if (this.isStarted) this.waker.wake();
    else void this.run();
    this.isStarted = true;
    return isAdmitted;
  }

  async leave(): Promise<void> {
    this.hasLeft = true;
    this.waker.wake();
    const { groupId, memberId } = this.member;
    const send = async (): Promise<void> => {
      // A join that is in flight would otherwise add the member after it has left.
      await this.beating;
      if (this.epoch === JOIN_EPOCH) return;
      const request = { groupId, memberId, memberEpoch: LEAVE_EPOCH };
      await this.cluster.withCoordinator(groupId, async (ask) => {
        const { errorCode } = await ask(shareCalls.heartbeat, request, { timeoutMs: LEAVE_MS });
        if (errorCode !== 0) throw refused(`leave share group ${groupId}`, errorCode);
      });
    };
    await within(LEAVE_MS, send(), undefined).catch(() => undefined);
  }

  private async run(): Promise<void> {
    for (let failures = 0, pauseMs = this.nextPauseMs(); !this.hasLeft;) {
      await this.waker.sleep(pauseMs);
      try {
        await this.beat();
        failures = 0;
        pauseMs = this.nextPauseMs();
      } catch (error) {
        pauseMs = retryPauseMs(++failures);
        if (!this.hasLeft && isClientError(error)) this.events.onError(error, failures, pauseMs);
      }
    }
  }

  private nextPauseMs(): number {
    if (this.assignedTopics >= this.topics.length) return this.intervalMs;
    this.hurriedMs = Math.min(this.hurriedMs * 1.3, this.intervalMs);
    return this.hurriedMs;
  }

  /** Sends a heartbeat after the one in flight. */
  private beat(): Promise<void> {
    const sent = this.beating.then(() => (this.hasLeft ? undefined : this.send()));
    this.beating = sent.catch(() => undefined);
    return sent;
  }

  private async send(): Promise<void> {
    const { groupId } = this.member;
    const again = (error: KafkaClientError): boolean =>
      !this.hasLeft && (error.retriable || fenced.includes(error.code));
    try {
      await this.cluster.withCoordinator(
        groupId,
        async (ask) => {
          const { topics } = this;
          const subscribedTopicNames = this.confirmed === topics ? null : topics;
          this.confirmed = undefined;
          const request = { memberEpoch: this.epoch, subscribedTopicNames, ...this.member };
          const response = await ask(shareCalls.heartbeat, request, { timeoutMs: this.intervalMs + ANSWER_SLACK_MS });
          // The group may have been deleted after this member's session had expired. Joining creates it again.
          const isDeleted = response.errorCode === KafkaError.GROUP_ID_NOT_FOUND && this.epoch !== JOIN_EPOCH;
          const errorCode = isDeleted ? KafkaError.UNKNOWN_MEMBER_ID : response.errorCode;
          if (fenced.includes(errorCode)) {
            this.epoch = JOIN_EPOCH;
            this.hurriedMs = FIRST_INTERVAL_MS;
            this.assign([]);
          }
          if (errorCode !== 0) throw refused(`share group ${groupId}`, errorCode, response.errorMessage);
          this.confirmed = topics;
          this.epoch = response.memberEpoch;
          if (response.heartbeatIntervalMs > 0) this.intervalMs = response.heartbeatIntervalMs;
          if (response.assignment !== null) this.assign(response.assignment.topicPartitions);
        },
        { again },
      );
    } catch (error) {
      if (isClientError(error, KafkaError.UNSUPPORTED_VERSION)) throw withoutShareGroups(error);
      const isJoining = this.epoch === JOIN_EPOCH;
      throw isJoining && isClientError(error, KafkaError.GROUP_ID_NOT_FOUND) ? ofAnotherType(groupId, error) : error;
    }
  }

  private assign(assignment: ShareAssignment): void {
    this.assignedTopics = assignment.filter(({ partitions }) => partitions.length > 0).length;
    if (!this.hasLeft) this.events.onAssignment(assignment);
  }
}

/** Joining creates a missing group, so the group is "not found" only if it has another type. */
function ofAnotherType(groupId: string, cause: KafkaClientError): KafkaClientError {
  const remedy = `choose another groupId, or delete the existing group with moldau group delete ${groupId}`;
  return new KafkaClientError(`${cause.message}; ${remedy}`, cause.code, { cause });
}

export function withoutShareGroups(cause: KafkaClientError): KafkaClientError {
  const remedy = "run moldau cluster finalize after an upgrade of Moldau, or use Apache Kafka 4.2 or later";
  return new KafkaClientError(`the cluster does not support share groups; ${remedy}`, cause.code, { cause });
}
