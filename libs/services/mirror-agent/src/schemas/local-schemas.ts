import { KafkaError, kafkaErrorName } from "@moldau/base";
import { decompress } from "@moldau/compression";
import { isReadOnly, mirroredTopicOf, type TopicImage } from "@moldau/metadata";
import { batchSizeAt, isControl, readBatchHeader, recordsOf } from "@moldau/record-batch";
import type { LocalCluster } from "../local-cluster";
import { messageOf, MirrorError } from "../mirror-error";

const READ_BYTES = 1024 * 1024;
/** A topic without schemas is far smaller. */
const TOPIC_BYTES_MAX = 16 * READ_BYTES;
const [CONSUMER, EARLIEST, LATEST] = [-1, -2, -1];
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
  for await (const batch of batchesOf(local, topic)) {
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
async function* batchesOf(local: LocalCluster, { id, partitions }: TopicImage): AsyncGenerator<Uint8Array, void> {
  const { leader, leaderEpoch } = partitions[0]!;
  if (leader < 0) throw new Error("it has no leader");
  const broker = local.context.peers.broker(leader);
  const place = { topicId: id, partition: 0, currentLeaderEpoch: leaderEpoch };
  const reader = { replicaId: CONSUMER, isolationLevel: 0 };
  const offsetAt = async (timestamp: number) => {
    const request = { ...reader, timeoutMs: 5_000, partitions: [{ ...place, timestamp }] };
    return succeeded(await broker.listOffsets(request, local.call())).offset;
  };
  const limits = { replicaEpoch: -1, maxWaitMs: 0, minBytes: 0, maxBytes: READ_BYTES, rackId: "" };
  const unknown = { lastFetchedEpoch: -1, logStartOffset: -1, highWatermark: -1 };
  const endOffset = await offsetAt(LATEST);
  for (let offset = await offsetAt(EARLIEST); offset < endOffset;) {
    const fetchOffset = offset;
    const request = { ...reader, ...limits, partitions: [{ ...place, ...unknown, fetchOffset, maxBytes: READ_BYTES }] };
    const bytes = Buffer.concat(succeeded(await broker.read(request, local.call())).records);
    for (let at = 0; at + (batchSizeAt(bytes, at) ?? Infinity) <= bytes.length;) {
      const { attributes, baseOffset, lastOffsetDelta, sizeBytes } = readBatchHeader(bytes, at);
      if (!isControl(attributes)) yield bytes.subarray(at, at + sizeBytes);
      offset = baseOffset + lastOffsetDelta + 1;
      at += sizeBytes;
    }
    if (offset <= fetchOffset) throw new Error(`it has no batch at offset ${fetchOffset}`);
  }
}

function succeeded<T extends { errorCode: number }>({ partitions: [result] }: { partitions: readonly T[] }): T {
  if (result?.errorCode === KafkaError.NONE) return result;
  throw new Error(kafkaErrorName(result?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR));
}
