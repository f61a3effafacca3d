// Closes the partitions in the bucket: brings them into a state from which a new cluster can continue. A position is the committed
// offset or the share state of a group. A correction is a record that lowers ("cuts") a position to the restored end of its partition.
import type { Uuid } from "@moldau/base";
import {
  ConfigResourceType,
  GROUP_METADATA_TOPIC,
  type MetadataImage,
  retainedTopicsOf,
  SHARE_GROUP_STATE_TOPIC,
  type TopicImage,
  TRANSACTION_STATE_TOPIC,
} from "@moldau/metadata";
import { type CallOptions, type ObjectStore, pinListing } from "@moldau/object-store";
import { CLAIM_ENTRY_ID } from "@moldau/partition";
import { type Commit, type FoundPartition, type LostEndFinder, markersAfter, withRecords } from "@moldau/restore";
import {
  bucketPartitionOf,
  type Manifest,
  maxTimestampOf,
  objectsPrefix,
  openTransactionsOf,
  remoteSizeOf,
  type SegmentIndex,
} from "@moldau/tiering";
import { forEachLimited } from "@moldau/timers";
import { nameOf } from "../owner";
import { isCopied } from "../repair/check-bucket";
import { committedRecords, type LoggedRecord } from "./committed-records";
import { type Corrections, type CutOffset, groupCorrections } from "./group-corrections";
import type { PartitionReport } from "./report";
import { shareCorrections } from "./share-corrections";
import { DamagedPartition, type PartitionPlace, StoredPartition } from "./stored-partition";

export interface ClosedPartition {
  readonly report: PartitionReport;
  readonly found: FoundPartition;
  readonly hasTransactions?: boolean;
  /** The commits of a partition of `__consumer_offsets`. */
  readonly commits?: readonly Commit[] | undefined;
}

export interface ClosedPartitions {
  /** The partitions, by topic id, then by partition. */
  readonly byTopic: ReadonlyMap<Uuid, readonly ClosedPartition[]>;
  readonly groups: number;
  readonly cutOffsets: readonly CutOffset[];
}

export interface ClosingOptions extends CallOptions {
  readonly store: ObjectStore;
  /** The generation of the new cluster. Without one, the bucket is only read. */
  readonly generation: number | undefined;
  /** Set for a read-only restore, whose writes go to a separate location, while the bucket's owner may still be running. */
  readonly hasOverlay: boolean;
  readonly nowMs: number;
}

type Positions = Omit<Corrections, "records">;
type Correct = (log: AsyncIterable<readonly LoggedRecord[]>) => Promise<Corrections>;

interface Review {
  readonly lostEndOf: LostEndFinder;
  /** Set for a coordinator's partition, whose positions may lie beyond the restored ends. */
  readonly correct: Correct | undefined;
}

interface Outcome {
  readonly partition: ClosedPartition;
  readonly positions?: Positions;
}

const PARTITIONS_AT_ONCE = 32;
/** A coordinator's partition is read whole, and its latest records are kept in memory. */
const SHARDS_AT_ONCE = 4;
/** During a preview, a leader may delete the objects of a manifest that has just been read. */
const PREVIEW_ATTEMPTS = 3;

