// Whether the streams and tables that persistent queries write are up to date, as far as this server knows.
import { countText } from "@moldau/base";
import { affectedTopicWarning } from "@moldau/extensions";
import { quoteName, type Source, SqlError } from "@moldau/sql";
import type { ViewProgress } from "@moldau/sql-queries";
import type { CaptureWatch } from "../captures/capture-watch";
import type { ServiceState, StoredQuery } from "../commands/service-state";
import type { QueryRunner } from "./query-runner";
import type { SharedIncidents } from "./shared-incidents";

const WARNINGS_MAX = 3;

export class Freshness {
  private writers: { readonly sequence: number; readonly bySink: Map<string, StoredQuery[]> } | undefined;

  constructor(
    private readonly state: ServiceState,
    private readonly runner: Pick<QueryRunner, "queries" | "isBuilding">,
    private readonly shared: Pick<SharedIncidents, "affectedTopics">,
    private readonly captures: Pick<CaptureWatch, "problemOf" | "shortageOf">,
  ) {}

  /** @throws SqlError if the server or a restore has stopped the query of a table, so that its state may be wrong */
  requireTrusted(table: string): void {
    const { id, pauseReason } = this.writersOf(table).find((query) => query.pauseReason !== undefined) ?? {};
    if (id === undefined) return;
    throw new SqlError(
      `${quoteName(table)} cannot be read, because its query ${id} was paused: ${pauseReason}. ` +
        `Drop the table and create it again, or run RESUME ${quoteName(id)}; to continue with its state.`,
    );
  }

  progressOf(view: string): ViewProgress | undefined {
    const [query] = this.writersOf(view);
    if (query === undefined) return undefined;
    const hosted = this.runner.queries.get(query.id);
    const isStopped = query.isPaused || query.pauseReason !== undefined || hosted?.hasError;
    return {
      isNew: this.runner.isBuilding(query),
      obstacle: isStopped ? `its query ${query.id} ${this.problemOf(query)}` : undefined,
    };
  }

  /**
   * Returns the warnings for a query that reads this source. It checks the source and, transitively, all from which it is
   * derived.
   */
  warningsOf(source: Pick<Source, "name" | "topic">, { isPull }: { isPull: boolean }): string[] {
    const problems: string[] = [];
    const upstream = new Map([[source.name, source.topic]]);
    // Records that retention has deleted matter only if the topic is read directly, or if they were gone when a query was
    // created.
    const shortened = new Set(this.writersOf(source.name).length === 0 ? [source.topic] : []);
    for (const [name, topic] of upstream) {
      const ofCapture = this.captures.problemOf(topic);
      if (ofCapture !== undefined) problems.push(ofCapture);
      else if (this.shared.affectedTopics.has(topic) && this.writersOf(name).every(({ kind }) => kind === "SOURCE"))
        problems.push(`${affectedTopicWarning(topic)}.`);
      const ended = this.state.endedWriters.get(name);
      if (ended !== undefined) problems.push(`the query ${ended} was terminated.`);
      for (const query of this.writersOf(name)) {
        // A push query receives the missing rows later, so it needs no warning while a query starts.
        const problem = this.problemOf(query) ?? (isPull ? this.startProblemOf(query) : undefined);
        if (problem !== undefined) problems.push(`the query ${query.id} ${problem}`);
        for (const each of query.sources) upstream.set(each.name, each.topic);
        for (const each of query.shortenedInputs ?? []) shortened.add(each);
      }
    }
    problems.push(...[...shortened].flatMap((topic) => this.captures.shortageOf(topic) ?? []));
    return problems.slice(0, WARNINGS_MAX).map((problem) => `${quoteName(source.name)} may be out of date: ${problem}`);
  }

  private problemOf({ id, isPaused, pauseReason }: StoredQuery): string | undefined {
    if (pauseReason !== undefined) return `was paused: ${pauseReason}.`;
    if (isPaused) return `is paused. Run RESUME ${quoteName(id)}; to continue.`;
    const hosted = this.runner.queries.get(id);
    if (hosted === undefined) return "has not started yet.";
    // The error itself can quote records that the caller may not read.
    if (hosted.hasError) return `has failed. Run EXPLAIN ${quoteName(id)}; to see its error.`;
    if (hosted.hasIncident("changed_key"))
      return "lacks rows, because the primary key of a captured table has changed. Drop that table with CASCADE, and create it and its queries again.";
    const missing = hosted.missingColumn();
    if (missing !== undefined)
      return `lacks a column. ${missing} Declare the table again with CREATE OR REPLACE, and run CREATE OR REPLACE VIEW without that column.`;
    if (hosted.hasIncident("lost_input") || hosted.hasIncident("misplaced_key"))
      return `may disagree with its topics. Run EXPLAIN ${quoteName(id)}; to see why.`;
    if (hosted.hasIncident("invalid_row"))
      return `has met invalid records, which the processing log lists. When they are corrected, run RESUME ${quoteName(id)}; to end this warning.`;
    if (hosted.hasIncident("inexact_value"))
      return `has had a value that overflowed, was cut or could not be computed; the processing log names it. When all values fit, run RESUME ${quoteName(id)}; to end this warning.`;
    const backlog = hosted.backlog();
    return backlog > 0 ? `is about ${backlog} records behind its input.` : undefined;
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
