// A task that merges a topic by time must know whether an upstream task that writes it (a writer) can still send earlier
// records. This watch repeatedly takes a sample: the committed offsets of those writers, and the log ends.
// `UpstreamProgress` and `IdleInputs` derive from the samples which writers and inputs are idle, and the watch reports that
// to the local tasks, so that their records and watermarks can proceed. It samples quickly while a record waits, slowly
// while only watermarks need it, and otherwise not at all.

import {
  IdleInputs,
  idleLimitsOf,
  type ProgressSample,
  type SubtopologyPlan,
  type Task,
  type TopologyPlan,
  UpstreamProgress,
} from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsWarning } from "../api/status";
import { asError, isTransient } from "../errors";
import { nameOf } from "../reading/offset-lookup";
import { Alarm, Pace } from "../runtime/scheduling";
import { isOfEarlierTopic } from "../topics/store-manifest";
import type { SharedSamples } from "./shared-samples";
import type { TimeOrder } from "./time-order";

/** Records that a producer sends together reach their partitions a few milliseconds apart. */
export const WRITE_SPREAD_MS = 20;
/** The pace of samples while a record waits. Each repartition on its way takes two or three samples. */
const SAMPLE_PACE = { gapMs: WRITE_SPREAD_MS, intervalMs: 60, burst: 12 };
/** The interval of samples while only watermarks are needed, and during a long wait. */
const SLOW_SAMPLE_MS = 500;
const LONG_WAIT_MS = 5000;
const WARNING_MS = 60_000;

export interface ProgressReader {
  readonly subtopology: SubtopologyPlan;
  readonly partition: number;
  readonly task: Task;
  /** The task has new work. */
  readonly wake: () => void;
}

interface ProgressServices {
  readonly clusterId: string;
  readonly samples: SharedSamples;
  /** Aborted when the runtime begins to stop, which fails the requests of a sample. */
  readonly signal: AbortSignal;
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  warn(code: StreamsWarning["code"], message: string): void;
}

/** The time since which a task has waited without processing a record. */
interface Wait {
  processed: number;
  sinceMs: number | undefined;
}

export class ProgressWatch {
  private readonly progress: UpstreamProgress;
  private readonly idleInputs: IdleInputs;
  private readonly readers = new Map<ProgressReader, Wait>();
  private readonly pace: Pace;
  private readonly alarm = new Alarm();
  /** The time since which a writer that holds results has kept its watermark back, by topic. */
  private readonly stalledSinceMs = new Map<string, number>();
  private isRunning = false;
  private isHurrying = false;
  private sampledMs = -Infinity;
  private warnedMs = -Infinity;

  constructor(
    public order: TimeOrder,
    private readonly services: ProgressServices,
  ) {
    const { plan, options, warn } = services;
    const idleLimits = idleLimitsOf(options);
    for (const message of order.warnings) warn("TOPICS", message);
    // A record needs samples at every repartition on its way, so the delays add up. With several such topics, the watch
    // therefore samples twice as often.
    this.pace = new Pace({
      ...SAMPLE_PACE,
      intervalMs: order.upstreams.size > 1 ? SAMPLE_PACE.intervalMs / 2 : SAMPLE_PACE.intervalMs,
    });
    this.progress = new UpstreamProgress(order.upstreams, idleLimits);
    this.idleInputs = new IdleInputs({
      applicationId: plan.applicationId,
      followsTopicAfter: idleLimits,
      followsClockAfterMs: options.closeWindowsAfterIdleMs ?? Infinity,
    });
  }

  /** Replaces the time order with one that has the same signature. */
  reorder(order: TimeOrder): void {
    this.order = order;
    this.alarm.wake();
  }

  /** Reports to a task, and warns if it waits for long, until the returned function is called. */
  follow(reader: ProgressReader): () => void {
    this.readers.set(reader, { processed: 0, sinceMs: undefined });
    if (this.isRunning) this.hurry();
    else void this.run();
    return () => {
      this.readers.delete(reader);
      if (this.readers.size === 0) this.alarm.wake();
    };
  }

  /** Wakes the watch when a record has begun to wait for an upstream task. */
  hurry(): void {
    if (!this.isHurrying) this.alarm.wake();
  }

  private hasWriters(topic: string): boolean {
    return Boolean(this.order.writers.get(topic)?.length);
  }

  /** Whether its watermarks must advance without records. */
  private needsWatermarks({ id, holdsResults }: SubtopologyPlan): boolean {
    return holdsResults === true || this.order.feedingWindows.has(id);
  }

