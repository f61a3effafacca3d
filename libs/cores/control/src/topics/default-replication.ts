// A topic without an explicit replication factor gets three replicas. In a smaller cluster it gets one on each broker, and is marked
// as growing, so that the balancer adds the others as brokers join.
import { DEFAULT_REPLICAS } from "@moldau/base";
import {
  automaticFactorOf,
  GROUP_METADATA_TOPIC,
  growingRecord,
  isGrowing,
  type MetadataImage,
  type MetadataRecord,
  replicationFactorOf,
  SHARE_GROUP_STATE_TOPIC,
  storedDocuments,
  type TopicImage,
  TRANSACTION_STATE_TOPIC,
} from "@moldau/metadata";
import { bindingPolicies, boundedSize } from "@moldau/policies";
import type { ControlSettings } from "../configuration/settings";

export type ReplicationSettings = Pick<ControlSettings, "defaultReplicationFactor" | "fixedInternalTopics">;

/** These topics have keys of their own, so default.replication.factor does not apply to them. */
const INTERNAL_TOPICS = [GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC, SHARE_GROUP_STATE_TOPIC];
/** So many ids fit into one entry of the metadata log. */
const EARLIER_TOPICS_MAX = 200_000;

/** The replication factor that the configuration gives a new topic; undefined if it follows the number of brokers. */
export function configuredFactorOf(settings: ReplicationSettings, topic: string): number | undefined {
  return INTERNAL_TOPICS.includes(topic) ? undefined : settings.defaultReplicationFactor;
}

/** Returns a function for the replicas that each partition of a topic should have now, which is 0 unless the topic is growing. */
export function wantedReplicas(image: MetadataImage, settings: ReplicationSettings): (topic: TopicImage) => number {
  const automatic = automaticFactorOf(image);
  return ({ id, name }) => {
    if (automatic === 1 || !isGrowing(image, id) || settings.fixedInternalTopics?.includes(name)) return 0;
    const allowed = boundedSize(bindingPolicies(image, name), "replicationFactor", DEFAULT_REPLICAS);
    return Math.min(automatic, allowed, configuredFactorOf(settings, name) ?? Infinity);
  };
}

/** Whether the balancer has replicas to add. */
export function hasTopicsToGrow(image: MetadataImage, settings: ReplicationSettings): boolean {
  const wantedOf = wantedReplicas(image, settings);
  for (const topic of image.topicsById.values()) {
    const wanted = wantedOf(topic);
    if (wanted > 0 && replicationFactorOf(topic) < wanted) return true;
  }
  return false;
}

/**
 * Examines the topics that release 0.7 or Kafka has created, which do not tell whether their replication factors were explicit.
 * Internal topics begin to grow. The others stay as they are, and health names them unless default.replication.factor is
 * as low as their factors.
 */
export function adoptEarlierTopics(image: MetadataImage, settings: ReplicationSettings): MetadataRecord[] {
  const { hasAdoptedTopics, earlierTopics } = storedDocuments.replication;
  const isFirst = hasAdoptedTopics.read(image) === undefined;
  const candidates = isFirst
    ? [...image.topicsById.values()].filter(({ id }) => !isGrowing(image, id))
    : (earlierTopics.read(image) ?? []).flatMap((id) => image.topicsById.get(id) ?? []);
  const lacking = candidates.filter(
    (topic) =>
      replicationFactorOf(topic) < Math.min(DEFAULT_REPLICAS, configuredFactorOf(settings, topic.name) ?? Infinity),
  );
  const { internal = [], other } = Object.groupBy(lacking, ({ name }) =>
    INTERNAL_TOPICS.includes(name) ? "internal" : "other",
  );
  return [
    ...(isFirst ? [hasAdoptedTopics.record(true)] : []),
    ...internal.flatMap(({ id, name }) => (settings.fixedInternalTopics?.includes(name) ? [] : growingRecord(id))),
    ...earlierTopics.records(
      image,
      other?.slice(0, EARLIER_TOPICS_MAX).map(({ id }) => id),
    ),
  ];
}
