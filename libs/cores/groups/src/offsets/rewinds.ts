/**
 * Decides which committed offsets refer to records that their partition may have lost. Such a loss is a rewind. An offset is
 * outdated if it was committed without knowledge of a rewind. What a commit knew is stored with the offset, so the decision is
 * the same for every later owner of the shard.
 */
import { Reader, type TaggedField, Writer } from "@moldau/protocol";
import type { PartitionRewind } from "../consumer/cluster-view";
import type { CommittedOffset } from "../group-record";

const REWINDS_SEEN_TAG = 77_009;
const MOVED_FROM_TAG = 77_010;
/** A coordinator learns of a rewind within this time by its own clock, or else it has lost its shards. */
const NOTICE_MS = 60_000;

/** The time up to which a committed offset takes account of rewinds. */
function seenMsOf({ rewindsSeenMs, commitTimestampMs }: CommittedOffset): number {
  return rewindsSeenMs ?? commitTimestampMs - NOTICE_MS;
}

/** Whether the offset was committed without knowledge of the rewind, and so may refer to the lost records. */
function isMissedBy(committed: CommittedOffset, rewind: PartitionRewind): boolean {
  const { offset, leaderEpoch, largeOffset } = committed;
  // No log reaches a large offset, so it is not a position.
  if (largeOffset !== undefined || seenMsOf(committed) >= rewind.atMs) return false;
  // A consumer that knows leader epochs may have read the new records already (KIP-320).
  if (rewind.leaderEpoch !== undefined) return leaderEpoch < rewind.leaderEpoch;
  return rewind.offset < offset && offset <= (rewind.lostEndOffset ?? Infinity);
}

/** What follows from the rewinds that an offset has missed. */
export interface RewoundOffset {
  /** The records from here up to the committed offset are lost. Equal to that offset if none is. */
  readonly firstLostOffset: number;
  readonly replacement: CommittedOffset;
}

/** Returns the correction of an outdated offset, or undefined if the offset is not outdated. `rewinds` are ordered by time. */
export function afterRewinds(
  committed: CommittedOffset,
  rewinds: readonly PartitionRewind[],
): RewoundOffset | undefined {
  const missed = rewinds.filter((rewind) => isMissedBy(committed, rewind));
  if (missed.length === 0) return undefined;
  const firstLostOffset = Math.min(committed.offset, ...missed.map((rewind) => rewind.offset));
  const replacement = { ...movedBack(committed, firstLostOffset), rewindsSeenMs: rewinds.at(-1)!.atMs };
  return { firstLostOffset, replacement };
}

/**
 * A leader epoch does not show that the consumer validates its offset (KIP-320): librdkafka does not when it starts, and another
 * client may continue the group. The epoch belongs to a lost record, so it is kept only as a part of the former position.
 */
function movedBack(committed: CommittedOffset, to: number): CommittedOffset {
  const { offset, leaderEpoch } = committed;
  if (to === offset) return committed;
  return { ...committed, offset: to, leaderEpoch: -1, ...(leaderEpoch >= 0 && { movedFrom: { offset, leaderEpoch } }) };
}

/**
 * Returns a new commit with the time up to which it knows the rewinds. `former` is the offset that it replaces. While that one
 * is outdated and uncorrected, the group's members continue from their old positions, so their commits are outdated too.
 */
export function withRewindsSeen(
  committed: CommittedOffset,
  { former, rewinds }: { former: CommittedOffset | undefined; rewinds: readonly PartitionRewind[] },
): CommittedOffset {
  if (former !== undefined && rewinds.some((rewind) => isMissedBy(former, rewind)))
    return { rewindsSeenMs: seenMsOf(former), ...committed };
  // A consumer that is no member cannot be removed, but its leader epoch shows that it has kept its position from before the cut.
  const ignored = former?.movedFrom && rewinds.find((rewind) => isLostIn(rewind, committed));
  if (ignored) return { rewindsSeenMs: ignored.atMs - 1, ...committed };
  const latestMs = rewinds.at(-1)?.atMs ?? -Infinity;
  return seenMsOf(committed) >= latestMs ? committed : { rewindsSeenMs: latestMs, ...committed };
}

function isLostIn(rewind: PartitionRewind, { offset, leaderEpoch }: CommittedOffset): boolean {
  return offset > rewind.offset && leaderEpoch >= 0 && leaderEpoch < (rewind.leaderEpoch ?? -1);
}

export function movedFromTag({ offset, leaderEpoch }: NonNullable<CommittedOffset["movedFrom"]>): TaggedField {
  const writer = new Writer();
  writer.int64(offset);
  writer.int32(leaderEpoch);
  return { tag: MOVED_FROM_TAG, data: writer.toBytes() };
}

export function readMovedFrom(tags: readonly TaggedField[] = []): Partial<CommittedOffset> | undefined {
  const field = tags.find(({ tag }) => tag === MOVED_FROM_TAG);
  const reader = field && new Reader(field.data);
  return reader && { movedFrom: { offset: reader.int64(), leaderEpoch: reader.int32() } };
}

/** The tag also holds the expiry time, because no version of the record has both that field and tags. */
export function rewindsSeenTag(rewindsSeenMs: number, expireTimestampMs: number): TaggedField {
  const writer = new Writer();
  writer.int64(rewindsSeenMs);
  writer.int64(expireTimestampMs);
  return { tag: REWINDS_SEEN_TAG, data: writer.toBytes() };
}

export function readRewindsSeen(tags: readonly TaggedField[] = []): Partial<CommittedOffset> | undefined {
  const field = tags.find(({ tag }) => tag === REWINDS_SEEN_TAG);
  const reader = field && new Reader(field.data);
  return reader && { rewindsSeenMs: reader.int64(), expireTimestampMs: reader.int64() };
}
