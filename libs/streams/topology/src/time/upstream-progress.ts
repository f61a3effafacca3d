// Tells the readers of ordered topics how far their upstream tasks have come, from samples of committed offsets and log ends. A writer
// therefore sends no heartbeats, and one that is paused, restoring or gone holds time back exactly while it has input left.
//
// The log ends of a sample are a cut through the application's input. A task has passed a cut when it has committed all records that
// the input before the cut has caused. It is idle at a cut that it has passed, if its time had by then stood still for `idleMs`. Records
// that existed one sample earlier need not wait for it: any input that was written before them lies before the cut.
import type { LaneInput, WriterProgress } from "../ports";
import { decodePositionMetadata, readingOf } from "../task/position-metadata";
import { sentTimeMark } from "./writer-header";

/** The tasks of one subtopology, as the writers of a topic. */
export interface Upstream {
  readonly applicationId: string;
  readonly subtopology: number;
  readonly tasks: number;
  /** The id of the writer with partition 0. */
  readonly firstId: number;
  /** The inputs whose records can reach the topic. */
  readonly inputs: readonly LaneInput[];
}

interface Position {
  readonly offset: number;
  readonly metadata: string;
}

/** Partitions are named `TOPIC-PARTITION`. The ends must have been requested after the offsets had arrived. */
export interface ProgressSample {
  /** On a monotonic clock. */
  readonly atMs: number;
  /** By application id and partition. */
  readonly committed: ReadonlyMap<string, ReadonlyMap<string, Position>>;
  /** The high watermarks of all topics that the writers and readers of ordered topics read. */
  readonly ends: ReadonlyMap<string, number>;
}

interface Writer {
  readonly upstream: Upstream;
  readonly partition: number;
  /** The highest timestamp that it has committed to the topic. */
  timeMs: number;
  sinceMs: number | undefined;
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

const NO_CUT: Cut = { atMs: -Infinity, before: undefined };
const NO_POSITION: Position = { offset: 0, metadata: "" };
const ROUNDS_MAX = 32;

const earliest = (cuts: readonly Cut[]): Cut => cuts.reduce((a, b) => (a.atMs <= b.atMs ? a : b));

export class UpstreamProgress {
  private rounds: Round[] = [];
  private readonly writers = new Map<string, readonly Writer[]>();

  /** `upstreams`: by topic. No topic may lead back to itself. */
  constructor(
    upstreams: ReadonlyMap<string, readonly Upstream[]>,
    private readonly idleMs: number,
  ) {
    const writersOf = (upstream: Upstream): Writer[] =>
      Array.from({ length: upstream.tasks }, (_, partition) => {
        return { upstream, partition, timeMs: -1, sinceMs: undefined };
      });
    for (const [topic, all] of upstreams) this.writers.set(topic, all.flatMap(writersOf));
  }

  add(sample: ProgressSample): void {
    const highestMs = new Map<string, number>();
    for (const [topic, writers] of this.writers) {
      for (const writer of writers) updateSentTime(writer, topic, sample);
      highestMs.set(topic, Math.max(...writers.map(({ timeMs }) => timeMs)));
    }
    const last = this.rounds.at(-1);
    const cut = { atMs: sample.atMs, before: last && { ends: last.ends, highestMs: last.highestMs } };
    // A writer with a backlog reaches only old cuts, so the history is thinned instead of truncated.
    if (this.rounds.length === ROUNDS_MAX) this.rounds = this.rounds.filter((_, index) => index % 2 === 0);
    this.rounds.push({ ends: sample.ends, highestMs, cut, passed: new Map() });
    for (const topic of this.writers.keys()) this.findPassedCuts(topic, sample);
  }

  /** The progress of each writer of a topic, for the task with this partition, which merges the topic with the other `inputs`. */
  of(topic: string, partition: number, inputs: readonly string[]): WriterProgress[] {
    const { ends, passed } = this.rounds.at(-1)!;
    const fromOffset = ends.get(`${topic}-${partition}`)!;
    return this.writers.get(topic)!.map((writer, index) => {
      const progress = { writer: writer.upstream.firstId + writer.partition, fromOffset, timeMs: writer.timeMs };
      const { atMs, before } = passed.get(topic)![index]!;
      if (before === undefined || atMs - writer.sinceMs! < this.idleMs) return { ...progress, idle: undefined };
      const offsets = new Map(inputs.map((input) => [input, before.ends.get(`${input}-${partition}`) ?? 0]));
      const highestMs = Math.max(...inputs.map((input) => before.highestMs.get(input) ?? -1));
      return { ...progress, idle: { offsets, timeMs: highestMs } };
    });
  }

  private findPassedCuts(topic: string, sample: ProgressSample): void {
    const { passed } = this.rounds.at(-1)!;
    if (passed.has(topic)) return;
    const cuts = this.writers.get(topic)!.map((writer) => {
      const inputs = writer.upstream.inputs.filter((input) => sample.ends.has(`${input.topic}-${writer.partition}`));
      return earliest([this.rounds.at(-1)!.cut, ...inputs.map((input) => this.passedCutOf(writer, input, sample))]);
    });
    passed.set(topic, cuts);
  }

  private passedCutOf(writer: Writer, { topic, reading, releasesResults }: LaneInput, sample: ProgressSample): Cut {
    const name = `${topic}-${writer.partition}`;
    const committed = positionOf(writer, topic, sample);
    const { offsets, timeMs } = readingOf(decodePositionMetadata(committed.metadata), committed.offset, reading);
    const offset = Math.min(...offsets.values());
    if (!this.writers.has(topic)) return this.rounds.findLast(({ ends }) => ends.get(name)! <= offset)?.cut ?? NO_CUT;
    this.findPassedCuts(topic, sample);
    // A task that holds results back has more to write until its time has caught up, even without records.
    const round = this.rounds.findLast(({ ends, highestMs }) => {
      return ends.get(name)! <= offset && (!releasesResults || highestMs.get(topic)! <= timeMs);
    });
    return round ? earliest(round.passed.get(topic)!) : NO_CUT;
  }
}

function positionOf({ upstream, partition }: Writer, topic: string, { committed }: ProgressSample): Position {
  return committed.get(upstream.applicationId)?.get(`${topic}-${partition}`) ?? NO_POSITION;
}

function updateSentTime(writer: Writer, topic: string, sample: ProgressSample): void {
  const mark = sentTimeMark(writer.upstream.applicationId, topic);
  const times = writer.upstream.inputs.map((input) => {
    return decodePositionMetadata(positionOf(writer, input.topic, sample).metadata).marks.get(mark) ?? -1;
  });
  const timeMs = Math.max(...times);
  if (writer.sinceMs === undefined || timeMs !== writer.timeMs) writer.sinceMs = sample.atMs;
  writer.timeMs = timeMs;
}
