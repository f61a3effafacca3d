// Samples the progress of upstream tasks for the local tasks that read ordered topics. `UpstreamProgress` interprets it.
import { setTimeout as delay } from "node:timers/promises";
import {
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
import { isOfEarlierTopic } from "../topics/store-manifest";
import type { SharedSamples } from "./shared-samples";
import type { TimeOrder } from "./time-order";

const IDLE_MS = 1000;
/** While a record waits. */
const SAMPLE_MS = 100;
/** While tasks only hold results back, and during a long wait. */
const SLOW_SAMPLE_MS = 500;
const LONG_WAIT_MS = 5000;
const WARNING_MS = 60_000;

export interface WatermarkReader {
  readonly subtopology: SubtopologyPlan;
  readonly partition: number;
  readonly task: Task;
  /** The task has new work. */
  readonly wake: () => void;
}

interface WatermarkServices {
  readonly samples: SharedSamples;
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  warn(code: StreamsWarning["code"], message: string): void;
}

/** Since when a task has waited without processing a record. */
interface Wait {
  processed: number;
  sinceMs: number;
}

export class Watermarks {
  private readonly progress: UpstreamProgress;
  private readonly readers = new Map<WatermarkReader, Wait>();
  private readonly releasesResults: boolean;
  private isRunning = false;
  private sampledMs = -Infinity;
  private warnedMs = -Infinity;

  constructor(
    readonly order: TimeOrder,
    private readonly services: WatermarkServices,
  ) {
    const { plan, options, warn } = services;
    for (const message of order.warnings) warn("TOPICS", message);
    this.progress = new UpstreamProgress(order.upstreams, options.upstreamIdleMs ?? IDLE_MS);
    const inputs = plan.subtopologies.flatMap(({ lanes }) => lanes.flatMap((lane) => lane.inputs));
    this.releasesResults = inputs.some(({ topic, releasesResults }) => releasesResults && this.hasWriters(topic));
  }

  /** Reports to a task, and warns if it waits for long, until the returned function is called. */
  follow(reader: WatermarkReader): () => void {
    const { sourceTopics } = reader.subtopology;
    if (sourceTopics.length > 1 || this.hasWriters(sourceTopics[0]!)) {
      this.readers.set(reader, { processed: 0, sinceMs: performance.now() });
      if (!this.isRunning) void this.run();
    }
    return () => void this.readers.delete(reader);
  }

  private hasWriters(topic: string): boolean {
    return Boolean(this.order.writers.get(topic)?.length);
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    while (this.readers.size > 0) {
      try {
        const sample = this.isSampleDue(performance.now()) ? await this.sample() : undefined;
        if (sample !== undefined) this.report(sample);
      } catch (error) {
        if (!isTransient(error))
          this.warn("RETRY", `The progress of upstream tasks is unknown: ${asError(error).message}`);
      }
      await delay(this.order.upstreams.size > 0 ? SAMPLE_MS : LONG_WAIT_MS, undefined, { ref: false });
    }
    this.isRunning = false;
  }

  private isSampleDue(nowMs: number): boolean {
    let intervalMs = this.releasesResults ? SLOW_SAMPLE_MS : Infinity;
    for (const [reader, wait] of this.readers) {
      const { awaited, counters } = reader.task;
      if (awaited.length === 0 || counters.processed !== wait.processed) wait.sinceMs = nowMs;
      wait.processed = counters.processed;
      const waitedMs = nowMs - wait.sinceMs;
      if (awaited.some(({ writer }) => writer !== undefined)) {
        intervalMs = Math.min(intervalMs, waitedMs < LONG_WAIT_MS ? 0 : SLOW_SAMPLE_MS);
      }
      if (waitedMs < WARNING_MS) continue;
      const task = `${reader.subtopology.id}_${reader.partition}`;
      const cause = this.describe(awaited.at(-1)!, reader.partition);
      this.warn("WAITING", `Task ${task} has waited ${Math.round(waitedMs / 1000)} s for ${cause}.`);
    }
    return intervalMs < Infinity && nowMs - this.sampledMs >= intervalMs;
  }

  private describe({ topic, writer = -1 }: Task["awaited"][number], partition: number): string {
    const upstream = this.order.upstreams.get(topic)?.findLast(({ firstId, tasks }) => {
      return firstId <= writer && writer < firstId + tasks;
    });
    if (upstream === undefined) {
      return `records of ${topic}-${partition} that it cannot read yet. Check whether that partition has an open transaction`;
    }
    const { applicationId, subtopology, firstId } = upstream;
    const owner = applicationId === this.services.plan.applicationId ? "" : ` of ${applicationId}`;
    return (
      `task ${subtopology}_${writer - firstId}${owner}, which may still write earlier records to ${topic}. ` +
      "Check whether that task is paused, restoring, behind in event time, or blocked by an open transaction"
    );
  }

  /** Undefined if a topic has a new partition, whose task is unknown. The runtime soon notices that too, and replaces the tasks. */
  private async sample(): Promise<ProgressSample | undefined> {
    const { samples, plan } = this.services;
    const { upstreams, partitionCounts } = this.order;
    const partitionsOf = (topics: readonly string[]) =>
      [...new Set(topics)].flatMap((topic) =>
        Array.from({ length: partitionCounts.get(topic)! }, (_, partition) => ({ topic, partition })),
      );
    const all = [...upstreams.values()].flat();
    const inputsOf = (some: typeof all) => some.flatMap(({ inputs }) => inputs.map(({ topic }) => topic));
    const groups = [...new Set(all.map(({ applicationId }) => applicationId))].map(
      (id) => [id, partitionsOf(inputsOf(all.filter(({ applicationId }) => applicationId === id)))] as const,
    );
    const merging = plan.subtopologies.filter(({ sourceTopics }) =>
      sourceTopics.some((topic) => this.hasWriters(topic)),
    );
    const names = [...inputsOf(all), ...merging.flatMap(({ sourceTopics }) => sourceTopics)];
    const partitions = partitionsOf(names);
    const { offsets, atMs, ends, topics } = await samples.take({ groups, partitions });
    this.sampledMs = atMs;
    if (names.some((name) => topics.get(name)?.partitions !== partitionCounts.get(name))) return undefined;
    const committed = groups.map(([id]) => {
      const valid = offsets.get(id)!.filter((at) => at.offset >= 0 && !isOfEarlierTopic(at, topics.get(at.topic)!));
      return [id, new Map(valid.map((at) => [nameOf(at), at]))] as const;
    });
    const ownEnds = new Map(partitions.map(nameOf).map((name) => [name, ends.get(name)!]));
    return { atMs, committed: new Map(committed), ends: ownEnds };
  }

  private report(sample: ProgressSample): void {
    this.progress.add(sample);
    for (const { subtopology, partition, task, wake } of this.readers.keys()) {
      for (const { inputs } of subtopology.lanes) {
        const topics = inputs.map(({ topic }) => topic);
        for (const { topic, reading } of inputs) {
          if (!this.hasWriters(topic) || !sample.ends.has(nameOf({ topic, partition }))) continue;
          task.reportWriters(topic, this.progress.of(topic, partition, topics), reading);
        }
      }
      if (task.confirm((topic) => sample.ends.get(nameOf({ topic, partition })) ?? 0)) wake();
    }
  }

  private warn(code: StreamsWarning["code"], message: string): void {
    if (this.readers.size === 0 || performance.now() - this.warnedMs < WARNING_MS) return;
    this.warnedMs = performance.now();
    this.services.warn(code, message);
  }
}
