// A member of a KIP-848 consumer group as a state machine, without clock and network. Its driver sends `heartbeat`, passes on
// the response, and carries out the steps that `next` returns.
//
// States and transitions:
//   out       → joining                            the application subscribes
//   joining   → member                             the coordinator has assigned an epoch
//   member    → fenced                             FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID: its partitions may have new owners
//   fenced    → joining                            it has given up its partitions
//   member, joining → failed                       a permanent error
//   any       → left                               final
//
// A `member` reconciles its target assignment with the partitions it owns: it revokes what is no longer assigned, then adds what is
// new, then reports what it owns. That report acknowledges the revocation, and only then the coordinator assigns the partitions to
// other members.
import { KafkaError, type Uuid } from "@moldau/base";
import type { ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, Draft } from "@moldau/protocol";

/** Topic names, or a regular expression (RE2) that the coordinator evaluates. */
export interface GroupSubscription {
  topics: readonly string[];
  pattern?: string;
}

export interface MemberPartition {
  topicId: Uuid;
  partition: number;
}

/** An action of the driver, to be confirmed with `stepDone`. */
export type MemberStep =
  /** Give up these partitions: until that is done, their records may still be committed. */
  | { kind: "revoke"; partitions: MemberPartition[] }
  /** These partitions are lost already. */
  | { kind: "lose"; partitions: MemberPartition[] }
  /** These partitions belong to the member now. */
  | { kind: "assign"; partitions: MemberPartition[] };

export interface ConsumerMemberOptions {
  groupId: string;
  /** Chosen by the member, for its whole life (KIP-1082). */
  memberId: string;
  /** A static member: after a restart it gets its partitions back (KIP-345). */
  instanceId?: string;
  /** An assignor of the coordinator; the coordinator's first one if absent. */
  serverAssignor?: string;
  /** Time limit for giving up partitions. */
  rebalanceTimeoutMs: number;
}

type State = "out" | "joining" | "member" | "fenced" | "failed" | "left";

const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
/** The epoch with which a static member leaves temporarily: its partitions stay assigned until its session expires. */
const LEAVE_FOR_NOW_EPOCH = -2;
const HEARTBEAT_INTERVAL_MS = 5_000;
const UNCHANGED_TIMEOUT = -1;
/** The first version with regular expressions (KIP-848, Kafka 4.0). */
const PATTERN_VERSION = 1;

const fencing: readonly number[] = [KafkaError.FENCED_MEMBER_EPOCH, KafkaError.UNKNOWN_MEMBER_ID];
/** Errors after which the heartbeat is sent again, to the current coordinator. */
const retriableErrors: readonly number[] = [
  KafkaError.NOT_COORDINATOR,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
];

export class ConsumerMember {
  readonly options: ConsumerMemberOptions;
  /** The member epoch from the coordinator; commits carry it. */
  epoch = JOIN_EPOCH;
  memberId: string;
  /** Set by the coordinator. */
  heartbeatIntervalMs = HEARTBEAT_INTERVAL_MS;
  #state: State = "out";
  #subscription: GroupSubscription = { topics: [] };
  /** Whether the coordinator may know a regular expression of this member. */
  #hasSentPattern = false;
  #owned = new Map<string, MemberPartition>();
  #target: ReadonlyMap<string, MemberPartition> | undefined;
  /**
   * Whether a reconciliation has ended with "assign". That step happens even without new partitions, so that the application
   * learns of every rebalance.
   */
  #isSettled = false;
  /** Contents of the last heartbeat; undefined if it may not have arrived: then everything is sent again. */
  #lastSent: { subscription: string; owned: string } | undefined;

  constructor(options: ConsumerMemberOptions) {
    this.options = options;
    this.memberId = options.memberId;
  }

  get state(): State {
    return this.#state;
  }

  /** Whether offsets of the owned partitions can be committed with `epoch`. */
  get isActive(): boolean {
    return this.#state === "member";
  }

