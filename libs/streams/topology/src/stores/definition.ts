import type { ByteStore, Header, InputRecord, StorePlan, StoreView } from "../ports";
import type { Codec, Format } from "../serdes/codec";

export const NO_HEADERS: readonly Header[] = Object.freeze([]);

/** A record that a buffer has released while the task processed another one. */
export interface ReleasedRecord extends InputRecord {
  readonly trigger: InputRecord | undefined;
}

/** The input record that has caused the work on `record`. */
export function triggerOf(record: InputRecord | ReleasedRecord | undefined): InputRecord | undefined {
  return record && "trigger" in record ? record.trigger : record;
}

/** A number that is committed with the task's offsets, such as the stream time of an operator. */
export interface Mark {
  value: number;
  /** The highest timestamp that was ahead of the watermark, in the mark of a stream time. It is not committed. */
  aheadMs?: number;
}

/** Advances the stream time of an operator by a record, as far as the horizon permits, and returns it. */
export function advanceTime(streamTime: Mark, timestampMs: number, scope: RecordScope): number {
  const { horizonMs } = scope;
  if (scope.usesWatermarks) {
    timestampMs = Math.max(timestampMs, streamTime.aheadMs ?? -1);
    if (timestampMs > horizonMs) [streamTime.aheadMs, timestampMs] = [timestampMs, horizonMs];
  }
  if (timestampMs > streamTime.value && timestampMs <= horizonMs) streamTime.value = timestampMs;
  return streamTime.value;
}

/** The sum of a task's caches. */
export interface CacheBudget {
  bytes: number;
  bytesMax: number;
}

/** What stores and operators share within a task. */
export interface RecordScope {
  /** The input record that caused the current work; undefined in a punctuator. */
  record: InputRecord | undefined;
  /** The timestamp and headers of the record in the current processor. */
  timestampMs: number;
  headers: readonly Header[];
  readonly cache: CacheBudget;
  /** See `TaskOptions`. */
  readonly retractsAsJava?: boolean;
  /** No window closes and nothing expires after this time: the watermark of the current step, or else the highest credible timestamp. */
  readonly horizonMs: number;
  readonly usesWatermarks: boolean;
  /** Moves the horizon to a timestamp that the application has chosen, unless it is in the future. */
  acceptTime(timestampMs: number): void;
  codec(format: Format): Codec;
  mark(name: string, initial: number): Mark;
}

/** Sends a record to the task's partition of a changelog. */
export type Changelog = (
  key: string,
  value: Uint8Array | string | null,
  timestampMs: number,
  headers: readonly Header[],
) => void;

export interface StoreContext {
  readonly scope: RecordScope;
  readonly bytes: ByteStore;
  readonly log: Changelog;
  /**
   * Throws, as the failure of the current record, if the changelog would reject this one. A store calls it before it changes, because
   * `log` may come much later. Undefined if the host checks no records.
   */
  readonly admit?: Changelog | undefined;
}

/** A store within a task. */
export interface OpenStore {
  /** What processors and queries use; undefined for a store that only its operator understands. */
  readonly api: StoreView | undefined;
  /** Writes and forwards the cached updates. Returns whether there were any. */
  flushCache(): boolean;
  /** The time by which its entries expire. */
  readonly timeMs?: number | undefined;
  /** Whether later steps receive its updates only when the cache is flushed. */
  readonly delaysUpdates?: boolean;
  /** From now on, the cache delays no update. */
  forwardAtOnce?(): void;
  /** Drops clean cache entries until this fraction of the cache's size is left. */
  shrinkCache(fraction: number): void;
  /** Called before each commit, after the caches are flushed. */
  checkpoint(): void;
}

/** A store of a topology. */
export interface StoreDefinition<S extends OpenStore = OpenStore> {
  readonly name: string;
  readonly kind: StorePlan["kind"];
  readonly layout: string;
  readonly storage: StorePlan["storage"];
  /** Undefined if logging is disabled. */
  readonly changelogConfigs: Readonly<Record<string, string>> | undefined;
  readonly changelogKeptMs?: StorePlan["changelogKeptMs"];
  readonly formats: { readonly key: Format; readonly value: Format };
  open(context: StoreContext): S;
  restore(bytes: ByteStore, records: readonly InputRecord[]): void;
  dump: StorePlan["dump"];
}
