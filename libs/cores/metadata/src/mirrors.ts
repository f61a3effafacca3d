/**
 * The state of mirrors. It is stored as the configuration of a resource type that Kafka does not have, so no request for
 * configurations can read or change it. Each topic, group and ACL is a resource of its own, because a change copies all
 * values of its resource.
 */
import type { Uuid } from "@moldau/base";
import type {
  MirroredGroupState,
  MirroredTopicState,
  MirrorHandover,
  MirrorNote,
  MirrorOptions,
  MirrorPhase,
  MirrorReview,
  MirrorSource,
  MirrorStatus,
  MirrorStop,
} from "@moldau/extensions";
import type { AclEntry } from "./accounts";
import type { ConfigResource, MetadataImage, TopicImage } from "./image";
import { longValue, longValueRecords } from "./long-values";
import { matchesPattern } from "./name-patterns";
import { type MetadataRecord, record } from "./records";

export const MIRROR_RESOURCE_TYPE = 102;

/** The prefixes of the resources' names. */
export const MirrorResource = {
  /** Has credentials, which no tool may print. */
  source: "source:",
  notes: "notes:",
  topic: "topic:",
  /** Lasts as long as its topic, also after the mirror is deleted. */
  formerIds: "former-ids:",
  group: "group:",
  acl: "acl:",
} as const;

const MIRRORS = "mirrors";
const PRODUCER_IDS = "producer-ids";
/** A value has at most 32,767 bytes. */
const FORMER_IDS_MAX = 1_000;

type Configs = Pick<MetadataImage, "configs">;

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
  /** When it began to follow its source again, after a takeover. */
  readonly returnedMs?: number;
  /** Of a failback: the ACLs from before the takeover count as copies, so that their deletions follow. */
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
  /** From `sealing` on: identifies the control records that end the mirror in the partitions. */
  readonly sealId?: number;
  /** `partitionChangesOf` the topic at its takeover. */
  readonly partitionChanges?: number;
  /** Set if the topic receives the records that a failback saves from this local topic. */
  readonly savedFrom?: Uuid;
  /** A time at which the topic had all records of the source, or at which the copy began. */
  readonly completeAtMs: number;
  /** Whether the first copy has ended. */
  readonly hasCaughtUp?: boolean;
  /** Of `saving`: when it began. */
  readonly frozenMs?: number;
  /** Of `saving`, except in a failback. The topic has its own handovers if it shares records with the source's. */
  readonly isReturning?: boolean;
  /** Of `saving`, once the records are saved: by partition, where the source's log differs; -1 if it does not. */
  readonly truncationOffsets?: readonly number[];
}

export interface MirroredGroup {
  readonly mirror: string;
  readonly state: MirroredGroupState;
  readonly isShareGroup: boolean;
  /** Changes with each transition, so that a delayed one is rejected. */
  readonly version: number;
  /** Of `following`: when the source took the group back while it had members in both clusters. */
  readonly overlapMs?: number | undefined;
}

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

/** The promotion of some topics does not hold the writes to the others. */
export function phaseOfTopic(mirror: Mirror, topic: string): MirrorPhase {
  return mirror.phase === "draining" && !isPromoted(mirror, topic) ? mirror.promotion!.from : mirror.phase;
}

/** Rises with each change of a leader, of the replicas or of an ISR. */
export function partitionChangesOf({ partitions }: TopicImage): number {
  return partitions.reduce((sum, { partitionEpoch }) => sum + partitionEpoch, 0);
}

/** Whether the topic rejects local writes. */
export function isReadOnly(topic: MirroredTopic | undefined): boolean {
  return topic?.state === "copying" || topic?.state === "saving";
}

/** Parses the values of a resource once. The result is the same object until they change. */
function parser<T>(parse: (values: ReadonlyMap<string, string>) => T): (image: Configs, resource: string) => T {
  const parsed = new WeakMap<object, T>();
  return (image, resource) => {
    const values = image.configs(MIRROR_RESOURCE_TYPE, resource);
    if (!parsed.has(values)) parsed.set(values, parse(values));
    return parsed.get(values)!;
  };
}

function json<T>(text: string | undefined): T | undefined {
  return text === undefined ? undefined : (JSON.parse(text) as T);
}

function valueRecord(resourceName: string, name: string, value: unknown): MetadataRecord {
  const text = value === undefined ? null : JSON.stringify(value);
  return record("ConfigRecord", { resourceType: MIRROR_RESOURCE_TYPE, resourceName, name, value: text });
}

function resourceOf(name: string): ConfigResource {
  return { type: MIRROR_RESOURCE_TYPE, name };
}

