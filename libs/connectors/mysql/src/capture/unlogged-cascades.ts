// Without `provide.cascade.metadata`, nothing tells the readers of a topic that a foreign key has changed its rows.
import { isDeepStrictEqual } from "node:util";
import { reportIncident } from "@moldau/connect";
import { qualifiedName, tableTopic } from "@moldau/connectors-change-capture";
import { incident } from "@moldau/problems";
import type { RawRow, TableDefinition } from "../columns/definition";
import type { ReadContext } from "../config";
import type { Dependent } from "../server/catalog";

/** Reports each table once that a delete or a new primary key in `parent` reaches. Undefined if there is no such table. */
export function cascadeReporter(
  { log, config }: Pick<ReadContext, "log" | "config">,
  parent: TableDefinition,
  all: readonly Dependent[],
): ((change: Record<"before" | "after", RawRow | null>) => void) | undefined {
  const unreported = new Set(
    all.filter((each) => each.parent === parent.name && each.parentNamespace === parent.namespace),
  );
  if (unreported.size === 0) return undefined;
  const key = parent.columns.flatMap(({ name }, index) => (parent.primaryKey.includes(name) ? index : []));
  return ({ before, after }) => {
    if (!before || (after && key.every((index) => isDeepStrictEqual(before[index], after[index])))) return;
    for (const child of unreported) {
      if (!/CASCADE|SET/.test(after ? child.onUpdate : child.onDelete)) continue;
      unreported.delete(child);
      const tables = { subject: qualifiedName(child), parent: qualifiedName(parent) };
      reportIncident(log, incident("unlogged-cascades", { topics: [tableTopic(config, child)], ...tables }));
    }
  };
}
