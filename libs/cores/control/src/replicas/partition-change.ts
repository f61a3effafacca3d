import { NO_NODE, type NodeId, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  LeaderRecoveryState,
  type MetadataRecord,
  type MetadataRecordValues,
  type PartitionImage,
} from "@moldau/metadata";

/**
 * How a leader is chosen:
 * - online: the current leader if it may continue; otherwise the first active replica of the ISR; if the ISR is empty, of the ELR;
 *   if both are empty, the last known leader;
 * - preferred: the same, but the preferred replica comes before the current leader;
 * - unclean: like `online`, but as a last resort any active replica, which can lose records.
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
  /** The configured min.insync.replicas. The effective value is at most the number of replicas that are not being added. */
  readonly minIsr: number;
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
  /** A replica that has lost its whole log. Any other replica is a better last resort. */
  readonly emptiedReplica?: NodeId;
  readonly targetRecoveryState?: number;
}

type ChangeValue = {
  -readonly [
    K in keyof MetadataRecordValues["PartitionChangeRecord"]
  ]: MetadataRecordValues["PartitionChangeRecord"][K];
};

type PartitionChangeRecord = Extract<MetadataRecord, { name: "PartitionChangeRecord" }>;

/** The new state of a partition. */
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
    } else if (elr.includes(elected.leader)) {
      isr = [elected.leader];
      elr = elr.filter((each) => each !== elected.leader);
    }
    target = completeReassignment({ ...target, isr });
    elr = elr.filter((each) => target.replicas.includes(each));
  }
  if (
    value.leader === undefined &&
    target.replicas !== partition.replicas &&
    !partition.replicas.every((each) => target.replicas.includes(each))
  ) {
    // Naming the leader starts a new leader epoch, so that late requests of the removed replica are rejected.
    value.leader = partition.leader;
  }
  if (isr.length === 0 && !elrEnabled) isr = partition.isr;

  if (!sameMembers(isr, partition.isr)) value.isr = isr;
  if (!sameMembers(elr, partition.elr)) value.eligibleLeaderReplicas = elr;
  const lastKnown = lastKnownLeader(change, isr, elected.leader);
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
function targetElr(change: PartitionChange, { isr, replicas, adding }: Target): readonly NodeId[] {
  if (isr.length >= Math.max(1, Math.min(change.minIsr, replicas.length - adding.length))) return [];
  const { partition, uncleanShutdown = [] } = change;
  const candidates = [...new Set([...partition.elr, ...partition.isr])];
  return candidates.filter((each) => replicas.includes(each) && !isr.includes(each) && !uncleanShutdown.includes(each));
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

interface Elected {
  leader: NodeId;
  unclean: boolean;
}

function elect(change: PartitionChange, { isr, replicas }: Target, elr: readonly NodeId[]): Elected {
  const { partition, election = "online", isAcceptableLeader } = change;
  const { leader } = partition;
  const mayLead = (nodeId: NodeId) =>
    (isr.includes(nodeId) || (isr.length === 0 && elr.includes(nodeId))) && isAcceptableLeader(nodeId);

  const candidates = [...(election === "preferred" ? replicas.slice(0, 1) : []), leader, ...replicas].filter(mayLead);
  const online = candidates.find((each) => !change.isDemoted?.(each)) ?? (mayLead(leader) ? leader : candidates[0]);
  if (online !== undefined) return clean(online);

  const [lastKnown, ...others] =
    change.emptiedReplica === undefined ? partition.lastKnownElr : lastKnownLeader(change, isr, NO_NODE);
  const noSafeLeader = isr.length === 0 && elr.length === 0;
  if (change.elrEnabled && noSafeLeader && lastKnown !== undefined && others.length === 0) {
    if (isAcceptableLeader(lastKnown)) return { leader: lastKnown, unclean: true };
  }
  if (election === "unclean") {
    const any = replicas.find(isAcceptableLeader);
    if (any !== undefined) return { leader: any, unclean: true };
  }
  return clean(NO_NODE);
}

function clean(leader: NodeId): Elected {
  return { leader, unclean: false };
}

/** The leader at the time when the partition lost its last in-sync replica, until the partition has a leader again. */
function lastKnownLeader(change: PartitionChange, isr: readonly NodeId[], leader: NodeId): readonly NodeId[] {
  const { partition } = change;
  if (!change.elrEnabled || leader !== NO_NODE) return [];
  const known = isr.length === 0 && partition.leader !== NO_NODE ? [partition.leader] : partition.lastKnownElr;
  if (known.length !== 1 || known[0] !== change.emptiedReplica) return known;
  // The search begins after that replica, so that each gets its turn if several were emptied.
  const { elr, replicas, adding } = partition;
  const next = [...elr, ...replicas.slice(replicas.indexOf(known[0]!)), ...replicas].find(
    (each) => each !== known[0] && !adding.includes(each),
  );
  return next === undefined ? known : [next];
}

function sameMembers<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((each, index) => each === b[index]));
}
