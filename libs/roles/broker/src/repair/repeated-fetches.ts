import type { Clock } from "@moldau/base";
import type { PartitionLog, ReadResult } from "@moldau/segment-store";

/**
 * A single repetition proves nothing: consumers also repeat each other's fetches, and each fetch that waits for more bytes reads
 * twice.
 */
const REPEATS = 2;
const INTERVAL_MS = 5_000;

/**
 * The leader does not check CRCs when it serves a fetch; the reader does. A reader that receives a corrupt batch
 * fetches it again and again. Such repetitions make the leader verify those batches, so it learns of the damage without a cost
 * for other fetches.
 */
export class RepeatedFetches {
  /** The last fetch of each reader, by replica id. All consumers share one entry. */
  readonly #readers = new Map<number, { offset: number; repeats: number; notBeforeMs: number }>();

  constructor(private readonly clock: Clock) {}

  note(log: PartitionLog, replicaId: number, { baseOffset, nextOffset, sizeBytes }: ReadResult): void {
    let reader = this.#readers.get(replicaId);
    if (!reader) {
      reader = { offset: -1, repeats: 0, notBeforeMs: 0 };
      this.#readers.set(replicaId, reader);
    }
    reader.repeats = reader.offset === baseOffset ? reader.repeats + 1 : 0;
    reader.offset = baseOffset;
    if (reader.repeats < REPEATS || this.clock.monotonicMs() < reader.notBeforeMs) return;
    reader.notBeforeMs = this.clock.monotonicMs() + INTERVAL_MS;
    const fetchOffset = Math.max(baseOffset, log.logStartOffset);
    // The store reports damage as an event.
    log.read({ fetchOffset, upToOffset: nextOffset, maxBytes: sizeBytes, atLeastOne: true, verify: true }).then(
      (read) => read.release(),
      () => undefined,
    );
  }
}
