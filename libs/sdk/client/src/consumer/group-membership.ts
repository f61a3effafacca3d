import type { TopicPartition } from "../topic-partition";
import type { GroupSubscription } from "./consumer-member";

/** A consumer's membership in its group, for either group protocol. */
export interface GroupMembership {
  readonly memberId: string;
  /** The group's generation, or the member's epoch; commits carry it. */
  readonly generationId: number;
  /** Whether the partitions can be committed with `generationId`. */
  readonly active: boolean;
  /** Topic names, or a regular expression if the protocol supports it. */
  subscribe(subscription: GroupSubscription): void;
  /** Called at the start of `poll`: the application has finished with the records of the last one, so partitions may be revoked. */
  advance(): void;
  /** Handles the error code of a commit that was made in this generation. */
  notice(errorCode: number, generationId: number): void;
  /** Sends heartbeats more often for a while, because a subscribed topic has changed and a rebalance is likely. */
  hurry(): void;
  /** Leaves the group, so that it need not wait for the session to expire. Never rejects. */
  leave(): Promise<void>;
}

export interface MembershipEvents {
  /** These partitions (or all) are about to be revoked; until the promise resolves, they can be committed. */
  onRevoked(partitions: readonly TopicPartition[] | "all"): Promise<void>;
  /** These partitions (or all) were lost: another member may own them already. */
  onLost(partitions: readonly TopicPartition[] | "all"): Promise<void>;
  /** These partitions were added. */
  onAssigned(added: readonly TopicPartition[], generation: number): void;
  /** `poll` should check for changes. */
  onNews(): void;
  onError(error: Error): void;
}