  get owned(): MemberPartition[] {
    return [...this.#owned.values()];
  }

  /** Topics of the target assignment. */
  get targetTopicIds(): Uuid[] {
    return [...new Set([...(this.#target?.values() ?? [])].map(({ topicId }) => topicId))];
  }

  subscribe(subscription: GroupSubscription): void {
    this.#subscription = { ...subscription, topics: [...new Set(subscription.topics)].sort() };
    if (this.#state === "out") this.#state = "joining";
  }

  /** Whether a heartbeat should be sent before the interval is over. */
  get isUrgent(): boolean {
    if (this.#state === "joining") return true;
    if (this.#state !== "member") return false;
    return (
      this.#lastSent === undefined ||
      this.#lastSent.owned !== this.#ownedText ||
      this.#lastSent.subscription !== this.#subscriptionText
    );
  }

  /** Whether the member sends heartbeats in its current state. A fenced member gives up its partitions first. */
  get speaks(): boolean {
    return this.#state === "joining" || this.#state === "member";
  }

  /** The next heartbeat: all fields if the coordinator may not know them, otherwise only what has changed. */
  heartbeat(version: number): Draft<ConsumerGroupHeartbeatRequest> {
    const { groupId, instanceId = null, serverAssignor = null, rebalanceTimeoutMs } = this.options;
    // The coordinator knows nothing about a joining member.
    const lastSent = this.#state === "joining" ? undefined : this.#lastSent;
    const subscription = this.#subscriptionText;
    const owned = this.#ownedText;
    this.#lastSent = { subscription, owned };
    const sendsTopics = lastSent?.subscription !== subscription;
    return {
      groupId,
      memberId: this.memberId,
      memberEpoch: this.epoch,
      instanceId,
      rebalanceTimeoutMs: lastSent === undefined ? rebalanceTimeoutMs : UNCHANGED_TIMEOUT,
      subscribedTopicNames: sendsTopics ? [...this.#subscription.topics] : null,
      ...(version >= PATTERN_VERSION && sendsTopics ? { subscribedTopicRegex: this.#patternToSend() } : {}),
      serverAssignor: lastSent === undefined ? serverAssignor : null,
      topicPartitions: lastSent?.owned === owned ? null : this.#ownedByTopic(),
    };
  }

  /** Returns the heartbeat that leaves the group; undefined if the coordinator does not know this member. */
  leave(): Draft<ConsumerGroupHeartbeatRequest> | undefined {
    const hasSentHeartbeat = this.#lastSent !== undefined || this.epoch > JOIN_EPOCH;
    const isKnown = this.#state === "member" || this.#state === "joining" || this.#state === "fenced";
    this.#state = "left";
    if (!isKnown || !hasSentHeartbeat) return undefined;
    const { groupId, instanceId = null } = this.options;
    const memberEpoch = instanceId === null ? LEAVE_EPOCH : LEAVE_FOR_NOW_EPOCH;
    return { groupId, memberId: this.memberId, instanceId, memberEpoch, rebalanceTimeoutMs: UNCHANGED_TIMEOUT };
  }

  /** No response arrived, so it is not certain what the coordinator knows. */
  heartbeatFailed(): void {
    this.#lastSent = undefined;
  }

  /**
   * Handles the coordinator's response. Returns "ok", "again" (send it again to the current coordinator), "fenced" (steps follow,
   * then it joins again), or "failed" (permanent error).
   */
  answered(response: ConsumerGroupHeartbeatResponse): "ok" | "again" | "fenced" | "failed" {
    if (this.#state === "left" || !this.speaks) return "ok";
    const { errorCode, memberId, memberEpoch, heartbeatIntervalMs, assignment } = response;
    if (errorCode !== KafkaError.NONE) {
      this.heartbeatFailed();
      if (retriableErrors.includes(errorCode)) return "again";
      if (!fencing.includes(errorCode)) {
        this.giveUp();
        return "failed";
      }
      this.#forget(this.#owned.size > 0 ? "fenced" : "joining");
      return "fenced";
    }
    this.#state = "member";
    this.memberId = memberId ?? this.memberId;
    this.epoch = memberEpoch;
    this.heartbeatIntervalMs = heartbeatIntervalMs;
    if (assignment !== null) {
      const partitions = assignment.topicPartitions.flatMap(({ topicId, partitions: list }) =>
        list.map((partition): MemberPartition => ({ topicId, partition })),
      );
      this.#target = keyed(partitions);
    }
    return "ok";
  }

  /** Ends a membership that the cluster does not support. Its partitions are lost. */
  giveUp(): void {
    this.#forget("failed");
  }

  /**
   * The next step, if any. `isKnown`: whether the name of a topic is known; partitions of other topics wait. There is at most one
   * step at a time.
   */
  next(isKnown: (topicId: Uuid) => boolean): MemberStep | undefined {
    if (this.#state === "fenced" || this.#state === "failed") {
      return this.#owned.size > 0 ? { kind: "lose", partitions: this.owned } : undefined;
    }
    const target = this.#target;
    if (this.#state !== "member" || target === undefined) return undefined;
    const gone = [...this.#owned].filter(([key]) => !target.has(key));
    if (gone.length > 0) return { kind: "revoke", partitions: gone.map(([, at]) => at) };
    const added = [...target].filter(([key, at]) => !this.#owned.has(key) && isKnown(at.topicId));
    if (added.length === 0 && this.#isSettled) return undefined;
    return { kind: "assign", partitions: added.map(([, at]) => at) };
  }

  /** Notes that a step has been carried out. If the assignment has changed meanwhile, the next step corrects it. */
  stepDone({ kind, partitions }: MemberStep): void {
    for (const [key, at] of keyed(partitions)) {
      if (kind === "assign") this.#owned.set(key, at);
      else this.#owned.delete(key);
    }
    this.#isSettled = kind === "assign";
    if (this.#state === "fenced" && this.#owned.size === 0) this.#state = "joining";
  }

  #forget(state: State): void {
    this.#state = state;
    this.#target = undefined;
    this.#isSettled = false;
    this.epoch = JOIN_EPOCH;
  }

  get #subscriptionText(): string {
    return JSON.stringify([this.#subscription.topics, this.#subscription.pattern ?? ""]);
  }

  get #ownedText(): string {
    return [...this.#owned.keys()].sort().join(" ");
  }

  #patternToSend(): string | null {
    const { pattern } = this.#subscription;
    if (pattern !== undefined) this.#hasSentPattern = true;
    // An empty string removes the expression.
    return pattern ?? (this.#hasSentPattern ? "" : null);
  }

  #ownedByTopic(): { topicId: Uuid; partitions: number[] }[] {
    const topics = new Map<Uuid, number[]>();
    for (const { topicId, partition } of this.#owned.values()) {
      topics.set(topicId, [...(topics.get(topicId) ?? []), partition]);
    }
    return [...topics].map(([topicId, partitions]) => ({ topicId, partitions: partitions.sort((a, b) => a - b) }));
  }
}

function keyed(partitions: readonly MemberPartition[]): Map<string, MemberPartition> {
  return new Map(partitions.map((at) => [`${at.topicId}:${at.partition}`, at]));
}
