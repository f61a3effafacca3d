import type { KafkaErrorCode } from "@moldau/base";
import type {
  ConsumerGroupDescribeResponse,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  DescribeGroupsResponse,
  Draft,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsResponse,
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
  OffsetFetchResponse,
  SyncGroupRequest,
  SyncGroupResponse,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from "@moldau/protocol";
import type { Caller } from "./caller";
import type { TransactionRef } from "./group-record";
import type { ShareCalls } from "./share/share-calls";
import type { StreamsCalls } from "./streams/streams-calls";

export type { Caller };
export type DescribedGroup = Draft<DescribeGroupsResponse["groups"][number]>;
export type DescribedConsumerGroup = Draft<ConsumerGroupDescribeResponse["groups"][number]>;
export type ListedGroup = Draft<ListGroupsResponse["groups"][number]>;
export type FetchedGroupOffsets = Draft<OffsetFetchResponse["groups"][number]>;

/** The log start offset and the high watermark of a partition. */
export interface LogRange {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  readonly end: number;
}

/**
 * Requests to a shard of groups, and their replies. Each call is about one group of the shard, or about all of them. The coordinator role
 * splits requests about several groups.
 */
export interface GroupCalls extends ShareCalls, StreamsCalls {
  /** `newMemberId`: the id for a member without one, made of client or instance id and a random UUID. */
  join: { ask: { caller: Caller; body: JoinGroupRequest; newMemberId: string }; reply: Draft<JoinGroupResponse> };
  /** `newMemberId`: the id for a member without one; only version 0 lets the coordinator choose. */
  consumerHeartbeat: {
    ask: { caller: Caller; body: ConsumerGroupHeartbeatRequest; newMemberId: string };
    reply: Draft<ConsumerGroupHeartbeatResponse>;
  };
  /** Undefined if there is no such group of the consumer protocol. */
  consumerDescribe: { ask: { groupId: string }; reply: DescribedConsumerGroup | undefined };
  sync: { ask: { body: SyncGroupRequest }; reply: Draft<SyncGroupResponse> };
  /** Called after a `sync` whose record can never be written; `errorCode` is for the other waiting members. */
  refuseAssignment: { ask: { groupId: string; generationId: number; errorCode: KafkaErrorCode }; reply: null };
  heartbeat: { ask: { body: HeartbeatRequest }; reply: Draft<HeartbeatResponse> };
  leave: { ask: { caller: Caller; body: LeaveGroupRequest }; reply: Draft<LeaveGroupResponse> };
  commitOffsets: { ask: { caller: Caller; body: OffsetCommitRequest }; reply: Draft<OffsetCommitResponse> };
  /** Called before the first offsets of a transaction in this shard. If `ongoing` is false, the transaction must be verified. */
  guardTransaction: { ask: TransactionRef; reply: { ongoing: boolean; guard: string } };
  /** `guard`: from `guardTransaction`, taken before the transaction was verified. */
  commitTransactionalOffsets: {
    ask: { body: TxnOffsetCommitRequest; apiVersion: number; guard: string };
    reply: Draft<TxnOffsetCommitResponse>;
  };
  /**
   * Replies with NONE when the marker is committed. A marker is late, and gets INVALID_PRODUCER_EPOCH, if a newer transaction is
   * open or if offsets were committed within `idleMs`.
   */
  endTransaction: {
    ask: TransactionRef & {
      coordinatorEpoch: number;
      commit: boolean;
      transactionVersion: number;
      idleMs?: number | undefined;
    };
    reply: KafkaErrorCode;
  };
  /** `topics: null` for all committed offsets. */
  fetchOffsets: {
    ask: {
      groupId: string;
      topics: readonly { name: string; partitionIndexes: readonly number[] }[] | null;
      requireStable: boolean;
      /** The requesting member of a consumer group, or a null id and epoch -1. Requests have it since version 9. */
      member?: { readonly memberId: string | null; readonly memberEpoch: number };
    };
    reply: FetchedGroupOffsets;
  };
  /** Partitions with committed offsets, so that the caller can fetch the offsets in batches. */
  committedPartitions: {
    ask: { groupId: string };
    reply: readonly { readonly topic: string; readonly partitions: number[] }[];
  };
  deleteOffsets: { ask: { body: OffsetDeleteRequest }; reply: Draft<OffsetDeleteResponse> };
  describe: { ask: { groupId: string }; reply: DescribedGroup | undefined };
  /** Empty filters match everything. Both ignore case. */
  list: { ask: { states: readonly string[]; types: readonly string[] }; reply: ListedGroup[] };
  deleteGroup: { ask: { groupId: string }; reply: KafkaErrorCode };
  /** Called before `deleteGroup`: deletes some offsets of a group with many. Call again while `more` is true. */
  deleteGroupOffsets: { ask: { groupId: string }; reply: { errorCode: KafkaErrorCode; more: boolean } };
  /** Deletes the offsets of deleted topics. Call again while `more` is true. */
  forgetTopics: { ask: { topics: readonly string[] }; reply: { more: boolean } };
  /** Some of the offsets that were committed before a rewind of their partition. Call again after `cutOffsets`, until none is left. */
  findOutdatedOffsets: { ask: object; reply: { offsets: OutdatedOffset[]; awaitsTransaction: boolean } };
  /** Replaces outdated offsets: see `cut-offsets.ts`. */
  cutOffsets: { ask: { offsets: readonly OutdatedOffset[] }; reply: null };
  /** The response to the event "offsets overdue": see `expire-offsets.ts`. */
  expireOverdueOffsets: { ask: { ranges: readonly LogRange[] }; reply: null };
}

export type GroupCallName = keyof GroupCalls;
export type GroupRequest = { [K in GroupCallName]: { readonly call: K } & GroupCalls[K]["ask"] }[GroupCallName];
export type GroupReply = GroupCalls[GroupCallName]["reply"];

export interface OutdatedOffset {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Equal to `offset` if the group had committed none of the lost records. */
  readonly firstLostOffset: number;
}
