// Joins a task of the topology core to its readers, its stores and the producer.
import { type DeliveryListener, isTracingEnabled, type KafkaClientError, type OffsetToCommit } from "@moldau/client";
import {
  deadLetterRecord,
  type OutputRecord,
  type RecordFailure,
  type StoreView,
  type SubtopologyPlan,
  type Task,
  type TaskHost,
  type TaskPosition,
} from "@moldau/topology";
import type { TaskStatus } from "../api/status";
import { isTransient, StreamsRuntimeError } from "../errors";
import { objectionTo } from "../topics/output-rules";
import { type StoreEntry, withManifest } from "../topics/store-manifest";
import { CommitQuota } from "./commit-quota";
import { InputCursor } from "./input-cursor";
import { LocalTask } from "./local-task";
import { inputStart } from "./start-offsets";
import type { TaskContext } from "./task-context";
import type { TaskStores } from "./task-stores";
import { traceRecord } from "./trace-record";

/** A step ends after the record with which it has taken this long, however slow the application's functions are. */
const STEP_MS = 4;
const RECORDS_PER_STEP_MAX = 1024;

export class ActiveTask extends LocalTask {
  readonly role = "active";
  /** Whether the next commit must include this task. */
  isDirty = false;
  /** The last committed positions. */
  committed: readonly TaskPosition[] = [];
  /** Records that the producer has neither delivered nor failed. */
  unacknowledged = 0;
  readonly quota = new CommitQuota();
  private task: Task | undefined;
  private cursors: InputCursor[] = [];
  private hasWork = false;
  private nextDeadlineMs = Infinity;
  private stepEndsMs = 0;
  private readonly isOverdue = (): boolean => performance.now() > this.stepEndsMs;
  private cacheBytesMax = 0;
  private counted = { processed: 0, droppedLate: 0, droppedInvalid: 0 };
  private listener!: DeliveryListener;

  constructor(
    private readonly subtopology: SubtopologyPlan,
    readonly partition: number,
    stores: TaskStores,
    context: TaskContext,
  ) {
    super(stores, context);
  }

  override get deadlineMs(): number {
    return this.nextDeadlineMs;
  }

  get lag(): number {
    return this.cursors.reduce((sum, { lag }) => sum + lag, 0);
  }

