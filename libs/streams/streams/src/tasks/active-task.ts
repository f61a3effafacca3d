// An active task of the runtime. The `Task` of the topology package only computes, and this class connects it to I/O:
// cursors feed it input, `TaskStores` restores its state, and a `TaskWriter` sends its output. The processing loop calls
// `step`. A commit calls `drain`, `flush`, `positions` and `onCommitted`, in that order.

import { setTimeout as delay } from "node:timers/promises";
import { assert } from "@moldau/base";
import { isOutage } from "@moldau/extensions";
import { type IncomingRecord, isTracingEnabled, type OffsetToCommit } from "@moldau/client";
import {
  deadLetterRecord,
  type OutputRecord,
  type RecordFailure,
  type StoreView,
  type SubtopologyPlan,
  type Task,
  type TaskHost,
} from "@moldau/topology";
import type { StoreSnapshot, TaskStatus } from "../api/status";
import { asError } from "../errors";
import { WRITE_SPREAD_MS } from "../time/progress-watch";
import { isCopied, isOfEarlierTopic, type SourceEntry, withFacts } from "../topics/store-manifest";
import { CommitQuota } from "./commit-quota";
import { InitialInput } from "./initial-input";
import { InputCursor } from "./input-cursor";
import type { InputPosition } from "./input-starts";
import { type EndObserver, inputsOf, LocalTask } from "./local-task";
import { outlastOutage, type TaskContext } from "./task-context";
import type { TaskStores } from "./task-stores";
import { TaskWriter } from "./task-writer";
import { traceRecord } from "./trace-record";

/** A step ends after the record with which it has taken this long, however slow the application's functions are. */
const STEP_MS = 4;
const RECORDS_PER_STEP_MAX = 1024;
const SNAPSHOT_BYTES_MAX = 64 * 1024 * 1024;

export class ActiveTask extends LocalTask {
  readonly role = "active";
  /** Whether the next commit must include this task. */
  isDirty = false;
  /** Whether downstream tasks may be waiting for the commit of records that this task has processed. */
  isAwaited = false;
  /** The last committed positions. */
  committed: readonly InputPosition[] = [];
  /** The time of each store at that commit. */
  readonly storeTimes = new Map<string, number>();
  /** Set while the task is running. */
  writer: TaskWriter | undefined;
  readonly quota = new CommitQuota();
  private task: Task | undefined;
  private cursors: InputCursor[] = [];
  private unfollowProgress: (() => void) | undefined;
  /** The `InputHistory.sources` that this task's last commit has recorded. */
  private namedSources: readonly SourceEntry[] | undefined;
  private hasWork = false;
  private nextDeadlineMs = Infinity;
  private stepEndsMs = 0;
  /** `performance` is a getter on the global object, which would otherwise be called for each record. */
  private readonly clock = performance;
  private readonly isOverdue = (): boolean => this.clock.now() > this.stepEndsMs;
  private cacheBytesMax = 0;
  private counted = { processed: 0, droppedLate: 0, droppedInvalid: 0 };
  /** The store entries that remain to be written to a changelog that lacks them. */
  private backfill: Iterator<OutputRecord> | undefined;
  /** The last stable offsets of the inputs, by topic. */
  private readonly ends = new Map<string, number>();
  /** Tracks how much remains of the input that existed when the task started, which `status` reports. */
  private readonly initialInput: InitialInput;

  constructor(
    readonly subtopology: SubtopologyPlan,
    readonly partition: number,
    stores: TaskStores,
    context: TaskContext,
  ) {
    super(stores, context);
    this.initialInput = new InitialInput(context.plan, subtopology);
  }

  override get deadlineMs(): number {
    return this.nextDeadlineMs;
  }

  /** Whether the last fetches have left records behind. */
  get hasBacklog(): boolean {
    return this.cursors.some(({ lag }) => lag > 0);
  }

  /** Whether inputs have been committed for the first time since this task's last commit, which should name them. */
  get hasNewSources(): boolean {
    return this.namedSources !== undefined && this.namedSources !== this.context.inputs.history.sources;
  }

  override endObservers(): EndObserver[] {
    const inputs = this.committed.map(({ topic }) => {
      return { topic, partition: this.partition, observeEnd: (end: number) => void this.ends.set(topic, end) };
    });
    return [...super.endObservers(), ...inputs];
  }

