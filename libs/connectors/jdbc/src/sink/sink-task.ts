/**
 * The task of the JDBC sink. It translates records into changes, and writes each batch in one transaction. After a failure, it
 * tries a remedy, such as widening a column, and writes the batch again.
 *
 * A *copy* is a target whose rows come from a database that has already checked their constraints. Topics do not preserve the
 * order across tables, so the task keeps two kinds of changes in memory, and does not commit their offsets: *held* changes,
 * which `SourceOrder` releases in the order of the source, and *waiting* rows, whose unique value another row still has. A
 * table that keeps rejecting changes can be left to a *repair*, which later compares it with its topic.
 */
import {
  ConfigError,
  DataError,
  errorKindOf,
  type PartitionOffset,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
  type TargetRow,
  type TopicPartition,
} from "@moldau/connect";
import { changeEventOf, Placeholder, tombstoneOrigin } from "@moldau/connectors-kit";
import type { ConnectionContext } from "../database/connect";
import { ConstraintError, TableLimitError } from "../database/database";
import { type Change, changeOf, isFromMysql, partitionOf, rowIdOf, sourceTableOf } from "./changes";
import type { SinkSettings } from "./config";
import { ForeignKeys } from "./constraints/foreign-keys";
import { type NewChanges, ProgressTable } from "./constraints/progress-table";
import { SourceOrder } from "./constraints/source-order";
import { WaitingRows } from "./constraints/waiting-rows";
import { Overlaps } from "./overlaps";
import { postpone } from "./postponement";
import { MODE_REMEDY, PERMISSION_REMEDY, Reports } from "./reports";
import { ColumnError } from "./row-shape";
import { byDefinition } from "./schema/definitions";
import { columnsAtFault, namingColumn } from "./statements";
import { openTarget, type Target } from "./target";
import { byTable, Transaction, type TransactionOptions } from "./transaction";

const WAITING_ROWS_MAX = 20_000;
/** More waiting rows than this are tried again only by `flush`. */
const EAGER_RETRIES_MAX = 100;

type WriteOptions = Pick<TransactionOptions, "retriesWaiting" | "mayCommit"> & { later?: readonly Change[] };

/** Writes each batch in one transaction, so a batch that fails leaves no rows behind. */
export class JdbcSinkTask implements SinkTask {
  readonly batchSizeMax: number;
  private readonly placeholder: Placeholder;
  private readonly reports: Reports;
  private readonly foreignKeys: ForeignKeys;
  private readonly order = new SourceOrder();
  private readonly overlaps = new Overlaps();
  /** For each assigned partition, the end of the records that `put` has accepted. */
  private readonly accepted = new Map<string, PartitionOffset | undefined>();
  /** For each partition, the offset of its latest delete event. */
  private readonly lastDeletes = new Map<string, number>();
  /** Whether records may be held after their `put` has returned. Such a record can no longer go to the dead-letter topic. */
  private readonly mayKeepRecords: boolean;
  /** Whether the changes of a table that rejects one are left to a repair. The worker's `errors.*` settings take precedence. */
  private readonly postponesRejections: boolean;
  private waiting = new WaitingRows();
  private target: Target | undefined;
  /** Opened on first use, and again after partitions are revoked. */
  private progress: ProgressTable | undefined;
  /** The rows come from a database that has checked their constraints. */
  private isCopy: boolean;
  /** The changes of one table at which the last attempt has failed. */
  private failed: readonly Change[] = [];

  constructor(
    private readonly context: SinkContext<ConnectionContext["config"]>,
    private readonly settings: SinkSettings,
  ) {
    this.batchSizeMax = settings["batch.size"];
    this.placeholder = new Placeholder(settings["unavailable.value.placeholder"]);
    this.reports = new Reports(context);
    this.foreignKeys = new ForeignKeys(context);
    this.isCopy = settings["constraint.handling.mode"] === "source";
    this.mayKeepRecords =
      !context.isReplay && (this.isCopy || context.properties["errors.tolerance"]?.toLowerCase() !== "all");
    const { "errors.tolerance": tolerance, "errors.isolate.partitions": isolates } = context.properties;
    this.postponesRejections =
      !context.isReplay && tolerance?.toLowerCase() !== "all" && isolates?.trim().toLowerCase() !== "true";
  }

  assigned(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.accepted.set(partitionOf(partition), undefined);
  }