  /**
   * Returns the inputs whose idle partitions get an advancing watermark: with `closeWindowsAfterIdleMs`, or if the subtopology
   * holds results that would keep the windows of downstream tasks open.
   */
  private advancedInputsOf(subtopology: SubtopologyPlan): readonly string[] {
    const { id, holdsResults, sourceTopics } = subtopology;
    const advances =
      this.services.options.closeWindowsAfterIdleMs === undefined
        ? holdsResults && this.order.feedingWindows.has(id)
        : this.needsWatermarks(subtopology);
    return advances ? sourceTopics.filter((topic) => !this.hasWriters(topic)) : [];
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    while (this.readers.size > 0) {
      const nowMs = performance.now();
      const intervalMs = this.intervalMs(nowMs);
      const dueMs =
        intervalMs === Infinity ? nowMs + LONG_WAIT_MS : Math.max(this.pace.nextMs, this.sampledMs + intervalMs);
      this.isHurrying = intervalMs === 0;
      await (dueMs > nowMs ? this.alarm.sleep(dueMs - nowMs) : this.sampleAndReport());
    }
    this.isRunning = false;
  }

  private async sampleAndReport(): Promise<void> {
    try {
      const sample = await this.sample();
      if (sample !== undefined) this.report(sample);
    } catch (error) {
      if (!isTransient(error) && !this.services.signal.aborted)
        this.warn("RETRY", `The progress of upstream tasks is unknown: ${asError(error).message}`);
    }
    this.sampledMs = performance.now();
    this.pace.count(this.sampledMs);
  }

  /** Returns the interval between samples: 0 for the fastest pace, Infinity if none is needed. It also warns of long waits. */
  private intervalMs(nowMs: number): number {
    let intervalMs = Infinity;
    for (const [{ subtopology, partition, task }, wait] of this.readers) {
      const { awaited, counters } = task;
      const followsWriters =
        this.needsWatermarks(subtopology) && subtopology.sourceTopics.some((topic) => this.hasWriters(topic));
      if (followsWriters || this.advancedInputsOf(subtopology).length > 0)
        intervalMs = Math.min(intervalMs, SLOW_SAMPLE_MS);
      if (awaited.length === 0 || counters.processed !== wait.processed) wait.sinceMs = undefined;
      wait.processed = counters.processed;
      if (awaited.length === 0) continue;
      const waitedMs = nowMs - (wait.sinceMs ??= nowMs);
      if (awaited.some(({ writer }) => writer !== undefined))
        intervalMs = Math.min(intervalMs, waitedMs < LONG_WAIT_MS ? 0 : SLOW_SAMPLE_MS);
      if (waitedMs < WARNING_MS) continue;
      const cause = this.describe(awaited.at(-1)!, partition);
      this.warn(
        "WAITING",
        `Task ${subtopology.id}_${partition} has waited ${Math.round(waitedMs / 1000)} s for ${cause}.`,
      );
    }
    return intervalMs;
  }

  /** What a record waits for, and the usual causes. */
  describe({ topic, writer = -1 }: Task["awaited"][number], partition: number): string {
    const task = this.taskOf(topic, writer);
    return task === undefined
      ? `records of ${topic}-${partition} that it cannot read yet. Check whether that partition has an open transaction`
      : `${task}, which may still write earlier records to ${topic}. Check whether that task is paused, restoring, or blocked by an open transaction`;
  }

  private taskOf(topic: string, writer: number): string | undefined {
    const upstream = this.order.upstreams
      .get(topic)
      ?.findLast(({ firstId, tasks }) => firstId <= writer && writer < firstId + tasks);
    if (upstream === undefined) return undefined;
    const { applicationId, subtopology, firstId } = upstream;
    const owner = applicationId === this.services.plan.applicationId ? "" : ` of ${applicationId}`;
    return `task ${subtopology}_${writer - firstId}${owner}`;
  }

  /** Returns undefined if a topic has a new partition, whose task is unknown. The runtime soon notices that too, and replaces the tasks. */
  private async sample(): Promise<ProgressSample | undefined> {
    const { samples } = this.services;
    const { partitionCounts } = this.order;
    const watchedInputs = this.watchedInputs();
    // Each application commits its offsets in the consumer group that has its id.
    const groups = [...new Set(watchedInputs.map(({ applicationId }) => applicationId))].map((id) => {
      const inputs = watchedInputs.filter(({ applicationId }) => applicationId === id);
      return [id, this.partitionsOf(inputs.map(({ topic }) => topic))] as const;
    });
    const sampledTopics = [...watchedInputs.map(({ topic }) => topic), ...this.mergedTopics()];
    const partitions = this.partitionsOf(sampledTopics);
    const wallClockMs = Date.now();
    const { offsets, atMs, ends, topics } = await samples.take({ groups, partitions });
    if (sampledTopics.some((name) => topics.get(name)?.partitions !== partitionCounts.get(name))) return undefined;
    const committed = groups.map(([id]) => {
      const valid = offsets
        .get(id)!
        .filter((at) => at.offset >= 0 && !isOfEarlierTopic(at, topics.get(at.topic)!, this.services.clusterId));
      return [id, new Map(valid.map((at) => [nameOf(at), at]))] as const;
    });
    const ownEnds = new Map(partitions.map(nameOf).map((name) => [name, ends.get(name)!]));
    return { atMs, wallClockMs, committed: new Map(committed), ends: ownEnds };
  }

