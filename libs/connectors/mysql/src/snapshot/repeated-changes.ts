// Only InnoDB has read views. A snapshot of another engine can contain changes that the binlog then repeats.
import { reportIncident } from "@moldau/connect";
import { qualifiedName, type TableId, tableTopic } from "@moldau/connectors-change-capture";
import { incident } from "@moldau/problems";
import { dumpBinlog, type DumpStart } from "../binlog/dump";
import { comparePositions, EventType } from "../binlog/events";
import { parseTableId } from "../binlog/table-map";
import type { Task } from "../capture/task";
import { compareTables } from "../server/catalog";
import { endOfBinlog } from "../server/positions";

/**
 * Opens an incident if such a table has changed during its snapshot and its records have no keys. With keys, a repeated change
 * does no harm. Call it after the table has been read.
 */
export async function reportRepeatedChanges(task: Task, id: TableId, viewPosition: DumpStart): Promise<void> {
  const { context, catalog, selection } = task;
  const definition = await catalog.table(id);
  if (definition === undefined || context.isDryRun || context.config["snapshot.mode"] === "initial_only") return;
  const { isSkipped, layout } = selection.table(definition, "snapshot").events;
  if (isSkipped || layout.keyFields.length > 0 || !(await hasChangedSince(task, id, viewPosition))) return;
  const topics = [tableTopic(context.config, id)];
  reportIncident(context.log, incident("repeated-rows", { subject: qualifiedName(id), topics }));
}

async function hasChangedSince({ context, connection, settings }: Task, id: TableId, start: DumpStart) {
  const end = await endOfBinlog(connection, settings);
  if (comparePositions(start, end) >= 0) return false;
  for await (const events of dumpBinlog(context, { start, settings, follows: false })) {
    for (const event of events) {
      if (comparePositions(event, end) >= 0) return false;
      if (event.type === EventType.tableMap && compareTables(parseTableId(event.body), id) === 0) return true;
    }
  }
  return false;
}
