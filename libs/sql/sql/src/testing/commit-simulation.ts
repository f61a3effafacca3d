// Drives `CommitScheduler` under one seed, with simulated time. A database commits transactions to compacted topics, and a capture
// marks them. Owners of the graph read these at their own pace, build and publish views, and fail at any step. A view's result is
// the rows of all tables that it reads, so it is right only if those are the rows of one commit.
//
//   OnlyCommits    a whole result is the database at one commit
//   NeverBack      a view never returns to an earlier commit, also under a new owner
//   OneCommit      the views that are "current", and those that `showOneCommit` accepts, show the same commit
//   NoHoldUp       a round ends within `ROUND_MS_MAX` of its reading, however large a new view is
//   CatchesUp      once the database is quiet, every view has its last commit
import type { SeededRandom } from "@moldau/base";
import {
  CommitScheduler,
  type Cut,
  INHERITED_CUT,
  type Outcome,
  type Phase,
  showOneCommit,
  type Standing,
  standingsOf,
  type Step,
  TableProgress,
} from "../views/commits";

const TOPICS = ["a", "b", "c"];
const KEYS = 4;
const ROUNDS = { busy: 60, quietMax: 400 };
const STEP_MS = 10;
/** Two slices for new views, and a step for each view and the transaction. */
const ROUND_MS_MAX = 400;

/** By topic, the text of its rows. */
type Result = Readonly<Record<string, string>>;

interface Definition {
  readonly name: string;
  readonly topics: readonly string[];
  readonly upstream: readonly Definition[];
  /** The number of steps that it takes to build it, and to stage its first result. */
  readonly size: number;
}

/** A view's topic, which outlives the owners. */
interface Stored {
  result: Result | undefined;
  standing: Standing | undefined;
  /** The earliest commit that it can show, given all its results so far. */
  commit: number;
}

const textOf = (rows: ReadonlyMap<number, number>) => String([...rows].sort(([a], [b]) => a - b));

function check(name: string, holds: boolean, detail: string): void {
  if (!holds) throw new Error(`${name}: ${detail}`);
}

class Database {
  /** An offset without a record is a transaction marker, or has been compacted. */
  readonly logs = new Map(TOPICS.map((topic) => [topic, [] as ({ key: number; value: number } | undefined)[]]));
  readonly commits: Result[] = [];
  /** The latest mark. A topic that is being repaired has no end. */
  mark = new Map<string, number | undefined>();
  private readonly rows = new Map(TOPICS.map((topic) => [topic, new Map<number, number>()]));
  private version = 0;

  constructor(private readonly random: SeededRandom) {
    this.commit();
  }

  write(): void {
    const [topic, key, value] = [this.random.pick(TOPICS), this.random.below(KEYS), ++this.version];
    this.logs.get(topic)!.push({ key, value }, ...(this.random.chance(0.3) ? [undefined] : []));
    this.rows.get(topic)!.set(key, value);
  }

  commit(repaired?: string): void {
    this.commits.push(Object.fromEntries([...this.rows].map(([topic, rows]) => [topic, textOf(rows)])));
    this.mark = new Map([...this.logs].map(([topic, log]) => [topic, topic === repaired ? undefined : log.length]));
  }

  /** Removes the replaced records before `end`, in favor of any later ones, committed or not. */
  compact(topic: string, end: number): void {
    const log = this.logs.get(topic)!;
    for (const [offset, record] of log.slice(0, end).entries())
      if (log.findLastIndex((each) => each?.key === record?.key) > offset) log[offset] = undefined;
  }
}

class Table {
  readonly rows = new Map<number, number>();
  readonly progress: TableProgress;
  readonly isSilent = false;
  position = 0;
  appliedEnd = 0;
  isComplete = false;

  /** `speed` is the chance that a fetch has arrived. */
  constructor(
    readonly topic: string,
    private readonly log: readonly ({ key: number; value: number } | undefined)[],
    readonly speed: number,
  ) {
    this.progress = new TableProgress(topic, log.length, this);
  }

  /** Returns whether it has moved. */
  read(count: number): boolean {
    const from = this.position;
    for (const end = Math.min(from + count, this.progress.limit); this.position < end;) {
      const record = this.log[this.position++];
      if (!record) continue;
      this.rows.set(record.key, record.value);
      this.appliedEnd = this.position;
    }
    if (!this.isComplete && this.progress.target && this.progress.remaining === 0) {
      this.progress.onRead(this.log.length);
      this.isComplete = true;
    }
    return this.position > from;
  }
}

