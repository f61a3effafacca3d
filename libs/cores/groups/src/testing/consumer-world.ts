import { KafkaError } from "@moldau/base";
import type { ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, Draft } from "@moldau/protocol";
import { Shard, type ShardEffect } from "@moldau/shards";
import {
  type ConsumerGroup,
  decodeGroupRecord,
  encodeGroupRecord,
  type GroupEvent,
  GroupMachine,
  type GroupRecord,
  type GroupReply,
  type GroupRequest,
  GroupState,
  sizeOfGroupRecord,
  type TransactionMarkerRecord,
} from "../index";
import { Timeline } from "@moldau/timeline";
import { FakeTopics, nameOf } from "./fake-topics";
import { testGroupConfig } from "./group-config";

/** A batch is written twice if the leader of the shard's partition moves during the append. */
export type AppendEnd =
  | "committed"
  | "committed twice"
  | "refused"
  | "written, outcome lost"
  | "not written, outcome lost";

type Effect = ShardEffect<GroupReply, GroupRecord, GroupEvent>;
type Reply = Draft<ConsumerGroupHeartbeatResponse>;

const GROUP = "g";
const HEARTBEAT_MS = 5_000;
const SESSION_MS = 45_000;

/**
 * A consumer that follows the protocol: it first revokes partitions that are not in its assignment, with some delay, and then starts on new
 * ones. After an error it sends its full state. When it is fenced, it abandons all partitions.
 */
export class WorldMember {
  epoch = 0;
  /** Partitions (`topic-partition`) that it works on. */
  readonly owned = new Set<string>();
  private wanted = new Set<string>();
  private sayAll = true;
  /** It has a new assignment that it has not applied yet. */
  private unacknowledged = false;
  /** It has to report something that the current request does not have. */
  private newer = false;
  /** A request is waiting for its answer. */
  waiting = false;
  /** The current or last request has its partitions. */
  private saidAll = false;
  alive = true;

  constructor(
    readonly memberId: string,
    readonly instanceId: string | null,
    private readonly rackId: string | null,
    public topics: readonly string[],
    public regex: string | null,
  ) {}

  get settled(): boolean {
    return this.epoch > 0 && !this.sayAll && !this.unacknowledged;
  }

  request(): ConsumerGroupHeartbeatRequest {
    const all = this.sayAll || this.epoch === 0;
    this.saidAll = all;
    this.newer = false;
    return {
      groupId: GROUP,
      memberId: this.memberId,
      memberEpoch: this.epoch,
      instanceId: this.instanceId,
      rackId: all ? this.rackId : null,
      rebalanceTimeoutMs: all ? 600_000 : -1,
      subscribedTopicNames: all ? [...this.topics] : null,
      subscribedTopicRegex: all ? (this.regex ?? "") : null,
      serverAssignor: null,
      topicPartitions: all ? [...this.owned].map((name) => partitionOf(name)) : null,
    };
  }

  leave(): ConsumerGroupHeartbeatRequest {
    this.owned.clear();
    this.alive = false;
    return { ...this.request(), memberEpoch: this.instanceId === null ? -1 : -2, topicPartitions: null };
  }

  subscribe(topics: readonly string[], regex: string | null): void {
    this.topics = topics;
    this.regex = regex;
    this.sayAll = this.newer = true;
  }

  /** Handles an answer; undefined if it was lost. */
  hear(reply: Reply | undefined, saidAll: boolean): void {
    this.waiting = false;
    if (!this.alive) return;
    if (reply === undefined) this.sayAll = true;
    else if (reply.errorCode === KafkaError.NONE) {
      this.epoch = reply.memberEpoch ?? 0;
      if (saidAll && !this.newer) this.sayAll = false;
      const topics = reply.assignment?.topicPartitions;
      if (topics !== undefined) {
        const wanted = new Set(
          topics.flatMap(({ topicId, partitions }) => (partitions ?? []).map((p) => `${nameOf(topicId ?? "")}-${p}`)),
        );
        this.unacknowledged ||= wanted.size !== this.wanted.size || !wanted.isSubsetOf(this.wanted);
        this.wanted = wanted;
      }
    } else this.abandon();
  }

