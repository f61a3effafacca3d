// A stored view keeps the semantics with which it was created, unless it is in the shared graph. The graph computes a view from
// the topics alone and publishes the result in one step, so the leader can replace its query without losing or hiding a row.
import { quoteName } from "@moldau/sql";
import { updateOfView } from "@moldau/sql-engine";
import type { StoredQuery } from "../commands/service-state";
import type { SqlNode } from "../sql-node";
import { replaceQueryOfView } from "../statements/run-command";

/** A query is planned only once for this purpose. Pausing or resuming it gives the state a new object. */
const checked = new WeakSet<StoredQuery>();

/** The queries that need no further check. Pausing or resuming a query gives the state a new object, which is checked again. */
export async function updateSharedViews(node: SqlNode): Promise<void> {
  const { store, functions, clients, settings } = node;
  for (const query of [...store.state.queries.values()]) {
    const { catalog } = store.state;
    const current = catalog.queries.get(query.id);
    if (!current?.sink.view?.isShared || current.isPaused || checked.has(query)) continue;
    const update = updateOfView(current, catalog, { functions, registry: clients.own.ports.registry });
    const name = quoteName(query.sink.name);
    if (update.kind === "replaced") {
      await replaceQueryOfView(node, query.id, update.change);
      settings.log("warn", `the view ${name} is computed again with the semantics of a new view, so rows can change`);
    } else if (update.kind === "kept")
      settings.log(
        "warn",
        `the view ${name} keeps semantics that differ from PostgreSQL's until it is dropped and created again: ${update.reason}`,
      );
    checked.add(query);
  }
}
