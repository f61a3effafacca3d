import { KafkaError } from "@moldau/base";
import type { SharePartitionDescription, TopicPartitionRef } from "@moldau/contracts";
import { hasDeleteHorizon, isLogAppendTime } from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import { LedSharePartition } from "./led-share-partition";
import { readableOffset, readPage } from "./read-page";
import type { SharePartitions } from "./share-partitions";

const LOAD_WAIT_MS = 2_000;
/** Enough to get past the markers and aborted batches that usually precede a record. */
const OLDEST_BYTES = 16 * 1024;

/** Describes a share-partition. Loads it if necessary, which also resumes its dead letters after a change of leader. */
export async function describeSharePartition(
  partitions: SharePartitions,
  groupId: string,
  { topicId, partition }: TopicPartitionRef,
): Promise<SharePartitionDescription> {
  const description = {
    topicId,
    partition,
    errorCode: KafkaError.NONE as number,
    startOffset: -1,
    endOffset: -1,
    waiting: 0,
    running: 0,
    delayed: 0,
    deadLettersPending: 0,
    oldestTimestampMs: -1,
    deadLetterProblem: "",
  };
  const led = partitions.open(groupId, { topicId, partition });
  if (!(led instanceof LedSharePartition)) return { ...description, errorCode: led.error };
  const isLoaded = await new Promise<boolean>((resolve) => {
    const timer = partitions.host.core.timers.after(LOAD_WAIT_MS, () => resolve(false));
    void led.load().then(() => {
      timer.cancel();
      resolve(true);
    });
  });
  const errorCode = led.closedBy?.error ?? (isLoaded ? KafkaError.NONE : KafkaError.COORDINATOR_NOT_AVAILABLE);
  if (errorCode !== KafkaError.NONE) return { ...description, errorCode };

  const { records, config, deadLetterProblem } = led;
  const endOffset = readableOffset(led.hosted, config.readCommitted);
  if (records === undefined) return { ...description, endOffset };
  const { counts, startOffset, isDelaying } = records;
  const unseen = Math.max(0, endOffset - records.endOffset);
  return {
    ...description,
    startOffset,
    endOffset,
    waiting: counts.available + counts.blocked + (isDelaying ? 0 : unseen),
    running: counts.acquired,
    delayed: counts.delayed + (isDelaying ? unseen : 0),
    deadLettersPending: counts.archiving,
    deadLetterProblem,
    oldestTimestampMs: startOffset < endOffset ? await timestampAt(led, startOffset) : -1,
  };
}

async function timestampAt({ hosted, config }: LedSharePartition, startOffset: number): Promise<number> {
  const offset = Math.max(startOffset, hosted.logStartOffset);
  try {
    const { readCommitted } = config;
    const page = await readPage(hosted, { offset, maxBytes: OLDEST_BYTES, readCommitted, withKeys: false });
    page?.release();
    const header = page?.batches.find(({ isDeliverable }) => isDeliverable)?.header;
    if (header === undefined) return -1;
    const { attributes } = header;
    return isLogAppendTime(attributes) || hasDeleteHorizon(attributes) ? header.maxTimestamp : header.baseTimestamp;
  } catch (error) {
    if (error instanceof StorageError) return -1;
    throw error;
  }
}
