/** Events that explain why consumers stopped or moved. The driver logs them. */
export type GroupEvent =
  | {
      readonly event: "rebalance started";
      readonly groupId: string;
      /** The generation that ends. */
      readonly generation: number;
      /** A text for people that names the member and what it did. */
      readonly reason: string;
    }
  | {
      readonly event: "members joined";
      readonly groupId: string;
      readonly generation: number;
      readonly protocol: string;
      readonly leaderId: string;
      /** Members in the order in which they joined, with the time since the start of the rebalance. */
      readonly members: readonly { readonly memberId: string; readonly tookMs: number }[];
      /** Members that were removed because they did not join in time. */
      readonly removed: readonly string[];
    }
  | {
      readonly event: "rebalance completed";
      readonly groupId: string;
      readonly generation: number;
      readonly memberCount: number;
      readonly reason: string;
      /** Time from the first cause to the assignment. */
      readonly tookMs: number;
      /** The assignor, and how long each member took to reach its assignment. The classic protocol has neither field. */
      readonly protocol?: string;
      readonly members?: readonly { readonly memberId: string; readonly tookMs: number }[];
    }
  | {
      /** A classic group became a group of the consumer protocol, or vice versa (KIP-848). */
      readonly event: "group changed its protocol";
      readonly groupId: string;
      readonly protocol: "classic" | "consumer";
      readonly memberCount: number;
    }
  | { readonly event: "group is empty"; readonly groupId: string; readonly generation: number }
  | { readonly event: "member removed"; readonly groupId: string; readonly memberId: string; readonly reason: string }
  | {
      readonly event: "static member replaced";
      readonly groupId: string;
      readonly groupInstanceId: string;
      readonly oldMemberId: string;
      readonly newMemberId: string;
    }
  /** The driver should call `findOutdatedOffsets`. */
  | { readonly event: "outdated offset committed"; readonly groupId: string }
  /** The driver should call `expireOverdueOffsets`. */
  | { readonly event: "offsets overdue"; readonly partitions: readonly { topic: string; partition: number }[] }
  | {
      readonly event: "offsets expired" | "offsets expired to make room";
      readonly groupId: string;
      readonly count: number;
    };
