import { type BatchHeader, batchesOf, lastOffset } from "@moldau/record-batch";
import type { ReadBounds } from "./log-batches";
import type { ShardLog } from "./shard-log";

/** The log is read in small parts, since this node serves clients meanwhile, and they wait while a part is replayed. */
const PART_BYTES = 64 * 1024;

/** Reads the committed part of a shard's log while another node still owns the shard, so that little is left when it moves. */
export class ReadAhead {
  /** The last batch that was replayed. */
  private last: BatchHeader | undefined;
  private isStopped = false;

  constructor(private readonly log: Pick<ShardLog, "read">) {}

  /** Hands the log to `replay`, part by part. Ends at the high watermark of its first read, at a read that fails, or at `stop`. */
  async run(replay: (bytes: Uint8Array, bounds: ReadBounds) => void): Promise<void> {
    let goal = Infinity;
    for (let offset = 0; offset < goal;) {
      const outcome = await this.log.read(offset, PART_BYTES);
      if (this.isStopped) return;
      if (outcome.is === "failed") {
        const { logStartOffset = -1 } = outcome;
        if (this.last !== undefined || logStartOffset <= offset) return;
        offset = logStartOffset;
        continue;
      }
      const { bytes, highWatermark } = outcome;
      const last = [...batchesOf(bytes)].findLast(({ header }) => lastOffset(header) < highWatermark)?.header;
      if (last === undefined || lastOffset(last) < offset) return;
      const endOffset = lastOffset(last) + 1;
      replay(bytes, { offset, endOffset });
      this.last = last;
      offset = endOffset;
      goal = Math.min(goal, highWatermark);
      // A leader in the same process responds without yielding to the event loop.
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  stop(): void {
    this.isStopped = true;
  }

  /**
   * Whether the leader of this epoch has all that was read; after an unclean election it may not. Two logs with a batch of the same offset
   * and leader epoch are equal up to there (KIP-101).
   */
  async isInLogOf(leaderEpoch: number): Promise<boolean> {
    const { last } = this;
    if (last === undefined || last.partitionLeaderEpoch === leaderEpoch) return true;
    const outcome = await this.log.read(last.baseOffset, 1);
    const [first] = outcome.is === "records" ? batchesOf(outcome.bytes) : [];
    return (
      first?.header.baseOffset === last.baseOffset && first.header.partitionLeaderEpoch === last.partitionLeaderEpoch
    );
  }
}
