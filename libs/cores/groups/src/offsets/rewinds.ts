/**
 * Decides which committed offsets refer to records that their partition may have lost. Such a loss is a rewind. An offset is
 * outdated if it was committed without knowledge of a rewind. What a commit knew is stored with the offset, so the decision is
 * the same for every later owner of the shard.
 */
import { Reader, type TaggedField, Writer } from "@moldau/protocol";
import type { PartitionRewind } from "../consumer/cluster-view";
import type { CommittedOffset } from "../group-record";

const REWINDS_SEEN_TAG = 77_009;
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

/** With a leader epoch, the consumer finds the loss itself, and its application may choose how to continue (KIP-320). */
export function isValidatedByConsumer({ leaderEpoch }: CommittedOffset): boolean {
  return leaderEpoch >= 0;
}

/** Returns the correction of an outdated offset, or undefined if the offset is not outdated. `rewinds` are ordered by time. */
export function afterRewinds(
  committed: CommittedOffset,
  rewinds: readonly PartitionRewind[],
): RewoundOffset | undefined {
  const missed = rewinds.filter((rewind) => isMissedBy(committed, rewind));
  if (missed.length === 0) return undefined;
  const firstLostOffset = Math.min(committed.offset, ...missed.map((rewind) => rewind.offset));
  const offset = isValidatedByConsumer(committed) ? committed.offset : firstLostOffset;
  return { firstLostOffset, replacement: { ...committed, offset, rewindsSeenMs: rewinds.at(-1)!.atMs } };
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
  const latestMs = rewinds.at(-1)?.atMs ?? -Infinity;
  return seenMsOf(committed) >= latestMs ? committed : { rewindsSeenMs: latestMs, ...committed };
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
