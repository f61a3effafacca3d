/**
 * Reads the initial snapshot of the tables, in a *read view*: a transaction that sees the database at one binlog position. An
 * offset always describes one state: the rows up to its key, as they were at its binlog position.
 *
 * A read view does not survive a restart. To continue, the task opens a new one, brings the rows that it has already read to
 * the new view's position with the binlog (`catchUp`), and then reads the remaining rows from that view.
 *
 * A task that goes on to read the binlog never makes a migration wait. It ends its view instead,
 * and continues in the same way. It leaves a table that stays locked to an incremental snapshot, and with
 * `snapshot.initial.incremental` all tables that allow one.
 */
import { ConfigError, type SourceItem } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import { dumpTransactions } from "../binlog/dump";
import { withFileId } from "../binlog/lineage";
import { ChangeStream } from "../capture/change-stream";
import { NOTHING_READ, type Offset, type SnapshotProgress } from "../capture/offset";
import type { Task } from "../capture/task";
import type { TableDefinition } from "../columns/definition";
import { openHistory } from "../history/open-history";
import type { SchemaHistory } from "../history/schema-history";
import { compareTables, type ListedTable } from "../server/catalog";
import { connect } from "../server/connect";
import type { Connection } from "../server/connection";
import { Errno, hasErrno, isRejection } from "../server/packets";
import { chunkedRows, MigratedError } from "./chunked-rows";
import { KeyOrder } from "./key-order";
import { ReadRowsFilter } from "./read-rows-filter";
import { needsLock, openReadView, type ReadView } from "./read-view";
import { reportRepeatedChanges } from "./repeated-changes";
import { snapshotProvenance, SnapshotRecords } from "./snapshot-records";
import { lockTable, openTableLocks, type TableLocks } from "./table-locks";
import { selectStatement, tableRows } from "./table-rows";

const BATCH_RECORDS = 500;

/** `interrupted` is the offset of an unfinished snapshot. Returns the position from which the binlog continues. */
export async function* readSnapshot(task: Task, interrupted?: Offset): AsyncGenerator<SourceItem[], Offset> {
  let end = yield* readInOneView(task, { offset: interrupted });
  while (end.offset.snapshot) end = yield* readInOneView(task, end);
  return end.offset;
}

interface ViewEnd {
  /** The offset of the view's last checkpoint. */
  readonly offset: Offset;
  /** Whether a table has stayed locked for `snapshot.lock.timeout.ms`. */
  readonly hasTimedOut?: boolean;
}

/**
 * Reads tables until the snapshot is complete, or until the view has to end. In that case, the returned offset still has
 * `snapshot`.
 */
async function* readInOneView(
  task: Task,
  { offset: interrupted, hasTimedOut = false }: { offset: Offset | undefined; hasTimedOut?: boolean },
): AsyncGenerator<SourceItem[], ViewEnd> {
  const { context, settings, catalog, selection } = task;
  const connection = await connect(context);
  let locks: TableLocks | undefined;
  try {
    const listTables = async () => (await catalog.tables()).filter((id) => selection.hasTable(id));
    const view = await openReadView(connection, {
      context,
      settings,
      listTables,
      needsLock: () => needsLock(task),
    });
    const streams = !context.isDryRun && context.config["snapshot.mode"] !== "initial_only";
    if (streams) locks = await openTableLocks(task, connection);
    const history = await openHistory(task, interrupted ?? view.position);
    const viewOffset = context.isDryRun ? view.position : await withFileId(task, view.position);
    const progress = interrupted?.snapshot ?? NOTHING_READ;
    const continuedOrder = await orderToContinue(task, progress);
    context.log.info(
      `The snapshot ${interrupted ? "continues" : "starts"} at ${view.position.file}:${view.position.pos}.`,
    );
    if (interrupted) yield* catchUp(task, { start: interrupted, view, order: continuedOrder, history });
    else if (!context.isDryRun) yield* describeTables(task, view);
    const position = { ...viewOffset, schemaVersion: history.mark };
    const records = new SnapshotRecords({ context, selection, position, isFirst: progress.table.name === "" });
    // The table of the progress is unread too if it has a key, because it has then been read only in part.
    const unread = view.tables.filter(
      (id) =>
        compareTables(id, progress.table) >= (progress.key ? 0 : 1) &&
        selection.capture.snapshots(id) &&
        !(interrupted && task.snapshots.hasInitialRequest(id)),
    );
    const isIncremental = streams && context.config["snapshot.initial.incremental"];
    const remaining =
      isIncremental || hasTimedOut
        ? await postponeTables(task, unread, { progress, isOnlyLocked: !isIncremental })
        : unread;
    // Without a lock, MySQL's view can contain changes that the binlog then repeats.
    if (context.config.capture) task.snapshots.noteReplay();
    selection.capture.states.publish(remaining);
    // A successor without this offset would start at a later position, and miss the deletes and the DDL in between.
    records.checkpoint(progress, { isBarrier: true });
    yield records.take();

    for (const id of remaining) {
      if (id.engine !== "InnoDB") {
        context.log.warn(`${qualifiedName(id)} uses ${id.engine}. Changes during its snapshot can appear twice.`);
      }
      const after = compareTables(id, progress.table) === 0 && continuedOrder ? progress.key?.values : undefined;
      try {
        yield* readTable(task, { connection, locks, id, after, records });
        await locks?.release();
      } catch (error) {
        const isLocked = hasErrno(error, Errno.lockWaitTimeout, Errno.deadlock);
        if (!locks || !(isLocked || locks.hasGivenWay || (await isMigrated(task, id, error)))) throw error;
        context.log.info(
          isLocked
            ? `The snapshot has stopped waiting for ${qualifiedName(id)}, which is locked.`
            : `The snapshot has given way to a migration while it was reading ${qualifiedName(id)}.`,
        );
        const { items, offset } = records.interrupt();
        yield items;
        return { offset, hasTimedOut: isLocked };
      }
      if (id.engine !== "InnoDB") await reportRepeatedChanges(task, id, view.position);
      selection.capture.states.noteRead(id, "all");
    }
    yield records.finish();
    context.log.info("The snapshot is complete.");
    return { offset: position };
  } finally {
    locks?.close();
    connection.close();
  }
}

