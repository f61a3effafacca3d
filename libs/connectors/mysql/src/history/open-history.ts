import { OffsetState } from "@moldau/connect";
import { dumpBinlog } from "../binlog/dump";
import { isQuery, parseQuery } from "../binlog/events";
import { parseStatement } from "../binlog/statements";
import type { Offset } from "../capture/offset";
import type { Task } from "../capture/task";
import { SchemaHistory } from "./schema-history";

/** The history for a reader that starts at this offset. */
export async function openHistory(
  { context, selection, catalog, settings }: Task,
  start: Offset,
): Promise<SchemaHistory> {
  // A server that logs names now may have a backlog without them.
  const isNeeded = settings.variables.binlog_row_metadata !== "FULL" || start.schemaVersion !== undefined;
  const history = new SchemaHistory(
    {
      state: isNeeded ? (context.state ?? new OffsetState()) : undefined,
      selection,
      catalog,
      async *statementsAfter(position) {
        for await (const events of dumpBinlog(context, { start: position, settings, follows: false })) {
          for (const event of events) {
            if (!isQuery(event)) continue;
            const { sql, database } = parseQuery(event);
            const statement = parseStatement(sql, { database, lowersNames: settings.lowersNames });
            if (statement.kind === "tables" || statement.kind === "database") yield statement;
          }
        }
      },
    },
    start.schemaVersion,
  );
  const filters = Object.entries(context.config).filter(([key]) =>
    /^(database|table)\.\w+\.list$|^signal\.data/.test(key),
  );
  await history.begin(start, JSON.stringify(filters), () => catalog.tables());
  context.onCommitted((offset) => history.onStored(String(offset.schema_version)));
  return history;
}
