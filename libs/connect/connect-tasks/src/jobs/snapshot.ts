// Requests and cancels incremental snapshots.
import { ConfigError, type TableReader } from "@moldau/connect";
import type { SnapshotRequest } from "../api";
import type { Connector } from "../connector/connector";
import { sendSignal } from "../source/signals";
import { withinTimeLimit } from "./task-configs";

/** Opens a reader of the table, which is closed when the job ends. @throws ConfigError */
export async function openTable(connector: Connector, table: string): Promise<TableReader> {
  const { context, scope } = connector;
  const open = tableOpener(connector);
  return scope.own(await withinTimeLimit(scope, () => open(context, table)));
}

export async function snapshot(connector: Connector, { tables, stop }: SnapshotRequest): Promise<void> {
  // This throws for a connector that captures no tables.
  tableOpener(connector);
  if (connector.context.config["snapshot.mode"] === "initial_only") {
    throw new ConfigError("An incremental snapshot is part of the stream, and snapshot.mode=initial_only has none.");
  }
  for (const table of stop ? [] : tables) await (await openTable(connector, table)).close();
  const collections = tables.map((name) => name.replace(/[$()*+,.?[\\\]^{|}]/g, "\\$&"));
  await sendSignal(connector, {
    type: stop ? "stop-snapshot" : "execute-snapshot",
    data: { "data-collections": collections },
  });
}

function tableOpener({ plugin, name }: Connector) {
  if (plugin.kind === "source" && plugin.openTable) return plugin.openTable.bind(plugin);
  throw new ConfigError(
    `The connector ${name} does not capture the changes of tables. Name a connector for PostgreSQL, MySQL or MariaDB.`,
  );
}
