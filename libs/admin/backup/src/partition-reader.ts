import {
  type Admin,
  type ClientOptions,
  type ClientParts,
  createClientParts,
  LogTruncationError,
  type TopicPartitionName,
} from "@moldau/client";
import { within } from "@moldau/timers";
import { BackupError } from "./backup-error";
import { type Range, recordsOf, type SavedRecord } from "./format/saved-batches";

/** Only records that exist are read, so there is nothing to wait for. */
const WAIT_MS = 10;
const FETCH_BYTES_MAX = 4 * 1024 * 1024;
/** How often the signal and the time limit are checked while no response arrives. */
const CHECK_MS = 100;

/** The key of a partition in the result of `listOffsets`. */
export function nameOf({ topic, partition }: TopicPartitionName): string {
  return `${topic}-${partition}`;
}

export async function offsetOf(admin: Admin, at: TopicPartitionName, where: "earliest" | "latest"): Promise<number> {
  return (await admin.listOffsets([at], where)).get(nameOf(at))!;
}

/** Reads ranges of committed records, and keeps its connections from one range to the next. */
export class PartitionReader {
  private readonly idle: ClientParts[] = [];

  constructor(private readonly client: ClientOptions) {}

  /**
   * Yields the batches with the records of a range, as they are stored. The first and the last may reach beyond it. Rejects with
   * OFFSET_OUT_OF_RANGE if the records are deleted or truncated meanwhile.
   */
  async *readBatches(at: TopicPartitionName, { from, to }: Range, signal: AbortSignal): AsyncGenerator<Uint8Array[]> {
    if (from >= to) return;
    const parts = this.idle.pop() ?? createClientParts(this.client);
    let wake: (() => void) | undefined;
    const readers = parts.readers(
      {
        isolation: "read_committed",
        isInspection: true,
        onTruncated(truncation) {
          throw new LogTruncationError(truncation);
        },
        onReadable: () => wake?.(),
        maxWaitMs: WAIT_MS,
        fetchBytesMax: FETCH_BYTES_MAX,
      },
      {},
    );
    let isReusable = false;
    try {
      const reader = readers.open({ ...at, offset: from });
      // The reader itself would wait for a deleted topic.
      await parts.findTopics([at.topic], { autoCreate: false });
      for (let position = from, movedMs = performance.now(); position < to;) {
        signal.throwIfAborted();
        const batches = [];
        for (let batch; reader.position < to && (batch = reader.readEncoded());) batches.push(batch);
        // Transaction markers and aborted records move the position too.
        const reached = reader.position;
        if (reached > position) {
          yield batches;
          [position, movedMs] = [reached, performance.now()];
        } else if (reached < position || performance.now() - movedMs > (this.client.timeoutMs ?? 30_000)) {
          throw new BackupError(`${nameOf(at)} cannot be read at offset ${position}; see moldau cluster health`);
        } else await within(CHECK_MS, new Promise<void>((resolve) => (wake = resolve)), undefined);
      }
      reader.close();
      isReusable = true;
    } finally {
      if (isReusable) this.idle.push(parts);
      else await readers.close();
    }
  }

  /** Works like `readBatches`, and decodes the records of the range. */
  async *read(at: TopicPartitionName, range: Range, signal: AbortSignal): AsyncGenerator<SavedRecord[]> {
    for await (const batches of this.readBatches(at, range, signal))
      for (const batch of batches) yield recordsOf(batch, range);
  }

  async close(): Promise<void> {
    await Promise.all(this.idle.splice(0).map((parts) => parts.close()));
  }
}
