import { assert, effectiveMinIsr, NO_NODE, type NodeId, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  LeaderRecoveryState,
  type MetadataRecord,
  type MetadataRecordValues,
  type PartitionImage,
} from "@moldau/metadata";

/**
 * How a leader is chosen:
 * - online: the current leader if it may continue; otherwise the first active replica of the ISR; if the ISR is empty, of the ELR;
 * - preferred: the same, but the preferred replica comes before the current leader;
 * - unclean: like `online`, but as a last resort the only active replica, which can lose records.
 * A choice among several replicas outside the ISR and ELR needs their logs; see `recover-leaders.ts`.
 * Source: KIP-460, KIP-966.
 */
export type Election = "online" | "preferred" | "unclean";

export interface PartitionChange {
  readonly topicId: Uuid;
  readonly partition: PartitionImage;
  /** Whether a node is active and may lead this partition. */
  readonly isAcceptableLeader: (nodeId: NodeId) => boolean;
  /** Whether a replica should lead only if no other eligible one can, because its disk is full or its log is damaged. */
  readonly isDemoted?: (nodeId: NodeId) => boolean;
  /** min.insync.replicas, if it is configured. */
  readonly minIsr: number | undefined;
  readonly elrEnabled: boolean;
  readonly election?: Election;
  /** The requested ISR; the current one if absent. */
  readonly targetIsr?: readonly NodeId[];
  /** The requested replicas, and which of them a reassignment adds and removes; the current ones if absent. */
  readonly targetReplicas?: readonly NodeId[];
  readonly targetAdding?: readonly NodeId[];
  readonly targetRemoving?: readonly NodeId[];
  /** Newly known log directories, by replica. */
  readonly targetDirectories?: ReadonlyMap<NodeId, Uuid>;
  /** The log directory of a new replica, known only if its broker has a single one (KIP-858). */
  readonly directoryOf?: (nodeId: NodeId) => Uuid;
  /** Replicas that may have lost records. They leave the ELR too. */
  readonly uncleanShutdown?: readonly NodeId[];
  /** A replica that shows no sign of a loss, but cannot prove that it is complete. It moves from the ELR to the last known ELR. */
  readonly unverified?: NodeId;
  /** A replica whose volume has returned with all committed records. It counts as a member of the ELR again. */
  readonly returned?: NodeId;
  /** A replica has lost its log or a part of it, so only a comparison of the logs may elect a replica outside the ISR and ELR. */
  readonly hasDoubts?: boolean;
  /** The leader if no replica of the ISR or ELR can lead. */
  readonly lastResort?: Elected | undefined;
  readonly targetRecoveryState?: number;
}

type ChangeValue = {
  -readonly [
    K in keyof MetadataRecordValues["PartitionChangeRecord"]
  ]: MetadataRecordValues["PartitionChangeRecord"][K];
};

type PartitionChangeRecord = Extract<MetadataRecord, { name: "PartitionChangeRecord" }>;

/** The ISR and replicas that a partition has after the change. */
interface Target {
  isr: readonly NodeId[];
  replicas: readonly NodeId[];
  adding: readonly NodeId[];
  removing: readonly NodeId[];
}

/**
 * The record that gives a partition the requested ISR and replicas, with everything that follows from them: the end of a
 * reassignment, an election, the ELR and the recovery state. Undefined if nothing changes. Without ELRs, the last member of an ISR
 * stays in it when it becomes inactive, so that the partition knows which replica may lead it again. With ELRs, it moves to the ELR.
 * Source: Kafka's PartitionChangeBuilder, KIP-455, KIP-704, KIP-858, KIP-966.
 */
