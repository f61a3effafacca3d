import type { Clock } from "@moldau/base";
import type { PushedBatch } from "../replication/stream/pushed-batch";
import type { HostedPartition } from "./hosted-partition";

export interface WriteSettings {
  /** moldau.durability=fsync */
  readonly fsync: boolean;
  readonly clock: Clock;
}

/** Batches that were just given to the log. */
export interface LogWrite {
  /** The result of `PartitionLog.append`. */
  readonly written: Promise<void> | undefined;
  readonly endOffset: number;
  readonly sizeBytes: number;
  /** The batch, if followers may stream it. */
  readonly pushed: PushedBatch | undefined;
  readonly nowMs: number;
}

/**
 * Reports to `replica` when the log is written up to `endOffset`; with `moldau.durability=fsync`, when it is on the disk. A leader lets
 * its followers read the records before that, so that all disks work at the same time. A follower confirms only what its own
 * disk has. So a committed record is on the disk of every in-sync replica.
 *
 * Returns undefined if the write is reported already. The promise never rejects: a failure takes the replica offline.
 */
export function reportWritten(
  settings: WriteSettings,
  hosted: HostedPartition,
  write: LogWrite,
): Promise<void> | undefined {
  // Writes are reported in their order.
  if (write.written !== undefined || settings.fsync || hosted.hasUnreportedAppends)
    return reportLater(settings, hosted, write);
  report(hosted, write, write.nowMs);
  return undefined;
}

async function reportLater({ fsync, clock }: WriteSettings, hosted: HostedPartition, write: LogWrite): Promise<void> {
  const { generation, log, replica } = hosted;
  const { endOffset, sizeBytes, pushed } = write;
  const markReported = hosted.noteAppend();
  let isDurable = true;
  try {
    await write.written;
  } catch {
    isDurable = false;
  }
  if (isDurable && fsync) {
    if (replica.isLeader && hosted.generation === generation) {
      const nowMs = clock.nowMs();
      if (pushed !== undefined) hosted.push(pushed, nowMs);
      replica.onReadable(endOffset, sizeBytes, nowMs);
      hosted.settle();
    }
    await log.flushUpTo(endOffset).catch(() => (isDurable = false));
  }
  // The store has taken the directory offline and reported it. This completes the requests that wait.
  if (!isDurable) hosted.fail();
  else if (hosted.generation === generation) report(hosted, write, clock.nowMs());
  markReported();
}

function report(hosted: HostedPartition, { pushed, endOffset, sizeBytes }: LogWrite, nowMs: number): void {
  if (pushed !== undefined) hosted.push(pushed, nowMs);
  hosted.replica.onWritten(endOffset, sizeBytes, nowMs);
  hosted.settle(hosted.replica.nodeId);
}
