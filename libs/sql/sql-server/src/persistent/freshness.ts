// Whether the streams and tables that persistent queries write are up to date, as far as this server knows. A result that is only out
// of date has had its rows at an earlier time, and its readers get a warning. A view that is wrong or stands still cannot be read,
// and neither can a table whose query cannot get past a record.
import { countText } from "@moldau/base";
import { affectedTopicWarning } from "@moldau/extensions";
import { quoteName, type Source, SqlError } from "@moldau/sql";
import type { ViewProgress } from "@moldau/sql-queries";
import type { CaptureWatch } from "../captures/capture-watch";
import type { IncidentKind } from "../commands/records";
import type { ServiceState, StoredQuery } from "../commands/service-state";
import type { HostedQuery } from "./hosted-query";
import type { QueryRunner } from "./query-runner";
import type { SharedIncidents } from "./shared-incidents";
import { FAULT_KINDS, REMEDIES, remedyOutsideGraph } from "./view-faults";

const WARNINGS_MAX = 3;
const LAG_MS_MAX = 10_000;

type Named = Pick<Source, "name" | "topic" | "isOnly" | "hasOnly">;

interface Problem {
  /** A sentence that begins in lower case. */
  readonly text: string;
  /**
   * With `wrong`, the result is wrong or incomplete. With `stopped`, it stands still until a query is resumed or restarts, and with
   * `stuck` until one is changed. With `late`, it catches up by itself.
   */
  readonly kind: "wrong" | "stuck" | "stopped" | "late";
}

export class Freshness {
  private writers: { readonly sequence: number; readonly bySink: Map<string, StoredQuery[]> } | undefined;

  constructor(
    private readonly state: ServiceState,
    private readonly runner: Pick<QueryRunner, "queries" | "isBuilding">,
    private readonly shared: Pick<SharedIncidents, "affectedTopics">,
    private readonly captures: Pick<
      CaptureWatch,
      "problemOf" | "isAbandoned" | "shortageOf" | "isRepairing" | "omissionOf"
    >,
  ) {}

  /**
   * @throws SqlError if a record has stopped a query on which the table depends, or if the server or a restore has stopped its
   * own, so that its state may be wrong
   */
  requireTrusted(source: Named): void {
    const table = source.name;
    const stuck = this.problemsOf(source).find(({ kind }) => kind === "stuck");
    if (stuck) throw new SqlError(`${quoteName(table)} cannot be read, because ${stuck.text}`);
    const { id, pauseReason, sink } = this.writersOf(table).find((query) => query.pauseReason !== undefined) ?? {};
    if (id === undefined) return;
    throw new SqlError(
      `${quoteName(table)} cannot be read, because its query ${id} was paused: ${pauseReason}. ` +
        (sink!.view?.isShared
          ? `Replace or drop the view, or run RESUME ${quoteName(id)}; to compute it again.`
          : `Drop the table and create it again, or run RESUME ${quoteName(id)}; to continue with its state.`),
    );
  }

  progressOf(view: string): ViewProgress | undefined {
    const [query] = this.writersOf(view);
    if (query === undefined) return undefined;
    const hosted = this.runner.queries.get(query.id);
    const isStopped = query.isPaused || query.pauseReason !== undefined || hosted?.hasError || hosted?.isStuck();
    return {
      isNew: this.runner.isBuilding(query),
      lagMs: hosted?.lagMs() ?? 0,
      obstacle: isStopped ? `its query ${query.id} ${this.obstacleOf(query)}` : undefined,
    };
  }

  /** Returns the warnings for a query that reads this source. */
  warningsOf(source: Named, { isPull }: { isPull: boolean }): string[] {
    // A push query receives the missing rows later, so it needs no warning while a query starts.
    const delayOf = (query: StoredQuery) => this.delayOf(query) ?? (isPull ? this.startProblemOf(query) : undefined);
    const problems = this.problemsOf(source, delayOf).slice(0, WARNINGS_MAX);
    return problems.map(({ text }) => `${quoteName(source.name)} may be out of date: ${text}`);
  }

  /** Why a view is wrong or incomplete, with the remedy, as sentences that begin in lower case. */
  faultOf(view: Named): string | undefined {
    return this.problemsOf(view).find(({ kind }) => kind === "wrong")?.text;
  }

  /** Like `faultOf`, but also for a view that stands still. */
  whyUnreadable(view: Named): string | undefined {
    const problems = this.problemsOf(view);
    return (problems.find(({ kind }) => kind === "wrong") ?? problems.find(({ kind }) => kind !== "late"))?.text;
  }