export function changePartition(change: PartitionChange): PartitionChangeRecord | undefined {
  const { partition, elrEnabled } = change;
  const value: ChangeValue = { topicId: change.topicId, partitionId: partition.partition };
  let target = completeReassignment({
    isr: change.targetIsr ?? partition.isr,
    replicas: change.targetReplicas ?? partition.replicas,
    adding: change.targetAdding ?? partition.adding,
    removing: change.targetRemoving ?? partition.removing,
  });
  let { isr } = target;
  let elr = elrEnabled ? targetElr(change, target) : [];

  const elected = elect(change, target, elr);
  if (elected.leader !== partition.leader) {
    value.leader = elected.leader;
    if (elected.unclean) {
      isr = [elected.leader];
      elr = [];
      if (partition.leaderRecoveryState !== LeaderRecoveryState.RECOVERING) {
        value.leaderRecoveryState = LeaderRecoveryState.RECOVERING;
      }
    } else if (elected.leader !== NO_NODE && !isr.includes(elected.leader)) {
      isr = [elected.leader];
      elr = elr.filter((each) => each !== elected.leader);
    }
    target = completeReassignment({ ...target, isr });
    elr = canCommit(change, target) ? [] : elr.filter((each) => target.replicas.includes(each));
  }
  if (
    value.leader === undefined &&
    target.replicas !== partition.replicas &&
    !partition.replicas.every((each) => target.replicas.includes(each))
  ) {
    // Naming the leader starts a new leader epoch, so that late requests of the removed replica are rejected.
    value.leader = partition.leader;
  }
  if (isr.length === 0 && !elrEnabled) {
    const keepsOnlyReplica = target.replicas.length === 1 && !change.hasDoubts;
    isr = partition.isr.filter((each) => keepsOnlyReplica || !isDistrusted(change, each));
  }
  assert(elected.leader === NO_NODE || isr.includes(elected.leader), "a leader must be in the ISR");
  assert(!elr.some((each) => isr.includes(each)), "the ISR and the ELR must be disjoint");

  if (!sameMembers(isr, partition.isr)) value.isr = isr;
  if (!sameMembers(elr, partition.elr)) value.eligibleLeaderReplicas = elr;
  const lastKnown = elected.unclean ? [] : lastKnownElr(change, { ...target, isr }, { leader: elected.leader, elr });
  if (!sameMembers(lastKnown, partition.lastKnownElr)) value.lastKnownElr = lastKnown;
  if (!sameMembers(target.replicas, partition.replicas)) value.replicas = target.replicas;
  if (!sameMembers(target.adding, partition.adding)) value.addingReplicas = target.adding;
  if (!sameMembers(target.removing, partition.removing)) value.removingReplicas = target.removing;
  if (change.targetDirectories !== undefined || target.replicas !== partition.replicas) {
    const directories = targetDirectories(change, target.replicas);
    if (!sameMembers(directories, directoriesOf(partition))) value.directories = directories;
  }
  const { targetRecoveryState } = change;
  if (
    targetRecoveryState !== undefined &&
    value.leaderRecoveryState === undefined &&
    targetRecoveryState !== partition.leaderRecoveryState
  ) {
    value.leaderRecoveryState = targetRecoveryState;
  }
  // The value always has the topic id and the partition id. Any further field is a change.
  return Object.keys(value).length > 2 ? { name: "PartitionChangeRecord", value } : undefined;
}

export function isReassigning(partition: Pick<PartitionImage, "adding" | "removing">): boolean {
  return partition.adding.length > 0 || partition.removing.length > 0;
}

/** Completes a reassignment once all replicas that stay are in the ISR, whatever kind of change brought them there (KIP-455). */
function completeReassignment(target: Target): Target {
  if (!isReassigning(target)) return target;
  const stays = (nodeId: NodeId) => !target.removing.includes(nodeId);
  const isr = target.isr.filter(stays);
  const replicas = target.replicas.filter(stays);
  if (replicas.length === 0 || !replicas.every((each) => isr.includes(each))) return target;
  return { isr, replicas, adding: [], removing: [] };
}

/**
 * Replicas that leave an ISR with fewer than min.insync.replicas members stay eligible, since no records are committed without them
 * (KIP-966). The minimum depends on the replicas after the change, and removed replicas leave the ELR. Kafka's builder takes the
 * replicas of partition 0 before the change, and keeps removed ones in the ELR.
 */