/** Fences the former leaders, and then cuts the positions of groups to the ends of their partitions. */
export async function closePartitions(
  image: MetadataImage,
  options: ClosingOptions,
  lostEndOf: LostEndFinder,
): Promise<ClosedPartitions> {
  const { store, signal, nowMs } = options;
  const topics = [...image.topicsById.values()];
  const byTopic = new Map(topics.map(({ id }): [Uuid, ClosedPartition[]] => [id, []]));
  const positions: Positions[] = [];

  function endOf(topic: TopicImage | undefined, partition: number): number | undefined {
    if (topic?.partitions[partition] === undefined) return undefined;
    const report = topic.internal ? undefined : byTopic.get(topic.id)![partition]!.report;
    // Positions stay as they are where the end is unknown.
    return report && report.source !== "damaged" ? report.endOffset : Infinity;
  }
  const corrections = new Map<string, Correct>([
    [
      GROUP_METADATA_TOPIC,
      (log) =>
        groupCorrections(log, {
          endOffsetOf: (name, partition) => endOf(image.topicsByName.get(name), partition),
          nowMs,
        }),
    ],
    [
      SHARE_GROUP_STATE_TOPIC,
      (log) =>
        shareCorrections(log, (topicId, partition) => {
          const topic = image.topicsById.get(topicId);
          const endOffset = endOf(topic, partition);
          return endOffset === undefined ? undefined : { topic: topic!.name, endOffset };
        }),
    ],
  ]);

  const closeOne = options.generation === undefined ? previewPartition : restorePartition;
  async function close(place: PartitionPlace): Promise<void> {
    const { topic, partition } = place;
    const correct = corrections.get(topic.name);
    const closed = await closeOne(place, { lostEndOf, correct }, options);
    byTopic.get(topic.id)![partition] = closed.partition;
    if (closed.positions) positions.push(closed.positions);
  }

  const isCompacted = ({ name }: TopicImage) => isCopied(name, image.configs(ConfigResourceType.TOPIC, name));
  const placesOf = (internal: boolean) =>
    topics.flatMap((topic) =>
      topic.internal === internal
        ? topic.partitions.map(({ partition }) => ({
            store,
            topic,
            partition,
            isCompacted: isCompacted(topic),
            lostEndOf,
            signal,
          }))
        : [],
    );
  // The coordinators' partitions come last, because their corrections need the ends of all other partitions.
  await forEachLimited(placesOf(false), PARTITIONS_AT_ONCE, close);
  await forEachLimited(placesOf(true), SHARDS_AT_ONCE, close);
  // Deleted topics that can still be brought back are fenced too, except in a preview. Brokers remove their objects after the
  // grace period only if they belong to the brokers' own generation.
  const deleted = retainedTopicsOf(image).flatMap((topic) =>
    topic.leaders.map((_, partition) => ({ store, topic, partition, signal })),
  );
  const deletedToFence = options.generation === undefined ? [] : deleted;
  await forEachLimited(deletedToFence, PARTITIONS_AT_ONCE, async (place) => {
    await open(place, options).catch((error: unknown) => {
      if (!(error instanceof DamagedPartition)) throw error;
    });
  });
  return {
    byTopic,
    groups: new Set(positions.flatMap(({ groups }) => [...groups])).size,
    cutOffsets: positions.flatMap(({ cutOffsets }) => cutOffsets).sort(byName),
  };
}

/** Only reads the bucket. A problem may come from a leader that is still running, so it counts only if it lasts. */
async function previewPartition(place: PartitionPlace, review: Review, options: ClosingOptions): Promise<Outcome> {
  for (let attempt = 1; ; attempt++) {
    const outcome = await examine(place, review, options);
    if (outcome.partition.report.problem === undefined || attempt === PREVIEW_ATTEMPTS) return outcome;
  }
}

/** Fences the partition, and writes its tail and its corrections. */
async function restorePartition(place: PartitionPlace, review: Review, options: ClosingOptions): Promise<Outcome> {
  const outcome = await examine(place, review, options);
  if (options.hasOverlay) {
    const { store, topic, partition, signal } = place;
    // The owner's later uploads would look like segments that the restored manifest has lost.
    await pinListing(store, objectsPrefix(bucketPartitionOf({ topicId: topic.id, partition })), { signal });
  }
  return outcome;
}

/** Runs the steps that a preview shares with a restore, so that both give the same report. They write only if `generation` is set. */
async function examine(
  place: PartitionPlace,
  { lostEndOf, correct }: Review,
  options: ClosingOptions,
): Promise<Outcome> {
  let stored: StoredPartition | undefined;
  try {
    stored = await open(place, options);
    await stored?.takeTail({ writes: options.generation !== undefined, nowMs: options.nowMs });
    const index = await stored?.lastIndex();
    const problem = findLoss(place, stored, lostEndOf);
    const { report, found: listed, hasTransactions } = describe(place, stored?.manifest, index);
    const found = { ...listed, oldestMs: (await stored?.oldestPagedMs()) ?? listed.oldestMs };
    const partition = { report: problem === undefined ? report : { ...report, problem }, found, hasTransactions };
    if (!stored || !index || !correct) return { partition };
    const positions = await appendCorrections(stored, { index, correct }, options);
    return { partition: { commits: positions.commits, ...partition }, positions };
  } catch (error) {
    if (!(error instanceof DamagedPartition)) throw error;
    const { report, found } = describe(place, stored?.manifest, undefined);
    return {
      partition: {
        report: { ...report, source: "damaged", problem: error.message },
        found: { ...found, hasRecords: true },
      },
    };
  }
}