  step(nowMs: number, mayProcess: boolean): boolean {
    // A paused task is started too, so that its stores can be queried.
    if (this.phase === "restoring" && this.stores.hasCaughtUp && this.context.hasGlobalState()) this.run();
    if (!mayProcess) return false;
    if (this.backfill !== undefined) return this.sendBackfill(this.backfill);
    const { task } = this;
    if (task === undefined || (!this.hasWork && nowMs < this.nextDeadlineMs)) return false;
    if (!this.context.keyCheck.permitsProcessing()) return false;
    this.isDirty = true;
    this.stepEndsMs = performance.now() + STEP_MS;
    const count = task.process(Math.min(RECORDS_PER_STEP_MAX, this.quota.remaining), nowMs, this.isOverdue);
    this.quota.take(count);
    this.hasWork = count > 0;
    const { progress } = this.context;
    if (count > 0) this.isAwaited = progress.order.awaited.has(this.subtopology.id);
    else if (task.awaited.some(({ writer }) => writer !== undefined)) progress.hurry();
    this.nextDeadlineMs = task.nextDeadlineMs();
    this.collectCounters(task);
    return this.hasWork;
  }

  /** Returns whether no asynchronous step is in flight. */
  drain(nowMs: number): boolean {
    const isDrained = this.task!.drain(nowMs);
    this.nextDeadlineMs = this.task!.nextDeadlineMs();
    return isDrained;
  }

  flush(nowMs: number): void {
    this.task!.flush(nowMs);
  }

  /** The positions of all inputs, including those that have had no records. */
  positions(): (InputPosition & OffsetToCommit)[] {
    const moved = this.task!.positions();
    assert(this.writer?.isComplete, `task ${this.id} commits before its records are acknowledged`);
    const facts = this.stores.prepareCommit(this.task!.counters.processed > 0);
    const sources = facts.stores.length === 0 ? [] : (this.namedSources = this.context.inputs.history.sources);
    return this.committed.map((before) => {
      const { topic, offset, metadata } = moved.find((at) => at.topic === before.topic) ?? before;
      assert(offset >= before.offset, `the offset of task ${this.id} in ${topic} has moved back`);
      const input = this.context.inputs.history.identityOf(topic);
      const epochs = this.cursors
        .filter((cursor) => cursor.topic === topic)
        .map((cursor) => cursor.epochs.epochBefore(offset));
      return {
        topic,
        partition: this.partition,
        offset,
        leaderEpoch: Math.max(-1, ...epochs),
        metadata: withFacts({ offset, metadata }, { input, sources, ...facts }),
      };
    });
  }

  /** Handles the successful commit of `positions`. */
  onCommitted(positions: readonly (InputPosition & OffsetToCommit)[]): void {
    this.context.inputs.onCommitted(positions);
    this.stores.commit();
    this.backfill ??= this.stores.missingRecords();
    for (const { name } of this.stores.plans) this.storeTimes.set(name, this.task!.timeOfStore?.(name) ?? -1);
    if (this.initialInput.takeHandover({ before: this.committed, after: positions }))
      this.context.extendInitialInput(this.initialInput.repartitionTopics);
    this.committed = positions;
    this.isDirty = this.isAwaited = false;
    this.hasWork ||= this.quota.remaining === 0;
    this.quota.renew();
    this.collectCounters(this.task!);
  }

  /** Extends the initial input after another task has written the results of its own initial input to these topics. */
  extendInitialInput(topics: readonly string[]): void {
    const { partition, context } = this;
    for (const { topic } of this.committed.filter((at) => topics.includes(at.topic)))
      this.initialInput.extend(topic, context.offsets.highWatermark({ topic, partition }));
  }

  /** The next commit includes this task, even if it has done no work. */
  requestCommit(): void {
    if (this.task !== undefined) this.isDirty = true;
  }

  resizeCache(bytesMax: number): void {
    this.cacheBytesMax = this.context.progress.order.eager.has(this.subtopology.id) ? 0 : bytesMax;
    this.task?.resizeCache(this.cacheBytesMax);
  }

  override stop(): void {
    const { task } = this;
    this.task = undefined;
    this.writer?.close();
    this.writer = undefined;
    this.backfill = undefined;
    this.isDirty = false;
    this.quota.renew();
    this.nextDeadlineMs = Infinity;
    this.unfollowProgress?.();
    for (const cursor of this.cursors.splice(0)) this.context.sources.remove(cursor);
    try {
      if (task !== undefined) this.collectCounters(task);
      task?.close();
    } catch (error) {
      this.context.warn("LISTENER", `A processor of task ${this.id} failed to close: ${String(error)}`);
    }
    super.stop();
  }

  override view(name: string): StoreView | undefined {
    return this.task?.view(name);
  }

