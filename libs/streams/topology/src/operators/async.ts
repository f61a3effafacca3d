// The steps that call an asynchronous function of the application for each record.
import { integerAtLeast } from "../errors";
import type { Operator, OrderedQueue, Pending, Receiver, Step } from "../graph/step";
import type { Header } from "../ports";
import { Fifo } from "../task/collections";
import { identityOf } from "./key-identity";

/** The platform's `AbortSignal`, which the types of this package cannot name. */
export type CallSignal = typeof globalThis extends { AbortSignal: { prototype: infer Signal } }
  ? Signal
  : { readonly aborted: boolean };

declare const AbortController: new () => { readonly signal: CallSignal; abort(reason: unknown): void };

/** The last argument of an asynchronous step's function. */
export interface AsyncCall {
  /** Aborted when the call times out or the task closes. Pass it to `fetch` and similar functions. */
  readonly signal: CallSignal;
  readonly timestampMs: number;
  /** The record's headers, such as `traceparent`. */
  readonly headers: readonly Header[];
}

/** Options of an asynchronous step. */
export interface AsyncOptions {
  /** The step's name in descriptions and errors. */
  readonly name?: string;
  /** The most calls in flight for each task; 16 by default. Calls for the same key run one after another. */
  readonly concurrency?: number;
  /** A call that takes longer is aborted, and counts as a failure of its record; 10 seconds by default. */
  readonly timeoutMs?: number;
  /** How often a call that fails or times out is repeated, unless its error has `retriable: false`; 0 by default. */
  readonly retries?: number;
  /** The pause before the first retry, which doubles with each further one up to 32 times as much; 100 by default. */
  readonly backoffMs?: number;
}

export interface AsyncStep {
  call(key: unknown, value: unknown, call: AsyncCall): unknown;
  /** Turns a result into records. */
  emit(result: unknown, key: unknown, value: unknown, forward: (key: unknown, value: unknown) => void): void;
}

class Call implements AsyncCall {
  /** The end of the current attempt or pause. Infinity for a pause whose end the next poll sets. */
  deadlineMs = Infinity;
  startedMs = Infinity;
  failures = 0;
  /** The next call for the same key. */
  successor: Call | undefined;
  private controller: InstanceType<typeof AbortController> | undefined;

  constructor(
    readonly key: unknown,
    readonly value: unknown,
    readonly timestampMs: number,
    readonly headers: readonly Header[],
    readonly identity: unknown,
    readonly complete: ReturnType<OrderedQueue["reserve"]>,
  ) {}

  /** Created on demand, because a controller costs more than the rest of a call. */
  get signal(): CallSignal {
    return (this.controller ??= new AbortController()).signal;
  }

  renewSignal(): void {
    this.controller = undefined;
  }

  abort(reason: Error): void {
    (this.controller ??= new AbortController()).abort(reason);
  }
}

/** How long the waiting calls may take if they all have the same key. A commit waits for them, within its transaction's timeout. */
const BACKLOG_MS = 2000;
const WAITING_MIN = 2;
const DOUBLINGS_MAX = 5;

/** The calls of one step. They finish in any order, and their results leave in the order of the input. */
class Calls implements Pending {
  readonly queue: OrderedQueue;
  private readonly startable = new Fifo<Call>();
  /** The running calls, in the order of their deadlines. */
  private readonly running = new Set<Call>();
  /** The calls that pause before a retry. They keep their places, so that a failing service gets fewer calls. */
  private readonly pausing = new Set<Call>();
  private readonly lastByKey = new Map<unknown, Call>();
  private waiting = 0;
  /** How long the calls took that finished last. */
  private durationMs = Infinity;
  /** The earliest start of the calls that have finished since the last poll. */
  private finishedSinceMs = Infinity;

  constructor(
    private readonly step: Step,
    private readonly definition: AsyncStep,
    private readonly limits: Required<Omit<AsyncOptions, "name">>,
  ) {
    this.queue = step.queue();
  }

  get isIdle(): boolean {
    return this.waiting === 0 && this.running.size + this.pausing.size === 0;
  }

  /** A commit waits for all calls, so few may wait for their turn. */
  get isFull(): boolean {
    const { waiting } = this;
    return waiting >= this.limits.concurrency || (waiting >= WAITING_MIN && waiting * this.durationMs >= BACKLOG_MS);
  }