/** Names the first loss that the partition can be restored with. @throws DamagedPartition for any other */
function findLoss(
  { store, topic, partition }: PartitionPlace,
  stored: StoredPartition | undefined,
  lostEndOf: LostEndFinder,
): string | undefined {
  const loss = stored?.loss();
  // The leader of a copy has to download all of it, whereas a tiered partition serves its other segments.
  if (loss !== undefined && stored?.manifest.mode === "copy") throw new DamagedPartition(loss);
  const keys = bucketPartitionOf({ topicId: topic.id, partition });
  const lostEnd = lostEndOf(keys, stored?.manifest.endOffset ?? 0, { withTail: true });
  return loss ?? stored?.tailLoss() ?? (lostEnd && `${nameOf(store, lostEnd.key)} ${lostEnd.defect}`);
}

/** Fences the partition in a restore, and only reads it in a preview. */
async function open(
  place: PartitionPlace,
  { generation, hasOverlay, nowMs }: ClosingOptions,
): Promise<StoredPartition | undefined> {
  // Every transactional id gets a new producer id, which fences the producers of the former cluster.
  const discards = place.topic.name === TRANSACTION_STATE_TOPIC;
  if (generation !== undefined && hasOverlay) await StoredPartition.pinCopy(place);
  if (generation !== undefined) return StoredPartition.fence(place, { generation, discards, nowMs });
  return discards ? undefined : StoredPartition.read(place);
}

/**
 * Appends the missing transaction markers and the corrections. The markers come first, because an offset that a transaction
 * commits may need a correction too.
 */
async function appendCorrections(
  stored: StoredPartition,
  { index, correct }: { index: SegmentIndex; correct: Correct },
  { generation, nowMs }: ClosingOptions,
): Promise<Positions> {
  const stamp = { manifest: stored.manifest, nowMs };
  const markers = markersAfter(index, stamp);
  const { records, ...positions } = await correct(committedRecords(stored.chunks(), markers.batches));
  if (records.length > 0 && generation !== undefined) {
    await stored.append(withRecords(markers, records, stamp), { before: index, nowMs });
  }
  return positions;
}

function describe(
  { topic, partition }: PartitionPlace,
  manifest: Manifest | undefined,
  index: SegmentIndex | undefined,
): ClosedPartition {
  const source = manifest?.mode === "tiered" || manifest?.mode === "copy" ? manifest.mode : "none";
  const log = source === "none" ? undefined : manifest;
  const producers = index?.producers ?? [];
  const open = index ? openTransactionsOf(index) : [];
  return {
    // Only a marker gives a producer a coordinator epoch. Claims and seals have negative ids.
    hasTransactions: open.length > 0 || producers.some((each) => each.producerId >= 0 && each.coordinatorEpoch >= 0),
    report: {
      topic: topic.name,
      partition,
      source,
      startOffset: log?.logStartOffset ?? 0,
      endOffset: log?.endOffset ?? 0,
      lastTimestampMs: log ? maxTimestampOf([...log.pages, ...log.segments]) : -1,
      committedTransactions: open.filter(({ outcome }) => outcome === "commit").length,
      abortedTransactions: open.filter(({ outcome }) => outcome === "abort").length,
    },
    found: {
      isTiered: source === "tiered",
      isCopied: source === "copy",
      isCompacted: source === "copy" && log?.isCompacted !== false,
      retentionMs: log?.retentionMs ?? 0,
      sizeBytes: log ? remoteSizeOf(log) : 0,
      oldestMs: (log?.pages[0] ?? log?.segments[0])?.maxTimestamp ?? -1,
      hasRecords: log !== undefined && log.endOffset > 0,
      leaderEpoch: manifest?.claim.leaderEpoch ?? -1,
      ownerEpoch: producers.find(({ producerId }) => producerId === CLAIM_ENTRY_ID)?.coordinatorEpoch ?? -1,
      producerId: producers.reduce((highest, { producerId }) => Math.max(highest, producerId), -1),
    },
  };
}

function byName(a: CutOffset, b: CutOffset): number {
  return a.group.localeCompare(b.group) || a.topic.localeCompare(b.topic) || a.partition - b.partition;
}
