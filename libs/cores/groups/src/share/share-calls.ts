import type { KafkaErrorCode, Uuid } from "@moldau/base";
import type {
  Draft,
  ShareGroupDescribeResponse,
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from "@moldau/protocol";
import type { Assignment } from "../consumer/assignment";
import type { Caller } from "../caller";

export type DescribedShareGroup = Draft<ShareGroupDescribeResponse["groups"][number]>;

/** An error and its message for the client. */
export interface ShareRejection {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage: string;
}

/**
 * Requests about one share group. The state of its partitions is in other shards, so each change of that state takes
 * two calls. The coordinator writes to `__share_group_state` between them, one change at a time for each group:
 * - initialization: `shareBeginInitialize`, then `shareEndInitialize`;
 * - reset of offsets: `shareBeginReset`, then also `shareEndInitialize`;
 * - deletion: `shareBeginDelete`, then `shareEndDelete`.
 */
export interface ShareCalls {
  /**
   * With `mayInitialize`, the reply is `needsState` if the member subscribes to partitions that have no state. The
   * coordinator then initializes them and repeats the call without it, so that the first response has the assignment.
   */
  shareHeartbeat: {
    ask: { caller: Omit<Caller, "apiVersion">; body: ShareGroupHeartbeatRequest; mayInitialize: boolean };
    reply: Draft<ShareGroupHeartbeatResponse> | "needsState";
  };
  shareDescribe: { ask: { groupId: string }; reply: DescribedShareGroup };
  /** The partitions that have state; none if there is no such group. */
  sharePartitions: { ask: { groupId: string }; reply: Assignment };
  /** Returns the subscribed partitions that have no state yet, and the partitions that have. */
  shareBeginInitialize: { ask: { groupId: string }; reply: { missing: Assignment; initialized: Assignment } };
  /** This call is for AlterShareGroupOffsets. The group must be empty, and is created if it does not exist. */
  shareBeginReset: { ask: { groupId: string; partitions: Assignment }; reply: ShareRejection | null };
  /** The state of these partitions is written, so they may be assigned. */
  shareEndInitialize: { ask: { groupId: string; partitions: Assignment }; reply: null };
  /** The group must be empty. Returns those of the topics (null: all) that have state. */
  shareBeginDelete: { ask: { groupId: string; topicIds: readonly Uuid[] | null }; reply: ShareRejection | Uuid[] };
  /** The state of these topics is deleted. */
  shareEndDelete: { ask: { groupId: string; topicIds: readonly Uuid[] }; reply: null };
}

export type ShareRequest = { [K in keyof ShareCalls]: { readonly call: K } & ShareCalls[K]["ask"] }[keyof ShareCalls];