  /** Returns undefined until the store is complete. */
  snapshot(name: string): StoreSnapshot | undefined {
    if (this.phase !== "running") return undefined;
    const { signal } = this.attempt;
    const bytes = this.stores.snapshot(name);
    const plan = this.stores.plans.find((store) => store.name === name)!;
    const decoded = (keys: readonly string[]) => ({
      *[Symbol.iterator]() {
        for (const key of keys) yield plan.decodeKey(Buffer.from(key, "latin1"));
      },
    });
    return {
      store: plan.view(bytes)!,
      get retainedBytes() {
        return bytes.retainedBytes;
      },
      changedKeys: () => decoded(bytes.changedKeys()),
      get problem() {
        if (signal.aborted) return "its task has stopped";
        return bytes.retainedBytes > SNAPSHOT_BYTES_MAX ? "too much of it has changed since the read began" : undefined;
      },
      close: bytes.close,
    };
  }

  override status(): TaskStatus {
    const moved = this.task?.positions() ?? [];
    let lag = 0;
    for (const before of this.committed) {
      const { topic, offset } = moved.find((at) => at.topic === before.topic) ?? before;
      const fetchedEnd = this.cursors.find((cursor) => cursor.topic === topic)?.endOffset ?? 0;
      lag += Math.max(offset, fetchedEnd, this.ends.get(topic) ?? 0) - offset;
    }
    // Results for repartition topics reach their readers only with the commit, so until then their input counts as unread.
    const awaitsCommit = this.isDirty && this.initialInput.repartitionTopics.length > 0;
    const initialLag = this.initialInput.lagAt(
      this.committed.map((before) =>
        awaitsCommit ? before : (moved.find((at) => at.topic === before.topic) ?? before),
      ),
    );
    const awaited = this.task?.awaited.at(-1);
    const watermarks = this.task?.watermarks ?? {};
    return {
      ...super.status(),
      lag,
      ...(initialLag > 0 && { initialLag }),
      ...(this.isDirty && this.initialInput.lagAt(this.committed) > 0 && { hasUncommittedInitialInput: true }),
      ...(Object.keys(watermarks).length > 0 && { watermarks }),
      ...(awaited && { waitingFor: this.context.progress.describe(awaited, this.partition) }),
    };
  }

  /**
   * Looks up the start positions. It waits for stable offsets, which show that the previous owner's commit is decided, so the
   * changelog ends that are looked up next include that commit.
   */
  protected async lookUpInputs(signal: AbortSignal): Promise<InputPosition[]> {
    const { inputs, offsets } = this.context;
    await this.context.fencePredecessors();
    const positions = await Promise.all(
      inputsOf(this.subtopology, this.partition, this.context).map(async (input) => {
        const known = this.committed.find(({ topic }) => topic === input.topic);
        const [position, end] = await Promise.all([inputs.startOf(input, known), offsets.lastStable(input)]);
        this.ends.set(input.topic, end);
        this.initialInput.endsAt(input.topic, end);
        return position;
      }),
    );
    if (!signal.aborted) this.committed = positions;
    return positions;
  }

  private sendBackfill(records: Iterator<OutputRecord>): boolean {
    this.isDirty = true;
    for (let count = 0; count < RECORDS_PER_STEP_MAX && this.backfill !== undefined; count++) {
      const next = records.next();
      if (next.done) this.backfill = undefined;
      else this.send(next.value);
    }
    return true;
  }

  /**
   * Ends the restoration: creates the computing task and its writer, and starts to read the inputs from the committed
   * positions.
   */
  private run(): void {
    const { context, partition } = this;
    this.backfill = this.stores.activate();
    const host = this.createHost();
    const { order } = context.progress;
    const task = this.subtopology.createTask(partition, host, {
      cacheBytesMax: this.cacheBytesMax,
      idleMsMax: context.options.taskIdleMsMax ?? 0,
      committed: this.committed.map((at) => ({
        ...at,
        metadata: withFacts(at, undefined),
        isRecreated: isOfEarlierTopic(at, context.topics.get(at.topic)!, context.clusterId),
        endOfCopy: isCopied(at, context.clusterId) ? this.ends.get(at.topic) : undefined,
      })),
      onFailure: (failure) => this.handle(failure),
      writers: order.writers,
      confirmsInputs: true,
      outputWriters: order.outputWriters.get(this.subtopology.id),
      lookUpEnds: context.options.streamTime === "java" ? undefined : (onEnds) => this.lookUpEnds(onEnds),
      usesWatermarks: context.options.streamTime !== "java",
      mergedBytesMax: context.mergedBytesMax,
      ...context.untimely.taskOptions((topic, failure) =>
        this.sendDeadLetter(deadLetterRecord(topic, failure, Date.now())),
      ),
    });
    const { subtopology } = this;
    this.unfollowProgress = context.progress.follow({ subtopology, partition, task, wake: host.wake });
    this.task = task;
    this.counted = { ...task.counters };
    this.writer = new TaskWriter(subtopology, this.stores, context, (error, isCause) => {
      if (isCause) this.reportedError = error;
      this.fail(error);
    });
    const onReceived = (records: readonly IncomingRecord[]): void => {
      this.hasWork = true;
      context.keyCheck.inspect(records);
    };
    // A task can read one topic at several positions. Each such reading has a cursor of its own.
    const readingsOf = (topic: string) => Array.from({ length: task.readingsOf(topic) }, (_, reading) => reading);
    this.cursors = this.committed.flatMap(({ topic, offset, leaderEpoch }) =>
      readingsOf(topic).map(
        (reading) =>
          new InputCursor({ topic, partition, offset, leaderEpoch, reading }, task, onReceived, (error) =>
            this.fail(error),
          ),
      ),
    );
    for (const cursor of this.cursors) context.sources.add(cursor, context.topics.get(cursor.topic)!.topicId);
    // The task must not wait for a topic that has fewer partitions than the subtopology has tasks.
    for (const topic of this.subtopology.sourceTopics) {
      if (this.cursors.some((cursor) => cursor.topic === topic)) continue;
      for (const reading of readingsOf(topic)) task.advance(topic, { position: 0, lag: 0 }, reading);
    }
    this.hasWork = true;
    this.enter("running");
    context.wake();
  }

