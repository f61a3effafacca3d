// A member of a classic group with a protocol of its own: join → sync → heartbeats → join …. Needs Kafka 2.4 or later.
// The caller supplies the protocol: the member's metadata, the leader's assignment, and callbacks. Each generation ends with
// `onRevoked`, and then the member joins again. The member also tracks when the coordinator last confirmed it, so that a
// caller can stop working before its session may have expired.
import { KafkaError } from "@moldau/base";
import { within } from "@moldau/timers";
import type {
  ConsumerGroupMetadata,
  GroupMember,
  GroupProtocol,
  GroupProtocols,
  JoinGroup,
  OffsetToCommit,
} from "./api";
import { type Call, calls } from "./calls";
import { check, isClientError } from "./client-error";
import { ANSWER_SLACK_MS, Cluster } from "./cluster";
import { commitOffsets } from "./consumer/commit-offsets";
import { Waker } from "./consumer/waker";
import { readOptions } from "./options";
import { readOffsets } from "./read-offsets";
import { pause } from "./retry";

const LEAVE_MS = 3_000;
const SESSIONS_PER_REBALANCE = 6;
const { MEMBER_ID_REQUIRED, UNKNOWN_MEMBER_ID, REBALANCE_IN_PROGRESS, ILLEGAL_GENERATION } = KafkaError;
const rejoinErrors: readonly number[] = [
  MEMBER_ID_REQUIRED,
  UNKNOWN_MEMBER_ID,
  REBALANCE_IN_PROGRESS,
  ILLEGAL_GENERATION,
];

export const joinGroup: JoinGroup = (client, protocol) =>
  new Member(new Cluster(readOptions("joinGroup", client)), onlyOffer(protocol));

/** Adapts a single protocol to `GroupProtocols`, which can offer several in one JoinGroup. */
function onlyOffer(protocol: GroupProtocol): GroupProtocols {
  const { groupId, groupInstanceId, type, heartbeatIntervalMs, otherProtocolWaitMs } = protocol;
  return {
    groupId,
    groupInstanceId,
    type,
    // Streams raises its session timeout between two joins.
    get sessionTimeoutMs() {
      return protocol.sessionTimeoutMs;
    },
    heartbeatIntervalMs,
    otherProtocolWaitMs,
    // Longer than a session: dead members are gone before a generation is formed without their response.
    get rebalanceTimeoutMs() {
      return SESSIONS_PER_REBALANCE * protocol.sessionTimeoutMs;
    },
    offers: () => [{ name: protocol.name, metadata: protocol.metadata() }],
    assign: (members) => Promise.resolve(protocol.assign(members)),
    onAssigned: (assignment) => protocol.onAssigned(assignment),
    onRevoked: (reason) => protocol.onRevoked(reason),
    onError: (error) => protocol.onError(error),
  };
}

export class Member implements GroupMember {
  readonly ended: Promise<void>;
  private readonly leaving = new AbortController();
  private memberId = "";
  /** When the last request was sent that proves that this member still holds its assignment. */
  private confirmedMs = -Infinity;
  private isRevoked = true;
  /** The identity with which the last assignment was received. */
  private assigned = { memberId: "", generationId: -1 };
  /** Whether `assigned` is the identity of the last join. */
  private isSynced = false;
  /** Whether the group has continued without this member, so that others may already have its assignment. */
  private isLost = false;
  private wantsRejoin = false;
  private readonly heartbeat = new Waker();

  constructor(
    private readonly cluster: Cluster,
    private readonly protocol: GroupProtocols,
  ) {
    this.ended = this.run();
  }

  get isConfirmed(): boolean {
    return !this.isRevoked && this.sinceConfirmedMs < this.protocol.sessionTimeoutMs;
  }

  get sinceConfirmedMs(): number {
    return performance.now() - this.confirmedMs;
  }

  rejoin(): void {
    this.wantsRejoin = true;
    this.heartbeat.wake();
  }

