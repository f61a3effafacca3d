import { type Disk, replaceFile } from "@moldau/disk";
import { writeOffsets } from "../files/checkpoint-files";
import type { PartitionLog } from "../log/partition-log";

/** A checkpoint file with an offset for each log. Kafka's format can only be replaced as a whole, which is skipped if nothing has changed. */
export class OffsetCheckpoint {
  #written: { logs: readonly PartitionLog[]; offsets: readonly number[] } | undefined;

  constructor(
    private readonly path: string,
    private readonly offsetOf: (log: PartitionLog) => number,
  ) {}

  /** Reads the offsets now, and returns the call that writes them. It does not sync the directory. */
  capture(logs: readonly PartitionLog[]): (disk: Disk) => Promise<void> {
    const offsets = logs.map(this.offsetOf);
    return async (disk) => {
      const written = this.#written;
      const isWritten = (log: PartitionLog, i: number) => log === written?.logs[i] && offsets[i] === written.offsets[i];
      if (written?.logs.length === logs.length && logs.every(isWritten)) return;
      const text = writeOffsets(logs.map(({ topic, partition }, i) => ({ topic, partition, offset: offsets[i]! })));
      await replaceFile(disk, this.path, text, { syncDirectory: false });
      this.#written = { logs, offsets };
    };
  }
}
