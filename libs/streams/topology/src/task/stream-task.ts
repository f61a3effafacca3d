// One task: it takes the records of its inputs in the order of time, and passes them through the steps of its subtopology.
// ports/task.ts documents the methods. time/lanes.ts explains lanes and readings.
//
// A task has three times:
// - Stream time is the highest timestamp so far, as in Kafka Streams, except those of wrong clocks. It runs the punctuators.
// - Trusted time also excludes doubted timestamps, which are ahead of the task's clock and may yet prove wrong. Without
//   watermarks, windows close only up to it.
// - The watermark of a step is the time that all its inputs have reached. With watermarks, windows close only up to that.
import { withoutJobId } from "@moldau/extensions";
import { messageOf, StreamsError } from "../errors";
import type { Node } from "../graph/graph";
import { usersOfStores } from "../graph/subtopologies";
import type {
  Header,
  IdleInput,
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
import { InputWatermarks } from "../time/input-watermarks";
import { type Lanes, lanesOf } from "../time/lanes";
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
  /** The stores, in the order of their first steps, so that one pass over the caches reaches the sinks. */
  readonly stores: readonly StoreDefinition[];
  /** The stores of which a window or join needs every update. */
  readonly eagerStores: readonly StoreDefinition[];
}

/** The stage of the steps that receive records directly from the sources. */
const FIRST_STAGE = 0;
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
  private readonly partitions: readonly InputPartition[];
  private readonly inputWatermarks: InputWatermarks | undefined;
  /** Whether a watermark has moved without a record. */
  private hasNewWatermark = false;
  /** For each store, a function that flushes its cache and returns whether it had updates. */
  private readonly flushes: readonly (() => boolean)[];
  private readonly steps: Steps;
  private readonly stores: readonly OpenStore[];
  private isStarted = false;
  /** Whether a flush has started asynchronous calls, whose results must be flushed too. */
  private isFlushing = false;

  constructor(
    private readonly template: TaskTemplate,
    partition: number,
    private readonly host: TaskHost,
    options: TaskOptions,
  ) {
    const layout = needsLanes(options) ? template.lanes : lanesOf(template.nodes);
    const needsTime = template.isTimed || Boolean(options.writers?.size) || options.outputWriters !== undefined;
    const wantsWatermarks = options.usesWatermarks ?? Boolean(options.writers?.size);
    const usesWatermarks = (wantsWatermarks && needsTime) || layout.feeds.length > 1;
    const scope = new TaskScope(template.application, template.id, partition, host, options, usesWatermarks);
    for (const { metadata } of options.committed ?? []) {
      for (const [name, value] of decodePositionMetadata(metadata).marks) {
        if (isReadingMark(name)) continue;
        scope.committedMarks.set(name, Math.max(value, scope.committedMarks.get(name) ?? value));
      }
    }
    this.scope = scope;
    ({ lanes: this.lanes, readings: this.readings } = openInputs(scope, layout, template, options));
    const byLane = this.lanes.map(({ partitions }) => partitions);
    this.partitions = byLane.flat();
    byLane.forEach((partitions, lane) => {
      scope.enter(lane);
      for (const { timeMs } of partitions) scope.advanceTo(timeMs);
      scope.trust(scope.streamTimeMs);
    });
    const rules = { waits: options.idleMsMax >= 0, doubtsClocks: scope.trustedMs < Infinity };
    // A source is looped if it reads a repartition topic that this task writes. Its watermark then comes from that sink.
    const isLooped = ({ source }: Node) =>
      template.isSingleTask && options.writers === undefined && source!.writer !== undefined;
    const sources = byLane.map((lane) => lane.filter(({ queues }) => !isLooped(queues[0]!.source.node)));
    if (usesWatermarks) this.inputWatermarks = new InputWatermarks(sources, rules);
    const feeding = (node: Node, child: Node) =>
      this.partitions.filter(
        ({ queues: [first] }) => first!.source.node === node && first!.source.children.includes(child),
      );
    this.steps = new Steps(scope, template.stages, layout, {
      inputsOf: (node, child) => feeding(node, child).map(({ watermark }) => watermark),
      processedUntilMs: (node, child) =>
        Math.min(...feeding(node, child).map((each) => this.inputWatermarks!.processedUntilMs(each))),
      isLooped,
    });
    this.stores = template.stores.map((store) => scope.store(store));
    const users = usersOfStores(template.nodes);
    this.flushes = template.stores.map((store, index) =>
      this.steps.within(users.get(store)![0]!, () => this.stores[index]!.flushCache()),
    );
    if (options.usesWatermarks) for (const store of template.eagerStores) scope.store(store).forwardAtOnce?.();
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

  reportIdle(topic: string, { offset, timeMs }: IdleInput): void {
    for (const { isCaughtUp, readOffset, sourceTime } of this.readings.get(topic)!) {
      if (isCaughtUp && readOffset === offset) sourceTime.advanceTo(timeMs);
    }
  }

  confirm(endOf: (topic: string) => number, { defersWatermarks = false } = {}): boolean {
    for (const partition of this.partitions) {
      if (partition.confirmedOffset < Infinity) partition.confirmedOffset = endOf(partition.topic);
    }
    for (const lane of this.lanes) lane.onConfirmed();
    const hasMoved = !defersWatermarks && this.updateWatermarks(this.scope.nowMs);
    return hasMoved || this.lanes.some(({ mayStopWaiting }) => mayStopWaiting);
  }

  updateWatermarks(nowMs: number): boolean {
    const values = () =>
      this.partitions.flatMap(({ watermark, reachedMs }) => [watermark.timeMs, watermark.limitMs, reachedMs]);
    const before = values();
    this.inputWatermarks?.update(nowMs);
    this.hasNewWatermark ||= values().some((value, index) => value > before[index]!);
    this.hasNewWatermark ||= this.steps.watermarks?.hasDueLookup === true;
    return this.hasNewWatermark;
  }

  passWatermarks(): boolean {
    const { watermarks } = this.steps;
    if (watermarks === undefined) return false;
    watermarks.passLoops();
    this.followWatermarks();
    return watermarks.hasLaggingLoop || !this.isIdle();
  }

  get watermarks(): Readonly<Record<string, number>> {
    return this.steps.watermarks?.times ?? {};
  }

  get holdsResults(): boolean {
    return this.steps.watermarks?.holdsResults === true;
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
      // If several lanes read a record, only the first one counts and reports it.
      const isFirstReading = source.leader === undefined;
      queue.acceptHead();
      if (this.inputWatermarks) {
        scope.record = undefined;
        scope.trust(this.inputWatermarks.update(nowMs));
        steps.watermarks!.update(FIRST_STAGE);
      }
      const record = lanes[scope.lane]!.take(queue);
      scope.record = record;
      if (queue.credibility === "right") scope.trust(queue.timestampMs);
      if (queue.credibility !== "wrong") scope.advanceTo(queue.timestampMs);
      else if (!source.isInternal && isFirstReading && this.template.isTimed) {
        scope.reportAhead(source.node.label, record, queue.timestampMs, scope.streamTimeMs);
      }
      queue.receiver ??= steps.receiverOf(source.children);
      const traced = this.host.traceRecord?.(record);
      if (this.host.trace) this.trace(queue, record);
      else queue.receiver(queue.key, queue.value, queue.timestampMs, headersForSteps(queue, traced ?? record));
      traced?.end();
      if (isFirstReading) scope.counters.processed++;
      const punctuators = steps.streamTime[scope.lane]!;
      if (punctuators.dueMs <= scope.streamTimeMs) punctuators.run(scope.streamTimeMs);
      this.limitCaches();
      count++;
      if (isOverdue?.()) break;
    }
    scope.record = undefined;
    // A doubted timestamp is accepted if no record has contradicted it for some time.
    for (const partition of this.partitions) {
      if (partition.doubtedMs !== undefined && partition.isCaughtUp && partition.sourceTime.poll(nowMs))
        this.hasNewWatermark = true;
    }
    if (this.hasNewWatermark) {
      this.hasNewWatermark = false;
      this.catchUpStreamTime();
      if (this.holdsResults && this.isIdle()) this.followWatermarks();
    }
    return count;
  }

  nextDeadlineMs(): number {
    if (!this.isStarted) return 0;
    const { pending, wallClock } = this.steps;
    const idleMs = this.isFull() ? Infinity : Math.min(...this.lanes.map(({ deadlineMs }) => deadlineMs));
    const doubts = this.partitions
      .filter((each) => each.doubtedMs !== undefined && each.isCaughtUp)
      .map(({ sourceTime }) => sourceTime);
    return [...pending, ...doubts].reduce(
      (first, { deadlineMs }) => Math.min(first, deadlineMs),
      Math.min(wallClock.dueMs, idleMs),
    );
  }

  drain(nowMs: number): boolean {
    this.resume(nowMs);
    if (this.isFlushing && this.isIdle()) this.flush(nowMs);
    return this.isIdle();
  }

  flush(nowMs: number): void {
    this.resume(nowMs);
    this.followWatermarks();
    this.isFlushing = !this.isIdle();
    if (this.isFlushing) return;
    this.steps.watermarks?.publish();
    for (const store of this.stores) store.checkpoint();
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

  timeOfStore(storeName: string): number {
    return this.stores[this.template.stores.findIndex(({ name }) => name === storeName)]?.timeMs ?? -1;
  }

  close(): void {
    this.steps.close();
  }

  private trace(queue: InputQueue, record: InputRecord): void {
    const { receiver, key, value, timestampMs } = queue;
    this.host.trace!(record, () => receiver!(key, value, timestampMs, headersForSteps(queue, record)));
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

  /** Closes windows although no later record has reached them. It stops at an asynchronous call, after which a flush continues it. */
  private followWatermarks(): void {
    const { scope, steps } = this;
    this.flushCaches();
    if (!this.inputWatermarks) return;
    scope.trust(this.inputWatermarks.update(scope.nowMs));
    // Updates that wait in a cache or for a call would be late afterwards.
    for (scope.record = undefined; this.isIdle() && steps.watermarks!.fireNext(); scope.record = undefined)
      this.flushCaches();
  }

  /** A timestamp that an upstream task has doubted advances stream time once the watermark has reached it. */
  private catchUpStreamTime(): void {
    const { scope, steps } = this;
    this.lanes.forEach(({ partitions }, lane) => {
      scope.enter(lane);
      const timeMs = Math.max(...partitions.map(({ timeMs, taken }) => Math.min(timeMs, taken.timestampMs)));
      if (timeMs <= scope.streamTimeMs) return;
      scope.advanceTo(timeMs);
      steps.streamTime[lane]!.run(timeMs);
    });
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
        for (const flush of this.flushes) if (flush()) hasFlushed = true;
        for (const flush of this.steps.flushes) if (flush()) hasFlushed = true;
      }
      this.steps.watermarks?.onCachesFlushed();
    } catch (cause) {
      if (cause instanceof StreamsError) throw cause;
      const message = `Task ${this.scope.taskId} failed to flush its caches: ${messageOf(cause)}`;
      throw new StreamsError(message, { record: this.scope.record, cause });
    }
  }
}

/** Results do not inherit the id of an input job. An id in an internal topic was set by a processor, and stays. */
function headersForSteps(
  { source }: InputQueue,
  { headers }: { readonly headers: readonly Header[] },
): readonly Header[] {
  return source.isInternal ? headers : withoutJobId(headers);
}