  /**
   * Returns the inputs whose committed offsets and log ends are compared: those of the writers, which show how far each writer
   * has come, and the local inputs whose watermarks advance while they are idle.
   */
  private watchedInputs(): { applicationId: string; topic: string }[] {
    const { plan } = this.services;
    const ofWriters = [...this.order.upstreams.values()]
      .flat()
      .flatMap(({ applicationId, inputs }) => inputs.map(({ topic }) => ({ applicationId, topic })));
    const local = plan.subtopologies
      .flatMap((each) => this.advancedInputsOf(each))
      .map((topic) => ({ applicationId: plan.applicationId, topic }));
    return [...ofWriters, ...local];
  }

  /** Returns all inputs of the subtopologies that wait for writers. Their log ends tell those tasks how far they may process. */
  private mergedTopics(): string[] {
    return this.services.plan.subtopologies
      .filter(({ sourceTopics }) => sourceTopics.some((topic) => this.hasWriters(topic)))
      .flatMap(({ sourceTopics }) => sourceTopics);
  }

  private partitionsOf(topics: readonly string[]): { topic: string; partition: number }[] {
    return [...new Set(topics)].flatMap((topic) =>
      Array.from({ length: this.order.partitionCounts.get(topic)! }, (_, partition) => ({ topic, partition })),
    );
  }

  /** Passes what a sample shows to each local task, and wakes the tasks that have new work as a result. */
  private report(sample: ProgressSample): void {
    this.progress.add(sample);
    const { plan } = this.services;
    const advanced = plan.subtopologies
      .flatMap((each) => this.advancedInputsOf(each))
      .filter((topic) => sample.ends.has(`${topic}-0`));
    const idle = new Map(
      advanced.map((topic) => [topic, this.idleInputs.add(sample, topic, this.order.partitionCounts.get(topic)!)]),
    );
    for (const reader of this.readers.keys()) {
      const { subtopology, task, wake } = reader;
      this.reportWriters(reader, sample);
      const mayContinue = this.confirmEnds(reader, sample);
      this.reportIdleInputs(reader, idle);
      // The task now derives its watermarks from these reports.
      const hasAdvanced = task.updateWatermarks?.(Date.now());
      if ((hasAdvanced && this.needsWatermarks(subtopology)) || mayContinue) wake();
    }
    for (const { holdsResults, sourceTopics } of plan.subtopologies)
      if (holdsResults) for (const topic of sourceTopics) this.checkStalled(topic, sample.atMs);
  }

  /** Tells a task which time each writer of its inputs has reached, and which writers are idle, so that it need not wait for them. */
  private reportWriters({ subtopology, partition, task }: ProgressReader, sample: ProgressSample): void {
    // A subtopology can read one topic several times, and `reading` tells those inputs apart.
    for (const { topic, reading } of subtopology.lanes.flatMap(({ inputs }) => inputs)) {
      if (!this.hasWriters(topic) || !sample.ends.has(nameOf({ topic, partition }))) continue;
      task.reportWriters(topic, this.progress.of(topic, partition, subtopology.sourceTopics), reading);
    }
  }

  /**
   * Tells a task that all writers were known when its inputs had the sampled log ends, so that it may process the records
   * before those ends. Returns whether the task can continue.
   */
  private confirmEnds({ partition, task }: ProgressReader, sample: ProgressSample): boolean {
    return task.confirm((topic) => sample.ends.get(nameOf({ topic, partition })) ?? 0, {
      defersWatermarks: task.updateWatermarks !== undefined,
    });
  }

  /**
   * Tells a task which time its idle input partitions have reached. A time that follows the clock is always reported. The time
   * of the topic's other partitions is reported only while the task holds results that keep downstream windows open.
   */
  private reportIdleInputs(
    { subtopology, partition, task }: ProgressReader,
    idleByTopic: ReadonlyMap<string, ReturnType<IdleInputs["add"]>>,
  ): void {
    const followsTopic = task.holdsResults && this.order.feedingWindows.has(subtopology.id);
    for (const topic of subtopology.sourceTopics) {
      const idle = idleByTopic.get(topic)?.[partition];
      if (idle && (followsTopic || idle.followsClock)) task.reportIdle?.(topic, idle);
    }
  }

  /** Warns if a writer of the topic has kept its watermark back for a minute. */
  private checkStalled(topic: string, nowMs: number): void {
    const writer = this.progress.stalledWriter(topic);
    if (writer === undefined) return void this.stalledSinceMs.delete(topic);
    if (!this.stalledSinceMs.has(topic)) this.stalledSinceMs.set(topic, nowMs);
    if (nowMs - this.stalledSinceMs.get(topic)! < WARNING_MS) return;
    this.warn(
      "WAITING",
      `The windows after ${topic} stay open, because ${this.taskOf(topic, writer)} holds results and its watermark stands still. Check the watermarks in that task's status.`,
    );
  }

  private warn(code: StreamsWarning["code"], message: string): void {
    if (this.readers.size === 0 || performance.now() - this.warnedMs < WARNING_MS) return;
    this.warnedMs = performance.now();
    this.services.warn(code, message);
  }
}
