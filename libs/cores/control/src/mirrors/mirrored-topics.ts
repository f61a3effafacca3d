/**
 * Decides the changes of a mirror's topics. A mirror copies topics from a source cluster, and its agent requests these changes.
 * A request that no longer matches the metadata gets the result `outdated`. A topic has these states:
 *
 * - (new) -> copying -> sealing -> owned. While it is sealing, its leaders write a seal that ends the source's records. An owned
 * topic belongs to this cluster, and accepts its producers.
 * - (ordinary), owned -> saving, in a failback or a return to standby. The topic is frozen, and the records that the source lacks
 * are copied to a new "saved" topic, which passes through the states above. The frozen topic is then truncated and moves to
 * copying, or is replaced by a new one.
 */
import { atOnce, DEFAULT_REPLICAS, KafkaError, readCleanupPolicy, type Uuid, ZERO_UUID } from "@moldau/base";
import { isTieringKey } from "@moldau/config-keys";
import {
  applyRecords,
  ConfigResourceType,
  copiedConfigsOf,
  copiedConfigsRecords,
  emptyImage,
  forgetMirroredTopic,
  formerIdsOf,
  formerIdsRecord,
  handoverRecord,
  brokerCountOf,
  isReadOnly,
  type MetadataImage,
  type MetadataRecord,
  type Mirror,
  type MirroredTopic,
  mirroredTopicOf,
  mirroredTopicRecord,
  mirrorStopOf,
  mirrorStopRecord,
  type MirrorTopicChange,
  partitionChangesOf,
  record,
  type SourceTopic,
  storedDocuments,
  type TopicImage,
  type TopicOfMirror,
  topicsOfMirror,
} from "@moldau/metadata";
import { offerRemovalsOf } from "@moldau/tenants";
import { incrementalAlterConfigs } from "../configuration/alter-configs";
import { policyViolation } from "../decision";
import { isActiveBroker } from "../replicas/leadership";
import { withLeaderEpoch } from "../replicas/leader-epoch";
import { PartitionLimits } from "../tenants/partition-limits";
import { createTopics, newPartition } from "../topics/create-topics";
import { retainDeletedTopics } from "../topics/deleted-topics";
import { placeReplicas } from "../topics/placement";
import { type MirrorContext, type MirrorOutcome, outdated, rejected } from "./mirror-decision";
import { isOfCopiedTenant } from "./mirrored-tenants";

type Change<K> = Extract<MirrorTopicChange, { kind: K }>;

/**
 * A partition's own leader epoch stays above the epochs in its batches, because followers drop batches of a later epoch,
 * and clients ignore metadata of an earlier one (KIP-320). The margin avoids raising the epoch for each election at the source.
 */
const EPOCH_MARGIN = 10;
const EPOCH_MAX = 2 ** 31 - 1_000_000;
/** The operations of IncrementalAlterConfigs. */
const SET = 0;
const DELETE = 1;

function topicOf(image: MetadataImage, mirror: Mirror, topicId: Uuid): TopicOfMirror | undefined {
  const topic = image.topicsById.get(topicId);
  const mirrored = mirroredTopicOf(image, topicId);
  return topic !== undefined && mirrored?.mirror === mirror.name ? { topic, mirrored } : undefined;
}

export function sealRecords(context: MirrorContext, found: TopicOfMirror): MetadataRecord[] {
  const sealId = 1 + Math.floor(context.random.next() * (2 ** 31 - 2));
  return stateRecords(context, found, { state: "sealing", sealId, partitionChanges: partitionChangesOf(found.topic) });
}

/** When `saving` ends, the leaders of truncated partitions need new epochs, and a later failback needs a new saved topic. */
function stateRecords(
  { image }: MirrorContext,
  { topic, mirrored }: TopicOfMirror,
  next: Pick<MirroredTopic, "state" | "sealId" | "partitionChanges">,
): MetadataRecord[] {
  const { truncationOffsets = [], isReturning: _isReturning, frozenMs: _frozenMs, ...kept } = mirrored;
  const others = mirrored.state === "saving" ? topicsOfMirror(image, mirrored.mirror) : [];
  return [
    ...topic.partitions
      .filter(({ partition }) => (truncationOffsets[partition] ?? -1) >= 0)
      .map((each) => withLeaderEpoch(topic.id, each, each.leaderEpoch + 1)),
    ...others
      .filter((each) => each.mirrored.savedFrom === topic.id && each.mirrored.state === "owned")
      .map((each) => mirroredTopicRecord(each.topic.id, { ...each.mirrored, savedFrom: ZERO_UUID })),
    mirroredTopicRecord(topic.id, { ...kept, ...next }),
  ];
}