class View {
  phase: Phase = "new";
  cut: Cut | undefined;
  stage: { cut: Cut | undefined; result: Result } | undefined;
  /** The result that is being staged, and the steps that remain. */
  pending: { result: Result; steps: number } | undefined;
  buildSteps = 0;
  /** The result that its readers have been given. */
  given: Result | undefined;
  isLost = false;
  readonly tables: TableProgress[];

  constructor(
    readonly definition: Definition,
    readonly stored: Stored,
    readonly inputs: readonly Table[],
    readonly upstream: readonly View[],
  ) {
    this.tables = inputs.map(({ progress }) => progress);
    this.cut = stored.standing === "current" ? INHERITED_CUT : undefined;
  }

  get standing(): Standing | undefined {
    return this.stored.standing;
  }

  get publishedCut(): Cut | undefined {
    return this.cut;
  }

  get latestCut(): Cut | undefined {
    const { cut } = this.stage ?? this;
    return cut === INHERITED_CUT || this.pending ? undefined : cut;
  }

  /** A table that it reads twice, and in two states, gets a text that no commit has. */
  compute(): Result {
    const own = this.inputs.map(({ topic, rows }) => [topic, textOf(rows)] as const);
    const all = [...own, ...this.upstream.flatMap(({ given }) => Object.entries(given ?? { none: "" }))];
    const byTopic = Map.groupBy(all, ([topic]) => topic);
    return Object.fromEntries(
      [...byTopic].map(([topic, texts]) => [topic, [...new Set(texts.map(([, text]) => text))].join(" and ")]),
    );
  }
}

export class Simulation {
  private readonly database: Database;
  private readonly stored = new Map<Definition, Stored>();
  private scheduler = new CommitScheduler<View>();
  private tables = new Map<string, Table>();
  private views: View[] = [];
  private repaired: string | undefined;
  private isQuiet = false;
  private nowMs = 0;
  /** When the round has last read a table. */
  private readMs = 0;

  constructor(private readonly random: SeededRandom) {
    this.database = new Database(random);
  }

  /** @throws Error that begins with the name of the broken invariant */
  run(): void {
    for (let round = 0; round < ROUNDS.busy; round++) {
      if (this.stored.size < 6 && this.random.chance(0.2)) this.define();
      if (!this.runRound()) this.failOver();
    }
    this.isQuiet = true;
    this.database.commit();
    const last = this.database.commits.length - 1;
    const isCaughtUp = () =>
      this.views.length === this.stored.size &&
      this.views.every(({ phase, stored }) => phase === "published" && this.commitsOf(stored.result!).includes(last));
    for (let round = 0; !isCaughtUp(); round++) {
      check("CatchesUp", round < ROUNDS.quietMax, this.views.map(({ phase }) => phase).join());
      this.runRound();
    }
  }

  private define(): void {
    const { random } = this;
    const upstream = [...this.stored.keys()].filter(() => random.chance(0.25));
    const topics = TOPICS.filter(() => random.chance(0.4));
    if (topics.length + upstream.length === 0) topics.push(random.pick(TOPICS));
    const definition = { name: `V${this.stored.size}`, topics, upstream, size: random.pick([1, 1, 5, 60]) };
    this.stored.set(definition, { result: undefined, standing: undefined, commit: 0 });
  }

  /** The open transaction is aborted, and the new owner has only the topics. */
  private failOver(): void {
    [this.scheduler, this.tables, this.views] = [new CommitScheduler(), new Map<string, Table>(), []];
  }

  /** Removes the views that have failed, and starts those that are not running. */
  private reconcile(): void {
    const { random, database } = this;
    const former = this.views;
    this.views = former.filter((view) => !this.isLost(view));
    for (const [definition, stored] of this.stored) {
      if (this.views.some((view) => view.definition === definition)) continue;
      const tableOf = (topic: string): Table =>
        this.tables.getOrInsertComputed(
          topic,
          () => new Table(topic, database.logs.get(topic)!, random.pick([1, 1, 0.1])),
        );
      const upstream = definition.upstream.map((each) => this.views.find((view) => view.definition === each)!);
      const started = new View(definition, stored, definition.topics.map(tableOf), upstream);
      // An owner keeps the cut and the published rows of a failed view.
      const failed = former.find((view) => view.definition === definition);
      if (failed) [started.cut, started.given] = [failed.cut, stored.result];
      this.views.push(started);
    }
  }

  private isLost(view: View): boolean {
    return view.isLost || view.upstream.some((each) => this.isLost(each));
  }