  /**
   * Applies its new assignment, and reports that with the next heartbeat. Not while a request with its partitions is waiting for the answer:
   * the coordinator may give away all others, see `reconcile`.
   */
  reconcile(): void {
    if (this.waiting && this.saidAll) return;
    for (const name of [...this.owned]) if (!this.wanted.has(name)) this.owned.delete(name);
    for (const name of this.wanted) this.owned.add(name);
    if (this.unacknowledged) this.sayAll = this.newer = true;
    this.unacknowledged = false;
  }

  private abandon(): void {
    this.epoch = 0;
    this.owned.clear();
    this.wanted.clear();
    this.unacknowledged = false;
    this.sayAll = true;
  }
}

/**
 * One group of the consumer protocol with its members. Requests and answers get lost, appends are refused or have an unknown outcome, and
 * coordinators fail.
 */
export class ConsumerWorld {
  readonly topics = new FakeTopics();
  readonly members: WorldMember[] = [];
  private nowMs = 0;
  private log: GroupRecord[] = [];
  private pending: readonly GroupRecord[] | undefined;
  private shard: Shard<GroupRequest, GroupReply, GroupRecord, GroupEvent>;
  private machine!: GroupMachine;
  private calls = new Map<number, (reply: Reply | undefined) => void>();
  private lastCall = 0;
  private joined = 0;

  constructor(topics: Readonly<Record<string, number>>) {
    for (const [name, count] of Object.entries(topics)) this.topics.set(name, count);
    this.shard = this.load();
  }

  get group(): ConsumerGroup | undefined {
    return this.machine.state.consumerGroups.get(GROUP);
  }

  get living(): WorldMember[] {
    return this.members.filter(({ alive }) => alive);
  }

  join(
    topics: readonly string[],
    regex: string | null,
    { instanceId, rackId }: { instanceId: string | null; rackId: string | null },
  ): void {
    if (instanceId !== null && this.living.some((member) => member.instanceId === instanceId)) return;
    this.members.push(new WorldMember(`m${++this.joined}`, instanceId, rackId, topics, regex));
  }

  /** `lose`: whether the request or its answer gets lost. */
  heartbeat(member: WorldMember, lose: "nothing" | "request" | "answer" = "nothing"): void {
    if (member.waiting || !member.alive) return;
    const body = member.request();
    member.waiting = true;
    if (lose === "request") member.hear(undefined, false);
    else {
      this.send(body, (reply) => member.hear(lose === "answer" ? undefined : reply, body.topicPartitions !== null));
    }
  }

  leave(member: WorldMember): void {
    if (!member.waiting && member.alive && member.epoch > 0) this.send(member.leave(), () => undefined);
  }

  /** A member fails; the coordinator notices when its session ends. */
  crash(member: WorldMember): void {
    member.alive = false;
    member.owned.clear();
    for (let passed = 0; passed <= SESSION_MS; passed += HEARTBEAT_MS) this.round();
  }

  /** One heartbeat of each member, then five seconds pass. */
  round(): void {
    this.append("committed");
    for (const member of this.living) {
      this.heartbeat(member);
      this.append("committed");
      member.reconcile();
    }
    const end = this.nowMs + HEARTBEAT_MS;
    while (this.shard.nextDeadlineMs <= end) {
      this.nowMs = this.shard.nextDeadlineMs;
      this.perform(this.shard.tick(this.nowMs));
      this.append("committed");
    }
    this.nowMs = end;
  }

