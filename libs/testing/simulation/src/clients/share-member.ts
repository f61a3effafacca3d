import { KafkaError, type NodeId, randomUuid } from "@moldau/base";
import type { ShareAcknowledgeEvent } from "@moldau/history";
import {
  ApiKey,
  readShareAcknowledgeResponse,
  readShareFetchResponse,
  readShareGroupHeartbeatResponse,
  type ShareFetchResponse,
  writeShareAcknowledgeRequest,
  writeShareFetchRequest,
  writeShareGroupHeartbeatRequest,
} from "@moldau/protocol";
import { batchesOf, readRecords } from "@moldau/record-batch";
import { Client, type ClientOptions, nameOf, type TopicPartition } from "./client";
import { KafkaChannel } from "./kafka-channel";
import { type Bootstrap, KafkaCluster } from "./kafka-cluster";

const heartbeat = {
  apiKey: ApiKey.ShareGroupHeartbeat,
  version: 1,
  write: writeShareGroupHeartbeatRequest,
  read: readShareGroupHeartbeatResponse,
};
const shareFetch = {
  apiKey: ApiKey.ShareFetch,
  version: 2,
  write: writeShareFetchRequest,
  read: readShareFetchResponse,
};
const shareAcknowledge = {
  apiKey: ApiKey.ShareAcknowledge,
  version: 2,
  write: writeShareAcknowledgeRequest,
  read: readShareAcknowledgeResponse,
};

type Kind = ShareAcknowledgeEvent["kind"];
const TYPES: Record<Kind, number> = { accept: 1, release: 2, reject: 3, renew: 4 };
const KINDS: readonly Kind[] = ["accept", "accept", "accept", "accept", "release", "release", "reject", "renew"];
const HEARTBEAT_MS = 500;

const decoder = new TextDecoder();

export interface ShareMemberOptions extends ClientOptions, Bootstrap {
  readonly group: string;
  readonly partitions: readonly TopicPartition[];
  readonly lockMs: number;
  /** The epoch in which the broker has led the partition since `sinceMs`; undefined if that has changed meanwhile. */
  leaderEpochOf(brokerId: NodeId, partition: TopicPartition, sinceMs: number): number | undefined;
}

interface Session {
  readonly name: string;
  readonly memberId: string;
  readonly topicId: string;
  readonly brokerId: NodeId;
  readonly channel: KafkaChannel;
  readonly partitions: readonly TopicPartition[];
  epoch: number;
  held: { partition: TopicPartition; offset: number }[];
}

/** One record's acknowledgement. */
interface Decision {
  readonly partition: TopicPartition;
  readonly offset: number;
  readonly kind: Kind;
}

/**
 * A share consumer that speaks the Kafka protocol with the gateways. It has one session at a time, with the leader of a random
 * partition. It accepts, releases, rejects and renews at random, sometimes outlasts its locks, and sometimes drops its connection.
 */
export class ShareMember {
  readonly client: Client;
  readonly #cluster: KafkaCluster;
  #topicId: string | undefined;
  #sessions = 0;

  constructor(private readonly options: ShareMemberOptions) {
    this.client = new Client(options);
    this.#cluster = new KafkaCluster(this.client, options.partitions[0]!.topic, options);
  }