/** The names of the resources with this prefix, without it. The cost grows with all configured resources. */
function* namesOf(image: MetadataImage, prefix: string): Generator<string, void> {
  for (const { type, name } of image.configuredResources()) {
    if (type === MIRROR_RESOURCE_TYPE && name.startsWith(prefix)) yield name.slice(prefix.length);
  }
}

/** Removes a whole resource. */
export function forgetMirrorResource(image: Configs, resource: string): MetadataRecord[] {
  return [...image.configs(MIRROR_RESOURCE_TYPE, resource).keys()].map((key) => valueRecord(resource, key, undefined));
}

// ---- mirrors -----------------------------------------------------------------------------------------------------------

const parseMirrors = parser((values) => new Map([...values].map(([name, text]) => [name, json<Mirror>(text)!])));

/** By name. The result is the same object until a mirror changes. */
export function mirrorsOf(image: Configs): ReadonlyMap<string, Mirror> {
  return parseMirrors(image, MIRRORS);
}

export function mirrorRecord(name: string, mirror: Mirror | undefined): MetadataRecord {
  return valueRecord(MIRRORS, name, mirror);
}

/** With `sealed`, the properties and files are encrypted. */
export type StoredMirrorSource = MirrorSource & { readonly sealed?: unknown };

export function mirrorSourceOf(image: Configs, name: string): StoredMirrorSource | undefined {
  return longValue(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.source + name), "part");
}

export function mirrorSourceRecords(image: Configs, name: string, source: MirrorSource): MetadataRecord[] {
  return longValueRecords(image, resourceOf(MirrorResource.source + name), "part", source);
}

/** Whether the values of this resource may be credentials. */
export function isMirrorSource(resource: { resourceType?: number; resourceName?: string }): boolean {
  return resource.resourceType === MIRROR_RESOURCE_TYPE && !!resource.resourceName?.startsWith(MirrorResource.source);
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
] as const;
export type MirrorTask = (typeof MIRROR_TASKS)[number];

export function mirrorNotesOf(image: Configs, name: string, task: MirrorTask): MirrorNote[] {
  return longValue(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.notes + name), task) ?? [];
}

export function mirrorNotesRecords(
  image: Configs,
  { name, task, notes }: { name: string; task: MirrorTask; notes: readonly MirrorNote[] },
): MetadataRecord[] {
  return longValueRecords(image, resourceOf(MirrorResource.notes + name), task, notes.length > 0 ? notes : undefined);
}

export function mirrorReviewOf(image: Configs, name: string): MirrorReview | undefined {
  return longValue(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.notes + name), "review");
}

export function mirrorReviewRecords(image: Configs, name: string, review: MirrorReview | undefined): MetadataRecord[] {
  return longValueRecords(image, resourceOf(MirrorResource.notes + name), "review", review);
}

// ---- producer ids ------------------------------------------------------------------------------------------------------

/** The size of the range of ids that a cluster with mirrors gives to its producers. */
export const OWN_PRODUCER_IDS = 2 ** 36;

/** Where that range begins; 0 until the first mirror is created. */
export function firstOwnProducerId(image: Configs): number {
  return Number(image.configs(MIRROR_RESOURCE_TYPE, PRODUCER_IDS).get("first") ?? 0);
}

export function firstOwnProducerIdRecord(first: number): MetadataRecord {
  return valueRecord(PRODUCER_IDS, "first", first);
}

export function isOwnProducerId(image: Configs, producerId: number): boolean {
  const first = firstOwnProducerId(image);
  return producerId >= first && producerId < first + OWN_PRODUCER_IDS;
}

// ---- topics ------------------------------------------------------------------------------------------------------------

const parseTopic = parser((values) => json<MirroredTopic>(values.get("state")));

export function mirroredTopicOf(image: Configs, topicId: Uuid): MirroredTopic | undefined {
  return parseTopic(image, MirrorResource.topic + topicId);
}

export function mirroredTopicRecord(topicId: Uuid, topic: MirroredTopic): MetadataRecord {
  return valueRecord(MirrorResource.topic + topicId, "state", topic);
}

/** The ids that a topic had in this cluster before a mirror copied it again in full, oldest first. */
export function formerIdsOf(image: Configs, topicId: Uuid): Uuid[] {
  return json(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.formerIds + topicId).get("ids")) ?? [];
}

export function formerIdsRecord(topicId: Uuid, ids: readonly Uuid[]): MetadataRecord {
  return valueRecord(MirrorResource.formerIds + topicId, "ids", ids.slice(-FORMER_IDS_MAX));
}

