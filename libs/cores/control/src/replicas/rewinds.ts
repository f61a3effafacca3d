/**
 * Stores the rewinds of partitions. A rewind means that a partition may have lost records and uses their offsets again, so
 * coordinators move the committed offsets of groups back to it. Nothing else moves them back, so an offset that an application
 * has deliberately committed beyond the end survives restarts and clean elections.
 *
 * 1. An unclean election stores a rewind without an offset. Only the leader knows where it continues, since it may use the bucket.
 * 2. The leader reports the offset at which the election's epoch begins.
 *
 * After an election that seemed clean, a replica may find that the leader lacks committed records. That stores a complete rewind.
 */
import { NO_NODE, type Uuid } from "@moldau/base";
import {
  isInternalTopic,
  isReadOnly,
  LeaderRecoveryState,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  mirroredTopicOf,
  type PartitionImage,
  type Rewind,
  rewindRecord,
  rewindRemoval,
  rewindsOf,
} from "@moldau/metadata";
import type { Decision } from "../decision";

interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** The number of rewinds that are kept for a partition, because an idle share group applies them only when it returns. */
const REWINDS_KEPT = 16;

/** Yields the partitions whose new leader was in neither the ISR nor the ELR before this change of the metadata. */
export function* uncleanElectionsIn({ before, after, topics }: MetadataDelta) {
  for (const { id: topicId, name: topic, kind, partitions } of topics.values()) {
    if (kind !== "changed") continue;
    const then = before.topicsById.get(topicId)!.partitions;
    const now = after.topicsById.get(topicId)!.partitions;
    for (const partition of partitions) {
      const { leader, leaderEpoch } = now[partition]!;
      if (isUnclean(then[partition], now[partition]!)) yield { topicId, topic, partition, leader, leaderEpoch };
    }
  }
}

/** Source: PartitionRegistration.electionWasClean. */
function isUnclean(before: PartitionImage | undefined, { leader, leaderRecoveryState }: PartitionImage): boolean {
  if (before === undefined || leader === NO_NODE || leader === before.leader) return false;
  // A replica can join the ISR and be elected in one change, as at the end of a reassignment.
  if (leaderRecoveryState === LeaderRecoveryState.RECOVERED) return false;
  return !before.isr.includes(leader) && !before.elr.includes(leader);
}

/** The records that accompany the unclean elections of a decision, whatever kind of decision it is. */
export function rewindsOfElections(delta: MetadataDelta, nowMs: () => number): MetadataRecord[] {
  return [...uncleanElectionsIn(delta)].flatMap(({ topicId, partition, leaderEpoch }) =>
    addRewind(delta.after, { topicId, partition }, { leaderEpoch, atMs: nowMs() }),
  );
}

/** Keeps the first offset that a leader reports for an election. */
export function reportRewinds(
  image: MetadataImage,
  reports: readonly (PartitionId & { atMs: number; offset: number })[],
): Decision<undefined> {
  const records = reports.flatMap(({ topicId, partition, atMs, offset }) => {
    const id = { topicId, partition };
    const known = rewindsOf(image, id);
    const rewind = known.find((each) => each.atMs === atMs);
    if (rewind === undefined || rewind.offset !== undefined || offset < 0) return [];
    const outdated = known.slice(0, -REWINDS_KEPT).filter((each) => each.offset !== undefined);
    return [rewindRecord(id, { ...rewind, offset }), ...outdated.map((each) => rewindRemoval(id, each))];
  });
  return { records, reply: undefined };
}

/** Returns no records if an election or an earlier report accounts for the loss. */
export function rewindOfLoss(
  image: MetadataImage,
  { from, to, ...id }: PartitionId & { from: number; to: number },
  nowMs: number,
): MetadataRecord[] {
  const known = rewindsOf(image, id);
  // A rewind without an offset belongs to an election whose leader has yet to report, so it counts as a match.
  if (known.some(({ offset = from }) => offset === from)) return [];
  const outdated = known.slice(0, 1 - REWINDS_KEPT).map((each) => rewindRemoval(id, each));
  return [...addRewind(image, id, { atMs: nowMs, offset: from, lostEndOffset: to }), ...outdated];
}

function addRewind(image: MetadataImage, id: PartitionId, rewind: Rewind): MetadataRecord[] {
  // A mirror copies the same records to the same offsets again.
  if (isInternalTopic(image.topicsById.get(id.topicId)!.name) || isReadOnly(mirroredTopicOf(image, id.topicId)))
    return [];
  // The time identifies a rewind, so it must be later than that of the previous one.
  const latestMs = rewindsOf(image, id).at(-1)?.atMs ?? 0;
  return [rewindRecord(id, { ...rewind, atMs: Math.max(Math.floor(rewind.atMs), latestMs + 1) })];
}