  start(): void {
    const { time } = this.options;
    time.after(1, () => void this.#sendHeartbeats(), this.client.process.owner);
    time.after(1, () => void this.#work(), this.client.process.owner);
  }

  /** The group initializes its share-partitions when it has a member. The assignment is ignored, so that all members compete. */
  async #sendHeartbeats(): Promise<void> {
    const { client } = this;
    const { random, ports, bootstrapPorts, group, partitions } = this.options;
    const channels = bootstrapPorts.map((port) => new KafkaChannel(client, ports, port));
    const member = { groupId: group, memberId: randomUuid(random), subscribedTopicNames: [partitions[0]!.topic] };
    for (let memberEpoch = 0; !client.stopped; await client.sleep(this.#topicId === undefined ? 30 : HEARTBEAT_MS)) {
      const response = await random.pick(channels).send(heartbeat, { memberEpoch, ...member });
      memberEpoch = response?.errorCode === KafkaError.NONE ? response.memberEpoch : 0;
      this.#topicId ??= response?.assignment?.topicPartitions[0]?.topicId;
    }
  }

  async #work(): Promise<void> {
    const { client } = this;
    const { random, partitions } = this.options;
    for (; !client.stopped; await client.sleep(10 + random.below(50))) {
      if (this.#topicId === undefined) continue;
      // Stale metadata lead to former leaders.
      if (random.chance(0.5)) await this.#cluster.refresh();
      const { partition } = random.pick(partitions);
      const channel = this.#cluster.leaderOf(partition);
      if (channel === undefined) continue;
      const brokerId = this.#cluster.leaderIdOf(partition);
      await this.#runSession({
        name: `${client.name}/${++this.#sessions}`,
        memberId: randomUuid(random),
        topicId: this.#topicId,
        brokerId,
        channel,
        partitions: partitions.filter((each) => this.#cluster.leaderIdOf(each.partition) === brokerId),
        epoch: 0,
        held: [],
      });
      channel.close();
    }
  }

  async #runSession(session: Session): Promise<void> {
    const { client } = this;
    const { random, lockMs } = this.options;
    for (let left = 3 + random.below(20); left > 0 && !client.stopped; left--) {
      const decisions = this.#decide(session);
      const isApart = decisions.some(({ kind }) => kind === "renew") || (decisions.length > 0 && random.chance(0.4));
      if (!(await (isApart ? this.#acknowledge(session, decisions) : this.#fetch(session, decisions)))) return;
      await client.sleep(
        session.held.length > 0 && random.chance(0.04) ? 1.3 * lockMs * random.next() : random.below(20),
      );
    }
    session.epoch = -1;
    if (random.chance(0.5)) await this.#acknowledge(session, this.#decide(session));
  }

  #decide(session: Session): Decision[] {
    const { random } = this.options;
    const decisions = session.held
      .filter(() => random.chance(0.7))
      .map((each) => ({ kind: random.pick(KINDS), ...each }));
    const isGivenUp = (held: Session["held"][number]) =>
      decisions.some(
        ({ partition, offset, kind }) => partition === held.partition && offset === held.offset && kind !== "renew",
      );
    session.held = session.held.filter((each) => !isGivenUp(each));
    return decisions.sort((a, b) => a.offset - b.offset);
  }

  #request(session: Session, decisions: readonly Decision[]) {
    const partitions = session.partitions.map((each) => ({
      partitionIndex: each.partition,
      acknowledgementBatches: decisions
        .filter(({ partition }) => partition === each)
        .map(({ offset, kind }) => ({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [TYPES[kind]] })),
    }));
    const { memberId, topicId } = session;
    return {
      groupId: this.options.group,
      memberId,
      shareSessionEpoch: session.epoch++,
      topics: [{ topicId, partitions }],
    };
  }

  /** Returns whether the session can continue. */
  async #acknowledge(session: Session, decisions: readonly Decision[]): Promise<boolean> {
    const invokeMs = this.options.time.nowMs;
    const isRenewAck = decisions.some(({ kind }) => kind === "renew");
    this.#recordDecisions(session, decisions, invokeMs, new Map());
    const response = await session.channel.send(shareAcknowledge, { isRenewAck, ...this.#request(session, decisions) });
    const results = response?.responses[0]?.partitions ?? [];
    this.#recordDecisions(
      session,
      decisions,
      invokeMs,
      new Map(results.map((each) => [each.partitionIndex, each.errorCode])),
    );
    return response?.errorCode === KafkaError.NONE && results.every(({ errorCode }) => errorCode === KafkaError.NONE);
  }

  /** Returns whether the session can continue. */
  async #fetch(session: Session, decisions: readonly Decision[]): Promise<boolean> {
    const { random, time } = this.options;
    const invokeMs = time.nowMs;
    const limits = {
      maxWaitMs: random.pick([0, 150]),
      minBytes: 1,
      maxBytes: random.pick([200, 1 << 20]),
      maxRecords: 1 + random.below(6),
      batchSize: 2,
      shareAcquireMode: random.below(2),
    };
    this.#recordDecisions(session, decisions, invokeMs, new Map());
    const response = await session.channel.send(shareFetch, { ...limits, ...this.#request(session, decisions) });
    const results = response?.responses[0]?.partitions ?? [];
    this.#recordDecisions(
      session,
      decisions,
      invokeMs,
      new Map(results.map((each) => [each.partitionIndex, each.acknowledgeErrorCode])),
    );
    for (const result of results) this.#receive(session, result, invokeMs);
    return (
      response?.errorCode === KafkaError.NONE &&
      results.every((each) => each.errorCode === KafkaError.NONE && each.acknowledgeErrorCode === KafkaError.NONE)
    );
  }

  #receive(
    session: Session,
    result: ShareFetchResponse["responses"][number]["partitions"][number],
    invokeMs: number,
  ): void {
    const { group, lockMs, time, record, violation, leaderEpochOf } = this.options;
    const partition = session.partitions.find((each) => each.partition === result.partitionIndex)!;
    const bytes = (result.records as Uint8Array | null) ?? new Uint8Array(0);
    const values = new Map(
      [...batchesOf(bytes)]
        .flatMap(({ position }) => readRecords(bytes, position))
        .map((each) => [each.offset, each.value]),
    );
    const records: [number, string, number][] = [];
    for (const { firstOffset, lastOffset, deliveryCount } of result.acquiredRecords) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const value = values.get(offset);
        if (!value)
          return violation(
            "share-record-missing",
            `offset ${offset} of ${nameOf(partition)} was acquired, but not sent`,
          );
        records.push([offset, decoder.decode(value), deliveryCount]);
        if (!session.held.some((each) => each.partition === partition && each.offset === offset))
          session.held.push({ partition, offset });
      }
    }
    if (records.length === 0) return;
    const leaderEpoch = leaderEpochOf(session.brokerId, partition, invokeMs);
    const who = { process: this.client.name, consumer: session.name, group, partition: nameOf(partition) };
    record({ type: "share-delivery", records, leaderEpoch, lockMs, invokeMs, endMs: time.nowMs, ...who });
  }

  /** `errorCodes` is by partition, and empty before the request is sent. */
  #recordDecisions(
    session: Session,
    decisions: readonly Decision[],
    invokeMs: number,
    errorCodes: ReadonlyMap<number, number>,
  ): void {
    const { group, time, record } = this.options;
    for (const { partition, offset, kind } of decisions) {
      const errorCode = errorCodes.get(partition.partition);
      const isKnown = errorCode === KafkaError.NONE || errorCode === KafkaError.INVALID_RECORD_STATE;
      const outcome: ShareAcknowledgeEvent["outcome"] = isKnown
        ? { kind: errorCode === KafkaError.NONE ? "acked" : "not-held", endMs: time.nowMs }
        : { kind: "unknown" };
      const who = { process: this.client.name, consumer: session.name, group, partition: nameOf(partition) };
      record({ type: "share-acknowledge", offsets: [offset], kind, invokeMs, outcome, ...who });
    }
  }
}
