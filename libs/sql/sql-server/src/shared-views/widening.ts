// On the leader, lets shared views follow the columns that their databases have widened. A value that does not fit shows that the
// table may have changed. A view follows its table, also if a user has declared that again, and its readers follow the view.
import { commandOf, quoteName, SqlError } from "@moldau/sql";
import { wideningOfTable, wideningOfView } from "@moldau/sql-engine";
import type { StoredQuery } from "../commands/service-state";
import type { SqlNode } from "../sql-node";
import { replaceQueryOfView } from "../statements/run-command";

/** The views that need no check, each with the number of the command up to which that holds. */
const checked = new WeakMap<StoredQuery, number>();

export async function followWiderColumns(node: SqlNode): Promise<void> {
  const { store, settings } = node;
  const skip = (name: string) => (error: unknown) => {
    if (!(error instanceof SqlError)) throw error;
    settings.log("warn", `${quoteName(name)} cannot follow a wider column: ${error.reason}`);
  };
  for (const [name, unfit] of unfitColumns(node)) await widenTable(node, name, unfit).catch(skip(name));
  const isDue = (query: StoredQuery) =>
    query.sink.view?.isShared && !query.isPaused && checked.get(query) !== store.state.sequence;
  for (let query; (query = store.state.queries.values().find(isDue));) {
    const { sequence } = store.state;
    await widenView(node, query).catch(skip(query.sink.name));
    checked.set(query, sequence);
  }
}

/** By table, the columns whose present types do not fit all values. A key that does not fit names only its table. */
function unfitColumns({ store, runner }: SqlNode): Map<string, string[]> {
  const unfit = new Map<string, string[]>();
  for (const { query, faults } of runner.queries.values()) {
    for (const fault of faults) {
      if (fault.kind !== "invalid_row" && fault.kind !== "changed_key") continue;
      const table = store.state.catalog.sources.get(fault.table);
      if (!table?.changeFormat) continue;
      const column = fault.kind === "invalid_row" ? fault.column : undefined;
      const read = query.sources.find(({ name }) => name === table.name)!;
      const [before, now] = [read, table].map(({ columns }) =>
        JSON.stringify(columns.find(({ name }) => name === column)),
      );
      unfit.set(table.name, [
        ...(unfit.get(table.name) ?? []),
        ...(column !== undefined && before === now ? [column] : []),
      ]);
    }
  }
  return unfit;
}

async function widenTable(node: SqlNode, name: string, unfit: readonly string[]): Promise<void> {
  const { store, clients, functions, settings } = node;
  const { catalog } = store.state;
  const table = catalog.sources.get(name);
  const change = table && (await wideningOfTable(table, unfit, { catalog, ports: clients.own.ports, functions }));
  if (!change) return;
  await store.change(async (append) => {
    if (store.state.catalog.sources.get(name) !== table) return;
    const principal = store.state.owners.sources.get(name);
    await append({ commandId: `table/\`${name}\`/alter`, principal, command: commandOf(change, table.statement) });
    settings.log("info", `the table ${quoteName(name)} follows a wider column of its database`);
  });
}

async function widenView(node: SqlNode, { id, sink }: StoredQuery): Promise<void> {
  const { store, clients, functions, settings } = node;
  const { catalog } = store.state;
  const change = await wideningOfView(catalog.queries.get(id)!, catalog, {
    functions,
    registry: clients.own.ports.registry,
  });
  if (!change) return;
  await replaceQueryOfView(node, id, change);
  settings.log(
    "info",
    `the view ${quoteName(sink.name)} is computed again, because it reads a column that is now wider`,
  );
}
