import {
  type BatchReaders,
  type ClientParts,
  type GroupMember,
  type GroupProtocols,
  type OffsetToCommit,
  LogTruncationError,
} from "@moldau/client";
import { within } from "@moldau/timers";
import type { TopicPartition } from "../api";
import { ensure } from "../arguments";
import { assignmentOf, partitionsOf } from "../partitions";
import { AssignerProtocol } from "./assigner-protocol";
import { identityOf } from "./commits";
import { FetchEvents } from "./fetch-events";
import { Generation, type GenerationHost } from "./generation";
import { Pauses } from "./pauses";
import type { RunContext } from "./run-context";

const REBALANCE_TIMEOUT_MS = 60_000;
const FETCH_BYTES_MAX = 10 * 1024 * 1024;
const MAX_WAIT_MS = 5_000;
/** A seek, a resume or a new assignment waits for the fetch in flight. Without `minBytes`, a longer wait gains nothing. */
const IDLE_WAIT_MS_MAX = 500;
/** An open transaction with offsets of the group delays the positions until it ends. */
const POSITIONS_WAIT_MS = 5_000;
const TOPIC_CHECK_MS_MAX = 10_000;

/** A consumer in its group, from the first join until it stops or crashes. It has its own connections, so that leaving ends its requests. */
export class Membership implements GenerationHost {
  readonly pauses = new Pauses();
  readonly seeks = new Map<string, { offset: number }>();
  readonly fetchEvents: FetchEvents;
  assigned: readonly TopicPartition[] = [];
  /** Resolves when the current join has succeeded, or the member has left. */
  joined!: Promise<void>;
  private onJoined!: () => void;
  private joinStartedMs = 0;
  private member: GroupMember | undefined;
  private readers: BatchReaders | undefined;
  private generation: Generation | undefined;
  private topicCheck: NodeJS.Timeout | undefined;
  private isLeaving = false;

  constructor(
    private readonly context: RunContext,
    private readonly onCrash: (error: Error) => void,
  ) {
    this.fetchEvents = new FetchEvents(context.session.events, () => this.generation?.hasMessagesToHandle() ?? false);
    this.expectJoin();
    this.join().catch((error: unknown) => this.crash(error));
  }

  wake(): void {
    this.generation?.applyPauses();
    this.generation?.schedule();
  }