  /** Returns false if the owner has failed. */
  private runRound(): boolean {
    this.reconcile();
    const tables = [...this.tables.values()].map(({ progress }) => progress);
    const round = this.scheduler.round({ tables, views: this.views, isLost: (view) => this.isLost(view) }, this.nowMs);
    const failsAt = !this.isQuiet && this.random.chance(0.08) ? this.random.below(20) : Infinity;
    for (let [next, steps] = [round.next(), 0]; !next.done; steps++) {
      if (steps === failsAt) return false;
      if (!this.isQuiet) this.disturb();
      const outcome = this.perform(next.value);
      next = round.next({ ...outcome, nowMs: (this.nowMs += STEP_MS) });
    }
    return true;
  }

  private disturb(): void {
    const { random, database } = this;
    if (random.chance(0.4)) database.write();
    if (random.chance(0.01)) this.repaired = this.repaired ? undefined : random.pick(TOPICS);
    if (random.chance(0.2)) database.commit(this.repaired);
    if (random.chance(0.003) && this.views.length > 0) random.pick(this.views).isLost = true;
    if (!random.chance(0.1)) return;
    // A complete table reads each record before compaction can remove it.
    const topic = random.pick(TOPICS);
    const table = this.tables.get(topic);
    database.compact(topic, table?.isComplete ? table.position : Infinity);
  }

  private perform(step: Step<View>): Omit<Outcome, "nowMs"> {
    const { random } = this;
    switch (step.kind) {
      case "findEnds":
        return { isDone: true, ends: this.database.mark };
      case "apply": {
        this.readMs = this.nowMs;
        const tables = step.tables.map(({ topic }) => this.tables.get(topic)!);
        return { isDone: !tables.some((table) => table.read(random.chance(table.speed) ? 1 + random.below(8) : 0)) };
      }
      case "awaitRecords": {
        const isDone = random.chance(0.9);
        this.readMs = this.nowMs += isDone ? 0 : step.waitMs;
        return { isDone };
      }
      case "build":
        return { isDone: ++step.view.buildSteps >= step.view.definition.size };
      case "stage":
        return { isDone: this.stage(step) };
      case "publish":
        check("NoHoldUp", this.nowMs - this.readMs <= ROUND_MS_MAX, `${this.nowMs - this.readMs} ms`);
        this.publish();
        return { isDone: true };
    }
  }

  private stage({ view, cut, untilMs }: Extract<Step<View>, { kind: "stage" }>): boolean {
    const steps = view.phase === "published" ? 0 : view.definition.size;
    const pending = (view.pending ??= { result: view.compute(), steps });
    view.given = undefined;
    for (; pending.steps > 0 && this.nowMs < untilMs; pending.steps--) this.nowMs += STEP_MS;
    if (pending.steps > 0) {
      // A part of a large result can reach the topic early.
      if (this.random.chance(0.2)) view.stage = { cut: undefined, result: { partial: "" } };
      return false;
    }
    [view.stage, view.given, view.pending] = [{ cut, result: pending.result }, pending.result, undefined];
    return true;
  }

  private publish(): void {
    for (const view of this.views) if (this.isLost(view)) view.stage = undefined;
    for (const [view, standing] of standingsOf(this.views)) {
      const { stored, stage, definition } = view;
      [stored.standing, view.stage] = [standing, undefined];
      if (stage) [stored.result, view.cut] = [stage.result, stage.cut];
      if (standing === "partial") continue;
      const commits = this.commitsOf(stored.result!);
      check("OnlyCommits", commits.length > 0, `${definition.name} has ${JSON.stringify(stored.result)}`);
      check("NeverBack", commits.at(-1)! >= stored.commit, `${definition.name} was at commit ${stored.commit}`);
      stored.commit = commits.find((commit) => commit >= stored.commit)!;
    }
    const shown = (view: View) => ({ cut: view.cut, topics: new Map([["", Object.keys(view.stored.result ?? {})]]) });
    const current = this.views.filter(({ standing }) => standing === "current");
    const chosen = this.views.filter(() => this.random.chance(0.5));
    for (const views of showOneCommit(chosen.map(shown)) ? [current, chosen] : [current]) {
      const [first = [0], ...others] = views.map(({ stored }) => this.commitsOf(stored.result!));
      const names = views.map(({ definition }) => definition.name).join();
      check(
        "OneCommit",
        first.some((commit) => others.every((commits) => commits.includes(commit))),
        names,
      );
    }
  }

  /** The commits at which the tables had these rows. */
  private commitsOf(result: Result): number[] {
    const entries = Object.entries(result);
    const commits: number[] = [];
    for (const [index, commit] of this.database.commits.entries())
      if (entries.every(([topic, text]) => commit[topic] === text)) commits.push(index);
    return commits;
  }
}
