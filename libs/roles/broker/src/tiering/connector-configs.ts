import { decompress } from "@moldau/compression";
import { isConnectConfigKey } from "@moldau/extensions";
import { connectConfigTopics, isInternalTopic, type MetadataImage } from "@moldau/metadata";
import { batchesOf, isControl, recordsOf } from "@moldau/record-batch";
import type { HostedPartition } from "../partitions/hosted-partition";

const READ_BYTES = 16 * 1024;

/**
 * Whether a partition is the config topic of Connect workers, whose secrets must not reach the bucket in clear. Kafka's workers
 * do not declare their topic, so its first record decides too. Returns undefined while the log has no record, or is not compacted.
 */
export async function hasConnectorConfigs(hosted: HostedPartition, image: MetadataImage): Promise<boolean | undefined> {
  const { topic, partition, log } = hosted;
  if (partition !== 0 || isInternalTopic(topic)) return false;
  if (connectConfigTopics(image).has(topic)) return true;
  // A worker rejects a topic that is not compacted, and the records of other topics must be copied exactly.
  if (!hosted.settings.compacted) return undefined;
  for (let fetchOffset = log.logStartOffset; fetchOffset < log.logEndOffset;) {
    const read = await log.read({ fetchOffset, upToOffset: log.logEndOffset, maxBytes: READ_BYTES, atLeastOne: true });
    try {
      if (read.sizeBytes === 0) break;
      for (const chunk of read.chunks) {
        const key = firstKeyIn(chunk);
        if (key !== undefined) return isConnectConfigKey(key);
      }
      fetchOffset = read.nextOffset;
    } finally {
      read.release();
    }
  }
  return undefined;
}

/** A batch that cannot be decoded is skipped, because it must not stop the uploads of a topic. */
function firstKeyIn(batches: Uint8Array): string | undefined {
  for (const { header, position } of batchesOf(batches)) {
    if (isControl(header.attributes)) continue;
    try {
      for (const { key } of recordsOf(batches, position, { decompress })) return Buffer.from(key ?? []).toString();
    } catch {}
  }
  return undefined;
}