  /** Ends the current append with this outcome. */
  append(outcome: AppendEnd): void {
    while (this.pending !== undefined) {
      const records = this.pending;
      this.pending = undefined;
      const copies =
        outcome === "committed twice" ? 2 : Number(outcome === "committed" || outcome === "written, outcome lost");
      for (let i = 0; i < copies; i++) this.log.push(...records.map(throughTheLog));
      if (outcome.startsWith("committed")) this.perform(this.shard.onAppended());
      else if (outcome === "refused")
        this.perform(this.shard.onRefused(KafkaError.COORDINATOR_NOT_AVAILABLE, this.nowMs));
      else this.die();
    }
  }

  /** The coordinator fails without answering, and the next one replays the log. */
  die(): void {
    const open = [...this.calls.values()];
    this.calls.clear();
    this.pending = undefined;
    this.shard = this.load();
    for (const answer of open) answer(undefined);
  }

  /** Whether no append is waiting, so that the log must give the state. */
  get quiet(): boolean {
    return this.pending === undefined;
  }

  /** The group in this coordinator, and in one that replays the log. */
  images(): { live: unknown; replayed: unknown } {
    const replayed = new GroupState(new Timeline(), testGroupConfig, this.topics);
    for (const record of this.log) replayed.replay(record);
    return { live: imageOf(this.group), replayed: imageOf(replayed.consumerGroups.get(GROUP)) };
  }

  private send(body: ConsumerGroupHeartbeatRequest, answer: (reply: Reply | undefined) => void): void {
    const call = ++this.lastCall;
    this.calls.set(call, answer);
    const caller = { apiVersion: 1, clientId: "c", clientHost: "/" };
    const request: GroupRequest = { call: "consumerHeartbeat", caller, body, newMemberId: "unused" };
    this.perform(this.shard.submit(call, request, this.nowMs));
  }

  private load(): Shard<GroupRequest, GroupReply, GroupRecord, GroupEvent> {
    const shard = new Shard<GroupRequest, GroupReply, GroupRecord, GroupEvent>(
      (timeline) => (this.machine = new GroupMachine(timeline, testGroupConfig, this.topics)),
      {
        sizeOf: sizeOfGroupRecord,
        batchKeyOf: () => undefined,
        batchBytesMax: 1e6,
        waitingBytesMax: 1e7,
        refusedPauseMs: 500,
      },
    );
    this.shard = shard;
    shard.start();
    const markerOffset = Math.max(this.log.length, 1);
    shard.onClaimed({ logStartOffset: 0, markerOffset }, this.nowMs);
    this.perform(shard.onEntries(this.log, markerOffset, this.nowMs));
    return shard;
  }

  private perform(effects: Effect[]): void {
    for (const effect of effects) {
      if (effect.do === "append") this.pending = effect.entries;
      else if (effect.do === "reply" || effect.do === "refuse") {
        const answer = this.calls.get(effect.call);
        this.calls.delete(effect.call);
        answer?.(effect.do === "reply" ? (effect.reply as Reply) : undefined);
      }
    }
  }
}

function imageOf(group: ConsumerGroup | undefined): unknown {
  if (group === undefined) return undefined;
  const records = [...group.records()].map((record) => plain(record));
  return { records: records.sort(), state: group.state };
}

function plain(value: unknown): string {
  return JSON.stringify(value, (_key, item: unknown) => {
    if (typeof item === "bigint") return `${item}`;
    return item instanceof Map ? [...item].sort() : item;
  });
}

function throughTheLog(record: GroupRecord): GroupRecord {
  const { key, value } = encodeGroupRecord(record as Exclude<GroupRecord, TransactionMarkerRecord>);
  return decodeGroupRecord(key, value) as GroupRecord;
}

function partitionOf(name: string): { topicId: string; partitions: number[] } {
  const cut = name.lastIndexOf("-");
  return {
    topicId: `${name.slice(0, cut)}${"_".repeat(21)}`.slice(0, 21) + "A",
    partitions: [Number(name.slice(cut + 1))],
  };
}
