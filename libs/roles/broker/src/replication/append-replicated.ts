import type { ReadResult } from "@moldau/contracts";
import {
  checkCrc,
  CorruptBatchError,
  HEADER_BYTES,
  isControl,
  lastOffset,
  readBatchHeader,
  readControlMarker,
} from "@moldau/record-batch";
import type { HostedPartition } from "../partitions/hosted-partition";
import { reportWritten } from "../partitions/report-written";
import { appendUnchanged, type ReplicatedBatch, type TakeBatch } from "../partitions/append-unchanged";
import { type FetchOptions, type Following, RETRY_MS } from "./following";
import { endFollowerSpans, keepSampled, startFollowerSpans } from "./trace-follower-write";

/** What a leader sends about a partition in addition to its batches, both in a fetch response and in a push. */
export type LeaderFacts = Pick<ReadResult, "highWatermark" | "logStartOffset" | "traceparent" | "sampled">;

/**
 * Appends the batches that a leader has sent to a follower, and applies the leader's high watermark and log start offset.
 * `following` is the follower's fetch state for the partition. Resolves when the batches are written; undefined if they are
 * written already, or if there are none.
 */
export function appendReplicated(
  options: FetchOptions,
  following: Following,
  facts: LeaderFacts,
  records: readonly Uint8Array[],
): Promise<void> | undefined {
  const { hosted } = following;
  const { replica } = hosted;
  let written: Promise<void> | undefined;
  if (records.length > 0) {
    const batches: ReplicatedBatch[] = [];
    if (!readIntact(records, batches)) {
      const offset = batches.length === 0 ? replica.assignedEndOffset : lastOffset(batches.at(-1)!.header) + 1;
      pause(options, following, { offset }, "the leader sent a corrupt batch");
    }
    const baseOffset = batches[0]?.header.baseOffset ?? Infinity;
    if (baseOffset < replica.assignedEndOffset)
      return appendOverlapping(options, following, facts, records, baseOffset);
    if (batches.length > 0) written = write(options, hosted, batches, facts);
  }
  following.inSync = replica.assignedEndOffset >= facts.highWatermark;
  replica.onLeaderHighWatermark(facts.highWatermark);
  hosted.settle();
  if (facts.logStartOffset > replica.logStartOffset) raiseLogStart(hosted, facts.logStartOffset);
  return written;
}

/** Logs an error, and delays the partition's next fetch. */
function pause({ context }: FetchOptions, following: Following, where: object, message: string): void {
  context.telemetry.log.error({ partition: following.hosted.name, ...where }, message);
  following.notBeforeMs = context.clock.monotonicMs() + RETRY_MS;
}

/**
 * After DeleteRecords, the leader's log start offset may lie within a batch. An empty log that was restarted there has to
 * begin with that batch. Source: Partition.appendRecordsToFollowerOrFutureReplica.
 */
function appendOverlapping(
  options: FetchOptions,
  following: Following,
  facts: LeaderFacts,
  records: readonly Uint8Array[],
  baseOffset: number,
): Promise<void> | undefined {
  const { hosted } = following;
  if (hosted.log.logStartOffset !== hosted.log.logEndOffset) {
    const where = { baseOffset, logEndOffset: hosted.replica.assignedEndOffset };
    pause(options, following, where, "the leader sent a batch that begins before the end of this replica's log");
    return undefined;
  }
  hosted.step(async () => {
    await hosted.restartAt(baseOffset, []);
    // The batch cannot be fetched again: the leader rejects a fetch below its log start offset.
    await appendReplicated(options, following, facts, records);
  });
  return hosted.whenIdle();
}

/** Adds the batches to `batches`. Returns false at the first corrupt one: any later batch would leave a gap in the log. */
export function readIntact(records: readonly Uint8Array[], batches: ReplicatedBatch[]): boolean {
  try {
    for (const chunk of records) {
      for (let position = 0; chunk.length - position >= HEADER_BYTES;) {
        const header = readBatchHeader(chunk, position);
        const end = position + header.sizeBytes;
        if (end > chunk.length) break;
        if (!checkCrc(chunk, position, header)) return false;
        const marker = isControl(header.attributes) ? readControlMarker(chunk, position, header) : undefined;
        const bytes = header.sizeBytes === chunk.length ? chunk : chunk.subarray(position, end);
        batches.push({ bytes, header, marker });
        position = end;
      }
    }
    return true;
  } catch (error) {
    if (error instanceof CorruptBatchError) return false;
    throw error;
  }
}

const takeAsFollower: TakeBatch = (replica, { header, marker }, nowMs) =>
  replica.appendAsFollower(header, marker, nowMs);

function write(
  { context, fsync, throttles }: FetchOptions,
  hosted: HostedPartition,
  batches: readonly ReplicatedBatch[],
  facts: LeaderFacts,
): Promise<void> | undefined {
  const { clock } = context;
  const nowMs = clock.nowMs();
  const spans = facts.traceparent === "" ? undefined : startFollowerSpans(context, facts.traceparent);
  const { written, sizeBytes } = appendUnchanged(hosted, batches, takeAsFollower, nowMs);
  let reported: Promise<void> | undefined;
  if (sizeBytes > 0) {
    throttles.noteReceived(hosted, sizeBytes);
    hosted.cells.replicationBytesIn.value += sizeBytes;
    if (facts.sampled !== undefined) keepSampled(context, hosted, facts.sampled);
    const endOffset = hosted.replica.assignedEndOffset;
    reported = reportWritten({ fsync, clock }, hosted, { written, endOffset, sizeBytes, pushed: undefined, nowMs });
  }
  if (spans !== undefined) endFollowerSpans(spans, reported);
  return reported;
}

function raiseLogStart(hosted: HostedPartition, leaderStart: number): void {
  const { log, replica } = hosted;
  const offset = Math.min(leaderStart, log.logEndOffset);
  log.advanceLogStartOffset(offset).then(
    () => {
      replica.onLogStartOffset(log.logStartOffset);
      hosted.settle();
    },
    () => hosted.fail(),
  );
}
