// Carries the watermarks of a task's inputs through its steps, with or without records.
//
// Most steps share the watermark of their parent, and cost nothing. A new one begins where streams meet, and after anything that delays
// records: a step that holds results, a record cache, an asynchronous step, or a processor, which may choose its own timestamps.
import type { Node } from "../graph/graph";
import type { Receiver, Timer } from "../graph/step";
import { usersOfStores } from "../graph/subtopologies";
import { type Mark, NO_HEADERS } from "../stores/definition";
import type { TaskScope } from "../task/task-scope";
import { descendantsOf } from "./lanes";
import { Watermark } from "./watermark";
import { holdsResultsMark, watermarkMark } from "./writer-header";

export interface Wiring {
  readonly nodes: readonly Node[];
  readonly stages: ReadonlyMap<Node, number>;
  /** Returns the watermarks of the partitions from which a source feeds this step. */
  inputsOf(source: Node, child: Node): Watermark[];
  /** The time up to which those partitions have no unprocessed records. */
  processedUntilMs(source: Node, child: Node): number;
  /** Whether this task is the only writer of the source's repartition topic. */
  isLooped(source: Node): boolean;
  /** A receiver that does not overtake the records which wait after this stage. */
  afterStage(stage: number, receiver: Receiver): Receiver;
}

/** A step that depends on time, and how far `fireNext` has advanced it. */
interface Firing {
  readonly node: Node;
  firedMs: number;
  /** Whether a held result depends on it. */
  readonly closes: boolean;
  /** The sources of the table of a lookup with a grace period, each with the step that it feeds. */
  readonly tableFeeds: readonly (readonly [source: Node, child: Node])[];
}

/** The mark of a processor says where the timestamps of its output come from. With this value, it has not forwarded a record yet. */
const HAS_NOT_FORWARDED = -1;
/**
 * The processor has only forwarded the timestamps of its input. A higher value is the highest timestamp that it has chosen
 * itself.
 */
const KEEPS_TIMESTAMPS = 0;

function once<V>(known: Map<Node, V>, node: Node, create: () => V): V {
  if (!known.has(node)) known.set(node, create());
  return known.get(node)!;
}

export class StepWatermarks {
  private readonly inputs = new Map<Node, Watermark>();
  private readonly own = new Map<Node, Watermark>();
  private readonly outputs = new Map<Node, Watermark>();
  /** The updates, by stage, parents first. */
  private readonly updates: (() => void)[][];
  private readonly timers = new Map<Node, Timer>();
  /** Parents first. */
  private readonly firings: Firing[] = [];
  private readonly processors = new Map<Node, Mark>();
  /** The steps whose cache has an update that was ahead of the watermark. It would carry a later watermark past the other updates. */
  private readonly unflushed = new Set<Node>();
  private readonly sinks: { watermark: Watermark; time: Mark; holds: Mark; holders: Node[] }[] = [];
  /** The two ends of each repartition topic that only this task writes. */
  private readonly loops: { written: Watermark; read: Watermark }[] = [];
  private readonly users: ReturnType<typeof usersOfStores>;

  constructor(
    private readonly task: TaskScope,
    private readonly wiring: Wiring,
  ) {
    const { nodes, stages } = wiring;
    this.users = usersOfStores(nodes);
    this.updates = Array.from({ length: Math.max(...stages.values()) + 1 }, () => []);
    const holders = nodes.filter(({ time }) => time?.holdsResults);
    for (const node of nodes) {
      const topic = node.sink?.topic;
      if (node.time) {
        const after = descendantsOf([node]);
        const closes = holders.some((holder) => after.has(holder));
        this.firings.push({ node, firedMs: -1, closes, tableFeeds: this.tableFeedsOf(node) });
      }
      if (node.time || node.stores.length > 0 || node.isProcessor || node.usesCache) this.ownOf(node);
      if (topic === undefined || task.writerHeaders(topic) === undefined) continue;
      const name = task.topicName(topic);
      const sinks = this.partnersOf(node);
      this.sinks.push({
        watermark: this.ownOf(node),
        time: task.mark(watermarkMark(task.applicationId, name), -1),
        holds: task.mark(holdsResultsMark(task.applicationId, name), -1),
        holders: holders.filter((holder) => sinks.some((sink) => descendantsOf([holder]).has(sink))),
      });
    }
    for (const node of nodes.filter((each) => each.source && wiring.isLooped(each))) {
      const written = this.ownOf(node.source!.writer!);
      for (const read of wiring.inputsOf(node, node.children[0]!)) this.loops.push({ written, read });
    }
  }

