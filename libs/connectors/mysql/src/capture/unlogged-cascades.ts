// Without `provide.cascade.metadata`, nothing tells the readers of a topic that a foreign key has changed its rows.
import { isDeepStrictEqual } from "node:util";
import { reportIncident } from "@moldau/connect";
import { qualifiedName, tableTopic } from "@moldau/connectors-change-capture";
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
      reportIncident(log, {
        key: `unlogged-cascades:${qualifiedName(child)}`,
        message: `A change of ${qualifiedName(parent)} may have triggered a foreign key's action on ${qualifiedName(child)}. The server does not log that, so the topic may have outdated rows.`,
        repair:
          "Set provide.cascade.metadata to true, or to false if the copies have the same foreign keys. Check the copies with moldau connect verify, and acknowledge the incident.",
        topics: [tableTopic(config, child)],
      });
    }
  };
}