async function isMigrated({ catalog }: Task, id: TableId, error: unknown): Promise<boolean> {
  if (error instanceof MigratedError || hasErrno(error, Errno.tableDefinitionChanged)) return true;
  return isRejection(error) && (await catalog.table(id)) === undefined;
}

/** Requests an incremental snapshot of each table that allows one, and returns the others. */
async function postponeTables(
  { catalog, selection, snapshots }: Task,
  tables: readonly ListedTable[],
  { progress, isOnlyLocked }: { progress: SnapshotProgress; isOnlyLocked: boolean },
): Promise<ListedTable[]> {
  const others: ListedTable[] = [];
  for (const id of tables) {
    const definition = await catalog.table(id);
    if (definition === undefined || selection.table(definition, "snapshot").events.isSkipped) continue;
    const after = compareTables(id, progress.table) === 0 ? progress.key : undefined;
    const allowsChunks = KeyOrder.of(definition) && !selection.capture.snapshotOverride(id);
    if (allowsChunks && (!isOnlyLocked || (await catalog.isLocked(id))))
      snapshots.request(id, { kind: "initial", after });
    else others.push(id);
  }
  return others;
}

/** The CREATE TABLE statements, for the schema change topic. */
export async function* describeTables({ selection, catalog }: Task, view: ReadView): AsyncGenerator<SourceItem[]> {
  if (selection.schemaChanges === undefined) return;
  for (const table of view.tables) {
    const definition = await catalog.table(table);
    if (definition === undefined) continue;
    const from = snapshotProvenance(view.position, "true");
    yield [
      selection.schemaChanges.ofTable(
        { type: "CREATE", table, definition },
        await catalog.createStatement(table),
        from,
      ),
    ];
  }
}

/**
 * Returns the order in which a partly read table continues. It is undefined if there is no such table, or if its order has
 * changed.
 */
async function orderToContinue(task: Task, { table, key }: SnapshotProgress) {
  const definition = key && (await task.catalog.table(table));
  if (definition === undefined) return undefined;
  const order = orderOf(task, definition);
  if (order?.description === key?.order) return order;
  task.context.log.warn(`The key or the query of ${qualifiedName(table)} has changed, so its snapshot starts again.`);
  return undefined;
}

/** Undefined if the table must be read in one statement. A capture prefers a repeated row to a migration that waits. */
function orderOf({ context, selection }: Task, definition: TableDefinition): KeyOrder | undefined {
  const order = selection.capture.snapshotOverride(definition) === undefined ? KeyOrder.of(definition) : undefined;
  return order?.hasUnclearMembers && context.isExactlyOnce && !context.config.capture ? undefined : order;
}

function catchUp(
  task: Task,
  {
    start,
    view,
    order,
    history,
  }: { start: Offset; history: SchemaHistory; view: ReadView; order: KeyOrder | undefined },
) {
  const { context, settings, selection, connection } = task;
  const includes = (table: TableId): boolean => selection.capture.snapshots(table);
  // Without transactions, the topic can have rows after the stored key. Their deletes would be missing with a filter.
  const filter = context.isExactlyOnce
    ? new ReadRowsFilter({ progress: start.snapshot!, order, connection, includes })
    : undefined;
  const stream = new ChangeStream({ ...task, start, end: view.position, filter, history });
  return stream.read(dumpTransactions(context, { start, settings, follows: false }));
}

async function* readTable(
  task: Task,
  options: {
    connection: Connection;
    /** Undefined if migrations wait for the snapshot. */
    locks: TableLocks | undefined;
    id: TableId;
    after: readonly string[] | undefined;
    records: SnapshotRecords;
  },
): AsyncGenerator<SourceItem[]> {
  const { catalog, selection } = task;
  const { connection, locks, id, after, records } = options;
  try {
    await lockTable(connection, id);
    const definition = await catalog.table(id);
    if (definition === undefined) throw new Error(`${qualifiedName(id)} was dropped during the snapshot.`);
    const table = selection.table(definition, "snapshot");
    const override = selection.capture.snapshotOverride(id);
    const order = orderOf(task, definition);
    locks?.noteLocked(id, { canContinue: order !== undefined });
    if (table.events.isSkipped) return;
    const from = { table, order, isContinued: after !== undefined };
    const batches =
      locks && order
        ? chunkedRows(table, { connection, catalog, locks, order, after })
        : tableRows(connection, definition, override ?? selectStatement(table, order, after));
    for await (const rows of batches) {
      for (const row of rows) {
        records.add(from, row);
        if (records.length >= BATCH_RECORDS) yield records.take();
      }
      selection.capture.states.noteRead(id, rows.length);
      // This bounds a batch of large rows.
      if (records.length > 0) yield records.take();
    }
  } catch (cause) {
    throw hasErrno(cause, Errno.tableAccessDenied, Errno.columnAccessDenied)
      ? missingSelectPrivilege(id, cause)
      : cause;
  }
}

export function missingSelectPrivilege(table: TableId, cause: unknown): Error {
  const message = `The account may not read ${qualifiedName(table)}. Grant it SELECT on the table, or exclude the table.`;
  return new ConfigError(message, { key: "database.user", cause });
}
