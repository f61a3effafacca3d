// Decides what the owner of the shared graph does next. A round yields steps, which a driver performs:
//
//   findEnds       take the latest commit marks as the next cut
//   apply          apply records up to that cut; a table that takes too long is left behind with its target
//   build          pass the rows of tables through new views, for a slice of time
//   stage          collect the changes of each view whose inputs are all at one cut, after those of the views that it reads
//   publish        write the stages in one transaction
//
// A view passes through these phases. Each round gives them a slice of its time, so that a large view holds up no other.
//
//   new → building         its inputs are at a cut for the first time
//   building → built       all rows have passed; the tables have kept changing meanwhile
//   built → staging        its inputs are at a cut again; one view at a time collects its first result, for a slice of each round
//   staging → published    the last part of that result has been committed
import type { Cut } from "./cut";
import type { TableProgress } from "./table-progress";

/** How long the views of other tables wait for a table that has not reached the cut. */
const PATIENCE_MS = 500;
/** How long a round builds new views, and how long it then stages their first results. */
const SLICE_MS = 100;
/** Conditions on NOW() are evaluated this often. */
export const TICK_MS = 1_000;

export type Phase = "new" | "building" | "built" | "staging" | "published";

export interface ScheduledView {
  /** Only the scheduler changes it. */
  phase: Phase;
  readonly tables: readonly TableProgress[];
  /** The shared views that it reads, each with the commit that its readers have been given. */
  readonly upstream: readonly { readonly latestCut: Cut | undefined }[];
  /** The commit that its topic has. */
  readonly publishedCut: Cut | undefined;
}

export interface ScheduledGraph<View> {
  readonly tables: readonly TableProgress[];
  /** Each view follows those that it reads. */
  readonly views: readonly View[];
  /** Whether the view, or one that it reads, has failed or been removed. That can happen during any step. */
  isLost(view: View): boolean;
}

export type Step<View> =
  /** An end is undefined while its readers must wait. A topic that the outcome omits keeps its end. */
  | { readonly kind: "findEnds"; readonly topics: readonly string[] }
  /** Applies some records of the first of these tables that has any. It is done if none has. */
  | { readonly kind: "apply"; readonly tables: readonly TableProgress[] }
  /** It is done if records may have arrived. */
  | { readonly kind: "awaitRecords"; readonly waitMs: number }
  /** Does a few milliseconds of the work. */
  | { readonly kind: "build"; readonly view: View }
  /** The work can stop at `untilMs` once the result no longer depends on the tables. The next step for the view then continues it. */
  | { readonly kind: "stage"; readonly view: View; readonly cut: Cut; readonly untilMs: number }
  | { readonly kind: "publish" };

export interface Outcome {
  readonly nowMs: number;
  readonly isDone: boolean;
  readonly ends?: ReadonlyMap<string, number | undefined>;
}

type Steps<View, Result = void> = Generator<Step<View>, Result, Outcome>;

export class CommitScheduler<View extends ScheduledView> {
  /** Whether the last round has left work that needs no further records, so that the next should follow at once. */
  hasWork = false;
  /** Whether the next round is due although no records arrive. */
  needsRound = false;
  private cut: Cut = { number: 0, ends: new Map(), newestAtMs: -Infinity };
  private nowMs = 0;
  /** The time since which a table has been behind its target. It is undefined if no table is behind. */
  private behindSinceMs: number | undefined;
  private patienceMs = PATIENCE_MS;
  /** The first result that is being staged. */
  private staging: { readonly view: View; readonly cut: Cut } | undefined;
  private buildSteps = 0;

  /** The tables and views of `graph` do not change during the round. */
  *round(graph: ScheduledGraph<View>, nowMs: number): Steps<View> {
    this.nowMs = nowMs;
    this.hasWork = this.needsRound = false;
    yield* this.takeCut(graph);
    yield* this.advance(graph);
    yield* this.build(graph);
    yield* this.commit(graph);
    this.hasWork ||= isBehind(graph);
  }

  private *perform(step: Step<View>): Steps<View, Outcome> {
    const outcome = yield step;
    this.nowMs = outcome.nowMs;
    return outcome;
  }

  private *takeCut({ tables }: ScheduledGraph<View>): Steps<View> {
    const topics = [...new Set(tables.map(({ topic }) => topic))];
    const { ends: found, nowMs } = yield* this.perform({ kind: "findEnds", topics });
    const before = this.cut;
    const ends = new Map<string, number>();
    for (const topic of topics) {
      const end = (found?.has(topic) ? found : before.ends).get(topic);
      if (end !== undefined) ends.set(topic, end);
    }
    if ([...ends].some(([topic, end]) => before.ends.get(topic) !== end))
      this.cut = { number: before.number + 1, ends, newestAtMs: nowMs };
    else if (found && topics.every((topic) => ends.has(topic) === before.ends.has(topic))) before.newestAtMs = nowMs;
    for (const table of tables) table.aimAt(this.cut);
  }