/** Removes what mirrors have stored about a topic that is being deleted. */
export function forgetMirroredTopic(image: Configs, topicId: Uuid): MetadataRecord[] {
  return [MirrorResource.topic, MirrorResource.formerIds].flatMap((prefix) =>
    forgetMirrorResource(image, prefix + topicId),
  );
}

export interface TopicOfMirror {
  readonly topic: TopicImage;
  readonly mirrored: MirroredTopic;
}

/** The topics of a mirror, including those that this cluster has taken over. */
export function topicsOfMirror(image: MetadataImage, name: string): TopicOfMirror[] {
  return [...namesOf(image, MirrorResource.topic)].flatMap((id) => {
    const topic = image.topicsById.get(id);
    const mirrored = mirroredTopicOf(image, id);
    return topic !== undefined && mirrored?.mirror === name ? [{ topic, mirrored }] : [];
  });
}

/** The source's settings of a topic when they were last copied. Only later changes replace local ones. */
export function copiedConfigsOf(image: Configs, topicId: Uuid): Record<string, string> {
  return longValue(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.topic + topicId), "configs") ?? {};
}

export function copiedConfigsRecords(image: Configs, topicId: Uuid, configs: Record<string, string>): MetadataRecord[] {
  return longValueRecords(image, resourceOf(MirrorResource.topic + topicId), "configs", configs);
}

interface PartitionRef {
  readonly topicId: Uuid;
  readonly partition: number;
}

export function mirrorStopOf(image: Configs, { topicId, partition }: PartitionRef): MirrorStop | undefined {
  return json(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.topic + topicId).get(`stop.${partition}`));
}

export function mirrorStopRecord({ topicId, partition }: PartitionRef, stop: MirrorStop | undefined): MetadataRecord {
  return valueRecord(MirrorResource.topic + topicId, `stop.${partition}`, stop);
}

export function handoverOf(image: Configs, { topicId, partition }: PartitionRef): MirrorHandover | undefined {
  return json(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.topic + topicId).get(`end.${partition}`));
}

export function handoverRecord(
  { topicId, partition }: PartitionRef,
  handover: MirrorHandover | undefined,
): MetadataRecord {
  return valueRecord(MirrorResource.topic + topicId, `end.${partition}`, handover);
}

// ---- groups and ACLs ---------------------------------------------------------------------------------------------------

const parseGroup = parser((values) => [...values.values()].map((text) => json<MirroredGroup>(text)!));

/** What each mirror knows about a group. Several mirrors of one source may copy offsets of the same group. */
export function mirroredGroupOf(image: Configs, groupId: string): readonly MirroredGroup[] {
  return parseGroup(image, MirrorResource.group + groupId);
}

export function mirroredGroupRecord(
  { name, groupId }: { name: string; groupId: string },
  group: MirroredGroup | undefined,
): MetadataRecord {
  return valueRecord(MirrorResource.group + groupId, name, group);
}

/** By group id. */
export function groupsOfMirror(image: MetadataImage, name: string): Map<string, MirroredGroup> {
  const groups = new Map<string, MirroredGroup>();
  for (const groupId of namesOf(image, MirrorResource.group)) {
    const group = mirroredGroupOf(image, groupId).find(({ mirror }) => mirror === name);
    if (group !== undefined) groups.set(groupId, group);
  }
  return groups;
}

/** The ids of the ACLs that a mirror has created. Some may have been deleted since. */
export function aclsOfMirror(image: MetadataImage, name: string): Uuid[] {
  return [...namesOf(image, MirrorResource.acl)].filter((id) => mirrorsOfAcl(image, id).includes(name));
}

export function mirrorsOfAcl(image: Configs, aclId: Uuid): string[] {
  return [...image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.acl + aclId).keys()];
}

export type MirrorAcl = Omit<AclEntry, "id">;

/** What the mirror has copied, even if the ACL has been deleted here since. Release 0.4 has stored only `true`. */
export function copiedAclOf(image: Configs, { name, aclId }: { name: string; aclId: Uuid }): MirrorAcl | undefined {
  const stored = json<MirrorAcl | true>(image.configs(MIRROR_RESOURCE_TYPE, MirrorResource.acl + aclId).get(name));
  return stored === true ? undefined : stored;
}

export function mirroredAclRecord(
  { name, aclId }: { name: string; aclId: Uuid },
  acl: MirrorAcl | undefined,
): MetadataRecord {
  // A value has at most 32,767 bytes, which a name alone can reach.
  return valueRecord(MirrorResource.acl + aclId, name, acl && (JSON.stringify(acl).length > 10_000 || acl));
}
