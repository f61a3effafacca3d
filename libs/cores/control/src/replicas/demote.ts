import type { NodeId, Steps } from "@moldau/base";
import { hasDemotions, isDemoted, type MetadataImage, type MetadataRecord } from "@moldau/metadata";
import type { ControlSettings } from "../configuration/settings";
import { unchangedPartition } from "./leadership";
import { changePartition } from "./partition-change";

/** Moves the leadership of a broker's demoted replicas to other in-sync replicas, where there are any. */
export function* handOverDemotedInSteps(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  nodeId: NodeId,
): Steps<MetadataRecord[]> {
  const records: MetadataRecord[] = [];
  if (!hasDemotions(image, nodeId)) return records;
  for (const topic of image.topicsById.values()) {
    yield;
    for (const partition of topic.partitions) {
      if (partition.leader !== nodeId || !isDemoted(image, topic.id, partition, nodeId)) continue;
      yield;
      const change = changePartition(unchangedPartition(image, settings, topic, partition));
      if (change !== undefined) records.push(change);
    }
  }
  return records;
}
