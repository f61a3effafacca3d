// Samples the progress of upstream tasks for the local tasks that read ordered repartition topics. `UpstreamProgress` interprets it.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin } from "@moldau/client";
import {
  type ProgressSample,
  type SubtopologyPlan,
  type Task,
  type TopologyPlan,
  UpstreamProgress,
  WRITERS_MAX,
} from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsWarning } from "../api/status";
import { asError, isTransient } from "../errors";
import { taskCount } from "../topics/partition-counts";
import { partitionCountsOf, type Topics } from "../topics/prepare-topics";
import { isOfEarlierTopic } from "../topics/store-manifest";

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
  wake(): void;
}

interface WatermarkServices {
  readonly admin: Admin;
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  readonly topics: Topics;
  warn(code: StreamsWarning["code"], message: string): void;
}

/** Since when a task has waited for an upstream task without processing a record. */
interface Wait {
  processed: number;
  sinceMs: number;
}

function writerOf({ subtopologies }: TopologyPlan, topic: string): SubtopologyPlan {
  return subtopologies.find(({ sinkTopics }) => sinkTopics.includes(topic))!;
}

function countWriters({ plan, options, topics, warn }: WatermarkServices): Map<string, number> {
  const writers = new Map<string, number>();
  if (options.streamTime === "java" || options.taskIdleMsMax === -1) return writers;
  const cyclic = plan.repartitionTopics.filter(({ isCyclic }) => isCyclic).map(({ name }) => name);
  if (cyclic.length > 0) {
    warn(
      "TOPICS",
      `The records of ${cyclic.join(", ")} return to the subtopology that has written them, and cannot be merged by time. ` +
        "The windows and joins after them need a grace period or a versioned table that covers a backlog.",
    );
  }
  for (const { name } of plan.repartitionTopics.filter(({ isOrdered }) => isOrdered)) {
    const count = taskCount(writerOf(plan, name), partitionCountsOf(topics));
    if (count <= WRITERS_MAX) writers.set(name, count);
    else {
      const problem = `${count} tasks write ${name}, but at most ${WRITERS_MAX} can be merged by time`;
      warn(
        "TOPICS",
        `${problem}. A backlog can therefore make records late. Use a longer grace period, or fewer partitions.`,
      );
    }
  }
  return writers;
}

export class Watermarks {
  /** The number of tasks that write each ordered topic. */
  readonly writers: ReadonlyMap<string, number>;
  private readonly progress: UpstreamProgress;
  private readonly readers = new Map<WatermarkReader, Wait>();
  private isRunning = false;
  private sampledMs = -Infinity;
  private warnedMs = -Infinity;

  constructor(private readonly services: WatermarkServices) {
    this.writers = countWriters(services);
    this.progress = new UpstreamProgress(services.plan, this.writers, services.options.upstreamIdleMs ?? IDLE_MS);
  }

  /** Reports to a task until the returned function is called. */
  follow(reader: WatermarkReader): () => void {
    if (this.orderedInputsOf(reader.subtopology).length > 0) {
      this.readers.set(reader, { processed: 0, sinceMs: performance.now() });
      if (!this.isRunning) void this.run();
    }
    return () => void this.readers.delete(reader);
  }

  private orderedInputsOf({ sourceTopics }: SubtopologyPlan): string[] {
    return sourceTopics.filter((topic) => this.writers.has(topic));
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    while (this.readers.size > 0) {
      try {
        if (this.isSampleDue(performance.now())) this.report(await this.sample());
      } catch (error) {
        if (!isTransient(error))
          this.warn("RETRY", `The progress of upstream tasks is unknown: ${asError(error).message}`);
      }
      await delay(SAMPLE_MS, undefined, { ref: false });
    }
    this.isRunning = false;
  }

  private isSampleDue(nowMs: number): boolean {
    const { plan } = this.services;
    let intervalMs = plan.repartitionTopics.some(({ releasesResults }) => releasesResults) ? SLOW_SAMPLE_MS : Infinity;
    for (const [{ task, subtopology, partition }, wait] of this.readers) {
      const { awaitedWriter, counters } = task;
      if (awaitedWriter === undefined || counters.processed !== wait.processed) wait.sinceMs = nowMs;
      wait.processed = counters.processed;
      if (awaitedWriter === undefined) continue;
      const waitedMs = nowMs - wait.sinceMs;
      intervalMs = Math.min(intervalMs, waitedMs < LONG_WAIT_MS ? 0 : SLOW_SAMPLE_MS);
      if (waitedMs < WARNING_MS) continue;
      this.warn(
        "WAITING",
        `Task ${subtopology.id}_${partition} has waited ${Math.round(waitedMs / 1000)} s for task ` +
          `${writerOf(plan, awaitedWriter.topic).id}_${awaitedWriter.writer}, which may still write earlier records to ` +
          `${awaitedWriter.topic}. Check whether that task is paused, restoring, behind in event time, or blocked by an open transaction.`,
      );
    }
    return intervalMs < Infinity && nowMs - this.sampledMs >= intervalMs;
  }

  private async sample(): Promise<ProgressSample> {
    const { admin, plan, topics } = this.services;
    const partitions = plan.subtopologies
      .filter(({ sourceTopics, sinkTopics }) =>
        [...sourceTopics, ...sinkTopics].some((topic) => this.writers.has(topic)),
      )
      .flatMap(({ sourceTopics }) => sourceTopics)
      .flatMap((topic) =>
        Array.from({ length: topics.get(topic)!.partitions }, (_, partition) => ({ topic, partition })),
      );
    const offsets = await admin.committedOffsets(plan.applicationId, { partitions });
    const atMs = (this.sampledMs = performance.now());
    // High watermarks, because records that an open transaction hides are still to come.
    const ends = await admin.listOffsets(partitions, "latest");
    const valid = offsets.filter((at) => at.offset >= 0 && !isOfEarlierTopic(at, topics.get(at.topic)!));
    return { atMs, committed: new Map(valid.map((at) => [`${at.topic}-${at.partition}`, at])), ends };
  }

  private report(sample: ProgressSample): void {
    this.progress.add(sample);
    for (const reader of this.readers.keys()) {
      const { subtopology, partition, task } = reader;
      for (const topic of this.orderedInputsOf(subtopology)) {
        if (!sample.ends.has(`${topic}-${partition}`)) continue;
        if (task.reportWriters(topic, this.progress.of(subtopology, partition, topic))) reader.wake();
      }
    }
  }

  private warn(code: StreamsWarning["code"], message: string): void {
    if (this.readers.size === 0 || performance.now() - this.warnedMs < WARNING_MS) return;
    this.warnedMs = performance.now();
    this.services.warn(code, message);
  }
}