/** Freezes a topic that this mirror has taken over. */
export function returnRecords(
  { image, nowMs }: MirrorContext,
  { topic, mirrored }: TopicOfMirror,
  sourceTopicId: Uuid,
): MetadataRecord[] {
  const refs = topic.partitions.map(({ partition }) => ({ topicId: topic.id, partition }));
  const isRecreated = sourceTopicId !== mirrored.sourceTopicId;
  return [
    ...refs.flatMap((ref) => (mirrorStopOf(image, ref) ? mirrorStopRecord(ref, undefined) : [])),
    ...(isRecreated ? refs.map((ref) => handoverRecord(ref, undefined)) : []),
    ...copiedConfigsRecords(
      image,
      topic.id,
      ownConfigs(image, topic.name, (key) => !isStorageConfig(key)),
    ),
    mirroredTopicRecord(topic.id, {
      ...mirrored,
      sourceTopicId,
      state: "saving",
      sealId: undefined,
      isReturning: true,
      frozenMs: nowMs,
    }),
  ];
}

function ownConfigs(image: MetadataImage, topic: string, isWanted: (key: string) => boolean): Record<string, string> {
  return Object.fromEntries([...image.configs(ConfigResourceType.TOPIC, topic)].filter(([key]) => isWanted(key)));
}

function isStorageConfig(key: string): boolean {
  return isTieringKey(key) || key.endsWith(".throttled.replicas") || key === "min.insync.replicas";
}

export function removeTopicRecords({ image, settings, nowMs }: MirrorContext, topicId: Uuid): MetadataRecord[] {
  const removal = record("RemoveTopicRecord", { topicId });
  return [
    ...retainDeletedTopics(image, [removal], { settings, nowMs }),
    ...forgetMirroredTopic(image, topicId),
    ...offerRemovalsOf(image, image.topicsById.get(topicId)!.name),
    removal,
  ];
}

export function changeTopic(
  context: MirrorContext,
  mirror: Mirror,
  change: Exclude<MirrorTopicChange, { kind: "raise-epochs" | "stop" | "own-topic" }>,
): MirrorOutcome {
  if (change.kind === "add-topic") return addTopic(context, mirror, change);
  if (change.kind === "freeze-topic") return freezeTopic(context, mirror, change);
  const found = topicOf(context.image, mirror, change.topicId);
  const expected = ["add-saved-topic", "plan-truncation", "adopt-topic"].includes(change.kind) ? "saving" : "copying";
  if (found?.mirrored.state !== expected) return outdated;
  const { topic, mirrored } = found;
  switch (change.kind) {
    case "follow-topic":
      return followTopic(context, mirror, topic, change.topic);
    case "add-saved-topic":
      return addSavedTopic(context, mirror, topic);
    case "seal-saved-topic":
      return mirrored.savedFrom === undefined ? outdated : sealRecords(context, found);
    case "plan-truncation":
      return mirrored.truncationOffsets
        ? outdated
        : [mirroredTopicRecord(topic.id, { ...mirrored, truncationOffsets: change.offsets })];
    case "adopt-topic": {
      // A new leader or replica may have the records that the others have removed.
      const hasChanged = topic.partitions.some((each, i) => each.partitionEpoch !== change.partitionEpochs?.[i]);
      return mirrored.truncationOffsets && hasChanged ? outdated : stateRecords(context, found, { state: "copying" });
    }
    case "remove-topic":
      return removeTopicRecords(context, topic.id);
    case "complete-at":
      return [mirroredTopicRecord(topic.id, { ...mirrored, completeAtMs: change.completeAtMs, hasCaughtUp: true })];
  }
}

