// The changes of mirrors that gateways request from the controller. They are sent as JSON, so they may only gain optional fields.
import type { Uuid } from "@moldau/base";
import type {
  MirroredGroupState,
  MirrorHandover,
  MirrorNote,
  MirrorOptions,
  MirrorReview,
  MirrorSource,
  MirrorStop,
  StandbyReport,
  OfferChange,
  TenantChange,
  TopicPolicy,
} from "@moldau/extensions";
import type { MirrorTask } from "./mirrors";
import type { MirrorAcl } from "./stored/schemas";

/** A topic as the source has it. */
export interface SourceTopic {
  readonly name: string;
  readonly sourceTopicId: Uuid;
  readonly replicationFactor: number;
  /** The leader epoch of each partition. */
  readonly leaderEpochs: readonly number[];
  readonly configs: Record<string, string>;
}

/** Changes that an administrator requests. */
export type MirrorCommand =
  | {
      readonly kind: "create";
      readonly source: MirrorSource;
      readonly sourceClusterId: string;
      readonly options: MirrorOptions;
      readonly isFailback: boolean;
    }
  | { readonly kind: "update"; readonly source?: MirrorSource; readonly options?: Partial<MirrorOptions> }
  | { readonly kind: "pause" | "resume" | "cutover" | "cancel-cutover" | "hand-back" }
  | { readonly kind: "promote"; readonly quietMs: number; readonly isForced: boolean; readonly topics?: string[] }
  /** `topics` are those that the source still has. */
  | { readonly kind: "standby"; readonly topics: readonly { topicId: Uuid; sourceTopicId: Uuid }[] }
  | { readonly kind: "failover"; readonly topics?: readonly string[]; readonly awaitsReview?: boolean }
  | { readonly kind: "delete"; readonly deletesTopics: boolean };

/** Changes of a mirror's topics. */
export type MirrorTopicChange =
  /** `replaces` is the id of the local topic with that name, which is deleted with its records. */
  | { readonly kind: "add-topic"; readonly topic: SourceTopic; readonly replaces?: Uuid }
  /** Adds partitions, and applies the settings that have changed at the source. */
  | { readonly kind: "follow-topic"; readonly topicId: Uuid; readonly topic: SourceTopic }
  /**
   * A local topic rejects writes from now on. `isUnrelated` is set outside a failback, where the two topics may share no record.
   */
  | {
      readonly kind: "freeze-topic";
      readonly topicId: Uuid;
      readonly sourceTopicId: Uuid;
      readonly isUnrelated?: boolean;
    }
  /** Creates the topic for the records of a frozen topic that the source lacks. */
  | { readonly kind: "add-saved-topic"; readonly topicId: Uuid }
  | { readonly kind: "seal-saved-topic"; readonly topicId: Uuid }
  /** The records that the source lacks are saved, and may be removed. Without `offsets`, the whole topic will be replaced. */
  | { readonly kind: "plan-truncation"; readonly topicId: Uuid; readonly offsets: readonly number[] }
  /** A frozen topic without such records continues where it ends. `partitionEpochs` are from before its truncation. */
  | { readonly kind: "adopt-topic"; readonly topicId: Uuid; readonly partitionEpochs?: readonly number[] }
  | { readonly kind: "remove-topic"; readonly topicId: Uuid }
  | { readonly kind: "complete-at"; readonly topicId: Uuid; readonly completeAtMs: number }
  /** Raises the partitions' leader epochs above `epoch`. */
  | { readonly kind: "raise-epochs"; readonly partitions: readonly (PartitionRef & { readonly epoch: number })[] }
  | { readonly kind: "stop"; readonly partitions: readonly (PartitionRef & { readonly stop: MirrorStop })[] }
  /** All partitions of a sealing topic have their control record. `handovers` is by partition. */
  | { readonly kind: "own-topic"; readonly topicId: Uuid; readonly handovers: readonly MirrorHandover[] };

/** Changes of what this cluster knows about its own standbys. They name no mirror. */
export type StandbyChange =
  | { readonly kind: "ask-standbys"; readonly topicId: Uuid }
  | { readonly kind: "standby-report"; readonly report: StandbyReport }
  | { readonly kind: "forget-standbys"; readonly mirror?: string | undefined };

export interface GroupTransition {
  readonly groupId: string;
  /** The version that the caller has seen; absent for a new group. Another version rejects the whole change. */
  readonly version?: number | undefined;
  /** Absent to forget the group. */
  readonly state?: MirroredGroupState | undefined;
  readonly isShareGroup: boolean;
  /** See `MirroredGroup`. */
  readonly overlapMs?: number | undefined;
}

export type MirrorChange =
  | MirrorCommand
  | MirrorTopicChange
  | StandbyChange
  /** The steps of a promotion. Each is rejected unless that promotion is in the state before it. */
  | { readonly kind: "drain"; readonly promotionId: string }
  | { readonly kind: "take-over"; readonly promotionId: string; readonly pauseMs: number }
  | { readonly kind: "decline"; readonly promotionId: string; readonly reasons: readonly string[] }
  | { readonly kind: "notes"; readonly task: MirrorTask; readonly notes: readonly MirrorNote[] }
  | { readonly kind: "groups"; readonly transitions: readonly GroupTransition[] }
  /** `removed` has ids of ACLs that this mirror has created. */
  | { readonly kind: "acls"; readonly added: readonly MirrorAcl[]; readonly removed: readonly Uuid[] }
  /** Existing ACLs count as this mirror's copies from now on. */
  | { readonly kind: "claim-acls"; readonly aclIds: readonly Uuid[]; readonly isLast: boolean }
  | { readonly kind: "tenant"; readonly change: TenantChange }
  /** Without `policy`, the copy is deleted. */
  | { readonly kind: "policy"; readonly name: string; readonly policy?: TopicPolicy }
  | { readonly kind: "offer"; readonly change: OfferChange }
  | { readonly kind: "reviewed"; readonly review: MirrorReview };

interface PartitionRef {
  readonly topicId: Uuid;
  readonly partition: number;
}
