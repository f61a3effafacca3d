// A push query with windows or joins must process records in the order of their times, so it has to know whether earlier
// records may still arrive. This file periodically samples what decides that: the end offsets of its topics, and the progress
// of the persistent queries that write them. Queries on the same topics share their samples.
import { hasCode } from "@moldau/base";
import { type Admin, KafkaError } from "@moldau/client";
import { sleep } from "@moldau/timers";
import { firstWriterIdOf, type TopologyPlan, type Upstream, UpstreamProgress } from "@moldau/topology";

/** The pause after a sample is longer if the sample was slow, so that waiting queries do not burden a busy server. */
const PAUSE = { minMs: 100, maxMs: 2000, perSample: 4 };

/** Offsets, by `TOPIC-PARTITION`. */
type Offsets = ReadonlyMap<string, number>;
type Counts = ReadonlyMap<string, number>;

/** A task of a persistent query, as the writer of a topic. */
export interface Writer {
  readonly id: number;
  /** The task's watermark for the topic. */
  readonly timeMs: number;
  /** The records before these offsets need not wait for this task, because it has processed all input that preceded them. */
  readonly idleOffsets: Offsets;
}

export interface Progress {
  /** High watermarks, because the records that an open transaction hides are still to come. */
  readonly ends: Offsets;
  /** The records before these offsets had existed for the idle time when `ends` was requested. */
  readonly settledOffsets: Offsets;
  readonly partitionCounts: Counts;
  /** The writers, by topic. Their state is valid only for a reader that has reached `ends`. */
  readonly writers: ReadonlyMap<string, readonly Writer[]>;
}

export interface ProgressPorts {
  readonly admin: Pick<Admin, "describeTopics" | "listOffsets" | "committedOffsets">;
  /** The plans of the queries from whose output these topics are derived. */
  upstreamPlansOf(topics: readonly string[]): TopologyPlan[];
}

export class ProgressWatch {
  private sampling: Promise<Progress | undefined> | undefined;
  private dueMs = -Infinity;
  private counts: Counts | undefined;
  private tracked: { readonly signature: string; readonly progress: UpstreamProgress } | undefined;
  /** The end offsets of the samples that are younger than `idleMs`, oldest first. They become `settledOffsets` after that time. */
  private readonly unsettled: { readonly atMs: number; readonly ends: Offsets }[] = [];
  private settledOffsets: Offsets = new Map();

  constructor(
    private readonly topics: readonly string[],
    private readonly idleMs: number,
    private readonly ports: ProgressPorts,
  ) {}

  /** Undefined while topics are being created or extended. */
  next(): Promise<Progress | undefined> {
    return (this.sampling ??= this.sampleWhenDue());
  }

  private async sampleWhenDue(): Promise<Progress | undefined> {
    const pauseMs = this.dueMs - performance.now();
    if (pauseMs > 0) await sleep(pauseMs);
    const startedMs = performance.now();
    return this.sample().finally(() => {
      const nowMs = performance.now();
      this.sampling = undefined;
      this.dueMs = nowMs + Math.min(PAUSE.maxMs, Math.max(PAUSE.minMs, PAUSE.perSample * (nowMs - startedMs)));
    });
  }

