import {
  isInternalTopic,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  record,
  shardMoves,
} from "@moldau/metadata";

/** Whether a change of the metadata may require other shard owners. */
export function affectsShards(delta: MetadataDelta): boolean {
  if (delta.nodes.size > 0) return true;
  for (const topic of delta.topics.values()) if (topic.kind !== "deleted" && isInternalTopic(topic.name)) return true;
  return false;
}

/** The records that give every shard an active owner. */
export function assignShards(image: MetadataImage): MetadataRecord[] {
  return shardMoves(image).map((move) => record("ShardOwnerRecord", move));
}
