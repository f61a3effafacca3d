// The processor API, and the step that runs an application's processor.
import { integerAtLeast, synchronous, UsageError } from "../errors";
import type { Node } from "../graph/graph";
import type { Cancellable, Operator, PunctuationType, Step } from "../graph/step";
import type { Header, StoreView } from "../ports";
import { NO_HEADERS } from "../stores/definition";
import type { StoreBuilder } from "../stores/stores";

/** A record in a processor. */
export interface ProcessorRecord<K, V> {
  readonly key: K;
  readonly value: V;
  readonly timestampMs: number;
  readonly headers: readonly Header[];
}

/** What every processor can do. While the task is not calling the processor, it can only read its stores. */
export interface ProcessingContext {
  readonly applicationId: string;
  /** The task's id, which consists of the subtopology and the partition, such as `1_4`. */
  readonly taskId: string;
  /** The position of the input record, and all its headers, including a job's id. Undefined in a punctuator. */
  readonly recordMetadata:
    | {
        readonly topic: string;
        readonly partition: number;
        readonly offset: number;
        readonly headers: readonly Header[];
      }
    | undefined;
  /** The highest timestamp that the task has seen, or -1. */
  readonly streamTimeMs: number;
  /** The time at which the task took its current batch. A test driver controls it. */
  readonly wallClockMs: number;
  /** A store that is connected to this step, or a global store, which is read-only. */
  getStore<S>(store: StoreBuilder<S> | string): S;
  /** Calls `punctuate` at intervals, and skips missed ones. On stream time, the first call follows the first record. */
  schedule(
    schedule: { readonly intervalMs: number; readonly type: PunctuationType },
    punctuate: (timestampMs: number) => void,
  ): Cancellable;
}

/** The context of a processor that may change keys. */
export interface ProcessorContext<K, V> extends ProcessingContext {
  /** Sends a record to all children, or to one. The timestamp and the headers are those of the current record by default. */
  forward(
    record: { readonly key: K; readonly value: V; readonly timestampMs?: number; readonly headers?: readonly Header[] },
    childName?: string,
  ): void;
}

/** The context of a processor that keeps keys. It can forward only while it processes a record. */
export interface FixedKeyProcessorContext<V> extends ProcessingContext {
  forward(record: { readonly value: V; readonly timestampMs?: number; readonly headers?: readonly Header[] }): void;
}

/** A step of the application's own. Its methods are synchronous. */
export interface Processor<K, V> {
  process(record: ProcessorRecord<K, V>): void;
  close?(): void;
}

/** Creates and initializes the processor of one task, after the task's stores have been restored. */
export type ProcessorSupplier<KIn, VIn, KOut, VOut> = (context: ProcessorContext<KOut, VOut>) => Processor<KIn, VIn>;

const NO_RECORD = Symbol("no record");

const WRITES = new Set(["put", "putIfAbsent", "delete", "remove"]);

function isGenerator(value: unknown): value is Generator {
  return (value as { [Symbol.toStringTag]?: string } | null | undefined)?.[Symbol.toStringTag] === "Generator";
}

class Context implements ProcessorContext<unknown, unknown> {
  readonly applicationId: string;
  readonly taskId: string;
  isClosed = false;
  private key: unknown = NO_RECORD;
  /** Whether the task is calling the processor. At other times, its work would belong to another record, or to no commit. */
  private isInCall = false;
  private readonly stores = new Map<string, StoreView>();

  constructor(
    private readonly step: Step,
    private readonly node: Node,
    private readonly keepsKey: boolean,
  ) {
    this.applicationId = step.task.applicationId;
    this.taskId = step.task.taskId;
  }

  get recordMetadata() {
    this.checkInCall("recordMetadata");
    const { record } = this.step.task;
    return (
      record && { topic: record.topic, partition: record.partition, offset: record.offset, headers: record.headers }
    );
  }

  get streamTimeMs(): number {
    return this.step.task.streamTimeMs;
  }

  get wallClockMs(): number {
    return this.step.task.nowMs;
  }

  getStore<S>(store: StoreBuilder<S> | string): S {
    const name = typeof store === "string" ? store : store.name;
    this.checkOpen(`store ${name}`);
    if (this.stores.has(name)) return this.stores.get(name) as S;
    const definition = this.node.stores.find((each) => each.name === name);
    const api = (definition ? this.step.task.store(definition) : this.step.task.globalStore(name))?.api;
    if (!api) throw new UsageError(`store ${name} is not connected to this step; list it in the step's stores`);
    this.stores.set(name, this.guarded(name, api));
    return this.stores.get(name) as S;
  }

