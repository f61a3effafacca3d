import type { Clock } from "@moldau/base";
import type { PushedBatch } from "../replication/stream/pushed-batch";
import type { HostedPartition } from "./hosted-partition";

/**
 * Reports to `replica` when the log is written up to `endOffset`; with `moldau.durability=fsync`, when it is on the disk. A leader lets
 * its followers read the records before that, so that all disks work at the same time. A follower confirms only what its own
 * disk has. So a committed record is on the disk of every in-sync replica. `pushed`: the batch, if followers may stream it.
 */
export function reportWritten(
  core: { readonly fsync: boolean; readonly clock: Clock },
  hosted: HostedPartition,
  written: Promise<void>,
  endOffset: number,
  sizeBytes: number,
  afterwards: () => void,
  pushed?: PushedBatch,
): void {
  const { generation, log, replica } = hosted;
  const reported = hosted.noteAppend();
  const onDisk = (): Promise<void> => {
    if (replica.isLeader && hosted.generation === generation) {
      if (pushed !== undefined) hosted.push(pushed);
      replica.onReadable(endOffset, sizeBytes, core.clock.nowMs());
      hosted.settle();
    }
    return log.flushUpTo(endOffset);
  };
  (core.fsync ? written.then(onDisk) : written).then(
    () => {
      if (hosted.generation === generation) {
        if (pushed !== undefined) hosted.push(pushed);
        replica.onWritten(endOffset, sizeBytes, core.clock.nowMs());
        hosted.settle();
      }
      reported();
      afterwards();
    },
    () => {
      // The store has taken the directory offline and reported it. This answers the requests that wait.
      hosted.fail();
      reported();
      afterwards();
    },
  );
}
