// Reads and writes the state of mirrors in the metadata. A mirror copies the topics, groups and ACLs of another cluster, its
// source, until a promotion (planned) or a failover (after a loss) makes this cluster their owner. A failback mirrors in the
// opposite direction afterwards. Functions named `…Of` read a value from an image, and those named `…Record` or `…Records`
// return the records that store it.

import type { Uuid } from "@moldau/base";
import type {
  MirrorHandover,
  MirrorNote,
  MirrorPhase,
  MirrorReview,
  MirrorSource,
  MirrorStop,
} from "@moldau/extensions";
import type { MetadataImage, TopicImage } from "./image";
import { matchesPattern } from "./name-patterns";
import type { MetadataRecord } from "./records";
import type { Mirror, MirrorAcl, MirroredGroup, MirroredTopic, StoredMirrorSource } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

const { mirrors, mirrorSource, mirrorNotes, producerIds, mirroredTopic, formerTopicIds, mirroredGroup, mirroredAcl } =
  storedDocuments;

/** The list is limited because a stored value has at most 32,767 bytes. */
const FORMER_IDS_MAX = 1_000;

type Configs = Pick<MetadataImage, "configs">;

/** Whether the source still owns the mirror's topics. */
export function isFollowing({ phase }: Pick<Mirror, "phase">): boolean {
  return phase !== "promoted" && phase !== "failed-over";
}

/** Whether this cluster's groups and workloads are left from a time in which it owned the mirror's topics. */
export function hasOwnedBefore({ isFailback, returnedMs }: Mirror): boolean {
  return isFailback || returnedMs !== undefined;
}

/** Whether the mirror's latest promotion is for this topic. */
export function isPromoted({ promotion }: Mirror, topic: string): boolean {
  return promotion?.topics?.some((pattern) => matchesPattern(pattern, topic)) ?? true;
}

/**
 * Returns the mirror's phase for one topic. A promotion pauses writes (`draining`) only for the topics that it includes. The
 * others stay in the previous phase.
 */
export function phaseOfTopic(mirror: Mirror, topic: string): MirrorPhase {
  return mirror.phase === "draining" && !isPromoted(mirror, topic) ? mirror.promotion!.from : mirror.phase;
}

/** The sum of a topic's partition epochs, which rises with each change of a leader, of the replicas or of an ISR. */
export function partitionChangesOf({ partitions }: TopicImage): number {
  return partitions.reduce((sum, { partitionEpoch }) => sum + partitionEpoch, 0);
}

/** Whether the topic rejects local writes. */
export function isReadOnly(topic: MirroredTopic | undefined): boolean {
  return topic?.state === "copying" || topic?.state === "saving";
}

// ---- mirrors -----------------------------------------------------------------------------------------------------------

/** Returns the mirrors, by name. The result is the same object until a mirror changes. */
export function mirrorsOf(image: Configs): ReadonlyMap<string, Mirror> {
  return mirrors.mirror.all(image);
}

export function mirrorRecord(name: string, mirror: Mirror | undefined): MetadataRecord {
  return mirrors.mirror.record(mirror, name);
}

export function mirrorSourceOf(image: Configs, name: string): StoredMirrorSource | undefined {
  return mirrorSource.source.read(image, name);
}

export function mirrorSourceRecords(image: Configs, name: string, source: MirrorSource): MetadataRecord[] {
  return mirrorSource.source.records(image, source, name);
}

/** Each periodic task of a mirror has its own list of notes. */
export const MIRROR_TASKS = [
  "source",
  "topics",
  "settings",
  "groups",
  "acls",
  "schemas",
  "workloads",
  "handover",
  "standby",
] as const;
export type MirrorTask = (typeof MIRROR_TASKS)[number];

export function mirrorNotesOf(image: Configs, name: string, task: MirrorTask): MirrorNote[] {
  return mirrorNotes.notes.read(image, name, task) ?? [];
}

export function mirrorNotesRecords(
  image: Configs,
  { name, task, notes }: { name: string; task: MirrorTask; notes: readonly MirrorNote[] },
): MetadataRecord[] {
  return mirrorNotes.notes.records(image, notes.length > 0 ? [...notes] : undefined, name, task);
}

export function mirrorReviewOf(image: Configs, name: string): MirrorReview | undefined {
  return mirrorNotes.review.read(image, name);
}

export function mirrorReviewRecords(image: Configs, name: string, review: MirrorReview | undefined): MetadataRecord[] {
  return mirrorNotes.review.records(image, review, name);
}

// ---- producer ids ------------------------------------------------------------------------------------------------------

/** The size of the range of ids that a cluster with mirrors gives to its producers. */
export const OWN_PRODUCER_IDS = 2 ** 36;

/** Where that range begins; 0 until the first mirror is created. */
export function firstOwnProducerId(image: Configs): number {
  return producerIds.firstOwn.read(image) ?? 0;
}

export function firstOwnProducerIdRecord(first: number): MetadataRecord {
  return producerIds.firstOwn.record(first);
}

export function isOwnProducerId(image: Configs, producerId: number): boolean {
  const first = firstOwnProducerId(image);
  return producerId >= first && producerId < first + OWN_PRODUCER_IDS;
}