  crash(cause: unknown): void {
    const { session } = this.context;
    const error = session.translate(cause);
    if (!this.isLeaving) this.onCrash(error);
    else if (this.generation) session.logger.error(`Error while stopping: ${error.message}`, { stack: error.stack });
  }

  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    while (this.generation === undefined && !this.isLeaving) await this.joined;
    ensure(this.generation, "The offsets were not committed, because the consumer has stopped");
    await this.generation.commits.commit(offsets);
  }

  async leave(): Promise<void> {
    this.isLeaving = true;
    // Heartbeats continue until the last handler has returned.
    await this.generation?.end("stopping");
    await this.member?.leave();
    await this.readers?.close();
    this.context.session.context.offsetListeners.delete(this.onTransactionOffsets);
    this.onJoined();
  }

  private async join(): Promise<void> {
    const { session, config, assigners, topics } = this.context;
    await session.verify();
    const parts = await session.open();
    if (this.isLeaving) return parts.close();
    session.events.emit("CONNECT");
    session.context.offsetListeners.add(this.onTransactionOffsets);
    const readers = (this.readers = this.readersOf(parts));
    const member: GroupMember = parts.joinGroup({
      groupId: config.groupId,
      type: "consumer",
      sessionTimeoutMs: config.sessionTimeout,
      heartbeatIntervalMs: config.heartbeatInterval,
      rebalanceTimeoutMs: config.rebalanceTimeout ?? REBALANCE_TIMEOUT_MS,
      offers: () => assigners.map((assigner) => assigner.protocol({ topics: [...topics.keys()] })),
      assign: (members, protocolName) => this.assign(members, protocolName),
      onAssigned: (assignment, { leaderId, protocolName }) => {
        if (this.isLeaving) return;
        this.assigned = this.subscribedOf(assignment);
        this.generation = new Generation(this.context, this, { admin: parts.admin, readers, member }, this.assigned);
        this.announceJoin(leaderId, protocolName);
      },
      onRevoked: () => this.revoke(),
      onHeartbeat: () => session.events.emit("HEARTBEAT", identityOf(member)),
      onError: (error) => this.crash(error),
    });
    this.member = member;
    await member.ended;
  }

  private readersOf(parts: ClientParts): BatchReaders {
    const { config } = this.context;
    const { minBytes = 1, maxWaitTimeInMs = MAX_WAIT_MS } = config;
    return parts.readers(
      {
        groupId: config.groupId,
        rack: config.rackId,
        isolation: config.readUncommitted ? "read_uncommitted" : "read_committed",
        maxWaitMs: minBytes > 1 ? maxWaitTimeInMs : Math.min(maxWaitTimeInMs, IDLE_WAIT_MS_MAX),
        fetchBytesMax: config.maxBytes ?? FETCH_BYTES_MAX,
        onReadable: () => this.generation?.schedule(),
        onTruncated(truncation) {
          throw new LogTruncationError(truncation);
        },
      },
      {
        fetchBytesMin: minBytes,
        partitionBytesMax: config.maxBytesPerPartition === 0 ? 1 : config.maxBytesPerPartition,
        onFetch: this.fetchEvents.onFetch,
      },
    );
  }

  private async assign(
    ...[joined, protocolName]: Parameters<GroupProtocols["assign"]>
  ): ReturnType<GroupProtocols["assign"]> {
    const { assigners, cluster, topics } = this.context;
    const assigner = assigners.find(({ name }) => name === protocolName);
    ensure(assigner, `The group has chosen the protocol "${protocolName}", but no assigner has that name`);
    ensure(!this.isLeaving, "The consumer has stopped");
    await cluster.refreshMetadata();
    if (!this.isLeaving) this.watchTopics();
    const members = joined.map(({ memberId, metadata }) => ({ memberId, memberMetadata: Buffer.from(metadata) }));
    const assignments = await assigner.assign({ members, topics: [...topics.keys()] });
    return assignments.map(({ memberId, memberAssignment }) => ({ memberId, assignment: memberAssignment }));
  }

  /** The leader starts a rebalance when the number of partitions changes. */
  private watchTopics(): void {
    const { cluster, topics, config } = this.context;
    const counts = () => Array.from(topics.keys(), (topic) => cluster.findTopicPartitionMetadata(topic).length).join();
    const assignedCounts = counts();
    const check = async () => {
      await cluster.refreshMetadata();
      if (this.topicCheck === timer && counts() !== assignedCounts) this.member?.rejoin();
    };
    // A failed check is ignored, because the heartbeats report an outage.
    const timer = setInterval(
      () => void check().catch(() => undefined),
      Math.max(IDLE_WAIT_MS_MAX, Math.min(config.metadataMaxAge ?? Infinity, TOPIC_CHECK_MS_MAX)),
    );
    this.topicCheck = timer;
  }

  /** The leader assigns its own topics, which may differ from this member's. */
  private subscribedOf(bytes: Uint8Array): TopicPartition[] {
    const { session, topics } = this.context;
    const assignment = AssignerProtocol.MemberAssignment.decode(Buffer.from(bytes))?.assignment ?? {};
    const assignedTopics = Object.keys(assignment);
    const topicsNotSubscribed = assignedTopics.filter((topic) => !topics.has(topic));
    if (topicsNotSubscribed.length > 0) {
      const { groupId, memberId, groupGenerationId: generationId } = identityOf(this.member!);
      const payload = {
        groupId,
        memberId,
        generationId,
        assignedTopics,
        topicsSubscribed: [...topics.keys()],
        topicsNotSubscribed,
      };
      session.events.emit("RECEIVED_UNSUBSCRIBED_TOPICS", payload);
      session.logger.warn("Some assigned topics are not consumed; subscribe all members to the same topics", payload);
    }
    // A custom assigner may name a partition twice.
    for (const topic of assignedTopics) assignment[topic] = [...new Set(assignment[topic])];
    return partitionsOf(assignment).filter(({ topic }) => topics.has(topic));
  }

  private announceJoin(leaderId: string, groupProtocol: string): void {
    const { events, logger } = this.context.session;
    const { groupId, memberId } = identityOf(this.member!);
    const payload = {
      groupId,
      memberId,
      leaderId,
      isLeader: memberId === leaderId,
      memberAssignment: assignmentOf(this.assigned),
      groupProtocol,
      duration: Math.round(performance.now() - this.joinStartedMs),
    };
    events.emit("GROUP_JOIN", payload);
    logger.info("Consumer has joined the group", payload);
    // A message that is sent after `run` has resolved must come after the end offset at which the consumer starts.
    void within(POSITIONS_WAIT_MS, this.generation!.opened, undefined).then(this.onJoined);
  }

  private async revoke(): Promise<void> {
    clearInterval(this.topicCheck);
    this.topicCheck = undefined;
    if (this.generation === undefined) return;
    await this.generation.end("rebalancing");
    this.generation = undefined;
    if (this.isLeaving) return;
    this.expectJoin();
    const { groupId, memberId } = identityOf(this.member!);
    this.context.session.events.emit("REBALANCING", { groupId, memberId });
  }

  private expectJoin(): void {
    this.joinStartedMs = performance.now();
    this.joined = new Promise((resolve) => (this.onJoined = resolve));
  }

  private readonly onTransactionOffsets = (groupId: string, offsets: readonly OffsetToCommit[]): void => {
    if (groupId === this.context.config.groupId) this.generation?.commits.markCommitted(offsets);
  };
}
