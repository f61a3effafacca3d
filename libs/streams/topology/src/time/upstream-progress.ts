// Tells the readers of ordered topics how far their upstream tasks have come, from samples of committed offsets and log ends. A writer
// therefore sends no heartbeats, and one that is paused, restoring or gone holds time back exactly while it has input left.
//
// The log ends of a sample are a cut through the application's input. A task has passed a cut when it has committed all records that
// the input before the cut has caused. It is idle at a cut that it has passed, if its time had by then stood still for `idleMs`. Records
// that existed one sample earlier need not wait for it: any input that was written before them lies before the cut.
import type { SubtopologyPlan, TopologyPlan, WriterProgress } from "../ports";
import { decodePositionMetadata } from "../task/position-metadata";
import { sentTimeMark } from "./writer-header";

/** Both maps have keys of the form `TOPIC-PARTITION`. The ends must have been requested after the offsets had arrived. */
export interface ProgressSample {
  /** On a monotonic clock. */
  readonly atMs: number;
  readonly committed: ReadonlyMap<string, { readonly offset: number; readonly metadata: string }>;
  /** The high watermarks of all topics that the writers and readers of ordered topics read. */
  readonly ends: ReadonlyMap<string, number>;
}

interface Snapshot {
  readonly ends: ProgressSample["ends"];
  /** The highest timestamp in each ordered topic. */
  readonly highestMs: ReadonlyMap<string, number>;
}

interface Cut {
  readonly atMs: number;
  readonly before: Snapshot | undefined;
}

interface Round extends Snapshot {
  readonly cut: Cut;
  /** For each ordered topic, the latest cut that each of its writers had passed. */
  readonly passed: Map<string, readonly Cut[]>;
}

interface SentTime {
  readonly timeMs: number;
  readonly sinceMs: number;
}

const NO_CUT: Cut = { atMs: -Infinity, before: undefined };
const ROUNDS_MAX = 32;

const earliest = (cuts: readonly Cut[]): Cut => cuts.reduce((a, b) => (a.atMs <= b.atMs ? a : b));

export class UpstreamProgress {
  private rounds: Round[] = [];
  private readonly sent = new Map<string, readonly SentTime[]>();

  /** `writers`: the number of tasks that write each ordered topic. */
  constructor(
    private readonly plan: TopologyPlan,
    private readonly writers: ReadonlyMap<string, number>,
    private readonly idleMs: number,
  ) {}

  add(sample: ProgressSample): void {
    const highestMs = new Map<string, number>();
    for (const [topic, length] of this.writers) {
      const times = Array.from({ length }, (_, writer) => this.sentTimeOf(topic, writer, sample));
      this.sent.set(topic, times);
      highestMs.set(topic, Math.max(...times.map(({ timeMs }) => timeMs)));
    }
    const last = this.rounds.at(-1);
    const cut = { atMs: sample.atMs, before: last && { ends: last.ends, highestMs: last.highestMs } };
    // A writer with a backlog reaches only old cuts, so the history is thinned instead of truncated.
    if (this.rounds.length === ROUNDS_MAX) this.rounds = this.rounds.filter((_, index) => index % 2 === 0);
    this.rounds.push({ ends: sample.ends, highestMs, cut, passed: new Map() });
    for (const topic of this.writers.keys()) this.findPassedCuts(topic, sample);
  }

  /** The progress of each writer of a topic, for the task of `reader` with this partition. */
  of(reader: SubtopologyPlan, partition: number, topic: string): WriterProgress[] {
    const { ends, passed } = this.rounds.at(-1)!;
    const fromOffset = ends.get(`${topic}-${partition}`)!;
    return this.sent.get(topic)!.map(({ timeMs, sinceMs }, writer) => {
      const { atMs, before } = passed.get(topic)![writer]!;
      if (before === undefined || atMs - sinceMs < this.idleMs) return { fromOffset, timeMs, idle: undefined };
      const inputs = reader.sourceTopics;
      const offsets = new Map(inputs.map((input) => [input, before.ends.get(`${input}-${partition}`) ?? 0]));
      const highestMs = Math.max(...inputs.map((input) => before.highestMs.get(input) ?? -1));
      return { fromOffset, timeMs, idle: { offsets, timeMs: highestMs } };
    });
  }

  private writerOf(topic: string): SubtopologyPlan {
    return this.plan.subtopologies.find(({ sinkTopics }) => sinkTopics.includes(topic))!;
  }

  private sentTimeOf(topic: string, writer: number, { committed, atMs }: ProgressSample): SentTime {
    const mark = sentTimeMark(this.plan.applicationId, topic);
    const times = this.writerOf(topic).sourceTopics.map((input) => {
      return decodePositionMetadata(committed.get(`${input}-${writer}`)?.metadata ?? "").marks.get(mark) ?? -1;
    });
    const timeMs = Math.max(...times);
    const known = this.sent.get(topic)?.[writer];
    return known?.timeMs === timeMs ? known : { timeMs, sinceMs: atMs };
  }

  private findPassedCuts(topic: string, sample: ProgressSample): void {
    const { passed } = this.rounds.at(-1)!;
    if (passed.has(topic)) return;
    const { sourceTopics } = this.writerOf(topic);
    for (const input of sourceTopics) if (this.writers.has(input)) this.findPassedCuts(input, sample);
    const cuts = this.sent.get(topic)!.map((_, writer) => {
      const inputs = sourceTopics.filter((input) => sample.ends.has(`${input}-${writer}`));
      return earliest(inputs.map((input) => this.passedCutOf(input, writer, sample)));
    });
    passed.set(topic, cuts);
  }

  private passedCutOf(topic: string, partition: number, { committed }: ProgressSample): Cut {
    const name = `${topic}-${partition}`;
    const { offset = 0, metadata = "" } = committed.get(name) ?? {};
    if (!this.writers.has(topic)) return this.rounds.findLast(({ ends }) => ends.get(name)! <= offset)?.cut ?? NO_CUT;
    // A task that holds results back has more to write until its time has caught up, even without records.
    const { releasesResults } = this.plan.repartitionTopics.find((each) => each.name === topic)!;
    const timeMs = releasesResults ? decodePositionMetadata(metadata).partitionTimeMs : Infinity;
    const round = this.rounds.findLast(({ ends, highestMs }) => {
      return ends.get(name)! <= offset && highestMs.get(topic)! <= timeMs;
    });
    return round ? earliest(round.passed.get(topic)!) : NO_CUT;
  }
}