  /** Applies records until all tables have reached their targets, none arrive, or the time of this round is up. */
  private *advance(graph: ScheduledGraph<View>): Steps<View> {
    const startMs = this.nowMs;
    const deadlineMs = startMs + this.patienceMs;
    while (this.nowMs < deadlineMs) {
      const tables = graph.tables.toSorted((a, b) => a.remaining - b.remaining);
      if (!(yield* this.perform({ kind: "apply", tables })).isDone) continue;
      if (!isBehind(graph)) break;
      const waitMs = Math.min(PATIENCE_MS, deadlineMs - this.nowMs);
      if (!(yield* this.perform({ kind: "awaitRecords", waitMs })).isDone) break;
    }
    // While a table was behind, the others have moved on. After it catches up, the next round therefore waits longer. Otherwise a
    // view that reads a slow and a fast table would never find both at one cut.
    const behindMs = isBehind(graph) ? 0 : this.nowMs - (this.behindSinceMs ?? Infinity);
    this.patienceMs = Math.max(PATIENCE_MS, 4 * behindMs);
    this.behindSinceMs = isBehind(graph) ? (this.behindSinceMs ?? startMs) : undefined;
    this.needsRound = this.patienceMs > PATIENCE_MS || this.nowMs >= deadlineMs;
  }

  /** The views take turns, so that a small one does not wait for a large one. */
  private *build(graph: ScheduledGraph<View>): Steps<View> {
    for (const view of graph.views) if (view.phase === "new" && this.reachedCut(view)) view.phase = "building";
    const untilMs = this.nowMs + SLICE_MS;
    const unfinished = () => graph.views.filter((view) => view.phase === "building" && !graph.isLost(view));
    for (let views = unfinished(); views.length > 0 && this.nowMs < untilMs; views = unfinished()) {
      const view = views[this.buildSteps++ % views.length]!;
      if ((yield* this.perform({ kind: "build", view })).isDone) view.phase = "built";
    }
    this.hasWork ||= unfinished().length > 0;
  }

  private *commit(graph: ScheduledGraph<View>): Steps<View> {
    const { views } = graph;
    if (this.staging && (!views.includes(this.staging.view) || graph.isLost(this.staging.view)))
      this.staging = undefined;
    const staged: View[] = [];
    let leftMs = SLICE_MS;
    for (const view of views) {
      const cut = graph.isLost(view) ? undefined : this.cutToStage(view);
      if (cut === undefined) continue;
      if (view.phase === "published") {
        yield* this.perform({ kind: "stage", view, cut, untilMs: Infinity });
        continue;
      }
      if (view.phase === "built" && (this.staging || leftMs <= 0)) {
        this.hasWork = true;
        continue;
      }
      const startMs = this.nowMs;
      view.phase = "staging";
      const { isDone } = yield* this.perform({ kind: "stage", view, cut, untilMs: startMs + leftMs });
      leftMs -= this.nowMs - startMs;
      this.staging = isDone ? undefined : { view, cut };
      if (isDone) staged.push(view);
      // The view may be at an earlier cut than the others, and its readers can now be built.
      this.hasWork = true;
    }
    yield* this.perform({ kind: "publish" });
    for (const view of staged) if (!graph.isLost(view)) view.phase = "published";
  }

  private cutToStage(view: View): Cut | undefined {
    if (view === this.staging?.view) return this.staging.cut;
    return view.phase === "built" || view.phase === "published" ? this.reachedCut(view) : undefined;
  }

  /** The newest cut that all inputs of the view have reached. */
  private reachedCut({ tables, upstream, publishedCut, phase }: View): Cut | undefined {
    const candidates =
      upstream.length > 0 ? [upstream[0]!.latestCut] : [this.cut, ...tables.map(({ target }) => target)];
    const isReached = (cut: Cut | undefined): cut is Cut =>
      cut !== undefined &&
      cut.number >= (publishedCut?.number ?? 0) &&
      upstream.every(({ latestCut }) => latestCut === cut) &&
      tables.every((table) => table.isAt(cut, phase !== "published"));
    return candidates.filter(isReached).sort((a, b) => b.number - a.number)[0];
  }
}

const isBehind = ({ tables }: ScheduledGraph<unknown>): boolean => tables.some(({ remaining }) => remaining > 0);
