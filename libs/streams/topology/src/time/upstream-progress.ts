// Tells the readers of ordered topics how far their upstream tasks have come, from samples of committed offsets and log ends. A writer
// therefore sends no heartbeats, and one that is paused, restoring or gone holds time back exactly while it has input left.
//
// The log ends of a sample are a cut through the application's input. A task has passed a cut when it has committed all records that
// the input before the cut has caused. Records that existed one sample earlier need not wait for it: any input that was written before
// them lies before the cut. The watermark waits longer, until the task is idle: it holds no results, and its own watermark has stood
// still for longer than its pace explains (`SendingPace`).
import type { InputCut, LaneInput, WriterProgress } from "../ports";
import { decodePositionMetadata, readingOf } from "../task/position-metadata";
import { type IdleLimits, isLive, SendingPace } from "./sending-pace";
import { holdsResultsMark, watermarkMark } from "./writer-header";

type Input = Pick<LaneInput, "topic" | "reading">;

/** The tasks of one subtopology, as the writers of a topic. */
export interface Upstream {
  readonly applicationId: string;
  readonly subtopology: number;
  readonly tasks: number;
  /** The id of the writer with partition 0. */
  readonly firstId: number;
  /** The inputs whose records can reach the topic. */
  readonly inputs: readonly Input[];
}

interface Position {
  readonly offset: number;
  readonly metadata: string;
}

/** Partitions are named `TOPIC-PARTITION`. The ends must have been requested after the offsets had arrived. */
export interface ProgressSample {
  /** The time of the sample, on a monotonic clock. */
  readonly atMs: number;
  readonly wallClockMs: number;
  /** The committed positions, by application id and partition. */
  readonly committed: ReadonlyMap<string, ReadonlyMap<string, Position>>;
  /** The high watermarks of all topics that the writers and readers of ordered topics read. */
  readonly ends: ReadonlyMap<string, number>;
}

interface Writer {
  readonly upstream: Upstream;
  readonly partition: number;
  /** The upstream task's committed watermark for the topic. */
  timeMs: number;
  holdsResults: boolean;
  /** The highest time of its inputs. Its watermark is behind that while it holds results. */
  inputTimeMs: number;
  readonly pace: SendingPace;
}

interface Snapshot {
  readonly ends: ProgressSample["ends"];
  /** The highest watermark among the writers of each ordered topic. */
  readonly highestMs: ReadonlyMap<string, number>;
}

interface Cut {
  readonly atMs: number;
  /** The state at the previous sample; undefined for the first one. */
  readonly before: Snapshot | undefined;
}

interface Passage {
  /** The latest cut that the writer has passed. */
  readonly passed: Cut;
  /** The latest cut that was passed while neither the writer nor any task before it holds results. */
  readonly emptied: Cut;
}

/** One sample, and what was concluded from it. */
interface Round extends Snapshot {
  readonly cut: Cut;
  /** The latest cut that each writer of an ordered topic had passed, by topic. */
  readonly passed: Map<string, readonly Passage[]>;
}

const NO_CUT: Cut = { atMs: -Infinity, before: undefined };
const NO_POSITION: Position = { offset: 0, metadata: "" };
const NO_PASSAGE: Passage = { passed: NO_CUT, emptied: NO_CUT };
const ROUNDS_MAX = 32;
/** A watermark that is this far behind the clock belongs to a backlog. */
const BACKLOG_AGE_MS = 60_000;
/** Enough for a watermark to reach the next task and its commit, once the idle writers are known. */
const CATCH_UP_MS = 5000;

const earlier = (a: Cut, b: Cut): Cut => (a.atMs <= b.atMs ? a : b);

function earliest(all: readonly Passage[]): Passage {
  return all.reduce((a, b) => ({ passed: earlier(a.passed, b.passed), emptied: earlier(a.emptied, b.emptied) }));
}

export class UpstreamProgress {
  private rounds: Round[] = [];
  private readonly writers = new Map<string, readonly Writer[]>();
  private readonly liveTopics = new Set<string>();
  private readonly limits: IdleLimits;

  /** `upstreams`: by topic. No topic may lead back to itself. A number for `idle` is a fixed time in milliseconds. */
  constructor(upstreams: ReadonlyMap<string, readonly Upstream[]>, idle: IdleLimits | number) {
    this.limits = typeof idle === "number" ? { minMs: idle, maxMs: idle } : idle;
    const writersOf = (upstream: Upstream): Writer[] =>
      Array.from({ length: upstream.tasks }, (_, partition) => {
        const pace = new SendingPace(this.limits);
        return { upstream, partition, timeMs: -1, holdsResults: false, inputTimeMs: -1, pace };
      });
    for (const [topic, all] of upstreams) this.writers.set(topic, all.flatMap(writersOf));
  }