  step(nowMs: number, mayProcess: boolean): boolean {
    if (!mayProcess) return false;
    if (this.phase === "restoring" && this.stores.hasCaughtUp) this.run();
    const { task } = this;
    if (task === undefined || (!this.hasWork && nowMs < this.nextDeadlineMs)) return false;
    this.isDirty = true;
    this.stepEndsMs = performance.now() + STEP_MS;
    const count = task.process(Math.min(RECORDS_PER_STEP_MAX, this.quota.remaining), nowMs, this.isOverdue);
    this.quota.take(count);
    this.hasWork = count > 0;
    this.nextDeadlineMs = task.nextDeadlineMs();
    this.collectCounters(task);
    return count > 0;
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
  positions(): (TaskPosition & OffsetToCommit)[] {
    const moved = this.task!.positions();
    const manifest = this.partition === 0 ? this.manifest() : [];
    return this.committed.map((before) => {
      const { topic, offset, metadata } = moved.find((at) => at.topic === before.topic) ?? before;
      return { topic, partition: this.partition, offset, metadata: withManifest(metadata, manifest) };
    });
  }

  /** The cluster has committed `positions`. */
  onCommitted(positions: readonly TaskPosition[]): void {
    this.stores.commit();
    this.committed = positions;
    this.isDirty = false;
    this.hasWork ||= this.quota.remaining === 0;
    this.quota.renew();
    this.collectCounters(this.task!);
  }

  /** The next commit includes this task, even if it has done no work. */
  requestCommit(): void {
    if (this.task !== undefined) this.isDirty = true;
  }

  resizeCache(bytesMax: number): void {
    this.cacheBytesMax = bytesMax;
    this.task?.resizeCache(bytesMax);
  }

  override stop(): void {
    const { task } = this;
    this.task = undefined;
    this.isDirty = false;
    this.quota.renew();
    this.nextDeadlineMs = Infinity;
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

  override status(): TaskStatus {
    return { ...super.status(), lag: this.lag };
  }

  /** Stable offsets show that the last owner's commit is decided, so the changelog ends that are looked up next include it. */
  protected override async lookUpInputs(signal: AbortSignal): Promise<void> {
    const { topics } = this.context;
    const inputs = this.subtopology.sourceTopics.filter((topic) => this.partition < topics.get(topic)!.partitions);
    const positions = await Promise.all(inputs.map((topic) => this.startOf(topic)));
    if (!signal.aborted) this.committed = positions;
  }

  private async startOf(topic: string): Promise<TaskPosition> {
    const { offsets, options, plan, warn } = this.context;
    const input = { topic, partition: this.partition };
    const committed = await offsets.committed(input);
    const isInternal = plan.repartitionTopics.some(({ name }) => name === topic);
    const reset = isInternal ? "earliest" : (options.offsetReset ?? "earliest");
    const { at, problem } = inputStart(committed?.offset, await offsets.range(input), reset);
    const name = `${topic}-${this.partition}`;
    if (at === "none") {
      throw new StreamsRuntimeError(
        "NO_OFFSET",
        `Application ${plan.applicationId} cannot read ${name}: ${problem ?? "it has no committed offset"}, and offsetReset is "none". ` +
          "Reset the offsets of the application's group, or choose another offsetReset.",
      );
    }
    const offset = at === "latest" ? await offsets.lastStable(input) : at;
    if (problem !== undefined)
      warn("OFFSET_RESET", `Reading ${name} continues at offset ${offset}, because ${problem}.`);
    return { topic, offset, metadata: committed?.metadata ?? "" };
  }

  private run(): void {
    const { context, partition } = this;
    this.stores.unfollow();
    this.stores.commit();
    const task = this.subtopology.createTask(partition, this.createHost(), {
      cacheBytesMax: this.cacheBytesMax,
      idleMsMax: context.options.taskIdleMsMax ?? 0,
      committed: this.committed.map((at) => ({ ...at, metadata: withManifest(at.metadata, []) })),
      onFailure: (failure) => this.handle(failure),
    });
    this.task = task;
    this.counted = { ...task.counters };
    this.listener = this.createListener(task);
    const onReceived = (): void => void (this.hasWork = true);
    this.cursors = this.committed.map(
      ({ topic, offset }) =>
        new InputCursor({ topic, partition, offset }, task, onReceived, (error) => this.fail(error)),
    );
    for (const cursor of this.cursors) context.sources.add(cursor);
    // The task must not wait for a topic that has fewer partitions than the subtopology has tasks.
    for (const topic of this.subtopology.sourceTopics) {
      if (!this.cursors.some((cursor) => cursor.topic === topic)) task.advance(topic, { position: 0, lag: 0 });
    }
    this.hasWork = true;
    this.phase = "running";
    context.wake();
  }

  private createHost(): TaskHost {
    const { context, stores } = this;
    const { outputRules } = context;
    return {
      store: (name) =>
        stores.plans.some((store) => store.name === name) ? stores.store(name) : context.globalStore(name),
      send: (record) => this.send(record),
      objectionTo:
        outputRules &&
        ((record, nowMs) => {
          const rules = outputRules.get(record.topic);
          return rules && objectionTo(record, rules, nowMs);
        }),
      partitionCount: (topic) => {
        const count = context.topics.get(topic)?.partitions;
        if (count !== undefined) return count;
        throw new Error(`A partitioner needs a topic that the topology names, but ${topic} was chosen for a record.`);
      },
      wake: () => {
        this.hasWork = true;
        context.wake();
      },
      trace: isTracingEnabled() ? traceRecord : undefined,
    };
  }

  /** A processor that writes while it is being closed writes nothing, because no commit follows. */
  private send(record: OutputRecord): void {
    if (this.task === undefined) return;
    this.unacknowledged++;
    this.context.output.send(record, this.listener);
  }

  private createListener(task: Task): DeliveryListener {
    const storesByTopic = new Map(this.stores.changelogs.map(({ topic, store }) => [topic, store.name]));
    return {
      onAcknowledged: ({ partition, offset }, topic) => {
        this.unacknowledged--;
        const store = storesByTopic.get(topic);
        if (store !== undefined && offset >= 0 && this.task === task)
          this.stores.setOffset(store, partition, offset + 1);
      },
      onFailed: (error, topic) => {
        this.unacknowledged--;
        if (this.task !== task) return;
        // An error with a remedy is that of the whole transaction, which the failure of any record ends.
        if (isTransient(error) || (error as KafkaClientError).remedy !== undefined) return this.fail(error);
        const message = `Task ${this.id} of ${this.context.plan.applicationId} failed to write to ${topic}: ${error.message}`;
        this.failure = new StreamsRuntimeError("NOT_WRITTEN", message, { cause: error });
        this.context.wake();
      },
    };
  }

  private handle(failure: RecordFailure): "fail" | "continue" {
    const { deadLetterTopic, onFailure } = this.context.options;
    this.context.counters.failed++;
    const verdict =
      onFailure === undefined ? (deadLetterTopic === undefined ? "fail" : "continue") : onFailure(failure);
    if (verdict !== "continue") return "fail";
    if (deadLetterTopic !== undefined) this.send(deadLetterRecord(deadLetterTopic, failure, Date.now()));
    return "continue";
  }

  private manifest(): StoreEntry[] {
    return this.stores.changelogs.map(({ store, topic }) => {
      return { store: store.name, layout: store.layout, topicId: this.context.topics.get(topic)!.topicId };
    });
  }

  private collectCounters({ counters }: Task): void {
    for (const name of ["processed", "droppedLate", "droppedInvalid"] as const) {
      this.context.counters[name] += counters[name] - this.counted[name];
      this.counted[name] = counters[name];
    }
  }
}
