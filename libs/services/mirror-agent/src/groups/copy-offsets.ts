// Copies the source's offsets of a group to this cluster. An offset is capped at the local high watermark, because the mirror
// may not have copied the records before it yet.
import { KafkaError } from "@moldau/base";
import { isReadOnly, type MirroredGroup, mirroredGroupOf, mirroredTopicOf, mirrorStopOf } from "@moldau/metadata";
import {
  capOffsets,
  changedOffsets,
  type GroupOffset,
  offsetKeyOf,
  selectsTopic,
  surplusOffsets,
} from "@moldau/mirror";
import type { PartitionRef } from "../local-cluster";
import type { Session } from "../session";
import type { SourcePartition } from "../source/source";
import { copyJobStates } from "./copy-job-states";
import { writeLocalOffsets } from "./local-groups";

export type HighWatermarks = (partition: SourcePartition) => number | undefined;

/** After these stops, the source's offsets may refer to other records than the local ones. */
const OTHER_RECORDS: readonly string[] = ["diverged", "recreated", "deleted"];

/** The group's state in this mirror, as the metadata has it; undefined if the mirror does not know the group. */
export function entryOf({ local, name }: Session, groupId: string): MirroredGroup | undefined {
  return mirroredGroupOf(local.image, groupId).find(({ mirror }) => mirror === name);
}

/**
 * Returns a test for the topics that the mirror copies. It includes those that the mirror has not created yet, so that no group
 * moves without its offsets in them.
 */
export function mirroredTopicsOf({ local: { image }, mirror }: Session): (topic: string) => boolean {
  return (name) => {
    const topic = image.topicsByName.get(name);
    if (topic === undefined) return selectsTopic(mirror.options, name);
    const mirrored = mirroredTopicOf(image, topic.id);
    return mirrored?.mirror === mirror.name && isReadOnly(mirrored) && mirrored.savedFrom === undefined;
  };
}

/** The local partition, if an offset means the same record in it as at the source. */
function counterpartOf({ local: { image }, source }: Session, at: SourcePartition): PartitionRef | undefined {
  const topic = image.topicsByName.get(at.topic);
  if (topic?.partitions[at.partition] === undefined) return undefined;
  const ref = { topicId: topic.id, partition: at.partition };
  const mirrored = mirroredTopicOf(image, topic.id);
  if (mirrored?.state !== "copying" || OTHER_RECORDS.includes(mirrorStopOf(image, ref)?.kind ?? "")) return undefined;
  const atSource = source.topic(at.topic);
  return atSource?.errorCode === KafkaError.NONE && atSource.topicId !== mirrored.sourceTopicId ? undefined : ref;
}

/**
 * Reads the local high watermarks of the source's partitions. A high watermark is unknown if its leader is unavailable, or
 * the partition is not a copy of the source's.
 */
export async function readHighWatermarks(
  session: Session,
  partitions: readonly SourcePartition[],
): Promise<HighWatermarks> {
  const queries = [...new Map(partitions.map((each) => [offsetKeyOf(each), each]))].flatMap(([key, each]) => {
    const ref = counterpartOf(session, each);
    return ref === undefined ? [] : { key, ...ref };
  });
  const found = new Map<string, number>();
  for (const [i, { errorCode, highWatermark }] of (await session.local.describe(queries)).entries()) {
    if (errorCode === KafkaError.NONE) found.set(queries[i]!.key, highWatermark);
  }
  return (partition) => found.get(offsetKeyOf(partition));
}

/** The source's high watermarks; undefined where they are unknown. */
export async function sourceEndsOf({ source }: Session, partitions: readonly SourcePartition[]) {
  if (partitions.length === 0) return [];
  await source.refresh(partitions.map(({ topic }) => topic));
  return (await source.offsets(partitions, "end")).map((end) => (typeof end === "number" ? end : undefined));
}

/**
 * Returns the offsets that are ahead of the local copy. An offset beyond the source's own end is omitted, because the copy
 * would never reach it.
 */
export async function awaitedOffsets(
  session: Session,
  offsets: readonly GroupOffset[],
  highWatermarkOf: HighWatermarks,
): Promise<GroupOffset[]> {
  const { ahead } = capOffsets(offsets, highWatermarkOf);
  const ends = await sourceEndsOf(session, ahead);
  return ahead.filter((each, i) => highWatermarkOf(each) === undefined || each.offset <= (ends[i] ?? Infinity));
}

export interface OffsetCopy {
  readonly groupId: string;
  /** The group's state before its offsets were read. */
  readonly entry: MirroredGroup;
  /** The offsets in mirrored topics at the source, and here. */
  readonly wanted: readonly GroupOffset[];
  readonly present: readonly GroupOffset[];
  readonly highWatermarkOf: HighWatermarks;
}

/** Makes the local offsets equal to the wanted ones, and copies the delivery states of a share group. */
export async function copyOffsets(session: Session, copy: OffsetCopy): Promise<void> {
  const { entry, wanted, present } = copy;
  const { capped } = capOffsets(wanted, copy.highWatermarkOf);
  // A final copy writes even equal offsets. The coordinator has then seen `moving`, and rejects delayed periodic copies.
  const committed = entry.state === "moving" ? capped : changedOffsets(capped, { present });
  const deleted = await deletedAtSource(session, surplusOffsets(present, { wanted }));
  const hasJobStates = entry.isShareGroup && (await session.source.isMoldau());
  await writeLocalOffsets(session.local, copy, { committed, deleted, keepFinished: hasJobStates });
  for (const start of hasJobStates ? capped : [])
    await copyJobStates(session, copy, { start, endOffset: copy.highWatermarkOf(start)! });
}

/**
 * Returns those of the missing offsets that the source has really deleted. The source also omits the offsets of topics that it
 * has deleted or hides. The records of such topics stay here, so their offsets stay too.
 */
async function deletedAtSource(session: Session, missing: readonly GroupOffset[]): Promise<GroupOffset[]> {
  const { source } = session;
  const candidates = missing.filter((each) => counterpartOf(session, each) !== undefined);
  if (candidates.length > 0) await source.refresh(candidates.map(({ topic }) => topic));
  return candidates.filter(
    (each) => source.topic(each.topic)?.errorCode === KafkaError.NONE && counterpartOf(session, each) !== undefined,
  );
}
