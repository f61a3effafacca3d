import type { ReadResult } from "@moldau/contracts";
import { batchesOf, checkCrc, isControl, lastOffset, readControlMarker } from "@moldau/record-batch";
import type { AppendPart } from "@moldau/segment-store";
import { startChildSpan } from "@moldau/telemetry";
import type { HostedPartition } from "../partitions/hosted-partition";
import { reportWritten } from "../partitions/report-written";
import { type FetchOptions, type Following, RETRY_MS } from "./following";

/** What a leader says about a partition in addition to its batches, both in a fetch response and in a push. */
export type LeaderFacts = Pick<ReadResult, "highWatermark" | "logStartOffset" | "traceparent">;

/** Appends the batches that a leader has sent, and applies its offsets. Resolves when the batches are written; undefined if there are none. */
export function appendReplicated(
  options: FetchOptions,
  following: Following,
  result: LeaderFacts,
  records: readonly Uint8Array[],
): Promise<void> | undefined {
  const { context, fsync, throttles } = options;
  const { hosted } = following;
  const { replica, log, cells } = hosted;
  const nowMs = context.clock.nowMs();
  const parts: AppendPart[] = [];
  const earlier: Promise<unknown>[] = [];
  let sizeBytes = 0;
  let unwritten = 0;
  let endOffset = -1;
  for (const chunk of records) {
    for (const { header, position } of batchesOf(chunk)) {
      if (!checkCrc(chunk, position, header)) {
        context.telemetry.log.error(
          { partition: hosted.name, offset: header.baseOffset },
          "the leader sent a corrupt batch",
        );
        following.notBeforeMs = context.clock.monotonicMs() + RETRY_MS;
        break;
      }
      const marker = isControl(header.attributes) ? readControlMarker(chunk, position, header) : undefined;
      const { maxTimestamp } = header;
      const next = { sizeBytes: unwritten + header.sizeBytes, maxTimestamp, lastOffset: lastOffset(header) };
      if (log.wouldRoll(next)) {
        // Write the batches before it first: the snapshot is of the state at the beginning of the new segment.
        if (parts.length > 0) earlier.push(log.append(parts.splice(0)).catch(() => undefined));
        hosted.snapshots.beforeAppend(next);
        unwritten = 0;
      }
      const taken = replica.appendAsFollower(header, marker, nowMs);
      if (!taken) continue;
      unwritten += header.sizeBytes;
      endOffset = lastOffset(header) + 1;
      sizeBytes += header.sizeBytes;
      parts.push({
        bytes: chunk.subarray(position, position + header.sizeBytes),
        baseOffset: header.baseOffset,
        lastOffset: lastOffset(header),
        maxTimestamp: header.maxTimestamp,
        leaderEpoch: header.partitionLeaderEpoch,
        aborted: taken.aborted,
      });
    }
  }
  throttles.noteReceived(hosted, sizeBytes);
  following.inSync = replica.assignedEndOffset >= result.highWatermark;
  replica.onLeaderHighWatermark(result.highWatermark);
  hosted.settle();
  if (result.logStartOffset > replica.logStartOffset) raiseLogStart(hosted, result.logStartOffset);
  if (endOffset < 0) return undefined;
  // Even if the last append is rejected immediately, earlier appends may still use the memory of the response.
  const settled = earlier.length === 0 ? undefined : Promise.all(earlier).then(() => undefined);
  cells.replicationBytesIn.value += sizeBytes;
  const { telemetry, nodeId } = context;
  const span = startChildSpan(telemetry.tracing, "follower write", result.traceparent);
  span?.setAttribute("moldau.node.id", nodeId);
  const written = log.append(parts);
  hosted.snapshots.afterAppend();
  return new Promise((resolve) => {
    const core = { fsync, clock: context.clock };
    reportWritten(core, hosted, written, endOffset, sizeBytes, () => {
      span?.end();
      resolve(settled);
    });
  });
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
