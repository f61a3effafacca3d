import type { AcquireRequest } from "../acquisition";
import { DeliveryState, type StateBatch, type StateWrite, type StoredState } from "../durable-state";
import type { LogBatch, LogPage, RecordDelay } from "../log-page";
import type { ShareSettings } from "../settings";

export const defaultSettings: ShareSettings = {
  lockDurationMs: 30_000,
  deliveryCountLimit: 5,
  maxRecordLocks: 2_000,
  unfinishedMax: 2_000_000,
  isPaused: false,
  allowsRenewal: true,
  hasDeadLetters: false,
  retryBackoffMs: 0,
  retryBackoffFactor: 2,
  retryBackoffMaxMs: 60_000,
  deliveryDelayMs: 0,
  ordersByKey: false,
};

export const anyRequest: Omit<AcquireRequest, "holder" | "readableOffset"> = {
  member: "member",
  fromOffset: 0,
  maxRecords: 500,
  isRecordLimit: false,
  maxBytes: Infinity,
  atLeastOne: true,
  batchSize: 500,
};

/** A partition's log, in which every record takes 100 bytes. */
export class ModelLog {
  batches: LogBatch[] = [];
  /** By offset; NaN for no key. */
  readonly keys: number[] = [];
  readonly delays: RecordDelay[] = [];

  get endOffset(): number {
    return this.keys.length;
  }

  append(keys: readonly number[], { isDeliverable = true, maxTimestamp = 0 } = {}): void {
    const baseOffset = this.endOffset;
    for (const key of keys) this.keys.push(key);
    this.batches.push({
      baseOffset,
      lastOffset: this.endOffset - 1,
      sizeBytes: 100 * keys.length,
      maxTimestamp,
      isDeliverable,
    });
  }

  page(firstOffset: number, batchesMax = Infinity): LogPage {
    const batches = this.batches.filter(({ lastOffset }) => lastOffset >= firstOffset).slice(0, batchesMax);
    const endOffset = (batches.at(-1)?.lastOffset ?? this.endOffset - 1) + 1;
    return { firstOffset, endOffset, batches, delays: this.delays, keys: this.keys.slice(firstOffset, endOffset) };
  }
}

/** A share coordinator with one entry for each offset. */
export class ModelCoordinator {
  #startOffset = 0;
  readonly #records = new Map<number, StateBatch>();

  get state(): StoredState {
    const startOffset = this.#startOffset;
    return { startOffset, batches: [...this.#records.values()].filter(({ lastOffset }) => lastOffset >= startOffset) };
  }

  /** Whether no leader delivers the record again. */
  isSettled(offset: number): boolean {
    const state = this.#records.get(offset)?.deliveryState;
    return offset < this.#startOffset || (state !== undefined && state !== DeliveryState.available);
  }

  write({ startOffset, batches }: StateWrite): void {
    this.#startOffset = startOffset;
    for (const batch of batches) {
      for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++) {
        this.#records.set(offset, { ...batch, firstOffset: offset, lastOffset: offset });
      }
    }
  }
}
