import { BoundedMap } from "@moldau/base";
import type { BatchHeader } from "@moldau/record-batch";

const ENTRIES_MAX = 10_000;
/** The expiry counts the time since the batch's last attempt. Its producer has given up by then. */
const EXPIRY_MS = 60_000;

type Batch = Pick<BatchHeader, "producerId" | "producerEpoch" | "baseSequence">;
type Place = { readonly topicId: string; readonly partition: number };

/**
 * Remembers the lowest sequence that each new producer has sent. A partition accepts any sequence from a producer that it does
 * not know. So if a first batch has to be sent again because its schema could not be read, the second would overtake it, and the
 * first could never be written.
 */
export class FirstBatches {
  readonly #lowest = new BoundedMap<string, { sequence: number; seenMs: number }>(ENTRIES_MAX);

  /** Whether this batch of an unknown producer may be its first. */
  admits(place: Place, batch: Batch, nowMs: number): boolean {
    const key = keyOf(place, batch);
    const first = this.#lowest.get(key);
    if (first && first.sequence < batch.baseSequence && nowMs - first.seenMs < EXPIRY_MS) return false;
    this.#lowest.set(key, { sequence: batch.baseSequence, seenMs: nowMs });
    return true;
  }

  /** Call this when the batch is rejected for good, so that its producer will not send it again. */
  forget(place: Place, batch: Batch): void {
    this.#lowest.delete(keyOf(place, batch));
  }
}

function keyOf({ topicId, partition }: Place, { producerId, producerEpoch }: Batch): string {
  return `${topicId} ${partition} ${producerId} ${producerEpoch}`;
}