// ---- topics ------------------------------------------------------------------------------------------------------------

export function mirroredTopicOf(image: Configs, topicId: Uuid): MirroredTopic | undefined {
  return mirroredTopic.state.readShared(image, topicId);
}

export function mirroredTopicRecord(topicId: Uuid, topic: MirroredTopic): MetadataRecord {
  return mirroredTopic.state.record(topic, topicId);
}

/** The ids that a topic had in this cluster before a mirror copied it again in full, oldest first. */
export function formerIdsOf(image: Configs, topicId: Uuid): Uuid[] {
  return formerTopicIds.list.read(image, topicId) ?? [];
}

export function formerIdsRecord(topicId: Uuid, ids: readonly Uuid[]): MetadataRecord {
  return formerTopicIds.list.record(ids.slice(-FORMER_IDS_MAX), topicId);
}

/** Removes what mirrors have stored about a topic that is being deleted. */
export function forgetMirroredTopic(image: Configs, topicId: Uuid): MetadataRecord[] {
  return [mirroredTopic, formerTopicIds, storedDocuments.connectorWriters].flatMap((row) =>
    row.removal(image, topicId),
  );
}

export interface TopicOfMirror {
  readonly topic: TopicImage;
  readonly mirrored: MirroredTopic;
}

/** The topics of a mirror, including those that this cluster has taken over. */
export function topicsOfMirror(image: MetadataImage, name: string): TopicOfMirror[] {
  return mirroredTopic.ids(image).flatMap((id) => {
    const topic = image.topicsById.get(id);
    const mirrored = mirroredTopicOf(image, id);
    return topic !== undefined && mirrored?.mirror === name ? [{ topic, mirrored }] : [];
  });
}

/** The source's settings of a topic when they were last copied. Only later changes replace local ones. */
export function copiedConfigsOf(image: Configs, topicId: Uuid): Record<string, string> {
  return mirroredTopic.copiedConfigs.read(image, topicId) ?? {};
}

export function copiedConfigsRecords(image: Configs, topicId: Uuid, configs: Record<string, string>): MetadataRecord[] {
  return mirroredTopic.copiedConfigs.records(image, configs, topicId);
}

interface PartitionRef {
  readonly topicId: Uuid;
  readonly partition: number;
}

export function mirrorStopOf(image: Configs, { topicId, partition }: PartitionRef): MirrorStop | undefined {
  return mirroredTopic.stop.read(image, topicId, partition);
}

export function mirrorStopRecord({ topicId, partition }: PartitionRef, stop: MirrorStop | undefined): MetadataRecord {
  return mirroredTopic.stop.record(stop, topicId, partition);
}

export function handoverOf(image: Configs, { topicId, partition }: PartitionRef): MirrorHandover | undefined {
  return mirroredTopic.handover.read(image, topicId, partition);
}

export function handoverRecord(
  { topicId, partition }: PartitionRef,
  handover: MirrorHandover | undefined,
): MetadataRecord {
  return mirroredTopic.handover.record(handover, topicId, partition);
}

// ---- groups and ACLs ---------------------------------------------------------------------------------------------------

/** What each mirror knows about a group. Several mirrors of one source may copy offsets of the same group. */
export function mirroredGroupOf(image: Configs, groupId: string): readonly MirroredGroup[] {
  return [...mirroredGroup.state.all(image, groupId).values()];
}

export function mirroredGroupRecord(
  { name, groupId }: { name: string; groupId: string },
  group: MirroredGroup | undefined,
): MetadataRecord {
  return mirroredGroup.state.record(group, groupId, name);
}

/** Returns the mirror's groups, by group id. */
export function groupsOfMirror(image: MetadataImage, name: string): Map<string, MirroredGroup> {
  const groups = new Map<string, MirroredGroup>();
  for (const groupId of mirroredGroup.ids(image)) {
    const group = mirroredGroupOf(image, groupId).find(({ mirror }) => mirror === name);
    if (group !== undefined) groups.set(groupId, group);
  }
  return groups;
}

/** The ids of the ACLs that a mirror has created. Some may have been deleted since. */
export function aclsOfMirror(image: MetadataImage, name: string): Uuid[] {
  return mirroredAcl.ids(image).filter((id) => mirrorsOfAcl(image, id).includes(name));
}

export function mirrorsOfAcl(image: Configs, aclId: Uuid): string[] {
  return [...mirroredAcl.values(image, aclId).keys()];
}

/** What the mirror has copied, even if the ACL has been deleted here since. */
export function copiedAclOf(image: Configs, { name, aclId }: { name: string; aclId: Uuid }): MirrorAcl | undefined {
  const stored = mirroredAcl.copy.read(image, aclId, name);
  return stored === true ? undefined : stored;
}

export function mirroredAclRecord(
  { name, aclId }: { name: string; aclId: Uuid },
  acl: MirrorAcl | undefined,
): MetadataRecord {
  // A value has at most 32,767 bytes, which a resource name alone can reach. A long ACL is therefore stored as `true`.
  const isTooLong = acl !== undefined && JSON.stringify(acl).length > 10_000;
  return mirroredAcl.copy.record(isTooLong ? true : acl, aclId, name);
}
