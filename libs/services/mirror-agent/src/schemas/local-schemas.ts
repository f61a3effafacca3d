// A new cluster's registry creates its topic before any mirror exists. This file checks whether that topic has no schemas, so
// that a mirror may replace it with the source's.
import { KafkaError } from "@moldau/base";
import { decompress } from "@moldau/compression";
import { isReadOnly, mirroredTopicOf, type TopicImage } from "@moldau/metadata";
import { batchesOf, isControl, lastOffset, recordsOf } from "@moldau/record-batch";
import type { LocalCluster } from "../local-cluster";
import { messageOf, MirrorError } from "../mirror-error";
import { readHere, succeeded } from "../supervise/compare-logs";

const READ_BYTES = 1024 * 1024;
/** A topic without schemas is far smaller. */
const TOPIC_BYTES_MAX = 16 * READ_BYTES;
/** The replica id of a consumer in ListOffsets. EARLIEST and LATEST are the special timestamps of that request. */
const CONSUMER = -1;
const EARLIEST = -2;
const LATEST = -1;
/** The keys of a registry's records that define no schema. */
const WITHOUT_SCHEMA = /"keytype"\s*:\s*"(NOOP|CONFIG|MODE|CONTEXT|DELETE_SUBJECT|CLEAR_SUBJECT)"/;

/**
 * Whether this cluster's topic is missing, or has only what a registry writes before its first schema.
 * @throws MirrorError if the topic cannot be read now
 */
export async function mayReplaceSchemaTopic(local: LocalCluster, topicName: string): Promise<boolean> {
  const topic = local.image.topicsByName.get(topicName);
  if (topic === undefined) return true;
  if (topic.partitions.length > 1 || isReadOnly(mirroredTopicOf(local.image, topic.id))) return false;
  try {
    return await hasNoSchemas(local, topic);
  } catch (error) {
    const message = `This cluster's topic ${topicName} cannot be read now (${messageOf(error)}). Try again.`;
    throw new MirrorError(message, KafkaError.LEADER_NOT_AVAILABLE);
  }
}

async function hasNoSchemas(local: LocalCluster, topic: TopicImage): Promise<boolean> {
  const text = new TextDecoder();
  const keys = new Set<string>();
  let readBytes = 0;
  for await (const batch of dataBatchesOf(local, topic)) {
    readBytes += batch.length;
    if (readBytes > TOPIC_BYTES_MAX) return false;
    for (const record of recordsOf(batch, 0, { decompress })) {
      if (record.key === null) return false;
      const key = text.decode(record.key);
      // Karapace deletes with an empty value.
      if (!record.value?.length) keys.delete(key);
      else if (!WITHOUT_SCHEMA.test(key)) keys.add(key);
    }
  }
  return keys.size === 0;
}

/** The batches with data in the topic's only partition. */
async function* dataBatchesOf(local: LocalCluster, { id, partitions }: TopicImage): AsyncGenerator<Uint8Array, void> {
  const { leader, leaderEpoch } = partitions[0]!;
  if (leader < 0) throw new Error("it has no leader");
  const place = { topicId: id, partition: 0, currentLeaderEpoch: leaderEpoch };
  const offsetAt = async (timestamp: number) => {
    const request = { replicaId: CONSUMER, isolationLevel: 0, timeoutMs: 5_000, partitions: [{ ...place, timestamp }] };
    const reply = await local.context.peers.broker(leader).listOffsets(request, local.call());
    return succeeded(reply.partitions[0]).offset;
  };
  const endOffset = await offsetAt(LATEST);
  for (let offset = await offsetAt(EARLIEST); offset < endOffset;) {
    const fetchOffset = offset;
    const bytes = await readHere(local, place, { fetchOffset, maxBytes: READ_BYTES });
    for (const { header, position } of batchesOf(bytes)) {
      if (!isControl(header.attributes)) yield bytes.subarray(position, position + header.sizeBytes);
      offset = lastOffset(header) + 1;
    }
    if (offset <= fetchOffset) throw new Error(`it has no batch at offset ${fetchOffset}`);
  }
}