  schedule(
    { intervalMs, type }: { intervalMs: number; type: PunctuationType },
    punctuate: (timestampMs: number) => void,
  ): Cancellable {
    this.checkInCall("schedule");
    if (type !== "streamTime" && type !== "wallClockTime") {
      throw new UsageError(`the type of a schedule is "streamTime" or "wallClockTime", not ${type}`);
    }
    return this.step.schedule(integerAtLeast(1, "intervalMs", intervalMs), type, (timestampMs) => {
      this.step.task.acceptTime(timestampMs);
      this.callWithoutRecord(timestampMs, () => punctuate(timestampMs));
    });
  }

  forward(record: Parameters<ProcessorContext<unknown, unknown>["forward"]>[0], childName?: string): void {
    this.checkInCall("forward");
    const { task, children, forward } = this.step;
    const { timestampMs, headers } = task;
    const receiver = childName === undefined ? forward : children.get(childName);
    if (!receiver) throw new UsageError(`it has no child named ${childName}`);
    if (this.keepsKey && this.key === NO_RECORD)
      throw new UsageError("processValues cannot forward without a record; use process");
    const forwardedMs = record.timestampMs ?? timestampMs;
    if (!Number.isSafeInteger(forwardedMs) || forwardedMs < 0)
      throw new RangeError(`${forwardedMs} is not a timestamp`);
    if (forwardedMs !== timestampMs) task.acceptTime(forwardedMs);
    this.step.beforeForward(forwardedMs, forwardedMs !== timestampMs || this.key === NO_RECORD);
    receiver(this.keepsKey ? this.key : record.key, record.value, forwardedMs, record.headers ?? headers);
    // A later processor may have changed them.
    task.timestampMs = timestampMs;
    task.headers = headers;
  }

  process(instance: Processor<unknown, unknown>, record: ProcessorRecord<unknown, unknown>): void {
    const wasInCall = this.isInCall;
    this.enter(record.key, record.timestampMs, record.headers);
    try {
      synchronous(instance.process(record));
    } finally {
      this.isInCall = wasInCall;
    }
  }

  callWithoutRecord<T>(timestampMs: number, call: () => T): T {
    this.enter(NO_RECORD, timestampMs, NO_HEADERS);
    try {
      return synchronous(call());
    } finally {
      this.isInCall = false;
    }
  }

  private checkInCall(subject: string): void {
    if (this.isInCall) return;
    throw new UsageError(
      `Step ${this.step.label} used ${subject} outside of its supplier, process, punctuators and close, such as in a timer or after a promise. ` +
        "Use a step such as mapValuesAsync for asynchronous work, and the stores of KafkaStreams for queries.",
    );
  }

  private checkOpen(subject: string): void {
    if (!this.isClosed || this.isInCall) return;
    throw new UsageError(
      `Step ${this.step.label} used ${subject} after its task was closed. Stop its timers in the processor's close method.`,
    );
  }

  private guarded(name: string, api: StoreView): StoreView {
    const subject = `store ${name}`;
    const guard =
      (method: (...args: unknown[]) => unknown, writes: boolean) =>
      (...args: unknown[]) => {
        if (writes) this.checkInCall(subject);
        else this.checkOpen(subject);
        const result = method(...args);
        return isGenerator(result) ? this.guardedScan(subject, result) : result;
      };
    const members = Object.entries(api).map(([key, member]) => [
      key,
      typeof member === "function" ? guard(member, WRITES.has(key)) : member,
    ]);
    return Object.fromEntries(members) as StoreView;
  }

  /** A scan reads its store while it is iterated. */
  private *guardedScan(subject: string, entries: Iterable<unknown>): Iterable<unknown> {
    this.checkOpen(subject);
    for (const entry of entries) {
      yield entry;
      this.checkOpen(subject);
    }
  }

  private enter(key: unknown, timestampMs: number, headers: readonly Header[]): void {
    this.isInCall = true;
    this.key = key;
    this.step.task.timestampMs = timestampMs;
    this.step.task.headers = headers;
  }
}

export function processor(
  supplier: ProcessorSupplier<unknown, unknown, unknown, unknown>,
  node: () => Node,
  keepsKey: boolean,
): Operator {
  return (step) => {
    const context = new Context(step, node(), keepsKey);
    let instance: Processor<unknown, unknown> | undefined;
    step.onStart(() => {
      instance = context.callWithoutRecord(0, () => supplier(context));
      if (typeof instance?.process !== "function")
        throw new TypeError("its supplier must return an object with a process method");
    });
    step.onClose(() => {
      context.isClosed = true;
      context.callWithoutRecord(step.task.timestampMs, () => instance?.close?.());
    });
    return (key, value, timestampMs, headers) => {
      if (!instance) throw new UsageError("it received a record before it had started; a supplier cannot forward");
      context.process(instance, { key, value, timestampMs, headers });
    };
  };
}