function targetElr(change: PartitionChange, target: Target): readonly NodeId[] {
  if (canCommit(change, target)) return [];
  const { isr, replicas } = target;
  return completeReplicas(change).filter(
    (each) => replicas.includes(each) && !isr.includes(each) && !isDistrusted(change, each),
  );
}

/** The replicas that had all committed records before the change: the ISR, the eligible leader replicas (ELR) and a returned one. */
function completeReplicas({ partition, returned }: PartitionChange): NodeId[] {
  return [...new Set([...partition.elr, ...partition.isr, ...(returned === undefined ? [] : [returned])])];
}

/** Whether the ISR is large enough for the high watermark to advance. */
function canCommit({ minIsr }: PartitionChange, { isr, replicas, adding }: Target): boolean {
  return isr.length >= effectiveMinIsr(minIsr, replicas.length - adding.length);
}

function isDistrusted({ uncleanShutdown = [], unverified }: PartitionChange, nodeId: NodeId): boolean {
  return nodeId === unverified || uncleanShutdown.includes(nodeId);
}

/** The log directory of each replica. Older records do not contain them. */
function directoriesOf(partition: PartitionImage): readonly Uuid[] {
  return partition.replicas.map((_, index) => partition.directories[index] ?? ZERO_UUID);
}

function targetDirectories(change: PartitionChange, replicas: readonly NodeId[]): readonly Uuid[] {
  const { partition, targetDirectories: known, directoryOf } = change;
  const present = directoriesOf(partition);
  return replicas.map((nodeId) => {
    const index = partition.replicas.indexOf(nodeId);
    return known?.get(nodeId) ?? (index >= 0 ? present[index]! : (directoryOf?.(nodeId) ?? ZERO_UUID));
  });
}

export interface Elected {
  leader: NodeId;
  /** Whether it may lack committed records. */
  unclean: boolean;
}

function elect(change: PartitionChange, { isr, replicas }: Target, elr: readonly NodeId[]): Elected {
  const { partition, election = "online", isAcceptableLeader } = change;
  const { leader } = partition;
  const isEligible = (nodeId: NodeId) => isr.includes(nodeId) || (isr.length === 0 && elr.includes(nodeId));
  const mayLead = (nodeId: NodeId) => isEligible(nodeId) && isAcceptableLeader(nodeId);

  const candidates = [...(election === "preferred" ? replicas.slice(0, 1) : []), leader, ...replicas].filter(mayLead);
  const online = candidates.find((each) => !change.isDemoted?.(each)) ?? (mayLead(leader) ? leader : candidates[0]);
  if (online !== undefined) return clean(online);

  if (change.lastResort !== undefined) return change.lastResort;
  if (change.hasDoubts || (election !== "unclean" && replicas.length > 1)) return clean(NO_NODE);
  const [only, ...others] = replicas.filter(isAcceptableLeader);
  if (only === undefined || others.length > 0) return clean(NO_NODE);
  return { leader: only, unclean: replicas.length === 1 || !partition.lastKnownElr.includes(only) };
}

function clean(leader: NodeId): Elected {
  return { leader, unclean: false };
}

/**
 * The replicas that had all committed records when they left the ISR or ELR, and have shown no sign of a loss since. While the
 * partition has no leader, the last leader comes first. The list ends when records can be committed without them (KIP-966).
 */
function lastKnownElr(
  change: PartitionChange,
  target: Target,
  { leader, elr }: Pick<PartitionImage, "leader" | "elr">,
): readonly NodeId[] {
  const { partition, elrEnabled, unverified, uncleanShutdown = [] } = change;
  const { isr, replicas } = target;
  if (leader !== NO_NODE && (!elrEnabled || canCommit(change, target))) return [];
  const known = new Set([
    ...(elrEnabled && isr.length === 0 ? [partition.leader] : []),
    ...partition.lastKnownElr,
    ...completeReplicas(change).filter((each) => each === unverified),
  ]);
  const dropped = leader === NO_NODE ? uncleanShutdown : [...uncleanShutdown, ...isr, ...elr];
  return [...known].filter((each) => replicas.includes(each) && !dropped.includes(each));
}

function sameMembers<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((each, index) => each === b[index]));
}
