import { messageOf, StreamsError } from "../errors";
import type { Node } from "../graph/graph";
import { usersOfStores } from "../graph/subtopologies";
import type {
  InputRecord,
  StoreView,
  Task,
  TaskCounters,
  TaskHost,
  TaskOptions,
  TaskPosition,
  WriterProgress,
} from "../ports";
import type { OpenStore, StoreDefinition } from "../stores/definition";
import { type Feed, type Lanes, lanesOf } from "../time/lanes";
import type { InputPartition } from "./input-partition";
import type { InputQueue } from "./input-queue";
import type { Inputs } from "./inputs";
import { type InputTemplate, openInputs } from "./open-inputs";
import {
  decodePositionMetadata,
  encodePositionMetadata,
  isReadingMark,
  positionOfReadings,
  readingsIn,
} from "./position-metadata";
import { Steps } from "./steps";
import { type Application, TaskScope } from "./task-scope";

/** What the tasks of one subtopology share. */
export interface TaskTemplate extends InputTemplate {
  readonly id: number;
  readonly application: Application;
  readonly nodes: readonly Node[];
  readonly lanes: Lanes;
  readonly stages: ReadonlyMap<Node, number>;
  /** In the order of their first steps, so that one pass over the caches reaches the sinks. */
  readonly stores: readonly StoreDefinition[];
  /** The stores of which a window or join needs every update. */
  readonly eagerStores: readonly StoreDefinition[];
  /** The steps whose time advances with the watermark of a feed. */
  followersAt(feed: Feed): readonly Node[];
}

/** A full cache is shrunk to this fraction of its limit, so that flushes are not too frequent. */
const CACHE_FILL_AFTER_EVICTION = 0.6;

/** A task that no longer merges keeps its lanes while they are at different offsets. */
function needsLanes({ writers, committed = [] }: TaskOptions): boolean {
  return (
    Boolean(writers?.size) || committed.some((at) => readingsIn(decodePositionMetadata(at.metadata), at.offset) > 1)
  );
}

