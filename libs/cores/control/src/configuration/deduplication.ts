import { KafkaError } from "@moldau/base";
import { DEDUPLICATION_KEY } from "@moldau/extensions";
import { ConfigResourceType, type MetadataImage, QUEUE_FEATURE } from "@moldau/metadata";
import { type ApiError, apiError } from "../decision";

/** Rejects deduplication until the cluster is finalized, because a leader of an older release would write duplicates. */
export function deduplicationUnavailable(
  image: MetadataImage,
  values: ReadonlyMap<string, string>,
): ApiError | undefined {
  if (!values.has(DEDUPLICATION_KEY) || image.features.has(QUEUE_FEATURE)) return undefined;
  return apiError(
    KafkaError.INVALID_CONFIG,
    `${DEDUPLICATION_KEY} needs the feature ${QUEUE_FEATURE} at level 1. Upgrade all nodes, then run moldau cluster finalize.`,
  );
}

/** A topic that has the key, which an older release does not know. */
export function deduplicatingTopicOf(image: MetadataImage): string | undefined {
  return [...image.topicsByName.keys()].find((name) =>
    image.configs(ConfigResourceType.TOPIC, name).has(DEDUPLICATION_KEY),
  );
}