  get hasLaggingLoop(): boolean {
    return this.loops.some(({ written, read }) => read.timeMs < written.timeMs || read.limitMs < written.limitMs);
  }

  /**
   * Passes the watermark of each looping topic from its writer to its reader. Call it only while no record is in those
   * topics.
   */
  passLoops(): void {
    for (const { written, read } of this.loops) read.set(written.timeMs, written.limitMs);
  }

  get holdsResults(): boolean {
    return [...this.timers.values()].some((timer) => timer.holdsResults());
  }

  /** Whether a lookup that has waited for its table can continue. No watermark shows that. */
  get hasDueLookup(): boolean {
    return this.firings.some(
      (firing) =>
        firing.tableFeeds.length > 0 &&
        this.timers.get(firing.node)?.holdsResults() &&
        this.dueMsOf(firing) > firing.firedMs,
    );
  }

  /** The times of the steps that depend on time, by label. */
  get times(): Record<string, number> {
    const timed = [...this.own].filter(([{ time, isProcessor, sink }]) => time ?? isProcessor ?? sink);
    return Object.fromEntries(timed.map(([{ label }, { timeMs }]) => [label, timeMs]));
  }

  /** The watermark with which a step runs; undefined if it needs none. */
  of(node: Node): Watermark | undefined {
    return this.own.get(node);
  }

  setTimer(node: Node, timer: Timer): void {
    this.timers.set(node, timer);
  }

  /**
   * Updates the watermarks of a stage. No step of the stage may be in the middle of a record. Later stages follow in the
   * order of their records.
   */
  update(stage: number): void {
    const updates = this.updates[stage]!;
    for (let i = 0; i < updates.length; i++) updates[i]!();
  }

  /** Call it when a step receives a record whose timestamp is after its watermark. */
  onAhead(node: Node): void {
    if (node.stores.some((store) => this.task.store(store).delaysUpdates)) this.unflushed.add(node);
  }

  onCachesFlushed(): void {
    if (this.unflushed.size > 0) this.unflushed.clear();
  }

  /** A processor that has once chosen a timestamp is a source of time, because its input says nothing about its output. */
  onForward(node: Node, timestampMs: number, isChosen: boolean): void {
    const mark = this.processors.get(node);
    if (mark === undefined || (mark.value === KEEPS_TIMESTAMPS && !isChosen)) return;
    if (mark.value === HAS_NOT_FORWARDED && !isChosen) mark.value = KEEPS_TIMESTAMPS;
    else mark.value = Math.max(mark.value, 1, timestampMs <= this.task.trustedMs ? timestampMs : 1);
    this.outputs.get(node)!.set(mark.value || this.inputOf(node).timeMs, -1);
  }

  /**
   * Advances the first step that is behind its watermark, and returns whether there was one. No record may be in a cache or in flight.
   * A step on which no held result depends only catches up with its own records, so that it drops no more of them than Java would.
   */
  fireNext(): boolean {
    for (const stage of this.updates.keys()) this.update(stage);
    const due = this.firings.find((firing) => this.dueMsOf(firing) > firing.firedMs);
    if (due === undefined) return false;
    due.firedMs = this.dueMsOf(due);
    this.timers.get(due.node)?.advance(due.closes ? due.firedMs : -1);
    return true;
  }

  /** Sets the marks from which downstream tasks learn the watermarks of the sinks. All earlier records must have been sent. */
  publish(): void {
    for (const { watermark, time, holds, holders } of this.sinks) {
      time.value = Math.max(time.value, watermark.timeMs);
      holds.value = holders.some((node) => this.timers.get(node)!.holdsResults()) ? 1 : -1;
    }
  }

  /**
   * Returns the time up to which a step may fire. The watermark of a stream can overtake updates of a table, which the
   * stream's records cannot. A lookup must wait for them.
   */
  private dueMsOf({ node, tableFeeds }: Firing): number {
    return Math.min(this.ownOf(node).timeMs, ...tableFeeds.map((feed) => this.wiring.processedUntilMs(...feed)));
  }

  private tableFeedsOf(node: Node): Firing["tableFeeds"] {
    if (!node.time?.looksUp || !node.time.holdsResults) return [];
    const before = new Set(node.stores.map((store) => this.users.get(store)![0]!).filter((writer) => writer !== node));
    for (const { parents } of before) for (const parent of parents) before.add(parent);
    return [...before].flatMap((child) =>
      child.parents.filter(({ source }) => source).map((source) => [source, child] as const),
    );
  }

