// Public types for members of classic groups that are not consumers, such as the nodes of a schema registry.
import type { ClientOptions, ConsumerGroupMetadata, OffsetToCommit } from "./common";

export interface GroupProtocol {
  groupId: string;
  /**
   * A process that restarts with this id replaces its predecessor without waiting for the session to expire (KIP-345).
   */
  groupInstanceId?: string | undefined;
  type: string;
  name: string;
  sessionTimeoutMs: number;
  heartbeatIntervalMs: number;
  /** How long after its start the member waits for members with another protocol to leave the group. Default: 0. */
  otherProtocolWaitMs?: number;
  /** Returns the metadata that this member sends to the group leader. Called for each join. */
  metadata(): Uint8Array;
  /** Computes the assignment. Called on the group leader, once per generation. */
  assign(
    members: readonly { memberId: string; metadata: Uint8Array }[],
  ): { memberId: string; assignment: Uint8Array }[];
  onAssigned(assignment: Uint8Array): void;
  /**
   * The member joins again, or leaves, when this resolves. `isLost`: the group has continued without this member, so its assignment
   * may belong to another one.
   */
  onRevoked(reason: { isLost: boolean }): Promise<void>;
  /** Called with an error after which the member retries. */
  onError(error: Error): void;
}

export interface GroupMember {
  /** Whether the coordinator confirmed the assignment so recently that the session cannot have expired. */
  readonly isConfirmed: boolean;
  /** The time since the coordinator last confirmed the membership. Unlike `isConfirmed`, it continues during a rebalance. */
  readonly sinceConfirmedMs: number;
  /** Rejects if the group rejects this member; resolves after `leave`. */
  readonly ended: Promise<void>;
  /** Starts a rebalance, for example because `metadata` has changed. During a rebalance it requests another one. */
  rejoin(): void;
  /** Returns the member's identity in the generation of its last assignment, for `sendOffsetsToTransaction` (KIP-447). */
  groupMetadata(): ConsumerGroupMetadata;
  /** Commits offsets of the group with that identity. */
  commit(offsets: readonly OffsetToCommit[]): Promise<void>;
  leave(): Promise<void>;
}

export type JoinGroup = (client: ClientOptions, protocol: GroupProtocol) => GroupMember;

export interface GroupHolderOptions {
  /** A holder with the same id takes a group over from its predecessor. */
  groupInstanceId: string;
  /** How long a group stays protected after its holder was killed. */
  sessionTimeoutMs: number;
  /** Called when a group cannot be joined. */
  onError(groupId: string, error: Error): void;
}

export interface GroupHolder {
  /**
   * Joins the group in the background, with a subscription to the topics. Repeat the call regularly: it does nothing
   * while the group is held, and joins again after the membership was lost.
   */
  hold(groupId: string, topics: readonly string[]): void;
  /** Removes the member from the group, also if another holder has joined it. */
  release(groupId: string): Promise<void>;
  /** Leaves all groups. */
  close(): Promise<void>;
}
