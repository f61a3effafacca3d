import { messageOf, StreamsError } from "../errors";
import type { Node } from "../graph/graph";
import type {
  InputRecord,
  InputState,
  StoreView,
  Task,
  TaskCounters,
  TaskHost,
  TaskOptions,
  TaskPosition,
  WriterProgress,
} from "../ports";
import type { OpenStore, StoreDefinition } from "../stores/definition";
import type { InputPartition } from "./input-partition";
import type { InputQueue } from "./input-queue";
import type { Inputs } from "./inputs";
import { type InputTemplate, openInputs } from "./open-inputs";
import {
  decodePositionMetadata,
  encodePositionMetadata,
  isQueueOffsetsMark,
  queueOffsetsMark,
} from "./position-metadata";
import { Steps } from "./steps";
import { type Application, TaskScope } from "./task-scope";

/** What the tasks of one subtopology share. */
export interface TaskTemplate extends InputTemplate {
  readonly id: number;
  readonly application: Application;
  readonly stages: ReadonlyMap<Node, number>;
  /** In the order of their first steps, so that one pass over the caches reaches the sinks. */
  readonly stores: readonly StoreDefinition[];
  /** The stores of which a window or join needs every update. */
  readonly eagerStores: readonly StoreDefinition[];
  /** By topic, the steps whose time advances with the watermark. */
  readonly followers: ReadonlyMap<string, readonly Node[]>;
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
    for (const { metadata } of options.committed ?? []) {
      const { partitionTimeMs, marks } = decodePositionMetadata(metadata);
      scope.streamTimeMs = Math.max(scope.streamTimeMs, partitionTimeMs);
      for (const [name, value] of marks) {
        if (isQueueOffsetsMark(name)) continue;
        scope.committedMarks.set(name, Math.max(value, scope.committedMarks.get(name) ?? value));
      }
    }
    scope.advanceTo(scope.streamTimeMs);
    this.scope = scope;
    this.inputs = openInputs(scope, template, options);
    this.steps = new Steps(scope, template.stages);
    this.stores = template.stores.map((store) => scope.store(store));
    if (options.forwardsEagerly) for (const store of template.eagerStores) scope.store(store).forwardAtOnce?.();
  }

  get counters(): TaskCounters {
    return this.scope.counters;
  }

  add(topic: string, records: readonly InputRecord[], isShared = false): void {
    this.inputs.add(topic, records, isShared);
  }

  advance(topic: string, fetched: { readonly position: number; readonly lag: number }): void {
    this.inputs.partition(topic).advance(fetched.position, fetched.lag);
  }

  input(topic: string): InputState {
    return this.inputs.partition(topic);
  }

  get awaitedWriter(): Task["awaitedWriter"] {
    const queue = this.inputs.awaitedWriter;
    return queue && { topic: queue.partition.topic, writer: queue.writer };
  }

  reportWriters(topic: string, writers: readonly WriterProgress[]): boolean {
    this.inputs.partition(topic).report(writers);
    return this.inputs.mayStopWaiting || this.inputs.partitions.some((each) => this.watermarkOf(each) > each.timeMs);
  }

  queuedBytes(topic: string): number {
    return this.inputs.partition(topic).bytes;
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
      if (!queue.isAhead) scope.advanceTo(queue.orderMs);
      else if (!queue.source.isInternal && this.template.isTimed) {
        scope.reportAhead(queue.source.node.label, queue.timestampMs);
      }
      queue.receiver ??= steps.receiverOf(queue.source.node);
      if (this.host.trace) this.trace(queue, record);
      else queue.receiver(queue.key, queue.value, queue.timestampMs, record.headers);
      scope.counters.processed++;
      if (steps.streamTime.dueMs <= scope.streamTimeMs) steps.streamTime.run(scope.streamTimeMs);
      this.limitCaches();
      count++;
      if (isOverdue?.()) break;
    }
    scope.record = undefined;
    this.followWatermark();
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
    return this.inputs.partitions.flatMap(({ topic, offsets, timeMs: partitionTimeMs }) => {
      if (offsets.length === 0) return [];
      const own = queueOffsetsMark(offsets);
      const metadata = encodePositionMetadata({ partitionTimeMs, marks: own ? new Map([...marks, own]) : marks });
      return { topic, offset: Math.min(...offsets), metadata };
    });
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
    this.host.trace!(record, () => receiver!(key, value, timestampMs, record.headers));
  }

  /** The time that the steps after an input would have if its topic had only one partition; -1 if they do not need it. */
  private watermarkOf({ topic, highestSentMs }: InputPartition): number {
    return this.template.followers.has(topic) ? Math.min(highestSentMs, this.inputs.watermarkMs()) : -1;
  }

  /** Closes windows although no later record has come to this partition. */
  private followWatermark(): void {
    for (const partition of this.inputs.partitions) {
      const timeMs = this.watermarkOf(partition);
      if (timeMs <= partition.timeMs || !this.isIdle()) continue;
      // Updates that wait in a cache or for an asynchronous call would be late afterwards.
      this.flushCaches();
      if (!this.isIdle()) return;
      partition.timeMs = timeMs;
      this.scope.advanceTo(timeMs);
      this.steps.advanceTime(this.template.followers.get(partition.topic)!, timeMs);
    }
  }

  /** Starts the steps on the first call, and continues with finished asynchronous work. */
  private resume(nowMs: number): void {
    const { steps } = this;
    this.scope.nowMs = nowMs;
    if (!this.isStarted) {
      this.isStarted = true;
      steps.start(this.template.nodes);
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