  /** Checks the source and, transitively, all from which it is derived. */
  private problemsOf(source: Named, delayOf?: (query: StoredQuery) => string | undefined): Problem[] {
    const problems: Problem[] = [];
    const add = (text: string | undefined, kind: Problem["kind"]) =>
      text !== undefined && problems.push({ text, kind });
    const upstream = new Map([[source.name, source.topic]]);
    // Records that retention has deleted matter only if the topic is read directly, or if they were gone when a query was
    // created.
    const shortened = new Set(this.writersOf(source.name).length === 0 ? [source.topic] : []);
    const read = [source];
    for (const [name, topic] of upstream) {
      const ofCapture = this.captures.problemOf(topic);
      add(ofCapture, ofCapture && this.captures.isAbandoned(topic) ? "stopped" : "late");
      if (this.shared.affectedTopics.has(topic) && this.writersOf(name).every(({ kind }) => kind === "SOURCE"))
        add(ofCapture ?? `${affectedTopicWarning(topic)}.`, "wrong");
      const ended = this.state.endedWriters.get(name);
      if (ended)
        add(`the query ${ended} was terminated.`, this.state.catalog.sources.get(name)?.view ? "stopped" : "late");
      for (const query of this.writersOf(name)) {
        const hosted = this.runner.queries.get(query.id);
        const fault = hosted && faultOfQuery(query, hosted);
        const problem = this.obstacleOf(query) ?? (fault === undefined ? delayOf?.(query) : undefined);
        add(problem && `the query ${query.id} ${problem}`, kindOfDelay(query, hosted));
        add(fault && `the query ${query.id} ${fault}`, "wrong");
        for (const each of query.sources) upstream.set(each.name, each.topic);
        read.push(...query.sources);
        for (const each of query.shortenedInputs ?? []) shortened.add(each);
        // A shared view stays at the last commit while a capture repairs a table. Any other query shows the work in progress.
        for (const each of query.sink.view?.isShared ? [] : query.sources)
          if (this.captures.isRepairing(each.topic)) add(this.captures.problemOf(each.topic), "wrong");
      }
    }
    add(this.captures.omissionOf(read), "wrong");
    for (const topic of shortened) add(this.captures.shortageOf(topic), "wrong");
    return problems.filter(({ text }, index) => problems.findLastIndex((each) => each.text === text) === index);
  }

  /** Why the query does not proceed. */
  private obstacleOf({ id, isPaused, pauseReason }: StoredQuery): string | undefined {
    if (pauseReason !== undefined) return `was paused: ${pauseReason}.`;
    if (isPaused) return `is paused. Run RESUME ${quoteName(id)}; to continue.`;
    const hosted = this.runner.queries.get(id);
    if (hosted === undefined) return "has not started yet.";
    // The error itself can quote records that the caller may not read.
    return hosted.hasError || hosted.isStuck()
      ? `has failed. Run EXPLAIN ${quoteName(id)}; to see its error.`
      : undefined;
  }

  private delayOf({ id }: StoredQuery): string | undefined {
    const hosted = this.runner.queries.get(id)!;
    const backlog = hosted.backlog();
    if (backlog > 0) return `is about ${backlog} records behind its input.`;
    const lagMs = hosted.lagMs();
    if (lagMs <= LAG_MS_MAX || hosted.initialBacklog() !== 0) return undefined;
    return `is ${Math.round(lagMs / 1000)} s behind the commits of its database.`;
  }

  /** Until a query has caught up once, even a small backlog can be the whole result. */
  private startProblemOf({ id }: StoredQuery): string | undefined {
    const records = this.runner.queries.get(id)?.initialBacklog();
    if (records === undefined) return "has not started yet.";
    return records > 0
      ? `has not caught up since its start, and has about ${countText(records, "record")} left.`
      : undefined;
  }

  private writersOf(source: string): readonly StoredQuery[] {
    const { sequence, queries } = this.state;
    if (this.writers?.sequence !== sequence) {
      const bySink = new Map<string, StoredQuery[]>();
      for (const query of queries.values())
        bySink.set(query.sink.name, [...(bySink.get(query.sink.name) ?? []), query]);
      this.writers = { sequence, bySink };
    }
    return this.writers.bySink.get(source) ?? [];
  }
}

/** An outage ends by itself, and so does the wait for a start. */
function kindOfDelay({ isPaused }: StoredQuery, hosted: HostedQuery | undefined): Problem["kind"] {
  if (hosted?.isStuck()) return "stuck";
  return isPaused || hosted?.hasStopped ? "stopped" : "late";
}

/** Why the result of the query is wrong, with the remedy, as a text that follows the query's name. */
function faultOfQuery(query: StoredQuery, hosted: HostedQuery): string | undefined {
  const { id, sink } = query;
  const has = (kind: IncidentKind) => hosted.messageOf(kind) !== undefined;
  const kind = sink.view?.isShared ? FAULT_KINDS.find(has) : undefined;
  if (kind) return `has a wrong result. ${hosted.messageOf(kind)} ${REMEDIES[kind]}`;
  if (has("changed_key"))
    return "lacks rows, because the primary key of a captured table has changed. Drop that table with CASCADE, and create it and its queries again.";
  if (has("missing_column")) return `lacks a column. ${hosted.messageOf("missing_column")} ${REMEDIES.missing_column}`;
  if (has("lost_input") || has("misplaced_key"))
    return `may disagree with its topics. Run EXPLAIN ${quoteName(id)}; to see why.`;
  const resume = `run RESUME ${quoteName(id)}; to accept the result.`;
  const remedyOf = (each: IncidentKind, when: string) => remedyOutsideGraph(query, each) ?? `${when}, ${resume}`;
  if (has("invalid_row"))
    return `has met invalid records, which the processing log lists. ${remedyOf("invalid_row", "When they are corrected")}`;
  if (has("inexact_value"))
    return `has had a value that overflowed, was cut or could not be computed; the processing log names it. ${remedyOf("inexact_value", "When all values fit")}`;
  if (has("late_row")) return `has dropped records that came after its GRACE PERIOD. If they do not matter, ${resume}`;
  if (has("null_group"))
    return "has a group whose key is NULL, which its topic cannot hold. Only pull queries on its table return that group.";
  return undefined;
}
