// What an operator sees of its task.
import type { Header, OutputRecord, RecordFailure, TaskHost } from "../ports";
import type { TopicRef } from "../serdes/codec";
import type { Mark, OpenStore, RecordScope, StoreDefinition } from "../stores/definition";

/** Takes one record. Its parts are separate arguments, so that a step allocates nothing to forward it. */
export type Receiver = (key: unknown, value: unknown, timestampMs: number, headers: readonly Header[]) => void;

/** Which clock drives a punctuator. Stream time is the highest timestamp that the task has seen. */
export type PunctuationType = "streamTime" | "wallClockTime";

/** Stops a punctuator. */
export interface Cancellable {
  cancel(): void;
}

export interface TaskContext extends RecordScope {
  readonly applicationId: string;
  readonly taskId: string;
  readonly partition: number;
  readonly nowMs: number;
  streamTimeMs: number;
  /** The highest timestamp that is not suspected to come from a wrong clock. */
  readonly trustedMs: number;
  /** The steps that have no space for the results of records that are ahead of the watermark. Such records wait meanwhile. */
  readonly crowded: Set<Step>;
  readonly counters: { droppedInvalid: number };
  /** Counts and reports that the current record has come too late for a step. */
  dropLate(step: string, timestampMs: number): void;
  /** Counts and reports that a step skips the current record. */
  dropNull(step: string, missing: "key" | "value"): void;
  /** Whether a timestamp is too far ahead of the clock and of stream time to be believed. */
  isFuture(timestampMs: number): boolean;
  /**
   * Returns a function from a code to the header that names this task in the records of a topic; undefined if no reader
   * merges the topic's writers by time.
   */
  writerHeaders(topic: TopicRef): ((code: number) => Header) | undefined;
  store<S extends OpenStore>(definition: StoreDefinition<S>): S;
  globalStore(name: string): OpenStore | undefined;
  /** State that several steps share, created once for each task. */
  shared<T>(create: (task: TaskContext) => T): T;
  topicName(topic: TopicRef): string;
  partitionCount(topic: string): number;
  /** Throws a RangeError, as the failure of the current record, if the topic would reject the record. */
  send(record: OutputRecord): void;
  wake(): void;
  readonly outlast: TaskHost["outlast"];
  readonly spill: TaskHost["spill"];
  /** Throws unless the application has chosen to skip the record. */
  fail(stage: RecordFailure["stage"], step: string, error: unknown): void;
}

/** Work that finishes later, and that a commit waits for. */
export interface Pending {
  readonly isIdle: boolean;
  /** Whether the task should take no more input. */
  readonly isFull: boolean;
  readonly deadlineMs: number;
  /** Continues with what has finished. */
  poll(): void;
  close(): void;
}

/** Keeps records in order while some of them wait for a promise. */
export interface OrderedQueue {
  readonly isIdle: boolean;
  /** A receiver that delays records, without changing their order, while the queue is full. All places must be reserved by such receivers. */
  limited(label: string, receiver: Receiver): Receiver;
  /**
   * Reserves the next place in the queue for a value. Call the returned function with the action that runs at that place, and
   * with the result that the action keeps in memory until then.
   */
  reserve(value?: unknown): (action: () => void, result?: unknown) => void;
  /** Whether so many bytes of results wait that no more should be requested. */
  readonly hasEnoughResults: boolean;
  /** Runs the actions that nothing unfinished precedes. */
  poll(): void;
}

/** How a step follows its watermark without records. */
export interface Timer {
  /** The step has forwarded all results that were due at this time. */
  readonly time: Mark;
  holdsResults(): boolean;
  advance(timeMs: number): void;
}

export interface Step {
  readonly task: TaskContext;
  /** The name in errors. */
  readonly label: string;
  /** Passes a record to all children. */
  readonly forward: Receiver;
  readonly children: ReadonlyMap<string, Receiver>;
  /** Returns the queue that an asynchronous step shares with the records that bypass it. Other steps get a queue of their own. */
  queue(): OrderedQueue;
  schedule(intervalMs: number, type: PunctuationType, punctuate: (timestampMs: number) => void): Cancellable;
  /** Runs when all steps exist, parents first. */
  onStart(start: () => void): void;
  onWatermark(timer: Timer): void;
  /** A processor calls it before it forwards a record. `isChosen` is true if the timestamp is not that of its input. */
  beforeForward(timestampMs: number, isChosen: boolean): void;
  /** Runs when the caches are flushed, for a step that holds records back. It returns whether it has forwarded any. */
  onFlush(flush: () => boolean): void;
  onClose(close: () => void): void;
  track(pending: Pending): void;
}

/** Creates the instance of a step for one task. */
export type Operator = (step: Step) => Receiver;