  private inputOf(node: Node): Watermark {
    return once(this.inputs, node, () => {
      const { stages, inputsOf } = this.wiring;
      const parents = node.parents.map((parent) => {
        let watermark = parent.source ? this.combined(parent, inputsOf(parent, node)) : this.outputOf(parent);
        for (let stage = stages.get(parent)!; stage < stages.get(node)!; stage++)
          watermark = this.delayed(watermark, stage);
        return watermark;
      });
      return this.combined(node, parents);
    });
  }

  private ownOf(node: Node): Watermark {
    return once(this.own, node, () => {
      const inputs = this.partnersOf(node).map((each) => this.inputOf(each));
      // A versioned table keeps its history for the streams that have yet to look it up.
      const lookups = node.stores
        .filter((store) => store.kind === "versioned" && this.users.get(store)![0] === node)
        .flatMap((store) => this.users.get(store)!.filter(({ time }) => time?.looksUp));
      if (lookups.length === 0 && !node.isProcessor) return this.combined(node, inputs);
      const limits = [...inputs, ...lookups.map((each) => this.inputOf(each))];
      return this.derived(node, (own) => own.follow(inputs, limits));
    });
  }

  /** The steps that have one time with this one: the sides of a join or a cogroup, or the sinks of a topic. */
  private partnersOf(node: Node): Node[] {
    const topic = node.sink?.topic;
    if (topic) return this.wiring.nodes.filter(({ sink }) => sink?.topic?.name === topic.name);
    const sharing = node.stores.flatMap((store) =>
      this.users
        .get(store)!
        .filter(({ label, time }) => label === node.label || time?.joinsStreams || node.time?.joinsStreams),
    );
    return [node, ...sharing];
  }

  private outputOf(node: Node): Watermark {
    return once(this.outputs, node, () => {
      const input = this.inputOf(node);
      const { time, isProcessor, stores } = node;
      if (time?.holdsResults) return this.held(node, time.heldFromMs!);
      if (isProcessor) {
        const mark = once(this.processors, node, () => this.task.mark(`${node.name}#forwarded`, HAS_NOT_FORWARDED));
        return this.derived(node, (output) =>
          output.set(mark.value === KEEPS_TIMESTAMPS ? input.timeMs : mark.value, input.limitMs),
        );
      }
      if (stores.length === 0 || time?.looksUp || time?.joinsStreams) return input;
      return this.derived(node, (output) => {
        if (this.unflushed.size === 0 || !this.unflushed.has(node)) output.set(input.timeMs, input.limitMs);
      });
    });
  }

  /** Creates the output watermark of a step that holds results. It stays behind the results that the step has yet to forward. */
  private held(node: Node, heldFromMs: (timeMs: number) => number): Watermark {
    const own = this.ownOf(node);
    return this.derived(node, (output) => {
      const timer = this.timers.get(node)!;
      if (timer.holdsResults()) output.set(heldFromMs(Math.min(timer.time.value, own.timeMs)), -1);
      else output.set(heldFromMs(own.timeMs), heldFromMs(own.limitMs));
    });
  }

  /** Creates a watermark that follows `input` through the queue after a stage, so that it overtakes no record. */
  private delayed(input: Watermark, stage: number): Watermark {
    const sent = new Watermark();
    const output = new Watermark();
    const send = this.wiring.afterStage(stage, (_key, limitMs, timeMs) => {
      output.set(timeMs, limitMs as number);
      this.update(stage + 1);
    });
    this.updates[stage]!.push(() => {
      if (input.timeMs === sent.timeMs && input.limitMs === sent.limitMs) return;
      sent.set(input.timeMs, input.limitMs);
      send(null, input.limitMs, input.timeMs, NO_HEADERS);
    });
    return output;
  }

  private combined(node: Node, all: readonly Watermark[]): Watermark {
    const distinct = [...new Set(all)];
    return distinct.length === 1 ? distinct[0]! : this.derived(node, (own) => own.follow(distinct, distinct));
  }

  /** Creates a watermark that `update` sets whenever the stage of the step is updated. */
  private derived(node: Node, update: (watermark: Watermark) => void): Watermark {
    const watermark = new Watermark();
    this.updates[this.wiring.stages.get(node)!]!.push(() => update(watermark));
    return watermark;
  }
}
