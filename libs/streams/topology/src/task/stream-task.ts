import { messageOf, StreamsError } from "../errors";
import type { Node } from "../graph/graph";
import type { InputRecord, StoreView, Task, TaskCounters, TaskHost, TaskOptions, TaskPosition } from "../ports";
import type { OpenStore, StoreDefinition } from "../stores/definition";
import { InputQueue } from "./input-queue";
import { Inputs } from "./inputs";
import { decodePositionMetadata, encodePositionMetadata } from "./position-metadata";
import { Steps } from "./steps";
import { type Application, TaskScope } from "./task-scope";

/** What the tasks of one subtopology share. */
export interface TaskTemplate {
  readonly id: number;
  readonly application: Application;
  readonly nodes: readonly Node[];
  readonly stages: ReadonlyMap<Node, number>;
  /** In the order of their first steps, so that one pass over the caches reaches the sinks. */
  readonly stores: readonly StoreDefinition[];
}

/** A full cache is shrunk to this fraction of its limit, so that flushes are not too frequent. */
const CACHE_FILL_AFTER_EVICTION = 0.6;

export class StreamTask implements Task {
  private readonly scope: TaskScope;
  private readonly inputs: Inputs;
  private readonly steps: Steps;
  private readonly stores: readonly OpenStore[];
  private isStarted = false;
  /** A flush has started asynchronous calls, whose results must be flushed too. */
  private isFlushing = false;

  constructor(
    private readonly template: TaskTemplate,
    partition: number,
    private readonly host: TaskHost,
    options: TaskOptions,
  ) {
    const scope = new TaskScope(template.application, `${template.id}_${partition}`, partition, host, options);
    const queues = new Map<string, InputQueue>();
    for (const node of template.nodes) {
      node.source?.topics.forEach((topic, i) => {
        queues.set(scope.topicName(topic), new InputQueue(scope, node, node.source!.formats[i]!));
      });
    }
    for (const { topic, metadata } of options.committed ?? []) {
      const { partitionTimeMs, marks } = decodePositionMetadata(metadata);
      const queue = queues.get(topic);
      if (queue) queue.partitionTimeMs = partitionTimeMs;
      scope.streamTimeMs = Math.max(scope.streamTimeMs, partitionTimeMs);
      for (const [name, value] of marks) {
        scope.committedMarks.set(name, Math.max(value, scope.committedMarks.get(name) ?? value));
      }
    }
    this.scope = scope;
    this.inputs = new Inputs(queues, options.idleMsMax);
    this.steps = new Steps(scope, template.stages);
    this.stores = template.stores.map((store) => scope.store(store));
  }

  get counters(): TaskCounters {
    return this.scope.counters;
  }

  add(topic: string, records: readonly InputRecord[], isShared = false): void {
    this.inputs.add(topic, records, isShared);
  }

  advance(topic: string, fetched: { readonly position: number; readonly lag: number }): void {
    const queue = this.inputs.queue(topic);
    queue.advanceTo(fetched.position);
    queue.lag = Math.max(fetched.lag, 0);
  }

  queuedBytes(topic: string): number {
    return this.inputs.queue(topic).bytes;
  }

  process(recordsMax: number, nowMs: number, isOverdue?: () => boolean): number {
    const { scope, inputs, steps } = this;
    this.resume(nowMs);
    if (steps.wallClock.dueMs <= nowMs) steps.wallClock.run(nowMs);
    this.limitCaches();
    let count = 0;
    while (count < recordsMax && !this.isFull()) {
      const queue = inputs.next(nowMs);
      if (!queue) break;
      const record = (scope.record = inputs.take(queue));
      if (queue.timestampMs > scope.streamTimeMs) scope.streamTimeMs = queue.timestampMs;
      if (this.host.trace) this.trace(queue, record);
      else queue.receiver(queue.key, queue.value, queue.timestampMs, record.headers);
      scope.counters.processed++;
      if (steps.streamTime.dueMs <= scope.streamTimeMs) steps.streamTime.run(scope.streamTimeMs);
      this.limitCaches();
      count++;
      if (isOverdue?.()) break;
    }
    scope.record = undefined;
    return count;
  }

  nextDeadlineMs(): number {
    if (!this.isStarted) return 0;
    const { pending, wallClock } = this.steps;
    const idleMs = this.isFull() ? Infinity : this.inputs.deadlineMs;
    return pending.reduce((first, { deadlineMs }) => Math.min(first, deadlineMs), Math.min(wallClock.dueMs, idleMs));
  }

  drain(nowMs: number): boolean {
    this.resume(nowMs);
    if (this.isFlushing && this.isIdle()) this.flush(nowMs);
    return this.isIdle();
  }

  flush(nowMs: number): void {
    this.resume(nowMs);
    this.flushCaches();
    this.isFlushing = !this.isIdle();
    if (!this.isFlushing) for (const store of this.stores) store.checkpoint();
  }

  positions(): readonly TaskPosition[] {
    const { scope } = this;
    const marks = new Map(this.isStarted ? [] : scope.committedMarks);
    for (const [name, { value }] of scope.marks) if (value >= 0) marks.set(name, value);
    return [...this.inputs.queues].flatMap(([topic, { position, partitionTimeMs }]) =>
      position === undefined
        ? []
        : { topic, offset: position, metadata: encodePositionMetadata({ partitionTimeMs, marks }) },
    );
  }

  resizeCache(bytesMax: number): void {
    this.scope.cache.bytesMax = bytesMax;
  }

  view(storeName: string): StoreView | undefined {
    return this.stores[this.template.stores.findIndex(({ name }) => name === storeName)]?.api;
  }

  close(): void {
    this.steps.close();
  }

  private trace({ receiver, key, value, timestampMs }: InputQueue, record: InputRecord): void {
    this.host.trace!(record, () => receiver(key, value, timestampMs, record.headers));
  }

  /** Starts the steps on the first call, and continues with finished asynchronous work. */
  private resume(nowMs: number): void {
    const { steps } = this;
    this.scope.nowMs = nowMs;
    if (!this.isStarted) {
      this.isStarted = true;
      steps.start(this.template.nodes);
      for (const queue of this.inputs.queues.values()) queue.receiver = steps.receiverOf(queue.node);
    }
    for (let i = 0; i < steps.pending.length; i++) steps.pending[i]!.poll();
  }

  private isIdle(): boolean {
    return this.steps.pending.every((pending) => pending.isIdle);
  }

  private isFull(): boolean {
    const { pending } = this.steps;
    for (let i = 0; i < pending.length; i++) if (pending[i]!.isFull) return true;
    return false;
  }

  /** Runs between records, so that no operator is in the middle of an update. */
  private limitCaches(): void {
    const { cache } = this.scope;
    if (cache.bytes <= cache.bytesMax) return;
    this.flushCaches();
    const fraction = (CACHE_FILL_AFTER_EVICTION * cache.bytesMax) / cache.bytes;
    if (fraction < 1) for (const store of this.stores) store.shrinkCache(fraction);
  }

  private flushCaches(): void {
    try {
      // A processor may write to a store that was flushed earlier in the pass.
      for (let hasFlushed = true; hasFlushed;) {
        hasFlushed = false;
        for (const store of this.stores) if (store.flushCache()) hasFlushed = true;
      }
    } catch (cause) {
      if (cause instanceof StreamsError) throw cause;
      const message = `Task ${this.scope.taskId} failed to flush its caches: ${messageOf(cause)}`;
      throw new StreamsError(message, { record: this.scope.record, cause });
    }
  }
}