function addTopic(context: MirrorContext, mirror: Mirror, { topic, replaces }: Change<"add-topic">): MirrorOutcome {
  const { image } = context;
  const existing = image.topicsByName.get(topic.name);
  if (existing?.id !== replaces) return outdated;
  const state = { sourceTopicId: topic.sourceTopicId };
  if (existing === undefined) return newTopic(context, mirror, topic, state);
  const mirrored = mirroredTopicOf(image, existing.id);
  const isSaved = () =>
    topicsOfMirror(image, mirror.name).some(
      ({ mirrored: { savedFrom, state } }) => savedFrom === existing.id && state === "owned",
    );
  const hasNothingToSave = ({ state, truncationOffsets }: MirroredTopic): boolean => {
    if (state === "saving") return truncationOffsets !== undefined || isSaved();
    return state === "copying";
  };
  const mayReplace =
    mirrored?.mirror === mirror.name
      ? hasNothingToSave(mirrored)
      : topic.name === mirror.options.schemaTopic && !isReadOnly(mirrored);
  if (!mayReplace) return outdated;
  const removal = removeTopicRecords(context, existing.id);
  const isCompacted = readCleanupPolicy(topic.configs["cleanup.policy"]).compacts;
  const configs = { ...ownConfigs(image, topic.name, (key) => isTieringKey(key) && !isCompacted), ...topic.configs };
  const isSameTopic = mirrored?.sourceTopicId === topic.sourceTopicId;
  // The topic already exists here, so it may keep its violations.
  const change = { partitions: topic.leaderEpochs.length, configs: new Map(Object.entries(configs)) };
  const violation = policyViolation(context.policies?.ofChange(existing, change));
  if (violation !== undefined) return violation;
  const created = newTopic(
    { ...context, image: applyRecords(image, removal, image).image, policies: undefined },
    mirror,
    { ...topic, configs },
    { ...state, formerIds: isSameTopic ? [...formerIdsOf(image, existing.id), existing.id] : undefined },
  );
  return Array.isArray(created) ? [...removal, ...created] : created;
}

function newTopic(
  context: MirrorContext,
  mirror: Mirror,
  { name, leaderEpochs, configs, replicationFactor }: SourceTopic,
  { formerIds, ...origin }: Pick<MirroredTopic, "sourceTopicId" | "savedFrom"> & { formerIds?: Uuid[] | undefined },
): MirrorOutcome {
  const { image, settings, nowMs } = context;
  const ofSource = Math.min(replicationFactor, brokerCountOf(image));
  const wanted = {
    name,
    numPartitions: leaderEpochs.length,
    replicationFactor: ofSource > (settings.defaultReplicationFactor ?? DEFAULT_REPLICAS) ? ofSource : -1,
    assignments: [],
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  };
  const request = { topics: [wanted], timeoutMs: 0, validateOnly: false };
  const ignoresTenantLimits = origin.savedFrom !== undefined || isOfCopiedTenant(image, mirror, name);
  const { records, reply } = createTopics({ ...context, admit: () => true, ignoresTenantLimits }, request);
  const { errorCode, errorMessage, topicId } = reply[0]!;
  if (errorCode !== KafkaError.NONE) return { errorCode, errorMessage };
  const { sourceClusterId } = mirror;
  return [
    ...records.map((each) => withEpochAbove(each, leaderEpochs)),
    ...(formerIds ? [formerIdsRecord(topicId, formerIds)] : []),
    mirroredTopicRecord(topicId, {
      mirror: mirror.name,
      sourceClusterId,
      state: "copying",
      completeAtMs: nowMs,
      ...origin,
    }),
    ...copiedConfigsRecords(image, topicId, configs),
  ];
}

function withEpochAbove(each: MetadataRecord, leaderEpochs: readonly number[]): MetadataRecord {
  if (each.name !== "PartitionRecord") return each;
  const leaderEpoch = Math.min(EPOCH_MAX, Math.max(0, leaderEpochs[each.value.partitionId]!) + EPOCH_MARGIN);
  return record("PartitionRecord", { ...each.value, leaderEpoch });
}

function followTopic(context: MirrorContext, mirror: Mirror, topic: TopicImage, source: SourceTopic): MirrorOutcome {
  const { image, settings, random, policies } = context;
  const before = copiedConfigsOf(image, topic.id);
  const configs = Object.keys({ ...before, ...source.configs })
    .filter((name) => before[name] !== source.configs[name])
    // The settings of tiered storage are sized for this cluster's disks, so they stay if the source does not have them.
    .filter((name) => name in source.configs || !isTieringKey(name))
    .map((name) => {
      const value = source.configs[name] ?? null;
      return { name, value, configOperation: value === null ? DELETE : SET };
    });
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: topic.name, configs }];
  const altered = incrementalAlterConfigs(image, settings, { resources, validateOnly: false }, undefined, policies);
  if (altered.reply[0]!.errorCode !== KafkaError.NONE) return altered.reply[0]!;
  const records = [...altered.records, ...copiedConfigsRecords(image, topic.id, source.configs)];
  const partitions = source.leaderEpochs.length - topic.partitions.length;
  if (partitions <= 0) return records;
  const overLimit = new PartitionLimits(image).exceeded(topic.name, partitions);
  if (overLimit !== undefined && !isOfCopiedTenant(image, mirror, topic.name)) return overLimit;
  const violation = policyViolation(policies?.ofChange(topic, { partitions: source.leaderEpochs.length }));
  if (violation !== undefined) return violation;
  const { replicas, removing } = topic.partitions[0]!;
  const replicationFactor = replicas.length - removing.length;
  const placed = atOnce(placeReplicas(image, { partitions, replicationFactor }, random));
  if ("error" in placed) return placed.error;
  for (const [i, assigned] of placed.assignments.entries()) {
    const isr = assigned.filter((each) => isActiveBroker(image, each));
    const added = newPartition(image, topic.id, topic.partitions.length + i, assigned, isr);
    records.push(withEpochAbove(added, source.leaderEpochs));
  }
  return records;
}