  get deadlineMs(): number {
    const [first] = this.running;
    let deadlineMs = first?.deadlineMs ?? Infinity;
    for (const call of this.pausing) deadlineMs = Math.min(deadlineMs, call.deadlineMs);
    return deadlineMs;
  }

  readonly add: Receiver = (key, value, timestampMs, headers) => {
    const identity = identityOf(key);
    const call = new Call(key, value, timestampMs, headers, identity, this.queue.reserve(value));
    const previous = this.lastByKey.get(identity);
    if (key !== null) this.lastByKey.set(identity, call);
    if (previous) previous.successor = call;
    else this.startable.push(call);
    this.waiting++;
    this.startCalls();
  };

  poll(): void {
    for (const call of this.running) {
      if (call.deadlineMs > this.step.task.nowMs) break;
      const error = new Error(`the call did not finish within its timeoutMs of ${this.limits.timeoutMs}`);
      error.name = "TimeoutError";
      this.fail(call, error);
      call.abort(error);
    }
    for (const call of this.pausing) this.retryIfDue(call);
    if (this.finishedSinceMs < Infinity) this.durationMs = this.step.task.nowMs - this.finishedSinceMs;
    this.finishedSinceMs = Infinity;
    this.queue.poll();
    this.startCalls();
  }

  close(): void {
    const calls = [...this.running];
    this.running.clear();
    this.pausing.clear();
    for (const call of calls) call.abort(new Error("The task was closed."));
  }

  private startCalls(): void {
    while (this.running.size + this.pausing.size < this.limits.concurrency && this.startable.length > 0) {
      // One call must run in any case, because the results may be waiting for it.
      if (this.running.size > 0 && this.queue.hasEnoughResults) return;
      const call = this.startable.shift()!;
      this.waiting--;
      call.startedMs = this.step.task.nowMs;
      this.attempt(call);
    }
  }

  /** The outcome of an attempt that has timed out is ignored. */
  private attempt(call: Call): void {
    const { failures } = call;
    call.deadlineMs = this.step.task.nowMs + this.limits.timeoutMs;
    this.running.add(call);
    new Promise((resolve) => resolve(this.definition.call(call.key, call.value, call))).then(
      (result) => call.failures === failures && this.finish(call, () => this.emit(call, result), result),
      (error: unknown) => call.failures === failures && this.fail(call, error),
    );
  }

  private fail(call: Call, error: unknown): void {
    const isFinal =
      call.failures++ === this.limits.retries || (error as { retriable?: unknown } | null)?.retriable === false;
    if (isFinal) return this.finish(call, () => this.step.task.fail("processing", this.step.label, error));
    if (!this.running.delete(call)) return;
    // The task's clock is current only during a poll.
    call.deadlineMs = Infinity;
    this.pausing.add(call);
    this.step.task.wake();
  }

  private retryIfDue(call: Call): void {
    const { nowMs } = this.step.task;
    if (call.deadlineMs === Infinity)
      call.deadlineMs = nowMs + this.limits.backoffMs * 2 ** Math.min(call.failures - 1, DOUBLINGS_MAX);
    if (call.deadlineMs > nowMs) return;
    this.pausing.delete(call);
    call.renewSignal();
    this.attempt(call);
  }

  private finish(call: Call, action: () => void, result?: unknown): void {
    if (!this.running.delete(call)) return;
    this.finishedSinceMs = Math.min(this.finishedSinceMs, call.startedMs);
    if (call.successor) this.startable.push(call.successor);
    else this.lastByKey.delete(call.identity);
    call.complete(action, result);
    this.step.task.wake();
  }

  private emit(call: Call, result: unknown): void {
    const { forward, task, label } = this.step;
    try {
      this.definition.emit(result, call.key, call.value, (key, value) =>
        forward(key, value, call.timestampMs, call.headers),
      );
    } catch (error) {
      task.fail("processing", label, error);
    }
  }
}

export function asyncOperator(definition: AsyncStep, options: AsyncOptions): Operator {
  const limits = {
    concurrency: integerAtLeast(1, "concurrency", options.concurrency ?? 16),
    timeoutMs: integerAtLeast(1, "timeoutMs", options.timeoutMs ?? 10_000),
    retries: integerAtLeast(0, "retries", options.retries ?? 0),
    backoffMs: integerAtLeast(0, "backoffMs", options.backoffMs ?? 100),
  };
  return (step) => {
    const calls = new Calls(step, definition, limits);
    step.track(calls);
    return calls.queue.limited(step.label, calls.add);
  };
}
