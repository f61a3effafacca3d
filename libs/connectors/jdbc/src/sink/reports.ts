/**
 * The warnings and incidents of the JDBC sink. An incident is a problem with the data that is stored in the cluster, where
 * health checks show it until it is resolved. Each warning is logged once, and each incident is reported at most once in
 * `REPEAT_MS`.
 */
import { type Incident, type Log, reportIncident, type TaskContext } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import { type Change, isFromMysql } from "./changes";
import type { WaitingRows } from "./constraints/waiting-rows";
import type { Overlap } from "./overlaps";
import type { TargetTable } from "./target-table";

const REPEAT_MS = 600_000;
const WAITING_MS_MAX = 60_000;

export const PERMISSION_REMEDY =
  "Let the sink turn the checks off with GRANT SET ON PARAMETER session_replication_role TO its role, or drop the copy's foreign keys.";

export const MODE_REMEDY =
  "If the source has checked the constraints, set constraint.handling.mode to source, or drop the copy's constraints.";

export class Reports {
  private readonly warnings = new Set<string>();
  private readonly openedMs = new Map<string, number>();
  /** An earlier task may have left the incident open. */
  private mayHaveReportedWaiting = true;

  /** A log that writes each warning once. */
  readonly log: Log = {
    debug: (message) => this.context.log.debug(message),
    info: (message) => this.context.log.info(message),
    warn: (message) => this.warnOnce(message),
  };

  constructor(private readonly context: TaskContext<unknown>) {}

  readonly unmatched = (problem: "no row" | "incomplete row" | undefined, table: string): void => {
    if (problem === "no row") this.open(incident("skipped-updates", { subject: table }));
    else if (problem === "incomplete row") this.open(incident("incomplete-rows", { subject: table }));
  };

  overlap({ table, partition }: Overlap): void {
    this.open(incident("attached-partition", { subject: partition, table }));
  }

  /**
   * Reports that the sink has left a table's changes to a repair, which the incident also triggers. If the postponement
   * `isNew`, a repair has resolved any earlier incident.
   */
  postponed(subject: string, error: string, { isNew }: { isNew: boolean }): void {
    const raised = incident("pending-repair", { subject, error });
    if (isNew) this.openedMs.delete(raised.key);
    this.open(raised);
  }

  /**
   * Reports that the sink leaves out a table's writes until it is rebuilt. The incident also notifies the worker, which
   * resolves it.
   */
  suspension(subject: string, { isSuspended }: { isSuspended: boolean }): void {
    if (isSuspended) this.open(incident("rebuilding-copy", { subject }));
    else this.openedMs.delete(incidentKeyOf("rebuilding-copy", { subject }));
  }

  /** Reports rows that have waited too long for another row to give up a unique value, and resolves the incident when none wait. */
  waiting({ oldest }: WaitingRows): void {
    const subject = String(this.context.taskId);
    const key = incidentKeyOf("waiting-rows", { subject });
    if (oldest === undefined && this.mayHaveReportedWaiting) {
      this.context.log.incidents?.resolve(key);
      this.openedMs.delete(key);
      this.mayHaveReportedWaiting = false;
    }
    if (oldest === undefined || performance.now() - oldest.sinceMs < WAITING_MS_MAX) return;
    this.mayHaveReportedWaiting = true;
    this.open(incident("waiting-rows", { subject, table: oldest.change.table, error: oldest.cause }));
  }

  boundByForeignKeys(name: string, { ties }: TargetTable): void {
    const remedy = ties.hasTriggers
      ? "Set constraint.handling.mode to source, which also turns off its triggers."
      : PERMISSION_REMEDY;
    this.warnOnce(
      `The foreign keys of ${name} can reject or delete rows when events repeat or come from several partitions. ${remedy}`,
    );
  }

  /** Call this for a table that gets upserts of change events. A mode that the user has selected needs no warning. */
  checkedByCopy(name: string, { ties }: TargetTable): void {
    if (this.context.properties["constraint.handling.mode"] !== undefined) return;
    if (!ties.hasForeignKeys && ties.uniqueIndexes.length < 2) return;
    this.warnOnce(
      `The foreign keys or unique indexes of ${name} can reject or delete rows when events repeat or come from several partitions. ${MODE_REMEDY}`,
    );
  }

  /** Reviews the changes of one table. */
  review(table: TargetTable, changes: readonly Change[], { mayOverwrite }: { mayOverwrite: boolean }): void {
    const write = changes.find(({ kind }) => kind === "write");
    if (write === undefined) return;
    const field = changes.find((change) => change.presumedUnavailable)?.presumedUnavailable;
    if (field)
      this.warnOnce(
        `Some values of ${field} are not written to ${write.table}, because they equal unavailable.value.placeholder. If they are real values, choose another placeholder.`,
      );
    // The keys of a MySQL table usually have the same collation as those of its copy.
    for (const { name, value, schema } of isFromMysql(write) ? [] : write.keys) {
      const collation = table.columnOf(name)?.looseCollation;
      if (!collation || typeof value !== "string" || schema?.name !== undefined) continue;
      this.warnOnce(
        `The key column ${name} of ${write.table} has the collation ${collation}, so keys that differ only in case or accents become one row. Give it a binary collation.`,
      );
    }
    const index = mayOverwrite && table.otherUpsertIndex(write);
    if (index)
      this.warnOnce(
        `An upsert into ${write.table} also matches rows through the unique index ${index}, so a record can overwrite the row of another key. Make that index not unique, or set constraint.handling.mode to source.`,
      );
  }

  /** An acknowledged incident is opened again if its cause persists. */
  private open(raised: Incident): void {
    if (performance.now() - (this.openedMs.get(raised.key) ?? -Infinity) < REPEAT_MS) return;
    this.openedMs.set(raised.key, performance.now());
    reportIncident(this.context.log, raised);
  }

  private warnOnce(message: string): void {
    if (!this.warnings.has(message)) this.context.log.warn(message);
    this.warnings.add(message);
  }
}
