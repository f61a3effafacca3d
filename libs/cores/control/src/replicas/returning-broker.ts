// Decides what the registration of a broker's new incarnation shows about its logs. A replica that may have lost records gets a
// `ReplicaDoubt`, which later elections take into account.
import { NO_NODE, type NodeId, type Steps, type Uuid, ZERO_UUID } from "@moldau/base";
import {
  type MetadataImage,
  type MetadataRecord,
  type NodeRegistration,
  type PartitionImage,
  type ReplicaDoubt,
  replicaDoubtsOf,
  storeReplicaDoubt,
} from "@moldau/metadata";
import type { ControlSettings } from "../configuration/settings";
import { partitionChangesAfterInSteps, partitionsOf, type Silences, unchangedPartition } from "./leadership";
import { changePartition } from "./partition-change";

/** What a broker has found on its disks. */
export interface DiskFindings {
  readonly nodeId: NodeId;
  readonly logDirs: readonly Uuid[];
  /** Epoch of the previous incarnation if none of its writes are lost; otherwise -1. */
  readonly previousNodeEpoch: number;
  /** Later incarnations that ended before they learned their epochs, and so lost no records either. */
  readonly previousIncarnationIds: readonly Uuid[];
  /** Logs that have lost records nevertheless, as `topic-partition`. */
  readonly lostLogs?:
    | {
        readonly shortened: readonly string[];
        readonly emptied: readonly string[];
        /** Their high watermark checkpoints. */
        readonly committedEnds?: readonly { readonly log: string; readonly offset: number }[];
      }
    | undefined;
  /** A directory was copied file by file since the last start. */
  readonly hasCopiedDirs?: boolean | undefined;
}

type Settings = Pick<ControlSettings, "topicDefaults">;

/** The records for the replicas of a broker whose incarnation `former` is replaced. */
export function* replicasAfterRestartInSteps(
  image: MetadataImage,
  settings: Settings,
  former: NodeRegistration,
  found: DiskFindings,
  silences: Silences,
): Steps<MetadataRecord[]> {
  const { nodeId, logDirs, lostLogs, previousNodeEpoch, previousIncarnationIds } = found;
  const emptied = new Set(lostLogs?.emptied);
  const lost = new Set([...emptied, ...(lostLogs?.shortened ?? [])]);
  const committedEnds = new Map(lostLogs?.committedEnds?.map(({ log, offset }) => [log, offset]));
  const keepsWrites = previousNodeEpoch === former.epoch || previousIncarnationIds.includes(former.incarnationId);
  // Only a killed broker leaves the ids of its incarnations on its disks.
  const wasKilled = previousIncarnationIds.length > 0;
  const stateIfNotLost = wasKilled ? "unverified" : "intact";
  const missingDirectoryOf = ({ replicas, directories }: PartitionImage): Uuid | undefined => {
    const directory = directories[replicas.indexOf(nodeId)] ?? ZERO_UUID;
    return (directory === ZERO_UUID ? former.logDirs : [directory]).find((id) => !logDirs.includes(id));
  };

  const records: MetadataRecord[] = [];
  const doubted = new Set<PartitionImage>();
  for (const [topic, partition] of partitionsOf(image)) {
    if (!partition.replicas.includes(nodeId)) continue;
    yield;
    const id = { topicId: topic.id, partition: partition.partition };
    const name = `${topic.name}-${partition.partition}`;
    const before = replicaDoubtsOf(image, id).get(nodeId) ?? {};
    const { directoryId, complete } = before.missingVolume ?? {};
    const hasReturned = directoryId !== undefined && logDirs.includes(directoryId);
    const isCopiedReplica = wasKilled && found.hasCopiedDirs && partition.replicas.length > 1;
    const doubt: ReplicaDoubt = {
      // The first missing volume has the records, and not the empty directories that the broker has used since.
      missingVolume: hasReturned
        ? undefined
        : (before.missingVolume ?? missingVolume(partition, former, missingDirectoryOf(partition))),
      isEmptied: before.isEmptied ?? (emptied.has(name) || undefined),
      committedEnd: Math.max(before.committedEnd ?? 0, committedEnds.get(name) ?? 0) || undefined,
      isCopy: before.isCopy ?? (isCopiedReplica || undefined),
    };
    records.push(...storeReplicaDoubt(image, id, nodeId, doubt));
    if (Object.values(doubt).some(Boolean)) doubted.add(partition);
    // A volume that was missing has returned. Its replica becomes eligible again if the partition has no leader, and has had
    // none since the volume left with all committed records.
    if (!hasReturned || lost.has(name) || partition.leader !== NO_NODE) continue;
    if (complete?.nodeEpoch !== previousNodeEpoch || complete.leaderEpoch !== partition.leaderEpoch) continue;
    const change = changePartition({
      ...unchangedPartition(image, settings, topic, partition),
      isAcceptableLeader: () => false,
      targetDirectories: new Map([[nodeId, directoryId]]),
      returned: nodeId,
      ...(stateIfNotLost === "unverified" && partition.replicas.length > 1 && { unverified: nodeId }),
    });
    if (change !== undefined) records.push(change);
  }

  const changes = partitionChangesAfterInSteps(
    image,
    settings,
    {
      kind: "restarted",
      nodeId,
      stateOf({ name }, partition) {
        const isLost = missingDirectoryOf(partition) !== undefined || lost.has(`${name}-${partition.partition}`);
        return isLost || !keepsWrites ? "may-lack-records" : stateIfNotLost;
      },
      hasDoubt: (partition) => doubted.has(partition),
    },
    silences,
  );
  return records.concat(yield* changes);
}

/**
 * Describes the lost directory of a replica. `complete` is set if the replica had all committed records, with the epochs for
 * which that holds.
 */
function missingVolume(
  { leader, leaderEpoch, isr, elr, lastKnownElr }: PartitionImage,
  { nodeId, epoch: nodeEpoch }: NodeRegistration,
  directoryId: Uuid | undefined,
): ReplicaDoubt["missingVolume"] {
  if (directoryId === undefined) return undefined;
  if (![...isr, ...elr, ...lastKnownElr].includes(nodeId)) return { directoryId };
  // If there is a leader, the next epoch ends its term. Should that epoch have no leader, nothing is committed in it.
  const isLastLeader = leader === nodeId;
  if (leader !== NO_NODE && !isLastLeader) return { directoryId };
  return { directoryId, complete: { nodeEpoch, leaderEpoch: leaderEpoch + Number(isLastLeader) } };
}