  /**
   * Reads the committed offsets of the upstream queries, and then the end offsets. Undefined if a partition count changes
   * meanwhile.
   */
  private async sample(): Promise<Progress | undefined> {
    const { topics, ports, unsettled } = this;
    const plans = ports.upstreamPlansOf(topics);
    const names = [...new Set([...topics, ...plans.flatMap(inputsOf)])];
    const counts = this.counts ?? (await this.describe(names));
    this.counts = undefined;
    const partitionsOf = (some: readonly string[]) =>
      some.flatMap((topic) => Array.from({ length: counts.get(topic) ?? 0 }, (_, partition) => ({ topic, partition })));
    // A query whose source was deleted writes nothing, whereas one without its repartition topics is about to start.
    const runnable = plans.filter((plan) =>
      inputsOf(plan).every((topic) => counts.has(topic) || isInternal(plan, topic)),
    );
    if (![...topics, ...runnable.flatMap(inputsOf)].every((topic) => counts.has(topic))) return undefined;

    const committed = await Promise.all(
      runnable.map(async (plan) => {
        const all = await ports.admin.committedOffsets(plan.applicationId, {
          partitions: partitionsOf(inputsOf(plan)),
        });
        const valid = all.filter(({ offset }) => offset >= 0);
        return [plan.applicationId, new Map(valid.map((at) => [`${at.topic}-${at.partition}`, at]))] as const;
      }),
    );
    const atMs = performance.now();
    const ends = await ports.admin.listOffsets(partitionsOf(names), "latest");
    const current = (this.counts = await this.describe(names));
    if (names.some((name) => current.get(name) !== counts.get(name))) return undefined;

    while (unsettled.length > 0 && atMs - unsettled[0]!.atMs >= this.idleMs)
      this.settledOffsets = unsettled.shift()!.ends;
    unsettled.push({ atMs: performance.now(), ends });
    const upstreams = upstreamsOf(topics, runnable, counts);
    const signature = JSON.stringify([[...upstreams], [...counts]]);
    if (this.tracked?.signature !== signature)
      this.tracked = { signature, progress: new UpstreamProgress(upstreams, this.idleMs) };
    const { progress } = this.tracked;
    progress.add({ atMs, wallClockMs: Date.now(), committed: new Map(committed), ends });
    const written = topics.filter((topic) => upstreams.has(topic));
    const writers = new Map(written.map((topic) => [topic, this.writersOf(topic, progress, counts)]));
    return { ends, settledOffsets: this.settledOffsets, partitionCounts: counts, writers };
  }

  /** A task reads one partition of each input, but a push query reads all of them. */
  private writersOf(topic: string, progress: UpstreamProgress, counts: Counts): Writer[] {
    const length = Math.max(...this.topics.map((each) => counts.get(each)!));
    const byPartition = Array.from({ length }, (_, partition) => progress.of(topic, partition, this.topics));
    return byPartition[0]!.map(({ writer, timeMs, activity }, index) => {
      if (activity === "active") return { id: writer, timeMs, idleOffsets: new Map() };
      const offsets = byPartition.flatMap((all, partition) =>
        Array.from(all[index]!.passed ?? [], ([input, { offset }]) => [`${input}-${partition}`, offset] as const),
      );
      return { id: writer, timeMs, idleOffsets: new Map(offsets) };
    });
  }

  /** Omits the topics that do not exist. */
  private async describe(names: readonly string[]): Promise<Counts> {
    try {
      const topics = await this.ports.admin.describeTopics(names);
      return new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
    } catch (error) {
      if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
      const each = names.length === 1 ? [] : await Promise.all(names.map((name) => this.describe([name])));
      return new Map(each.flatMap((counts) => [...counts]));
    }
  }
}

const inputsOf = ({ subtopologies }: TopologyPlan): string[] =>
  subtopologies.flatMap(({ sourceTopics }) => sourceTopics);

const isInternal = ({ repartitionTopics }: TopologyPlan, topic: string): boolean =>
  repartitionTopics.some(({ name }) => name === topic);

/** The writers of the topics, and of all topics before them. An input that closes a cycle, as in a foreign-key join, is left out. */
function upstreamsOf(
  topics: readonly string[],
  plans: readonly TopologyPlan[],
  counts: Counts,
): Map<string, Upstream[]> {
  const upstreams = new Map<string, Upstream[]>();
  const trace = (topic: string, path: readonly string[]): void => {
    if (upstreams.has(topic)) return;
    const found = plans.flatMap((plan) =>
      plan.subtopologies.flatMap(({ id, lanes, sourceTopics }): Upstream[] => {
        const inputs = lanes
          .flatMap((lane) => (lane.sinkTopics.includes(topic) ? lane.inputs : []))
          .filter((input) => !path.includes(input.topic));
        if (inputs.length === 0) return [];
        const { applicationId } = plan;
        const tasks = Math.max(...sourceTopics.map((each) => counts.get(each)!));
        const firstId = isInternal(plan, topic) ? 0 : firstWriterIdOf(applicationId, id);
        return [{ applicationId, subtopology: id, tasks, firstId, inputs }];
      }),
    );
    if (found.length > 0) upstreams.set(topic, found);
    for (const input of found.flatMap(({ inputs }) => inputs)) trace(input.topic, [...path, input.topic]);
  };
  for (const topic of topics) trace(topic, [topic]);
  return upstreams;
}
