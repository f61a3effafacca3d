// The boundary between a task, which decides, and the runtime or test driver, which performs its I/O.
import type { ByteStore } from "./byte-store";
import type { InputRecord, OutputRecord } from "./records";
import type { StoreView } from "./views";

export interface TaskHost {
  /** A store of the task's subtopology, or a global store. */
  store(name: string): ByteStore;
  /** Never waits, and copies the bytes. The host stops calling `process` while its producer's buffer is full. */
  send(record: OutputRecord): void;
  /** Why the topic would reject a record of a sink or store. The input record then fails. */
  readonly objectionTo?: ((record: OutputRecord, nowMs: number) => string | undefined) | undefined;
  /** Keeps a structured clone of the values outside the heap. Without it, all records that wait for asynchronous steps stay in memory. */
  readonly spill?: (<T>(values: readonly T[]) => SpilledValues<T>) | undefined;
  /** If the error of a serde is an outage for which the task waits, repeats the call until the outage has ended. */
  readonly outlast?: (<T>(error: unknown, call: () => T | Promise<T>) => Promise<T> | undefined) | undefined;
  /** Returns a topic's partition count, for a user's partitioner. */
  partitionCount(topic: string): number;
  /** An asynchronous step or serde has finished, so `process` can continue. */
  wake(): void;
  /** Runs the processing of one input record. A host that traces passes this, and may replace the record's `traceparent` header. */
  readonly trace?: ((record: InputRecord, process: () => void) => void) | undefined;
  /** Replaces `trace` for a host that records its own spans. */
  readonly traceRecord?: ((record: InputRecord) => RecordTrace | undefined) | undefined;
}

/** The span of an input record. */
export interface RecordTrace {
  /** The steps receive these instead of the record's own headers. */
  readonly headers: Readonly<InputRecord["headers"]>;
  /** Called when the synchronous steps have returned. */
  end(): void;
}

/** Exactly one of the methods must be called. */
export interface SpilledValues<T> {
  take(): T[];
  discard(): void;
}

/** A record that could not be decoded, processed or encoded. The position is that of the input record; a punctuator has none. */
export interface RecordFailure {
  readonly stage: "deserialization" | "processing" | "serialization";
  readonly step: string;
  readonly record: InputRecord | undefined;
  readonly error: unknown;
}

/** A record without the key or the value that a step needs. */
export interface SkippedRecord {
  readonly step: string;
  /** What the task has read, which may be a record of a repartition topic; undefined for the output of a punctuator. */
  readonly record: InputRecord | undefined;
  readonly missing: "key" | "value";
}

/** A record whose timestamp is too far from stream time. */
export interface UntimelyRecord {
  readonly step: string;
  /** What the task has read, which may be a record of a repartition topic; undefined for the output of a punctuator. */
  readonly record: InputRecord | undefined;
  readonly timestampMs: number;
  readonly streamTimeMs: number;
}

/** How far an upstream task has come. The report is valid once the reader has processed that task's records before `fromOffset`. */
export interface WriterProgress {
  /** The id of the upstream task. */
  readonly writer: number;
  readonly fromOffset: number;
  /** The watermark of the upstream task. */
  readonly timeMs: number;
  /** The upstream task has processed all input that was written before this cut, so the records before the cut do not wait for it. */
  readonly passed: InputCut | undefined;
  /** Works like `passed`, but advances only while neither the upstream task nor any task before it holds results. */
  readonly emptied: InputCut | undefined;
  /** Unless it is active, its watermark stands still. An idle task holds no results either, so time continues without it. */
  readonly activity: "active" | "holding" | "idle";
}

/** The inputs of a task at one moment, by topic: the end of the partition, and the highest watermark among its writers. */
export type InputCut = ReadonlyMap<string, { readonly offset: number; readonly timeMs: number }>;

/** An input partition that still ends at this offset has reached this time. */
export interface IdleInput {
  /** Whether the input's time follows the clock. Otherwise, it is that of the other partitions of its topic. */
  readonly followsClock: boolean;
  readonly offset: number;
  readonly timeMs: number;
}

/** What a task needs from one of its input partitions. */
export interface InputState {
  /** Where the next added records must start; undefined until it is known. In an ordered topic, `process` may move it either way. */
  readonly readOffset: number | undefined;
  /** With "enough", the task accepts records that are read for other tasks. */
  readonly demand: "more" | "enough" | "none";
}

