// A task: a snapshot if the mode and the offset call for one, and then the binlog.
import type { SourceItem } from "@moldau/connect";
import { IncrementalSnapshots } from "@moldau/connectors-change-capture";
import { dumpTransactions, PositionLostError } from "./binlog/dump";
import { lineageOf, replacedBinlog, withFileId } from "./binlog/lineage";
import { ChangeStream } from "./capture/change-stream";
import { formatOffset, type Offset, parseOffset } from "./capture/offset";
import { createSelection } from "./capture/selection";
import type { Task } from "./capture/task";
import { type Flavor, type ReadContext, takesSnapshot } from "./config";
import { openHistory } from "./history/open-history";
import { Catalog } from "./server/catalog";
import { connect } from "./server/connect";
import { endOfBinlog, startOfBinlog } from "./server/positions";
import { checkSettings, readSettings } from "./server/server-settings";
import { unloggedChanges } from "./server/unlogged-changes";
import { describeTables, readSnapshot } from "./snapshot/read-snapshot";
import { TableChunks } from "./snapshot/table-chunks";

const MISSED_LOG = "The capture has missed a part of the database's log";

/**
 * Runs the task of the MySQL connector. If the server has purged the binlog at the stored offset, a capture (a connector with
 * `capture=true`, which keeps its topics equal to its tables) continues at the end and repairs its topics. With
 * snapshot.mode=when_needed, any other connector takes a new snapshot, and then deletes the rows that it lacked. After a failover
 * or a restore, each connector repairs its topics.
 */
export async function* readChanges(context: ReadContext, connector: Flavor): AsyncGenerator<SourceItem[]> {
  const selection = createSelection(context, connector);
  const stored = context.offset(selection.capture.sourcePartition);
  const offset = stored && parseOffset(stored);
  const connection = await connect(context);
  try {
    const settings = await readSettings(connection);
    checkSettings(settings);
    const server = { context, selection, settings, connection, catalog: new Catalog(connection, settings.flavor) };
    const chunks = new TableChunks({ ...server, isInStream: true });
    const tables = await chunks.tables();
    if (offset === undefined) selection.capture.states.noteFirstStart();
    selection.capture.states.list(tables);
    // The worker must know which tables have no key before it creates their topics.
    for (const id of context.config.capture ? tables : []) {
      const definition = await server.catalog.table(id);
      if (definition) selection.table(definition, "binlog");
    }
    for (const warning of await unloggedChanges(server, tables)) context.log.warn(warning);
    const task = { ...server, snapshots: new IncrementalSnapshots(context, selection.capture, chunks) };
    await task.snapshots.listen();
    const { repairs } = selection.capture.states;
    const lineage = offset && continuesFrom(context.config, offset) ? await lineageOf(task, offset) : "same";
    // The topics can also have changes from after the offset.
    if (lineage !== "same") repairs.suspectAll("The database may have lost its last commits");
    try {
      if (lineage === "replaced") throw replacedBinlog(offset!);
      yield* readFrom(task, offset);
    } catch (error) {
      const isRepaired =
        context.config.capture || (lineage !== "same" && context.config["snapshot.mode"] === "initial");
      const takesNewSnapshot = context.config["snapshot.mode"] === "when_needed";
      if (!(error instanceof PositionLostError) || !(isRepaired || takesNewSnapshot)) throw error;
      context.log.warn(
        `${isRepaired ? "" : "A new snapshot starts. "}The tables are compared with their topics, and repaired. ${error.message}`,
      );
      repairs.suspectAll(MISSED_LOG, { isGap: true });
      yield* readFrom(task, isRepaired ? yield* startWithoutRows(task) : undefined);
    }
  } catch (error) {
    // Stopping a task closes its connections.
    if (!context.signal.aborted) throw error;
  } finally {
    connection.close();
  }
}

function continuesFrom({ "snapshot.mode": mode }: ReadContext["config"], offset: Offset): boolean {
  return offset.snapshot !== undefined || (mode !== "always" && mode !== "initial_only");
}

async function* readFrom(task: Task, offset: Offset | undefined): AsyncGenerator<SourceItem[]> {
  const { context, settings } = task;
  const { config } = context;
  // The new snapshot has no events for the rows that were deleted while the task was stopped.
  if (offset && config["snapshot.mode"] === "always") task.selection.capture.states.repairs.suspectAll(MISSED_LOG);
  let start: Offset;
  if (!takesSnapshot(config)) start = offset ? { ...offset, snapshot: undefined } : yield* startWithoutRows(task);
  else if (offset?.snapshot) start = yield* readSnapshot(task, offset);
  else start = offset && config["snapshot.mode"] !== "always" ? offset : yield* readSnapshot(task);
  task.selection.capture.states.publish();
  if (config["snapshot.mode"] === "initial_only") return;

  context.log.info(`Reading the binlog from ${start.file}:${start.pos}.`);
  // A dry run must not displace the running task.
  const serverId = context.isDryRun ? undefined : config["database.server.id"];
  const history = await openHistory(task, start);
  yield* new ChangeStream({ ...task, start, history }).read(
    dumpTransactions(context, { start, settings, follows: true, serverId }),
  );
}

/**
 * Returns the position at which a connector without a snapshot starts: the oldest one for snapshot.mode=never, and otherwise
 * the end.
 */
async function* startWithoutRows(task: Task): AsyncGenerator<SourceItem[], Offset> {
  const { context, selection, settings, connection, catalog } = task;
  if (context.config["snapshot.mode"] === "never") return startOfBinlog(connection, settings);
  const end = await withFileId(task, await endOfBinlog(connection, settings));
  const position = { ...end, schemaVersion: (await openHistory(task, end)).mark };
  yield* describeTables(task, { position, tables: (await catalog.tables()).filter((id) => selection.hasTable(id)) });
  const { sourcePartition } = selection.capture;
  yield [{ sourcePartition, sourceOffset: formatOffset(position), endsTransaction: true, isBarrier: true }];
  return position;
}
