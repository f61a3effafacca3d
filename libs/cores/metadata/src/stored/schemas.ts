// The JSON documents of `storedDocuments` that only nodes read. Those that clients see too are in `@moldau/extensions`.
import type { NodeId, Uuid } from "@moldau/base";
import type {
  BalancerMove,
  MirrorOptions,
  MirrorPhase,
  MirrorSource,
  MirrorStatus,
  MirroredGroupState,
  MirroredTopicState,
  RecordLoss,
  Tenant,
  TopicOffer,
} from "@moldau/extensions";
import type { AclEntry } from "../accounts";

/** Identifies a metadata log, whatever cluster id the operator has chosen. See `history.ts` in `libs/cores/raft`. */
export interface QuorumHistory {
  readonly id: Uuid;
  /** The log had metadata before it got this id. */
  readonly isMigrated: boolean;
}

/** The values of `super.users` and `allow.everyone.if.no.acl.found`. */
export interface AclPolicy {
  readonly superUsers: readonly string[];
  readonly opensUncovered: boolean;
  /** It came with imported or restored ACLs, and stays in force although no controller has an authorizer. */
  readonly isInherited?: true;
}

export interface TenantMember {
  readonly tenant: string;
  readonly admin: boolean;
  /** Set when the tenant is deleted, so that a new tenant with the same name does not inherit the principal. */
  readonly isBlocked?: boolean;
}

export interface OwnMove extends BalancerMove {
  readonly topicId: Uuid;
  /** Set for a move between the log directories of one broker. */
  readonly local?: { readonly nodeId: NodeId; readonly path: string } | undefined;
}

/** The id of a controller's term, and the last offset before it. */
export type BucketTerm = readonly [id: string, previousOffset: number];

/** The traffic of one share of a pool's clients with one broker: see `gateway-pools.ts`. */
export interface Route {
  readonly share: number;
  readonly brokerId: NodeId;
}

/**
 * The controller's corrections to the hash that assigns routes to gateways. They are metadata, because all gateways must give a
 * client the same addresses.
 */
export interface ClientPlan {
  /** The routes that are pinned to a gateway, by `routeKey`. */
  readonly pins: Readonly<Record<string, NodeId>>;
  /** Shares with too many clients for one gateway, such as those behind one NAT address. Each client stays where it is connected. */
  readonly crowds: readonly number[];
  /** Differs from plan to plan. Gateways carry out `sheds` and `crowdMove` once. */
  readonly round: number;
  /**
   * The fraction of its connections that each gateway closes: of those of `crowdMove`, or else of those through a load balancer.
   */
  readonly sheds: Readonly<Record<NodeId, number>>;
  readonly crowdMove?: (Route & { readonly gatewayId: NodeId }) | undefined;
}

export interface Mirror {
  readonly name: string;
  /** Changes with the source's settings, so that gateways connect again. */
  readonly connectionId: Uuid;
  readonly bootstrap: readonly string[];
  readonly sourceClusterId: string;
  readonly options: MirrorOptions;
  readonly phase: MirrorPhase;
  readonly isPaused: boolean;
  readonly isFailback: boolean;
  readonly createdMs: number;
  readonly endedMs?: number;
  readonly promotion?: Promotion;
  readonly awaitsReview?: boolean;
  readonly isHandingBack?: boolean;
  /** When it began to follow its source again, after a takeover. */
  readonly returnedMs?: number;
  /** Whether a failback counts the ACLs from before the takeover as copies, so that their deletions follow. */
  readonly hasClaimedAcls?: boolean;
}

export type Promotion = NonNullable<MirrorStatus["promotion"]> & {
  readonly quietMs: number;
  readonly isForced: boolean;
  /** The phase to which a declined promotion returns. */
  readonly from: "mirroring" | "forwarding";
};