  add(sample: ProgressSample): void {
    const highestMs = new Map<string, number>();
    for (const [topic, writers] of this.writers) {
      for (const writer of writers) readMarks(writer, topic, sample);
      highestMs.set(topic, Math.max(...writers.map(({ timeMs }) => timeMs)));
      const inputTimeMs = Math.max(...writers.map((writer) => writer.inputTimeMs));
      if (isLive({ highestMs: inputTimeMs, wallClockMs: sample.wallClockMs })) this.liveTopics.add(topic);
      else this.liveTopics.delete(topic);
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
    const atInputs = ({ before }: Cut): InputCut | undefined =>
      before &&
      new Map(
        inputs.map((input) => {
          return [
            input,
            { offset: before.ends.get(`${input}-${partition}`) ?? 0, timeMs: before.highestMs.get(input) ?? -1 },
          ];
        }),
      );
    return this.writers.get(topic)!.map((writer, index) => {
      const cuts = passed.get(topic)![index]!;
      const isActive = cuts.passed.atMs < this.idleFromMs(writer, topic);
      const inactivity = writer.holdsResults ? "holding" : "idle";
      return {
        writer: idOf(writer),
        fromOffset,
        timeMs: writer.timeMs,
        passed: atInputs(cuts.passed),
        emptied: atInputs(cuts.emptied),
        activity: isActive ? "active" : inactivity,
      };
    });
  }

  /** The id of a writer that holds results while its watermark stands still behind that of another. */
  stalledWriter(topic: string): number | undefined {
    const { cut, highestMs } = this.rounds.at(-1)!;
    const stalled = this.writers.get(topic)?.find((writer) => {
      return (
        writer.holdsResults &&
        cut.atMs > this.idleFromMs(writer, topic) + CATCH_UP_MS &&
        writer.timeMs + BACKLOG_AGE_MS < highestMs.get(topic)!
      );
    });
    return stalled && idOf(stalled);
  }

  private idleFromMs({ pace }: Writer, topic: string): number {
    return pace.sinceMs + pace.idleAfterMs(this.liveTopics.has(topic));
  }

  private findPassedCuts(topic: string, sample: ProgressSample): void {
    const { passed, cut } = this.rounds.at(-1)!;
    if (passed.has(topic)) return;
    const cuts = this.writers.get(topic)!.map((writer) => {
      const inputs = writer.upstream.inputs.filter((input) => sample.ends.has(`${input.topic}-${writer.partition}`));
      const own = { passed: cut, emptied: writer.holdsResults ? NO_CUT : cut };
      return earliest([own, ...inputs.map((input) => this.passageOf(writer, input, sample))]);
    });
    passed.set(topic, cuts);
  }

  private passageOf(writer: Writer, { topic, reading }: Input, sample: ProgressSample): Passage {
    const name = `${topic}-${writer.partition}`;
    const committed = positionOf(writer, topic, sample);
    const { offsets, timeMs } = readingOf(decodePositionMetadata(committed.metadata), committed.offset, reading);
    const offset = Math.min(...offsets.values());
    // The results that the watermark of a backlog is about to release belong to that backlog.
    const isReleasing = ({ highestMs, cut }: Round): boolean => {
      const dueMs = highestMs.get(topic) ?? -1;
      const isRecent = sample.atMs - cut.atMs < this.limits.minMs + CATCH_UP_MS;
      return writer.holdsResults && timeMs < dueMs && dueMs < sample.wallClockMs - BACKLOG_AGE_MS && isRecent;
    };
    if (this.writers.has(topic)) this.findPassedCuts(topic, sample);
    const round = this.rounds.findLast((each) => each.ends.get(name)! <= offset && !isReleasing(each));
    if (round === undefined) return NO_PASSAGE;
    return this.writers.has(topic) ? earliest(round.passed.get(topic)!) : { passed: round.cut, emptied: round.cut };
  }
}

const idOf = ({ upstream, partition }: Writer): number => upstream.firstId + partition;

function positionOf({ upstream, partition }: Writer, topic: string, { committed }: ProgressSample): Position {
  return committed.get(upstream.applicationId)?.get(`${topic}-${partition}`) ?? NO_POSITION;
}

function readMarks(writer: Writer, topic: string, sample: ProgressSample): void {
  const { applicationId, inputs } = writer.upstream;
  const positions = inputs.map((input) => {
    const { offset, metadata } = positionOf(writer, input.topic, sample);
    const decoded = decodePositionMetadata(metadata);
    return { marks: decoded.marks, timeMs: readingOf(decoded, offset, input.reading).timeMs };
  });
  const all = positions.map(({ marks }) => marks);
  const timeMs = Math.max(...all.map((marks) => marks.get(watermarkMark(applicationId, topic)) ?? -1));
  writer.holdsResults = all.some((marks) => marks.has(holdsResultsMark(applicationId, topic)));
  writer.inputTimeMs = Math.max(timeMs, ...positions.map((position) => position.timeMs));
  writer.pace.observe(timeMs, sample.atMs);
  writer.timeMs = timeMs;
}