function freezeTopic(context: MirrorContext, mirror: Mirror, change: Change<"freeze-topic">): MirrorOutcome {
  const { image, nowMs } = context;
  const { topicId, sourceTopicId } = change;
  const own = topicOf(image, mirror, topicId);
  if (own?.mirrored.state === "owned" && own.mirrored.sourceTopicId !== sourceTopicId)
    return returnRecords(context, own, sourceTopicId);
  const earlier = mirroredTopicOf(image, topicId);
  if (!(mirror.isFailback || change.isUnrelated) || !image.topicsById.has(topicId) || earlier?.mirror === mirror.name)
    return outdated;
  if (earlier !== undefined && earlier.state !== "owned") return rejected(`It belongs to mirror ${earlier.mirror}.`);
  const { name, sourceClusterId } = mirror;
  // The present settings count as copied, so that those which the source has removed are removed here too.
  const configs = ownConfigs(image, image.topicsById.get(topicId)!.name, (key) => !isStorageConfig(key));
  return [
    ...storedDocuments.mirroredTopic.removal(image, topicId),
    ...copiedConfigsRecords(emptyImage(), topicId, configs),
    mirroredTopicRecord(topicId, {
      mirror: name,
      sourceClusterId,
      sourceTopicId,
      state: "saving",
      completeAtMs: nowMs,
      frozenMs: nowMs,
      isReturning: change.isUnrelated,
    }),
  ];
}

function addSavedTopic(context: MirrorContext, mirror: Mirror, frozen: TopicImage): MirrorOutcome {
  const { image } = context;
  if (topicsOfMirror(image, mirror.name).some(({ mirrored }) => mirrored.savedFrom === frozen.id)) return [];
  const nameOf = (count: number) => `${frozen.name.slice(0, 230)}.unmirrored-${count}`;
  let count = 1;
  while (image.topicsByName.has(nameOf(count))) count++;
  const topic: SourceTopic = {
    name: nameOf(count),
    sourceTopicId: ZERO_UUID,
    replicationFactor: frozen.partitions[0]!.replicas.length - frozen.partitions[0]!.adding.length,
    leaderEpochs: frozen.partitions.map(({ leaderEpoch }) => leaderEpoch),
    configs: { "cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1" },
  };
  // No policy may prevent the rescue of records that a failback would otherwise remove.
  return newTopic({ ...context, policies: undefined }, mirror, topic, {
    sourceTopicId: ZERO_UUID,
    savedFrom: frozen.id,
  });
}

export function ownTopic({ image }: MirrorContext, mirror: Mirror, change: Change<"own-topic">): MirrorOutcome {
  const { topicId, handovers } = change;
  const found = topicOf(image, mirror, topicId);
  if (found?.mirrored.state !== "sealing" || handovers.length !== found.topic.partitions.length) return outdated;
  return [
    ...handovers.map((handover, partition) => handoverRecord({ topicId, partition }, handover)),
    mirroredTopicRecord(topicId, { ...found.mirrored, state: "owned" }),
  ];
}

/** Partitions that are no longer copied are skipped. */
export function changePartitions(
  { image }: MirrorContext,
  mirror: Mirror,
  change: Change<"raise-epochs" | "stop">,
): MirrorOutcome {
  const records = new Map<string, MetadataRecord>();
  for (const each of change.partitions) {
    const found = topicOf(image, mirror, each.topicId);
    const partition = found?.topic.partitions[each.partition];
    if (partition === undefined || found!.mirrored.state !== "copying") continue;
    const key = `${each.topicId}:${each.partition}`;
    if ("stop" in each) {
      if (mirrorStopOf(image, each) === undefined) records.set(key, mirrorStopRecord(each, each.stop));
    } else if (each.epoch >= EPOCH_MAX) {
      const message = `The source's leader epoch ${each.epoch} is too high for this cluster to stay above it.`;
      records.set(key, mirrorStopRecord(each, { kind: "unreadable", message }));
    } else if (partition.leaderEpoch <= each.epoch) {
      records.set(key, withLeaderEpoch(each.topicId, partition, each.epoch + EPOCH_MARGIN));
    }
  }
  return [...records.values()];
}
