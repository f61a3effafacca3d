/**
 * Decides about the grace period in which a deleted topic stays in the bucket of tiered storage. The start and the end of the
 * period, and an undeletion, are all decisions of the controller, so they cannot race.
 */
import { KafkaError, type Random, type Steps } from "@moldau/base";
import {
  ConfigResourceType,
  LeaderRecoveryState,
  type MetadataImage,
  type MetadataRecord,
  record,
  releaseTopicRecords,
  type RetainedTopic,
  retainedTopicsOf,
  retainTopicRecords,
} from "@moldau/metadata";
import type { ControlSettings } from "../configuration/settings";
import { usesBucket } from "../configuration/tiering";
import { type ApiError, apiError, type Decision, RECORDS_PER_REQUEST_MAX } from "../decision";
import { isActiveBroker, onlyDirectory } from "../replicas/leadership";
import { placeReplicas } from "./placement";

const RETENTION_KEY = "moldau.remote.storage.deleted.topic.retention.ms";
/** In CreateTopics, this setting brings back a deleted topic. Its value is the topic's id, or `true` if there is only one. */
export const UNDELETE_KEY = "moldau.undelete";

/** Returns the grace period: the cluster-wide dynamic setting, else the controller's static one, else `otherwise`. */
function retentionMsOf(image: MetadataImage, { deletedTopicRetentionMs }: ControlSettings, otherwise = 0): number {
  return Number(
    image.configs(ConfigResourceType.BROKER, "").get(RETENTION_KEY) ?? deletedTopicRetentionMs ?? otherwise,
  );
}

/** Returns the records that keep the topics among `removals` in the bucket, if it has them. */
export function retainDeletedTopics(
  image: MetadataImage,
  removals: readonly MetadataRecord[],
  { settings, nowMs }: { settings: ControlSettings; nowMs: number },
): MetadataRecord[] {
  if (retentionMsOf(image, settings) === 0) return [];
  return removals.flatMap((removal) => {
    if (removal.name !== "RemoveTopicRecord") return [];
    const { id, name, partitions, internal } = image.topicsById.get(removal.value.topicId)!;
    const configs = image.configs(ConfigResourceType.TOPIC, name);
    if (internal || !usesBucket(image, settings, name)) return [];
    return retainTopicRecords({
      id,
      name,
      configs,
      deletedMs: nowMs,
      retentionMs: retentionMsOf(image, settings),
      leaderEpoch: partitions.reduce((max, { leaderEpoch }) => Math.max(max, leaderEpoch), 0),
      leaders: partitions.map(({ leader }) => leader),
      replicas: partitions.map(({ replicas, adding }) => replicas.filter((each) => !adding.includes(each))),
    });
  });
}

/** Ends the grace periods that have passed. Returns the names of the topics whose objects the brokers now delete. */
export function expireDeletedTopics(
  image: MetadataImage,
  settings: ControlSettings,
  nowMs: number,
): Decision<string[]> {
  const [records, reply]: [MetadataRecord[], string[]] = [[], []];
  for (const { id, name, deletedMs, retentionMs } of retainedTopicsOf(image)) {
    if (nowMs - deletedMs < retentionMsOf(image, settings, retentionMs) || records.length > RECORDS_PER_REQUEST_MAX)
      continue;
    for (const each of releaseTopicRecords(image, id)) records.push(each);
    reply.push(name);
  }
  return { records, reply };
}

/** Creates a deleted topic again with its former id, so that its leaders continue from the bucket as after a restore. */
export function* undeleteTopic(
  { image, random }: { image: MetadataImage; random: Random },
  { name, id }: { name: string; id: string },
): Steps<{ error: ApiError } | { topic: RetainedTopic; records: MetadataRecord[] }> {
  const found = retainedTopicsOf(image).filter((each) => each.name === name && (id === "true" || each.id === id));
  const [topic, other] = found.sort((a, b) => a.deletedMs - b.deletedMs);
  if (!topic || other) {
    const message = topic
      ? `Several deleted topics are named '${name}'. Choose one by its id, oldest first: ${found.map((each) => each.id).join(", ")}.`
      : `The bucket has no such deleted topic '${name}'. Topics that use it are kept for ${RETENTION_KEY}.`;
    return { error: apiError(KafkaError.INVALID_REQUEST, message) };
  }
  const isActive = (nodeId: number) => isActiveBroker(image, nodeId);
  const keepsBrokers = topic.replicas.every(
    (replicas) => replicas.some(isActive) && replicas.every((each) => image.brokers.has(each)),
  );
  const replicationFactor = Math.min(topic.replicas[0]!.length, [...image.brokers.keys()].filter(isActive).length || 1);
  const placed = keepsBrokers
    ? { assignments: topic.replicas }
    : yield* placeReplicas(image, { partitions: topic.replicas.length, replicationFactor }, random);
  if ("error" in placed) return placed;
  const partitions = placed.assignments.map((replicas, partitionId) => {
    // The former leader may still be uploading the last records, and another leader would fence it.
    const active = replicas.filter(isActive);
    const leader = active.find((each) => each === topic.leaders[partitionId]) ?? active[0]!;
    return record("PartitionRecord", {
      topicId: topic.id,
      partitionId,
      replicas,
      leader,
      isr: [leader],
      removingReplicas: [],
      addingReplicas: [],
      leaderRecoveryState: LeaderRecoveryState.RECOVERING,
      leaderEpoch: topic.leaderEpoch + 1,
      partitionEpoch: 0,
      directories: replicas.map((nodeId) => onlyDirectory(image, nodeId)),
    });
  });
  const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: name };
  const configs = [...topic.configs].map(([key, value]) => record("ConfigRecord", { ...resource, name: key, value }));
  return {
    topic: { ...topic, replicas: placed.assignments },
    records: [
      record("TopicRecord", { name, topicId: topic.id }),
      ...partitions,
      ...configs,
      ...releaseTopicRecords(image, topic.id),
    ],
  };
}