  /**
   * Looks up the high watermarks of the inputs. Last stable offsets would not do, because the records after an open transaction
   * may be older than the records of another input.
   */
  private lookUpEnds(onEnds: (ends: ReadonlyMap<string, number>) => void): void {
    const { offsets, warn } = this.context;
    const { signal } = this.attempt;
    const lookUp = () =>
      Promise.all(this.cursors.map(async (at) => [at.topic, await offsets.highWatermark(at)] as const));
    delay(WRITE_SPREAD_MS, undefined, { signal })
      .then(() => outlastOutage(lookUp, signal, warn))
      .then(
        (ends) => onEnds(new Map(ends)),
        (error: unknown) => {
          if (!signal.aborted) this.fail(asError(error));
        },
      );
  }

  private createHost(): TaskHost {
    const { context, stores } = this;
    const { signal } = this.attempt;
    return {
      store: (name) =>
        stores.plans.some((store) => store.name === name) ? stores.store(name) : context.globalStore(name),
      send: (record) => this.send(record),
      outlast: (error, call) => this.outlast(error, call, signal),
      spill: context.output.values.spill,
      objectionTo: context.outputChecks?.objectionTo,
      partitionCount: (topic) => {
        const count = context.topics.get(topic)?.partitions;
        if (count !== undefined) return count;
        throw new Error(`A partitioner needs a topic that the topology names, but ${topic} was chosen for a record.`);
      },
      wake: () => {
        this.hasWork = true;
        context.wake();
      },
      trace: isTracingEnabled() && !context.options.traceRecord ? traceRecord : undefined,
      traceRecord: context.options.traceRecord,
    };
  }

  /** A processor that writes while it is being closed writes nothing, because no commit follows. */
  private send(record: OutputRecord): void {
    this.writer?.send(record);
  }

  private sendDeadLetter(letter: OutputRecord): void {
    this.send(this.context.outputChecks?.fitted(letter, Date.now()) ?? letter);
  }

  /** Retries a serde call until its outage ends. Returns undefined if the error is no outage, or the task has stopped. */
  private outlast<T>(error: unknown, call: () => T | Promise<T>, signal: AbortSignal): Promise<T> | undefined {
    if (!isOutage(error) || signal.aborted) return undefined;
    return this.context.outages.outlast(error, call, () => !signal.aborted);
  }

  /** Decides whether processing continues after a failed record, and writes the dead letter if it does. */
  private handle(failure: RecordFailure): "fail" | "continue" {
    const { deadLetterTopic, onFailure } = this.context.options;
    if (failure.stage !== "processing" && isOutage(failure.error)) return "fail";
    this.context.counters.failed++;
    const defaultVerdict = deadLetterTopic === undefined ? "fail" : "continue";
    const verdict = onFailure === undefined ? defaultVerdict : onFailure(failure);
    if (verdict !== "continue") return "fail";
    if (deadLetterTopic !== undefined) this.sendDeadLetter(deadLetterRecord(deadLetterTopic, failure, Date.now()));
    return "continue";
  }

  private collectCounters({ counters }: Task): void {
    for (const name of ["processed", "droppedLate", "droppedInvalid"] as const) {
      this.context.counters[name] += counters[name] - this.counted[name];
      this.counted[name] = counters[name];
    }
  }
}
