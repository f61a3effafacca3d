// On the leader, lets sources and views follow the columns that have become wider. A value that does not fit shows that a source may
// have changed. A view follows its source, also if a user has declared that again, and its readers follow the view.
import { commandOf, quoteName, type Source, SqlError } from "@moldau/sql";
import { canWiden, wideningOfSource, wideningOfView } from "@moldau/sql-engine";
import type { StoredQuery } from "../commands/service-state";
import type { SqlNode } from "../sql-node";
import { replaceQueryOfView } from "../statements/run-command";
import { hasAllInput } from "./outdated-views";

/** The views that need no check, each with the number of the command up to which that holds. */
const checked = new WeakMap<StoredQuery, number>();

/** The incidents that a new type can cause. */
const SIGNS = ["invalid_row", "changed_key", "missing_column"] as const;

/** The declared sources with times whose topics have had records at a check. */
const sampled = new WeakSet<Source>();

export async function followWiderColumns(node: SqlNode): Promise<void> {
  const { store, settings } = node;
  const skip = (name: string) => (error: unknown) => {
    if (!(error instanceof SqlError)) throw error;
    settings.log("warn", `${quoteName(name)} cannot follow a new type: ${error.reason}`);
  };
  for (const name of await unsampledSources(node)) await widenSource(node, name, undefined).catch(skip(name));
  for (const [name, unfit] of unfitColumns(node)) await widenSource(node, name, unfit).catch(skip(name));
  const isDue = (query: StoredQuery) =>
    query.sink.view && !query.isPaused && checked.get(query) !== store.state.sequence;
  for (let query; (query = store.state.queries.values().find(isDue));) {
    const { sequence } = store.state;
    await widenView(node, query).catch(skip(query.sink.name));
    checked.set(query, sequence);
  }
}

/** A source that is declared on an empty topic gets the precision of its times from the first records. */
async function unsampledSources({ store, clients }: SqlNode): Promise<string[]> {
  const names: string[] = [];
  for (const source of store.state.catalog.sources.values()) {
    if (!canWiden(source) || sampled.has(source)) continue;
    if ((await clients.own.ports.topics.sample(source.topic, "first").catch(() => [])).length === 0) continue;
    sampled.add(source);
    names.push(source.name);
  }
  return names;
}

/**
 * By source, the columns whose present types do not fit all values. A key that does not fit names only its table. Only the shared graph
 * knows the columns, so the sources of other queries have undefined.
 */
function unfitColumns({ store, runner }: SqlNode): Map<string, string[] | undefined> {
  const unfit = new Map<string, string[] | undefined>();
  for (const hosted of runner.queries.values()) {
    const { query, faults } = hosted;
    const hasInvalidRecord = hosted.isStuck() || SIGNS.some((kind) => hosted.hasIncident(kind));
    if (hasInvalidRecord && !query.sink.view?.isShared)
      for (const { name, isInferred } of query.sources) if (!isInferred && !unfit.has(name)) unfit.set(name, undefined);
    for (const fault of faults) {
      if (fault.kind === "inexact_value") continue;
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

async function widenSource(node: SqlNode, name: string, unfit: readonly string[] | undefined): Promise<void> {
  const { store, clients, functions, settings } = node;
  const { catalog } = store.state;
  const table = catalog.sources.get(name);
  const change = table && (await wideningOfSource(table, unfit, { catalog, ports: clients.own.ports, functions }));
  if (!change) return;
  await store.change(async (append) => {
    if (store.state.catalog.sources.get(name) !== table) return;
    const principal = store.state.owners.sources.get(name);
    await append({
      commandId: `${table.kind.toLowerCase()}/\`${name}\`/alter`,
      principal,
      command: commandOf(change, table.statement),
    });
    settings.log("info", `${quoteName(name)} follows a new type of its records`);
  });
}

async function widenView(node: SqlNode, query: StoredQuery): Promise<void> {
  const { id, sink } = query;
  const { store, clients, functions, settings } = node;
  const { catalog } = store.state;
  const change = await wideningOfView(catalog.queries.get(id)!, catalog, {
    functions,
    registry: clients.own.ports.registry,
  });
  if (!change) return;
  if (!sink.view!.isShared && !(await hasAllInput(store.admin, query)))
    throw new SqlError("It would lose the rows whose records retention has deleted.");
  await replaceQueryOfView(node, id, change);
  settings.log(
    "info",
    `the view ${quoteName(sink.name)} is computed again, because it reads a column that has a new type`,
  );
}
