/**
 * Deleted topics whose objects stay in the bucket for a grace period. Each is stored like the bucket's claim, under its
 * topic id. Brokers delete the objects once the controller has removed this entry.
 */
import type { NodeId, Uuid } from "@moldau/base";
import { BUCKET_RESOURCE_TYPE } from "./bucket-claim";
import type { MetadataImage } from "./image";
import { type MetadataRecord, record } from "./records";

export interface RetainedTopic {
  readonly id: Uuid;
  readonly name: string;
  readonly deletedMs: number;
  /** The grace period at that time. It applies if none is configured, as after a restore without the former settings. */
  readonly retentionMs: number;
  /** The highest leader epoch of its partitions. */
  readonly leaderEpoch: number;
  /** By partition. */
  readonly replicas: readonly (readonly NodeId[])[];
  readonly leaders: readonly NodeId[];
  readonly configs: ReadonlyMap<string, string>;
}

const CONFIG_PREFIX = "config.";

export function isRetainedTopic(image: MetadataImage, topicId: Uuid): boolean {
  return image.configs(BUCKET_RESOURCE_TYPE, topicId).size > 0;
}

export function retainedTopicsOf(image: MetadataImage): RetainedTopic[] {
  const resources = [...image.configuredResources()].filter(
    ({ type, name }) => type === BUCKET_RESOURCE_TYPE && image.configs(type, name).has("deletedMs"),
  );
  return resources.map(({ name: id }) => {
    const values = image.configs(BUCKET_RESOURCE_TYPE, id);
    const partitions = Array.from(
      { length: Number(values.get("partitions")) },
      (_, partition) => JSON.parse(values.get(String(partition))!) as { leader: NodeId; replicas: NodeId[] },
    );
    const configs = [...values].filter(([key]) => key.startsWith(CONFIG_PREFIX));
    return {
      id,
      name: values.get("name")!,
      deletedMs: Number(values.get("deletedMs")),
      retentionMs: Number(values.get("retentionMs")),
      leaderEpoch: Number(values.get("leaderEpoch")),
      replicas: partitions.map(({ replicas }) => replicas),
      leaders: partitions.map(({ leader }) => leader),
      configs: new Map(configs.map(([key, value]) => [key.slice(CONFIG_PREFIX.length), value])),
    };
  });
}

/** The length of a value is limited, so each partition and each setting has its own record. */
export function retainTopicRecords(topic: RetainedTopic): MetadataRecord[] {
  const { id, leaders } = topic;
  return [
    valueRecord(id, "name", topic.name),
    valueRecord(id, "retentionMs", String(topic.retentionMs)),
    valueRecord(id, "leaderEpoch", String(topic.leaderEpoch)),
    valueRecord(id, "partitions", String(leaders.length)),
    ...topic.replicas.map((replicas, at) =>
      valueRecord(id, String(at), JSON.stringify({ leader: leaders[at], replicas })),
    ),
    ...[...topic.configs].map(([key, value]) => valueRecord(id, CONFIG_PREFIX + key, value)),
    valueRecord(id, "deletedMs", String(topic.deletedMs)),
  ];
}

export function releaseTopicRecords(image: MetadataImage, topicId: Uuid): MetadataRecord[] {
  return [...image.configs(BUCKET_RESOURCE_TYPE, topicId).keys()].map((name) => valueRecord(topicId, name, null));
}

function valueRecord(resourceName: Uuid, name: string, value: string | null): MetadataRecord {
  return record("ConfigRecord", { resourceType: BUCKET_RESOURCE_TYPE, resourceName, name, value });
}
