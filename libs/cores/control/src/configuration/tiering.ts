import { isTrue, readCleanupPolicy } from "@moldau/base";
import {
  bucketClaimOf,
  type MetadataImage,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
  ConfigResourceType,
} from "@moldau/metadata";
import { type ControlSettings, topicConfig } from "./settings";

/** Whether the leaders of a topic keep its records in the bucket, as tiered segments or as a copy of the log. */
export function usesBucket(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  topic: string,
): boolean {
  // A cluster that has not claimed a bucket of tiered storage uploads nothing.
  if (bucketClaimOf(image) === undefined) return false;
  const isOn = (key: string) => isTrue(topicConfig(image, settings, topic, key));
  if (isOn("remote.storage.enable")) return true;
  if (topic === TRANSACTION_STATE_TOPIC || (isOn("remote.log.copy.disable") && isOn("remote.log.delete.on.disable")))
    return false;
  if (!image.configs(ConfigResourceType.TOPIC, topic).has("remote.storage.enable")) return true;
  const policy =
    image.configs(ConfigResourceType.TOPIC, topic).get("cleanup.policy") ??
    image.configs(ConfigResourceType.BROKER, "").get("log.cleanup.policy") ??
    settings.topicDefaults.get("cleanup.policy");
  return topic === SHARE_GROUP_STATE_TOPIC || readCleanupPolicy(policy).compacts;
}
