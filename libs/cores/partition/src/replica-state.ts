import type { KafkaErrorCode, NodeId } from "@moldau/base";
import type { FollowerProgress } from "./follower-progress";

/**
 * The role of a replica. Transitions:
 *
 * - offline -> leader | follower: the first assignment by the controller after the log is open.
 * - follower -> leader: an assignment names this node, with a higher leader epoch. Its log end becomes the epoch's start
 *   offset, the followers start with unknown progress, the high watermark stays where it was.
 * - leader -> leader, higher leader epoch: the same as above; waiting appends keep waiting, since their records are in the log.
 * - leader -> leader, same leader epoch, higher partition epoch: the ISR, replicas or min ISR changed; a proposal in
 *   flight is settled by it.
 * - leader -> follower: another node leads (or none). Waiting appends end with NOT_LEADER_OR_FOLLOWER.
 * - follower -> follower: another leader or epoch: truncate by divergence, then fetch from the new one.
 * - any -> offline: the disk failed, the topic was deleted or the node stops. This state is final; a new object is created from
 *   the log.
 *
 * An assignment with a lower leader epoch, or the same leader epoch and a partition epoch that is not higher, is
 * ignored. Sources: KIP-320, KIP-497, KIP-841, KIP-903, KIP-966; kafka.cluster.Partition.
 */
export type ReplicaState =
  | {
      role: "leader";
      leaderEpoch: number;
      /** The log end when this epoch began. Older records do not count towards this epoch's decisions. */
      epochStartOffset: number;
      followers: Map<NodeId, FollowerProgress>;
      inSync: InSync;
      /** The controller has the partition as recovering. Any accepted proposal ends that state (KIP-704). */
      isRecoveryUnreported: boolean;
    }
  | {
      role: "follower";
      leaderEpoch: number;
      /** -1 without a leader. */
      leaderId: NodeId;
    }
  | {
      role: "offline";
      leaderEpoch: number;
      /** The error that requests get. */
      error: KafkaErrorCode;
    };

/**
 * The in-sync replicas as the leader knows them.
 * - settled -> pending: the leader proposes a change (one at a time).
 * - pending -> settled: by the controller's response or a newer assignment. A definite rejection restores the previous ISR.
 * - pending stays pending while the outcome is unknown (no response, or one that only newer metadata explain), since the controller
 *   may have accepted the change. The same proposal is repeated (`unanswered`), or newer metadata settle it.
 */
export type InSync =
  | { kind: "settled"; isr: ReadonlySet<NodeId> }
  | {
      kind: "pending";
      isr: ReadonlySet<NodeId>;
      proposed: ReadonlySet<NodeId>;
      maximal: ReadonlySet<NodeId>;
      /** The proposal is no longer in progress, and its outcome is unknown. */
      unanswered: boolean;
    };

/**
 * The outcome of a proposal: `refused` if the controller certainly did not accept it, and `unknown` if it may have. Source:
 * Partition.handleAlterPartitionError.
 */
export type IsrResponse =
  | { kind: "accepted"; leaderEpoch: number; partitionEpoch: number; isr: readonly NodeId[] }
  | { kind: "refused" }
  | { kind: "unknown" };

/**
 * The ISR together with replicas that a pending proposal adds. The controller may already have accepted them and may elect one,
 * so the high watermark must include them.
 */
export function maximalIsr(inSync: InSync): ReadonlySet<NodeId> {
  return inSync.kind === "pending" ? inSync.maximal : inSync.isr;
}

/** A partition in the controller's metadata, for one of its replicas. */
export interface Assignment {
  leaderId: NodeId;
  leaderEpoch: number;
  partitionEpoch: number;
  replicas: readonly NodeId[];
  isr: readonly NodeId[];
  /** The members of `replicas` that a reassignment is adding. */
  adding?: readonly NodeId[];
  /** The other replicas that advertise this replica's host, and so lose power together with it. */
  colocated?: readonly NodeId[];
  /** The leader has to report its recovery, also if its ISR stays as it is. */
  isRecovering?: boolean;
}

/** The result of an assignment. */
export type Transition =
  | { kind: "unchanged" }
  /** This replica leads in a new epoch; its start offset must be added to the epoch cache. */
  | { kind: "became-leader"; leaderEpoch: number; epochStartOffset: number }
  | { kind: "isr-changed" }
  /** Follow this leader; -1 if there is none at the moment. */
  | { kind: "became-follower"; leaderId: NodeId; leaderEpoch: number };

/** The leader's request to the controller (AlterPartition, KIP-497, KIP-903). */
export interface IsrProposal {
  leaderEpoch: number;
  partitionEpoch: number;
  newIsr: { brokerId: NodeId; brokerEpoch: number }[];
}
