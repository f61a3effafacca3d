import {
  type Admin,
  type ClientOptions,
  type Consumer,
  createConsumer,
  LogTruncationError,
  type IncomingRecord,
  type TopicPartitionName,
} from "@moldau/client";
import { BackupError } from "./backup-error";

/** Only records that exist are read, so there is nothing to wait for. */
const WAIT_MS = 10;
const FETCH_BYTES_MAX = 4 * 1024 * 1024;
/** The limit is low because each read may keep a decompressed batch in memory. */
const POLL_RECORDS_MAX = 32;

/** The key of a partition in the result of `listOffsets`. */
export function nameOf({ topic, partition }: TopicPartitionName): string {
  return `${topic}-${partition}`;
}

export async function offsetOf(admin: Admin, at: TopicPartitionName, where: "earliest" | "latest"): Promise<number> {
  return (await admin.listOffsets([at], where)).get(nameOf(at))!;
}

/** Reads ranges of committed records, and keeps its consumers' connections from one range to the next. */
export class PartitionReader {
  private readonly idle: Consumer[] = [];

  constructor(private readonly client: ClientOptions) {}

  /**
   * Yields the records from `from` (inclusive) to `to` (exclusive). Rejects with OFFSET_OUT_OF_RANGE if they are deleted or
   * truncated meanwhile.
   */
  async *read(
    at: TopicPartitionName,
    { from, to }: { from: number; to: number },
    signal: AbortSignal,
  ): AsyncGenerator<IncomingRecord[]> {
    if (from >= to) return;
    const consumer =
      this.idle.pop() ??
      createConsumer({
        ...this.client,
        isolation: "read_committed",
        offsetReset: "none",
        isInspection: true,
        onTruncated(truncation) {
          throw new LogTruncationError(truncation);
        },
        maxWaitMs: WAIT_MS,
        fetchBytesMax: FETCH_BYTES_MAX,
      });
    let isReusable = false;
    try {
      await consumer.assign([{ ...at, offset: from }]);
      for (let position = from, movedMs = performance.now(); position < to;) {
        signal.throwIfAborted();
        const records = await consumer.poll(WAIT_MS, POLL_RECORDS_MAX);
        // Transaction markers and aborted records move the position too.
        const reached = consumer.assignment()[0]!.position;
        if (reached > position) {
          yield records.filter(({ offset }) => offset < to);
          [position, movedMs] = [reached, performance.now()];
        } else if (reached < position || performance.now() - movedMs > (this.client.timeoutMs ?? 30_000)) {
          throw new BackupError(`${nameOf(at)} cannot be read at offset ${position}; see moldau cluster health`);
        }
      }
      await consumer.assign([]);
      isReusable = true;
    } finally {
      if (isReusable) this.idle.push(consumer);
      else await consumer.close();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.idle.splice(0).map((consumer) => consumer.close()));
  }
}