export interface TaskOptions {
  /** The limit of the record caches of this task; 0 forwards every update. See also `Task.resizeCache`. */
  readonly cacheBytesMax: number;
  /** Kafka's `max.task.idle.ms`. */
  readonly idleMsMax: number;
  /**
   * The topics whose records are merged by time, with the ids of the writers whose progress is reported. Other topics are processed in
   * offset order, as in Java.
   */
  readonly writers?: ReadonlyMap<string, readonly number[]> | undefined;
  /** Whether the records that are merged with those of reported writers wait for `Task.confirm`. */
  readonly confirmsInputs?: boolean | undefined;
  /** The number of tasks of the subtopology. With it, the records in output topics name their writer too. */
  readonly outputWriters?: number | undefined;
  /** About how much of an ordered topic may wait in memory. */
  readonly mergedBytesMax?: number | undefined;
  /**
   * A timestamp that is further in the future does not advance stream time, and a nearer one advances the watermark only as far as
   * the clock has come. No limit by default, as in Java.
   */
  readonly futureMsMax?: number | undefined;
  /** Whether later records have shown that this one's timestamp is ahead of time, for a host that adds one record at a time. */
  readonly hasWrongClock?: (() => boolean) | undefined;
  /**
   * Requests the current high watermarks of the task's inputs, by topic. Without it, a task considers an input empty if its
   * last fetch says so, as in Java. That fetch may be older than the records of the other inputs.
   */
  readonly lookUpEnds?: ((onEnds: (ends: ReadonlyMap<string, number>) => void) => void) | undefined;
  /**
   * Whether each step follows a watermark, instead of the highest timestamp that it has seen as in Java. The tables before a window, or
   * before the table of a stream's join, then forward every update instead of caching it. Default: true with `writers`.
   */
  readonly usesWatermarks?: boolean | undefined;
  /**
   * Keeps three faults of Java: `suppress` retracts values that it never forwarded, a cache does not retract an expired window, and a
   * session grows after its final result, which is not retracted.
   */
  readonly retractsAsJava?: boolean | undefined;
  readonly onLate?: ((late: UntimelyRecord) => void) | undefined;
  readonly onSkipped?: ((skipped: SkippedRecord) => void) | undefined;
  readonly onAhead?: ((ahead: UntimelyRecord) => void) | undefined;
  /** The positions from the metadata of the committed offsets. */
  readonly committed?: readonly TaskPosition[] | undefined;
  /** With "fail", `process` throws a `StreamsError` that names the topic, partition, offset and step. */
  onFailure(failure: RecordFailure): "fail" | "continue";
}

export interface TaskPosition {
  readonly topic: string;
  /** The offset of the next record to process. */
  readonly offset: number;
  /** The partition's time, in the format of Kafka Streams' TopicPartitionMetadata. */
  readonly metadata: string;
  /** Whether the metadata were committed for a deleted topic with the same name, so that offsets in them are void. */
  readonly isRecreated?: boolean;
  /** If the topic is a copy from another cluster, which may lack the last records: offsets in the metadata count only up to this one. */
  readonly endOfCopy?: number | undefined;
}

/** Totals since the task was created. */
export interface TaskCounters {
  readonly processed: number;
  readonly droppedLate: number;
  /** Records with a null key or value where a step needs one, and records that `onFailure` skipped. */
  readonly droppedInvalid: number;
}

/**
 * One partition of a subtopology. A commit has three steps: `drain` until it returns true, `flush`, and `positions`.
 */
export interface Task {
  /** How many lanes read a topic. The host reads it for each of them, and passes that index as `reading`. */
  readingsOf(topic: string): number;
  /** Queues records of one topic, in offset order. */
  add(topic: string, records: readonly InputRecord[], isShared?: boolean, reading?: number): void;
  /**
   * Reports the consumer's position after the added records, which also passes transaction markers, and the number of records that
   * remain to be fetched. The task waits for a topic with an empty queue until its lag is known to be 0 (KIP-695).
   */
  advance(topic: string, fetched: { readonly position: number; readonly lag: number }, reading?: number): void;
  queuedBytes(topic: string): number;
  input(topic: string, reading?: number): InputState;
  /** The inputs for which a record waits. `writer` is the id of an upstream task, or undefined for records that cannot be read yet. */
  readonly awaited: readonly { readonly topic: string; readonly writer: number | undefined }[];
  /** Reports the progress of the tasks that write an ordered topic. */
  reportWriters(topic: string, writers: readonly WriterProgress[], reading?: number): void;
  reportIdle?(topic: string, idle: IdleInput): void;
  /**
   * Confirms that the host knew all upstream tasks when the inputs had these ends, so the records before them may be processed.
   * Returns whether this or a report gives `process` new work. With `defersWatermarks`, only records count as work, and the
   * host calls `updateWatermarks` itself.
   */
  confirm(endOf: (topic: string) => number, options?: { readonly defersWatermarks: boolean }): boolean;
  /** Applies the reports to the watermarks of the inputs. Returns whether one has moved, so that `process` has new work. */
  updateWatermarks?(nowMs: number): boolean;
  /**
   * Passes the watermarks through the repartition topics, which may cause new records. It is for the single task of a
   * topology, once that has processed all records of those topics. Returns whether it must be called again.
   */
  passWatermarks?(): boolean;
  /** The watermark of each step that depends on time; -1 if it is unknown. */
  readonly watermarks?: Readonly<Record<string, number>>;
  /** Whether any result waits for a watermark. */
  readonly holdsResults?: boolean;
  /**
   * Forwards finished asynchronous results, processes queued records in timestamp order, and runs punctuators. Returns the count.
   * It ends early when `isOverdue`, which is called after each record, returns true.
   */
  process(recordsMax: number, nowMs: number, isOverdue?: () => boolean): number;
  /** When `process` or `drain` must next be called, for wall-clock punctuators, idling and timeouts of calls; Infinity if never. */
  nextDeadlineMs(): number;
  /** Forwards finished asynchronous results, and takes no new input. Returns whether nothing is in flight. */
  drain(nowMs: number): boolean;
  /** Writes the caches to the stores and changelogs, and forwards their updates. If that starts asynchronous steps, `drain` again. */
  flush(nowMs: number): void;
  positions(): readonly TaskPosition[];
  resizeCache(bytesMax: number): void;
  /** Typed read access to a store, with its cached and uncommitted updates; undefined if the task has no such store to query. */
  view(storeName: string): StoreView | undefined;
  /** The time by which the entries of a window or session store expire, or -1. */
  timeOfStore?(storeName: string): number;
  readonly counters: TaskCounters;
  /** Closes the processors. Results that are in flight are discarded. */
  close(): void;
}
