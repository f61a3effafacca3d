/**
 * MySQL logs no rows for the actions of foreign keys, so the topics of child tables miss them. A connector marks the child tables as
 * suspect, so that their topics are repaired. A *dependent* is a table with a foreign key, and a *link* is such a key with its
 * columns.
 */
import { isDeepStrictEqual } from "node:util";
import type { Struct, Value } from "@moldau/connect";
import {
  cascadeSuspicion,
  deletionCauses,
  descendantsOf,
  type Link,
  qualifiedName,
} from "@moldau/connectors-change-capture";
import type { ForeignKey } from "@moldau/connectors-kit";
import { kindOf, type RawRow, type TableDefinition } from "../columns/definition";
import type { Dependent } from "../server/catalog";
import type { Selection } from "./selection";

export type SuspectCascades = (change: Record<"before" | "after", RawRow | null>) => void;

/** Lets the connector check the tables that a change of `parent` may have reached, at any depth. */
export function cascadeSuspector(
  selection: Pick<Selection, "capture" | "hasTable">,
  parent: TableDefinition,
  { dependents, foreignKeys }: { dependents: readonly Dependent[]; foreignKeys: readonly ForeignKey[] },
): SuspectCascades | undefined {
  const name = qualifiedName(parent);
  const edges = dependents
    .filter(({ onUpdate, onDelete }) => /CASCADE|SET/.test(onUpdate + onDelete))
    .map((each) => ({ each, child: qualifiedName(each), parent: `${each.parentNamespace}.${each.parent}` }));
  const descendants = descendantsOf(name, edges);
  const reachableEdges = edges.filter((edge) => edge.parent === name || descendants.has(edge.parent));
  const reached = new Set(reachableEdges.flatMap(({ each, child }) => (selection.hasTable(each) ? child : [])));
  if (reached.size === 0) return undefined;

  const linksOf = ({ each, child, parent: above }: (typeof edges)[number]): Link[] => {
    const isVisible = each.namespace === parent.namespace && each.parentNamespace === parent.namespace;
    return foreignKeys
      .filter((key) => isVisible && reached.has(child) && key.table === each.name && key.parent === each.parent)
      .map(({ columns, parentColumns }) => ({ child, columns, parent: above, parentColumns }));
  };
  // No topic shows the rows below a key of another database, or below a table that is not captured.
  const edgesWithoutLinks = reachableEdges.filter((edge) => linksOf(edge).length === 0);
  const fullyCompared = new Set(
    edgesWithoutLinks.flatMap(({ child }) => [child, ...descendantsOf(child, reachableEdges)]),
  );
  const links = [...new Map(reachableEdges.flatMap(linksOf).map((link) => [JSON.stringify(link), link])).values()];
  const referencedRow = referencedValues(parent, links);

  const referenced = foreignKeys.flatMap((key) =>
    key.parent === parent.name && key.onUpdate ? key.parentColumns : [],
  );
  const names = new Set([...parent.primaryKey, ...referenced]);
  const indexes = parent.columns.flatMap((column, index) => (names.has(column.name) ? index : []));
  const { states } = selection.capture;
  return ({ before, after }) => {
    if (!before || (after && indexes.every((index) => isDeepStrictEqual(before[index], after[index])))) return;
    // After an update, the children can have keys that no record has.
    const row = after ? undefined : referencedRow?.(before);
    for (const child of reached)
      if (!row || fullyCompared.has(child)) states.suspect(child, cascadeSuspicion(name, child));
    for (const [child, cause] of row ? deletionCauses(name, [row], { links, depth: 0 }) : [])
      states.suspect(child, cascadeSuspicion(name, child), cause);
  };
}

/** Undefined if a referenced column has a type whose values the events of its children spell differently. */
function referencedValues(
  parent: TableDefinition,
  links: readonly Link[],
): ((row: RawRow) => Struct | undefined) | undefined {
  const names = links.flatMap((link) => (link.parent === qualifiedName(parent) ? link.parentColumns : []));
  const indexes = names.map((name) => parent.columns.findIndex((column) => column.name === name));
  if (!indexes.every((index) => index >= 0 && /^(integer|text|binary)$/.test(kindOf(parent.columns[index]!))))
    return undefined;
  const valueOf = (raw: RawRow[number] | undefined) => (Buffer.isBuffer(raw) ? Buffer.from(raw) : (raw as Value));
  return (row) =>
    indexes.some((index) => row[index] === undefined)
      ? undefined
      : Object.fromEntries(indexes.map((index, at) => [names[at]!, valueOf(row[index])]));
}