  revoked(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) {
      this.accepted.delete(partitionOf(partition));
      this.order.discard(partition);
    }
    this.progress = undefined;
    this.waiting.deleteIf(({ position }) => !this.accepted.has(partitionOf(position)));
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const changes = this.changesOf(records);
    await this.writeDueChanges({ retriesWaiting: false });
    if (changes.length > 0) {
      const held = await this.withTarget((target) => this.partitionsToHold(target, changes));
      const isHeld = (change: Change): boolean => held.size > 0 && held.has(partitionOf(change.position));
      await this.write(
        changes.filter((change) => !isHeld(change)),
        { retriesWaiting: this.waiting.size <= EAGER_RETRIES_MAX },
      );
      for (const change of changes.filter(isHeld)) this.order.add(change);
    }
    for (const { originalTopic: topic, partition, offset } of records)
      this.accepted.set(partitionOf({ topic, partition }), { topic, partition, offset: offset + 1 });
  }

  async flush(): Promise<PartitionOffset[]> {
    this.order.tick();
    await this.writeDueChanges({ retriesWaiting: true });
    if (this.waiting.size > 0) await this.withTarget((target) => this.leaveWaitingRowsToRepairs(target));
    const offsets = new Map(this.accepted);
    for (const { position } of [...this.order.heads, ...this.waiting.changes])
      if (position.offset < (offsets.get(partitionOf(position))?.offset ?? 0))
        offsets.set(partitionOf(position), position);
    return [...offsets.values()].filter((offset) => offset !== undefined);
  }

  /** Writes rows of one table for a repair. Returns the cause if some need unique values that other rows still have. */
  async repair(records: readonly SinkRecord[], mayCommit: () => Promise<boolean>): Promise<string | undefined> {
    const changes = this.changesOf(records);
    const rejection = (message: string) => `The table ${changes[0]!.table} rejects a row. ${message}`;
    await this.write(changes, { retriesWaiting: true, mayCommit }).catch((cause: Error) => {
      throw errorKindOf(cause) === "data" ? new DataError(rejection(cause.message), { cause }) : cause;
    });
    const { oldest } = this.waiting;
    this.waiting = new WaitingRows();
    return oldest && rejection(oldest.cause);
  }

  rowOf(record: SinkRecord): TargetRow | undefined {
    const { "insert.mode": insertMode, "pk.mode": keyMode, "delete.enabled": deletes } = this.settings;
    const change = changeOf(record, this.settings, this.placeholder);
    if (change === undefined) return undefined;
    if (change.kind === "truncate") return { table: change.table };
    const hasRowKey = keyMode === "record_key" || keyMode === "record_value";
    const changesRows = insertMode !== "insert" || deletes;
    if (hasRowKey && changesRows) return { table: change.table, key: rowIdOf(change) };
    // Only a truncation replaces an appended row.
    return this.settings["truncate.enabled"] ? { table: change.table, key: String(record.offset) } : undefined;
  }

  close(): void {
    this.target?.database.close();
    this.target = this.progress = undefined;
  }

  private changesOf(records: readonly SinkRecord[]): Change[] {
    const { settings } = this;
    const changes: Change[] = [];
    for (const record of records) {
      if (this.isRedundantTombstone(record)) continue;
      const change = changeOf(record, settings, this.placeholder);
      if (change) changes.push(change);
    }
    this.isCopy ||= settings["constraint.handling.mode"] === "auto" && this.upsertsEvents(changes);
    return changes;
  }

  /** A capture's tombstone is needed only if compaction has removed its delete event. */
  private isRedundantTombstone(record: SinkRecord): boolean {
    const { value, originalTopic: topic, partition, offset } = record;
    if (value === null)
      return this.lastDeletes.get(partitionOf({ topic, partition })) === offset - 1 && Boolean(tombstoneOrigin(record));
    if (changeEventOf(record)?.op === "d") this.lastDeletes.set(partitionOf({ topic, partition }), offset);
    return false;
  }

  private upsertsEvents(changes: readonly Change[]): boolean {
    const { "insert.mode": insertMode, "pk.mode": keyMode } = this.settings;
    return insertMode === "upsert" && keyMode !== "kafka" && changes.some(({ event }) => event);
  }

  private async partitionsToHold(target: Target, changes: readonly Change[]): Promise<Set<string>> {
    const held = new Set(this.order.heads.map(({ position }) => partitionOf(position)));
    if (!this.isCopy || !this.mayKeepRecords) return held;
    for (const ofTable of byTable(changes)) {
      const event = ofTable.find(({ cascades }) => cascades) ?? ofTable.find(({ event }) => event);
      if (event && (await this.foreignKeys.needsOrder(target, event)))
        for (const { position } of ofTable) held.add(partitionOf(position));
    }
    return held;
  }

  /** Writes the held changes whose turn has come. */
  private async writeDueChanges(options: { retriesWaiting: boolean }): Promise<void> {
    const due = this.order.due();
    await this.write(due.changes, { ...options, later: due.later }).catch((cause: Error) => {
      if (errorKindOf(cause) !== "data") throw cause;
      // The worker would blame a record of the current batch.
      const remedy = "When the cause is fixed, the task continues without skipping a record.";
      throw new ConfigError(`${originOf(this.failed)}${cause.message} ${remedy}`, { cause });
    });
    due.release();
  }

  /** A table is altered between the transactions with its former and its new definition. */
  private async write(changes: readonly Change[], options: WriteOptions): Promise<void> {
    const parts = this.settings["source.connector"] ? byDefinition(changes) : [changes];
    for (const [index, part] of parts.entries()) {
      const later = [...parts.slice(index + 1).flat(), ...(options.later ?? [])];
      await this.writePart(part, { ...options, later });
    }
  }

  /** Each failure that the sink can remedy is followed by another attempt. */
  private async writePart(changes: readonly Change[], { later = [], ...options }: WriteOptions): Promise<void> {
    const { retriesWaiting, mayCommit } = options;
    const mayWait = mayCommit !== undefined || (this.isCopy && this.mayKeepRecords);
    if (changes.length === 0 && !(retriesWaiting && this.waiting.size > 0)) return;
    await this.withTarget(async (target) => {
      const failures = new Set<string>();
      target.forgetIfOld();
      let fresh = await this.withoutRepeats(target, changes);
      for (let isolatesConflicts = false; ;) {
        try {
          fresh = await this.afterMigrations(target, fresh);
          return await this.attempt(target, fresh, { ...options, isolatesConflicts, later });
        } catch (thrown) {
          // In a copy, a table that the target cannot hold is like a row that it rejects.
          const isLimit = thrown instanceof TableLimitError && target.copied !== undefined;
          const error = isLimit ? new DataError(thrown.message, { cause: thrown }) : thrown;
          if (errorKindOf(error) !== "data") throw error;
          await target.database.execute("ROLLBACK");
          await target.restoreChecks();
          const { message } = error as Error;
          const isRepeated = failures.has(message);
          failures.add(message);
          if (ConstraintError.is(error, "unique") && mayWait && !isolatesConflicts) isolatesConflicts = true;
          else {
            const obstacle = await this.obstacleAfter(target, error as Error, { changes, isRepeated });
            if (obstacle === undefined) continue;
            fresh = await this.withoutFailedTable(target, fresh, obstacle);
            failures.delete(message);
          }
        }
      }
    });
  }

  /** Lets each table follow the definition of its events. Returns the changes that it can take. */
  private async afterMigrations(target: Target, fresh: NewChanges): Promise<NewChanges> {
    if (!this.isCopy && !target.schemas) return fresh;
    const omitted = new Set<Change>();
    for (const ofTable of byTable(fresh.changes)) {
      this.failed = ofTable;
      const table = await target.describedTable(ofTable[0]!.table);
      const write = ofTable.find(({ kind, event }) => kind === "write" && event);
      // A repair or a replay has no place in the order of the events.
      if (target.schemas && !this.context.isReplay && !(await target.schemas.admitsDeletes(table, ofTable)))
        for (const change of ofTable) if (change.kind === "delete") omitted.add(change);
      if (write && target.schemas && !this.context.isReplay) {
        // Only a listed table can be left to a repair, if it cannot be created.
        await target.copied!.add(sourceTableOf(write)!, table);
        const isSuspended = !(await target.schemas.admits(table, write));
        this.reports.suspension(sourceTableOf(write)!, { isSuspended });
        if (isSuspended) for (const change of ofTable) if (change.kind === "write") omitted.add(change);
      }
      for (const change of ofTable) if (change.kind === "delete" && !table.mayHave(change)) omitted.add(change);
    }
    return omitted.size === 0 ? fresh : { ...fresh, changes: fresh.changes.filter((change) => !omitted.has(change)) };
  }

  /** Tries to remedy the error. Returns undefined if that has succeeded, and otherwise the error to report. */
  private async obstacleAfter(
    target: Target,
    error: Error,
    { changes, isRepeated }: { changes: readonly Change[]; isRepeated: boolean },
  ): Promise<Error | undefined> {
    try {
      if (!isRepeated && (await this.remedy(target, error, changes))) return undefined;
      return this.explain(target, error, changes);
    } catch (failure) {
      if (errorKindOf(failure) !== "data") throw failure;
      return failure as Error;
    }
  }

  /**
   * Leaves the failed table to a repair, and returns the other changes. Throws `error` if no repair will write the table's
   * rows.
   */
  private async withoutFailedTable(target: Target, fresh: NewChanges, error: Error): Promise<NewChanges> {
    const isOfTable = ({ table }: Change): boolean => table === this.failed[0]?.table;
    const own = [...this.waiting.changes, ...fresh.changes].filter(isOfTable);
    const options = { target, reports: this.reports, cause: originOf(this.failed) + error.message };
    if (!this.postponesRejections || own.length === 0 || !(await postpone(own, options))) throw error;
    this.waiting.deleteIf(isOfTable);
    return { ...fresh, changes: fresh.changes.filter((change) => !isOfTable(change)) };
  }

  /**
   * Leaves the waiting rows of pending tables to their repair. It may be the only thing that can free their unique values, and
   * it begins when their offsets are committed.
   */
  private async leaveWaitingRowsToRepairs(target: Target): Promise<void> {
    for (const rows of byTable(this.waiting.changes)) {
      const { table } = rows[0]!;
      if (!(await target.copied?.of(target.table(table)))?.some(({ isPending }) => isPending)) continue;
      const cause = `Another row of ${table} has the same value in a unique index.`;
      if (await postpone(rows, { target, reports: this.reports, cause }))
        this.waiting.deleteIf((change) => change.table === table);
    }
    this.reports.waiting(this.waiting);
  }

  /**
   * Removes the changes that have already been written, where that matters: only cascades without events make repeats harmful.
   */
  private async withoutRepeats(target: Target, changes: readonly Change[]): Promise<NewChanges> {
    const mode = this.settings["constraint.handling.mode"];
    if (this.context.isReplay || mode === "target") return { changes };
    const progress = (this.progress ??= await ProgressTable.open(target, this.context));
    const event = this.isCopy && !progress.isInUse && changes.find(isFromMysql);
    const isNeeded = event && (mode === "source" || (await target.foreignKeys(event.table)).length > 0);
    return progress.isInUse || isNeeded ? progress.withoutRepeats(changes) : { changes };
  }

  private async attempt(
    target: Target,
    { changes, sqlOf, onCommitted }: NewChanges,
    options: Pick<TransactionOptions, "isolatesConflicts" | "retriesWaiting" | "later" | "mayCommit">,
  ): Promise<void> {
    const { isCopy, reports, foreignKeys } = this;
    const mode = this.settings["insert.mode"];
    const waiting = this.waiting.copy();
    const unchecked = new Set<string>();
    for (const ofTable of byTable([...waiting.changes, ...changes])) {
      this.failed = ofTable;
      const name = ofTable[0]!.table;
      const table = target.table(name);
      if (target.copied)
        for (const source of new Set(ofTable.map(sourceTableOf))) if (source) await target.copied.add(source, table);
      for (const change of ofTable) if (!table.fits(change)) await table.adapt(change);
      reports.review(table, ofTable, { mayOverwrite: mode === "upsert" && !isCopy });
      if (this.upsertsEvents(ofTable)) reports.checkedByCopy(name, table);
      if (ofTable.some(({ event }) => event))
        for (const overlap of await this.overlaps.note(target, name)) reports.overlap(overlap);
      if (isCopy && (await this.ignoresForeignKeys(target, name))) unchecked.add(name);
    }
    this.failed = [];
    const cascades = await foreignKeys.cascadesOf(target, isCopy ? changes : []);
    await new Transaction({
      ...options,
      target,
      mode,
      isCopy,
      unchecked,
      cascades,
      waiting,
      onUnmatched: this.onUnmatched,
      onFailure: (changes) => (this.failed = changes),
    }).run(changes, sqlOf?.(cascades));
    onCommitted?.();
    this.waiting = waiting;
    if (!isCopy) return;
    foreignKeys.checkOrder(changes, cascades);
    reports.waiting(waiting);
    if (waiting.size > WAITING_ROWS_MAX)
      throw new ConfigError(
        `More than ${WAITING_ROWS_MAX} rows violate a unique index of the copy. ${waiting.oldest!.cause} Drop the index.`,
      );
  }

  /**
   * Whether the table is written without foreign key checks. In PostgreSQL, that also turns off its triggers, which only
   * `constraint.handling.mode=source` permits.
   */
  private async ignoresForeignKeys(target: Target, name: string): Promise<boolean> {
    const table = target.table(name);
    const { hasForeignKeys, hasTriggers } = table.ties;
    if (target.database.dialect === "mysql") return target.mayIgnoreForeignKeys();
    const isWanted =
      this.settings["constraint.handling.mode"] === "source"
        ? hasForeignKeys || hasTriggers
        : hasForeignKeys && !hasTriggers;
    if (isWanted && (await target.mayIgnoreForeignKeys())) return true;
    if (hasForeignKeys) this.reports.boundByForeignKeys(name, table);
    return false;
  }

  /** Returns whether another attempt may succeed. */
  private async remedy(target: Target, error: unknown, changes: readonly Change[]): Promise<boolean> {
    if (ConstraintError.is(error, "foreign key")) {
      // The key may be new.
      target.forget();
      return this.isCopy;
    }
    if (ConstraintError.is(error, "not null")) {
      for (const ofTable of byTable(changes))
        if (await target.table(ofTable[0]!.table).allowNull(error.column, ofTable)) return true;
    }
    if (this.settings["source.types.enabled"] && (await this.followSourceTypes(target, error))) return true;
    if (!(error instanceof ColumnError)) return false;
    return error.table.widen(error.column, error.misfit);
  }

  /** If the sink deletes rows, an update that is repeated after a failure can lack its row, and must not stop the task. */
  private readonly onUnmatched: TransactionOptions["onUnmatched"] = (problem, table) => {
    if (problem === "no row" && !this.settings["delete.enabled"] && !this.settings["truncate.enabled"])
      throw new DataError(`The update matches no row of ${table}. Set insert.mode=upsert to add the row.`);
    this.reports.unmatched(problem, table);
  };

  private async followSourceTypes(target: Target, error: unknown): Promise<boolean> {
    const { failed } = this;
    if (failed.length === 0) return false;
    const table = target.table(failed[0]!.table);
    const { keys, others } = failed.at(-1)!;
    // PostgreSQL names neither the column nor the value if a bit string has another length.
    const bits = [...keys, ...others].flatMap(({ name }) => (table.columnOf(name)?.kind === "bits" ? name : []));
    const suspects =
      error instanceof ColumnError ? [error.column.name] : (columnsAtFault(error, failed, () => table)?.names ?? bits);
    for (const name of suspects) if (await table.followSourceType(name, failed)) return true;
    return false;
  }

  private explain(target: Target, cause: Error, changes: readonly Change[]): Error {
    const [first] = changes;
    if (ConstraintError.is(cause, "unique") && !this.isCopy && this.upsertsEvents(changes))
      return new DataError(`${cause.message} ${MODE_REMEDY}`, { cause });
    if (!ConstraintError.is(cause, "foreign key")) return namingColumn(cause, changes, (name) => target.table(name));
    const hasTriggers = () => first && target.table(first.table).ties.hasTriggers;
    // In these cases, the sink would have turned off the foreign key checks if it had the permission.
    const isDenied = this.settings["constraint.handling.mode"] === "source" || (this.isCopy && !hasTriggers());
    return new DataError(`${cause.message} ${isDenied ? PERMISSION_REMEDY : MODE_REMEDY}`, { cause });
  }

  private async withTarget<T>(work: (target: Target) => Promise<T>): Promise<T> {
    const target = (this.target ??= await openTarget(this.context, this.settings, this.reports.log));
    try {
      return await work(target);
    } catch (error) {
      // The cause may be a column that someone has changed.
      if (errorKindOf(error) === "data") target.forget();
      else this.close();
      throw error;
    }
  }
}

/** The start of an error's message. The database's own message often lacks the table. */
function originOf(changes: readonly Change[]): string {
  const [first] = changes;
  if (first === undefined) return "";
  const { topic, partition, offset } = first.position;
  const record = changes.length === 1 ? "the record at" : `one of ${changes.length} records, which begin at`;
  return `The table ${first.table} rejects ${record} offset ${offset} of ${topic}-${partition}. `;
}