export class StreamTask implements Task {
  private readonly scope: TaskScope;
  private readonly lanes: readonly Inputs[];
  private readonly readings: ReadonlyMap<string, readonly InputPartition[]>;
  /** The inputs whose watermark closes windows, and the steps that it reaches. */
  private readonly followed: { lane: number; partition: InputPartition; followers: readonly Node[] }[] = [];
  /** One for each store. */
  private readonly flushes: readonly (() => boolean)[];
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
    const scope = new TaskScope(template.application, template.id, partition, host, options);
    for (const { metadata } of options.committed ?? []) {
      for (const [name, value] of decodePositionMetadata(metadata).marks) {
        if (isReadingMark(name)) continue;
        scope.committedMarks.set(name, Math.max(value, scope.committedMarks.get(name) ?? value));
      }
    }
    const layout = needsLanes(options) ? template.lanes : lanesOf(template.nodes);
    this.scope = scope;
    ({ lanes: this.lanes, readings: this.readings } = openInputs(scope, layout, template, options));
    this.lanes.forEach(({ partitions }, lane) => {
      scope.enter(lane);
      for (const partition of partitions) {
        scope.advanceTo(partition.timeMs);
        const { node } = partition.queues[0]!.source;
        const followers = template.followersAt(layout.feeds[lane]!.find(({ source }) => source === node)!);
        if (followers.length > 0) this.followed.push({ lane, partition, followers });
      }
    });
    this.steps = new Steps(scope, template.stages, layout);
    this.stores = template.stores.map((store) => scope.store(store));
    const users = usersOfStores(template.nodes);
    this.flushes = template.stores.map((store, index) =>
      this.steps.inLaneOf(users.get(store)![0]!, () => this.stores[index]!.flushCache()),
    );
    if (options.forwardsEagerly) for (const store of template.eagerStores) scope.store(store).forwardAtOnce?.();
  }

  get counters(): TaskCounters {
    return this.scope.counters;
  }

  readingsOf(topic: string): number {
    return this.readings.get(topic)?.length ?? 0;
  }

  add(topic: string, records: readonly InputRecord[], isShared = false, reading = 0): void {
    const partition = this.input(topic, reading);
    this.lanes.find(({ partitions }) => partitions.includes(partition))!.add(partition, records, isShared);
  }

  advance(topic: string, fetched: { readonly position: number; readonly lag: number }, reading = 0): void {
    this.input(topic, reading).advance(fetched.position, fetched.lag);
  }

  input(topic: string, reading = 0): InputPartition {
    const partition = this.readings.get(topic)?.[reading];
    if (!partition) throw new Error(`The task does not read topic ${topic}.`);
    return partition;
  }

  get awaited(): Task["awaited"] {
    return this.lanes.flatMap(({ awaitedWriter: queue, awaitedPartition }): Task["awaited"] => {
      if (queue) return [{ topic: queue.partition.topic, writer: queue.writer }];
      return awaitedPartition ? [{ topic: awaitedPartition.topic, writer: undefined }] : [];
    });
  }

  reportWriters(topic: string, writers: readonly WriterProgress[], reading = 0): void {
    this.input(topic, reading).report(writers);
  }

  confirm(endOf: (topic: string) => number): boolean {
    for (const partition of this.lanes.flatMap(({ partitions }) => partitions)) {
      if (partition.confirmedOffset < Infinity) partition.confirmedOffset = endOf(partition.topic);
    }
    return (
      this.lanes.some(({ mayStopWaiting }) => mayStopWaiting) ||
      this.followed.some(({ lane, partition }) => this.watermarkOf(lane, partition) > partition.timeMs)
    );
  }

  queuedBytes(topic: string): number {
    return this.input(topic).bytes;
  }

  process(recordsMax: number, nowMs: number, isOverdue?: () => boolean): number {
    const { scope, lanes, steps } = this;
    this.resume(nowMs);
    if (steps.wallClock.dueMs <= nowMs) steps.wallClock.run(nowMs);
    this.limitCaches();
    let count = 0;
    while (count < recordsMax && !this.isFull()) {
      const queue = lanes.length === 1 ? lanes[0]!.next(nowMs) : this.nextOfLanes(nowMs);
      if (!queue) break;
      const { source } = queue;
      const record = (scope.record = lanes[scope.lane]!.take(queue));
      if (!queue.isAhead) scope.advanceTo(queue.orderMs);
      else if (!source.isInternal && !source.leader && this.template.isTimed) {
        scope.reportAhead(source.node.label, queue.timestampMs);
      }
      queue.receiver ??= steps.receiverOf(source.children);
      const traced = this.host.traceRecord?.(record);
      if (this.host.trace) this.trace(queue, record);
      else queue.receiver(queue.key, queue.value, queue.timestampMs, (traced ?? record).headers);
      traced?.end();
      if (source.leader === undefined) scope.counters.processed++;
      const punctuators = steps.streamTime[scope.lane]!;
      if (punctuators.dueMs <= scope.streamTimeMs) punctuators.run(scope.streamTimeMs);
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
    const idleMs = this.isFull() ? Infinity : Math.min(...this.lanes.map(({ deadlineMs }) => deadlineMs));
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
    return [...this.readings].flatMap(([topic, readings]) => {
      if (readings.some(({ readOffset }) => readOffset === undefined)) return [];
      const { offset, partitionTimeMs, marks: own } = positionOfReadings(readings);
      const metadata = encodePositionMetadata({ partitionTimeMs, marks: new Map([...marks, ...own]) });
      return { topic, offset, metadata };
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

  /** Enters the lane of the next record. The second pass finds a record that has only waited for a leading lane to skip it. */
  private nextOfLanes(nowMs: number): InputQueue | undefined {
    const { lanes, scope } = this;
    for (let turn = 0; turn < 2 * lanes.length; turn++) {
      scope.enter(turn % lanes.length);
      const queue = lanes[scope.lane]!.next(nowMs);
      if (queue) return queue;
    }
    return undefined;
  }

  /** The time that the steps after an input would have if its topic had only one partition. */
  private watermarkOf(lane: number, { highestSentMs }: InputPartition): number {
    return Math.min(highestSentMs, this.lanes[lane]!.watermarkMs());
  }

  /** Closes windows although no later record has come to this partition. */
  private followWatermark(): void {
    for (const { lane, partition, followers } of this.followed) {
      const timeMs = this.watermarkOf(lane, partition);
      if (timeMs <= partition.timeMs || !this.isIdle()) continue;
      // Updates that wait in a cache or for an asynchronous call would be late afterwards.
      this.flushCaches();
      if (!this.isIdle()) return;
      partition.timeMs = timeMs;
      this.scope.enter(lane);
      this.scope.advanceTo(timeMs);
      this.steps.advanceTime(followers, timeMs);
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
    // With several lanes, a flush would apply a horizon that the waiting records have not reached. The next commit drains them.
    if (cache.bytes <= cache.bytesMax || (this.lanes.length > 1 && !this.isIdle())) return;
    this.flushCaches();
    const fraction = (CACHE_FILL_AFTER_EVICTION * cache.bytesMax) / cache.bytes;
    if (fraction < 1) for (const store of this.stores) store.shrinkCache(fraction);
  }

  private flushCaches(): void {
    try {
      // A processor may write to a store that was flushed earlier in the pass.
      for (let hasFlushed = true; hasFlushed;) {
        hasFlushed = false;
        for (const flush of this.flushes) if (flush()) hasFlushed = true;
        for (const flush of this.steps.flushes) if (flush()) hasFlushed = true;
      }
    } catch (cause) {
      if (cause instanceof StreamsError) throw cause;
      const message = `Task ${this.scope.taskId} failed to flush its caches: ${messageOf(cause)}`;
      throw new StreamsError(message, { record: this.scope.record, cause });
    }
  }
}