  groupMetadata(): ConsumerGroupMetadata {
    const { groupId, groupInstanceId = null } = this.protocol;
    return { groupId, groupInstanceId, ...this.assigned };
  }

  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    const { groupId, groupInstanceId } = this.protocol;
    // The next heartbeat gets the same error as a rejected commit.
    const membership = { ...this.assigned, active: true, notice: () => undefined };
    await commitOffsets(this.cluster, { groupId, groupInstanceId, membership }, readOffsets("commit", offsets));
  }

  async leave(): Promise<void> {
    this.leaving.abort();
    this.heartbeat.wake();
    await this.revoke();
    const { groupId, ...member } = this.identity();
    const deadlineMs = performance.now() + LEAVE_MS;
    // The group's own connection may be blocked by a waiting join.
    const leaveResponse = this.cluster.withCoordinator(
      groupId,
      (ask) => ask(calls.leaveGroup, { groupId, members: [member] }, { lane: "main" }),
      { deadlineMs: performance.now() },
    );
    await within(deadlineMs - performance.now(), leaveResponse, undefined).catch(() => undefined);
    await this.cluster.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.leaving;
    const waitsUntilMs = performance.now() + (this.protocol.otherProtocolWaitMs ?? 0);
    while (!signal.aborted) {
      try {
        await this.takePartInGeneration().finally(() => this.revokeWithHeartbeats());
      } catch (error) {
        if (signal.aborted) return;
        if (!isClientError(error)) throw error;
        const isWaiting = error.code === KafkaError.INCONSISTENT_GROUP_PROTOCOL && performance.now() < waitsUntilMs;
        if (!error.retriable && !isWaiting) throw error;
        this.protocol.onError(error);
        await pause(this.protocol.heartbeatIntervalMs, signal);
      }
    }
  }

  /** Joins, syncs and then sends heartbeats. It returns when the member has to join again. */
  private async takePartInGeneration(): Promise<void> {
    const { protocol } = this;
    const { type: protocolType, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs } = protocol;
    const timeoutMs = rebalanceTimeoutMs + ANSWER_SLACK_MS;
    this.wantsRejoin = false;
    this.isSynced = false;
    const protocols = protocol.offers();
    const join = { sessionTimeoutMs, rebalanceTimeoutMs, protocolType, protocols, ...this.identity() };
    const joined = await this.ask(calls.joinGroup, join, timeoutMs);
    if (joined.errorCode === 0 || joined.errorCode === MEMBER_ID_REQUIRED) this.memberId = joined.memberId;
    // A returning leader would get the assignment of its predecessor; its second join begins a new generation.
    if (joined.errorCode !== 0 || joined.skipAssignment) return;

    const member = { generationId: joined.generationId, ...this.identity() };
    const protocolName = joined.protocolName ?? "";
    const assignments = joined.leader === joined.memberId ? await protocol.assign(joined.members, protocolName) : [];
    let sentMs = performance.now();
    const synced = await this.ask({ ...calls.syncGroup, max: 4 }, { assignments, ...member }, timeoutMs);
    if (synced.errorCode !== 0 || this.leaving.signal.aborted) return;
    this.confirmedMs = sentMs;
    this.assigned = { memberId: member.memberId, generationId: member.generationId };
    this.isSynced = true;
    this.isRevoked = false;
    protocol.onAssigned(synced.assignment, { leaderId: joined.leader, protocolName });
    while (!this.wantsRejoin) {
      await this.heartbeat.sleep(heartbeatIntervalMs);
      if (this.wantsRejoin) return;
      sentMs = performance.now();
      if ((await this.ask(calls.heartbeat, member, sessionTimeoutMs)).errorCode !== 0) return;
      this.confirmedMs = sentMs;
      protocol.onHeartbeat?.();
    }
  }

  /** Sends a request to the coordinator. Errors that require a new join are returned in the response; other errors reject. */
  private ask<Q, S extends { errorCode: number }>(
    call: Call<Q, S>,
    request: NoInfer<Q>,
    timeoutMs: number,
  ): Promise<S> {
    const { groupId } = this.protocol;
    return this.cluster.withCoordinator(groupId, async (ask) => {
      this.leaving.signal.throwIfAborted();
      const response = await ask(call, () => request, { timeoutMs });
      if (response.errorCode === UNKNOWN_MEMBER_ID) this.memberId = "";
      if (response.errorCode === UNKNOWN_MEMBER_ID || response.errorCode === ILLEGAL_GENERATION) this.isLost = true;
      if (!rejoinErrors.includes(response.errorCode)) check(`${call.name} of group ${groupId}`, response.errorCode);
      return response;
    });
  }

  /** `onRevoked` may take longer than a session. The coordinator waits for a member that sends heartbeats, up to the rebalance timeout. */
  private async revokeWithHeartbeats(): Promise<void> {
    const revoked = new AbortController();
    const heartbeats = this.isSynced && !this.isLost ? this.keepSession(revoked.signal) : undefined;
    await this.revoke().finally(() => revoked.abort());
    await heartbeats;
    // A heartbeat has found the membership lost while `onRevoked` ran, so the caller is told that too.
    if (this.isLost) await this.revoke();
  }

  /** Sends heartbeats until `signal` is aborted, while `onRevoked` runs. */
  private async keepSession(signal: AbortSignal): Promise<void> {
    const { heartbeatIntervalMs, sessionTimeoutMs, rebalanceTimeoutMs } = this.protocol;
    const member = { generationId: this.assigned.generationId, ...this.identity() };
    // At the rebalance timeout, the coordinator removes a member in spite of its heartbeats.
    const confirmsUntilMs = this.confirmedMs + rebalanceTimeoutMs - sessionTimeoutMs;
    for (;;) {
      await pause(heartbeatIntervalMs, signal);
      if (signal.aborted || this.leaving.signal.aborted || this.isLost) return;
      const sentMs = performance.now();
      // The join that follows reports any lasting error.
      const response = await this.ask(calls.heartbeat, member, sessionTimeoutMs).catch(() => undefined);
      if (response !== undefined && !this.isLost && sentMs < confirmsUntilMs) this.confirmedMs = sentMs;
    }
  }

  private revoke(): Promise<void> {
    this.isRevoked = true;
    const { isLost } = this;
    this.isLost = false;
    return this.protocol.onRevoked({ isLost });
  }

  private identity() {
    const { groupId, groupInstanceId } = this.protocol;
    return { groupId, groupInstanceId, memberId: this.memberId };
  }
}
