/** The settings of a share group that decide about its records. They may change at run time. */
export interface ShareSettings {
  readonly lockDurationMs: number;
  readonly deliveryCountLimit: number;
  /** The most records that are acquired or wait for their dead letter. Unlike in Kafka, no other records count. */
  readonly maxRecordLocks: number;
  /** The most unfinished records that are tracked, including those that wait for a time or for their key. */
  readonly unfinishedMax: number;
  readonly isPaused: boolean;
  readonly allowsRenewal: boolean;
  /** The group has a dead-letter topic (KIP-1191). */
  readonly hasDeadLetters: boolean;
  /** The pause after the first failed attempt; 0 for none. */
  readonly retryBackoffMs: number;
  readonly retryBackoffFactor: number;
  readonly retryBackoffMaxMs: number;
  /** The least time between a batch's timestamp and its first delivery; 0 for none. */
  readonly deliveryDelayMs: number;
  readonly ordersByKey: boolean;
}

/** Locks run on the monotonic clock. Wall-clock time is for record timestamps, and for pauses that the next leader continues. */
export interface Now {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/** The pause after the failed attempt number `deliveryCount`. Unit: ms. */
export function backoffMs(settings: ShareSettings, deliveryCount: number): number {
  const { retryBackoffMs, retryBackoffFactor, retryBackoffMaxMs } = settings;
  if (retryBackoffMs === 0) return 0;
  return Math.min(retryBackoffMaxMs, Math.round(retryBackoffMs * retryBackoffFactor ** (deliveryCount - 1)));
}

/**
 * The most records that are acquired together after `deliveryCount` failed attempts; Infinity for the early attempts. Halving the
 * `span` of the first attempt isolates a record that crashes its consumer, and the last attempt of each record is made alone.
 * Source: SharePartition.acquireSubsetBatchRecords.
 */
export function retryRecordsMax(
  { deliveryCountLimit }: ShareSettings,
  { deliveryCount, span }: { deliveryCount: number; span: number },
): number {
  const threshold = Math.max(2, Math.ceil(deliveryCountLimit / 2));
  if (deliveryCount < threshold) return Infinity;
  if (deliveryCount >= deliveryCountLimit - 1) return 1;
  return Math.max(1, Math.floor(span / 2 ** (deliveryCount - threshold + 1)));
}