export interface MirroredTopic {
  readonly mirror: string;
  readonly sourceClusterId: string;
  /** The zero UUID if the source has no topic ids. */
  readonly sourceTopicId: Uuid;
  readonly state: MirroredTopicState;
  /** Identifies the control records that end the mirror in the partitions. It is set from the state `sealing` on. */
  readonly sealId?: number;
  /** `partitionChangesOf` the topic at its takeover. */
  readonly partitionChanges?: number;
  /** Set if the topic receives the records that a failback saves from this local topic. */
  readonly savedFrom?: Uuid;
  /** A time at which the topic had all records of the source, or at which the copy began. */
  readonly completeAtMs: number;
  /** Whether the first copy has ended. */
  readonly hasCaughtUp?: boolean;
  /** The time at which the state `saving` began. */
  readonly frozenMs?: number;
  /**
   * Whether the topic returns to its source after the state `saving`. A failback does not set it. The topic has its own handovers if it shares records
   * with the source's.
   */
  readonly isReturning?: boolean;
  /** The offset of each partition at which the source's log differs, or -1. It is set in the state `saving`, once the records are saved. */
  readonly truncationOffsets?: readonly number[];
}

export interface MirroredGroup {
  readonly mirror: string;
  readonly state: MirroredGroupState;
  readonly isShareGroup: boolean;
  /** Changes with each transition, so that a delayed one is rejected. */
  readonly version: number;
  /** The time at which the source took the group back while it had members in both clusters. It is set in the state `following`. */
  readonly overlapMs?: number | undefined;
}

/** With `sealed`, the properties and files are encrypted. */
export type StoredMirrorSource = MirrorSource & { readonly sealed?: unknown };

export type MirrorAcl = Omit<AclEntry, "id">;

/** Why a replica's log may lack records that its partition had. The doubt applies until the replica is in the ISR again. */
export interface ReplicaDoubt {
  /** The broker has started without the directory that has this log. */
  readonly missingVolume?: MissingVolume | undefined;
  /** The broker's checkpoint shows that the log had records, and none is left. */
  readonly isEmptied?: true | undefined;
  /** The broker's high watermark checkpoint, which lies beyond the end of the log. */
  readonly committedEnd?: number | undefined;
  /** The directory is a copy of the files of a running or killed broker, and may be of any age. */
  readonly isCopy?: true | undefined;
}

interface MissingVolume {
  readonly directoryId: Uuid;
  /** Set if the log had all committed records: the last incarnation that wrote to it, and the leader epoch until which that holds. */
  readonly complete?: { readonly nodeEpoch: number; readonly leaderEpoch: number } | undefined;
}

export type LostRange = Pick<RecordLoss, "from" | "to" | "isAborted" | "groups">;

/** A group that had read lost records. Stored ranges may name further groups. */
export interface LossReader {
  readonly groupId: string;
  /** The first lost offset. */
  readonly from: number;
}

/** A partition may have continued below offsets that consumers had reached. */
export interface StoredRewind {
  /** The epoch of the unclean election. It is absent if a replica has found the loss later. */
  readonly leaderEpoch?: number;
  /** The first offset that is used again. It is absent until the elected leader has reported it. */
  readonly offset?: number;
  /** The end of the lost records, if the loss was found later. */
  readonly lostEndOffset?: number;
}

export interface StoredTenant extends Tenant {
  /**
   * Without this flag, release 0.7 lets the tenant's administrators get around the cluster's quotas and DENY ACLs. The active
   * controller therefore sets it for every tenant. Descriptions include it, because a mirror of that release copies it.
   */
  readonly isStrict?: boolean | undefined;
  /**
   * Distinguishes the tenant from a later one with its name. It is the metadata offset at the tenant's first offer, made or
   * received.
   */
  readonly incarnation?: number | undefined;
}

export interface StoredOffer extends TopicOffer {
  /**
   * The id of the topic and the incarnations of both tenants, without which the offer is void. Metadata has such offers if
   * release 0.6 has deleted one of the three after a rollback.
   */
  readonly parties: string;
}
