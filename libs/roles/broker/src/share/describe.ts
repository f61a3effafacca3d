// Describes a share-partition, which is the state of one partition for one share group: how many of its records (jobs) are
// waiting, running or delayed, how old they are, and how close they are to the topic's retention. A queue is a share group
// with a dead-letter topic. An offset or time of -1 means unknown.
import { KafkaError } from "@moldau/base";
import type { DescribeSharePartitionsRequest, SharePartitionDescription, TopicPartitionRef } from "@moldau/contracts";
import { hasDeleteHorizon, isLogAppendTime } from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import { nowOf } from "./durable-records";
import { LedSharePartition } from "./led-share-partition";
import { queuesOf } from "./queue-retention";
import { type Page, readableOffset, readJobFacts } from "./read-page";
import type { ShareHost } from "./share-host";
import type { SharePartitions } from "./share-partitions";
import { takeCensus } from "./take-census";

/** Enough to get past the markers and aborted batches that usually precede a record. */
const OLDEST_BYTES = 16 * 1024;

/** Describes a share-partition. Loads it if necessary, which also resumes its dead letters after a change of leader. */
export async function describeSharePartition(
  partitions: SharePartitions,
  { groupId, countsOnly }: DescribeSharePartitionsRequest,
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
    retentionUsedPermille: 0,
  };
  const led = await partitions.load(groupId, { topicId, partition });
  if (!(led instanceof LedSharePartition)) return { ...description, errorCode: led.error };

  const { records, config, deadLetterProblem } = led;
  const endOffset = readableOffset(led.hosted, config.readCommitted);
  if (records === undefined) return { ...description, endOffset };
  // The census counts the waiting and delayed jobs by reading the log.
  await takeCensus(partitions.host, led);
  const hasOldest = !countsOnly && records.startOffset < endOffset;
  const oldestTimestampMs = hasOldest ? await timestampAt(led, records.startOffset) : -1;
  const { waiting, delayed, firstWaitingOffsets } = records.census.counts(endOffset, nowOf(partitions.host));
  const { counts, startOffset } = records;
  const figures = {
    ...description,
    startOffset,
    endOffset,
    waiting,
    running: counts.acquired,
    delayed,
    deadLettersPending: counts.archiving,
    deadLetterProblem,
    oldestTimestampMs,
  };
  if (countsOnly) return figures;
  let waitedMs = 0;
  for (const offset of firstWaitingOffsets)
    waitedMs = Math.max(waitedMs, await waitedMsAt(partitions.host, led, offset));
  const isQueue = queuesOf(partitions.host.context, led.hosted.topic).includes(groupId);
  const ageMs = oldestTimestampMs < 0 ? 0 : partitions.host.core.clock.nowMs() - oldestTimestampMs;
  // Retention does not end the delayed jobs of a queue.
  const backlog =
    isQueue && delayed > 0
      ? { ageMs: waitedMs, offsets: endOffset - (firstWaitingOffsets[0] ?? endOffset) }
      : { ageMs: ageMs - (isQueue ? config.deliveryDelayMs : 0), offsets: endOffset - startOffset };
  const retentionUsedPermille = Math.floor(1000 * Math.min(retentionUsed(led, backlog), 1000));
  return { ...figures, waitedMs: Math.floor(waitedMs), retentionUsedPermille };
}

/** The share of the topic's retention that a backlog takes. Its size is estimated from the average of the local log. */
function retentionUsed({ hosted }: LedSharePartition, backlog: { ageMs: number; offsets: number }): number {
  const { settings, log, replica } = hosted;
  if (!settings.deletes) return 0;
  const bytes = (backlog.offsets * log.sizeBytes) / Math.max(1, replica.logEndOffset - log.logStartOffset);
  const shareOf = (used: number, limit: number) => (limit < 0 ? 0 : used / Math.max(1, limit));
  return Math.max(0, shareOf(backlog.ageMs, settings.log.retentionMs), shareOf(bytes, settings.log.retentionBytes));
}

async function timestampAt(led: LedSharePartition, startOffset: number): Promise<number> {
  const page = await pageAt(led, Math.max(startOffset, led.hosted.logStartOffset));
  if (page !== undefined) led.records?.skipUndeliverable(page);
  return firstTimestampOf(page);
}

async function waitedMsAt(host: ShareHost, led: LedSharePartition, offset: number): Promise<number> {
  const page = await pageAt(led, offset);
  const timestampMs = firstTimestampOf(page);
  return timestampMs < 0 ? 0 : (led.records?.census.waitedMs(page!, timestampMs, nowOf(host)) ?? 0);
}

async function pageAt({ hosted, config: { readCommitted } }: LedSharePartition, offset: number) {
  try {
    return await readJobFacts(hosted, { offset, maxBytes: OLDEST_BYTES, readCommitted });
  } catch (error) {
    if (error instanceof StorageError) return undefined;
    throw error;
  }
}

/** Returns -1 if the page has no record. */
function firstTimestampOf(page: Pick<Page, "batches"> | undefined): number {
  const header = page?.batches.find(({ isDeliverable }) => isDeliverable)?.header;
  if (header === undefined) return -1;
  const { attributes } = header;
  return isLogAppendTime(attributes) || hasDeleteHorizon(attributes) ? header.maxTimestamp : header.baseTimestamp;
}
