// Without `provide.cascade.metadata`, nothing tells the readers of a topic that a foreign key has changed its rows.
import { isDeepStrictEqual } from "node:util";
import { reportIncident } from "@moldau/connect";
import { qualifiedName, tableTopic } from "@moldau/connectors-change-capture";
import type { ForeignKey } from "@moldau/connectors-kit";
import { incident } from "@moldau/problems";
import type { RawRow, TableDefinition } from "../columns/definition";
import type { ReadContext } from "../config";
import type { Dependent } from "../server/catalog";
import type { Selection } from "./selection";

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

/** For a capture, which compares the tables that a change of `parent` may have reached, at any depth. */
export function cascadeSuspector(
  selection: Pick<Selection, "capture" | "hasTable">,
  parent: TableDefinition,
  { dependents, foreignKeys }: { dependents: readonly Dependent[]; foreignKeys: readonly ForeignKey[] },
): ReturnType<typeof cascadeReporter> {
  const active = dependents.filter(({ onUpdate, onDelete }) => /CASCADE|SET/.test(onUpdate + onDelete));
  const parents = new Set([qualifiedName(parent)]);
  const reached = new Set<Dependent>();
  for (const name of parents) {
    for (const child of active.filter((each) => `${each.parentNamespace}.${each.parent}` === name)) {
      parents.add(qualifiedName(child));
      if (selection.hasTable(child)) reached.add(child);
    }
  }
  if (reached.size === 0) return undefined;
  const referenced = foreignKeys.flatMap((key) =>
    key.parent === parent.name && key.onUpdate ? key.parentColumns : [],
  );
  const names = new Set([...parent.primaryKey, ...referenced]);
  const indexes = parent.columns.flatMap(({ name }, index) => (names.has(name) ? index : []));
  return ({ before, after }) => {
    if (!before || (after && indexes.every((index) => isDeepStrictEqual(before[index], after[index])))) return;
    for (const child of reached) {
      const cause = `A change of ${qualifiedName(parent)} may have triggered a foreign key's action on ${qualifiedName(child)}`;
      selection.capture.states.suspect(child, { cause, reach: "removed", isFrequent: true });
    }
  };
}
