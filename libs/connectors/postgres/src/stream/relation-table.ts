import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { CatalogColumn, TableDefinition } from "../catalog/tables";
import type { CatalogTypes } from "../catalog/types";
import { CapturedTable } from "../events/captured-table";
import type { TaskScope } from "../events/task-scope";
import type { Relation } from "./pgoutput";

/**
 * Builds the table for a relation message of the stream, combined with the present catalog (`current`).
 * The stream has the names and types of the columns at the time of a change. Only the catalog has defaults and
 * NOT NULL, but it describes the present, so it applies only to the columns that still have the same name and type.
 */
export function tableOfRelation(
  scope: TaskScope,
  relation: Relation & TableId,
  current: TableDefinition,
  types: CatalogTypes,
): CapturedTable {
  const identity = relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name);
  const columns = relation.columns.map(({ name, typeOid, typeModifier, isIdentity }) => {
    const inCatalog = current.columns.find((column) => column.name === name && column.typeOid === typeOid);
    const isRequired = inCatalog?.isRequired ?? (isIdentity && relation.replicaIdentity !== "full");
    return { name, typeOid, typeModifier, isRequired, defaultExpression: inCatalog?.defaultExpression ?? null };
  });
  const { oid, namespace, name, ancestors } = relation;
  const counterparts = currentColumns(relation, current);
  const currentKey = current.key.map(
    (key) => relation.columns[counterparts.findIndex((each) => each?.name === key)]?.name ?? key,
  );
  const key = current.isKeyUnpublished ? [] : keyOf(relation, identity, currentKey);
  const table = new CapturedTable(scope, { oid, namespace, name, ancestors, columns, key, current }, types);

  if (identity.length > 0 && table.keyIndexes.some((index) => !relation.columns[index]!.isIdentity)) {
    scope.warnOnce(
      `The replica identity of ${qualifiedName(relation)} lacks a column of the record key, so the old key of a deleted or changed row is unknown. ` +
        "Set the table's REPLICA IDENTITY to FULL.",
    );
  }
  return table;
}

/** For each column of the stream, the column that it is at present. Undefined if it was dropped, or if that is uncertain. */
export function currentColumns(relation: Relation, current: TableDefinition): (CatalogColumn | undefined)[] {
  const names = new Set(relation.columns.map(({ name }) => name));
  const absent = [...current.unpublished, ...current.unsent.filter(({ name }) => !names.has(name))];
  let nextNumber = 1;
  return relation.columns.map(({ name }) => {
    while (absent.some(({ number }) => number === nextNumber)) nextNumber++;
    // A renamed column still follows its predecessor.
    const column =
      current.columns.find((each) => each.name === name) ??
      current.columns.find((each) => each.number === nextNumber && !names.has(each.name));
    nextNumber = column ? column.number + 1 : NaN;
    return column;
  });
}

/** Returns the key that the table had at the time of the relation, as far as its replica identity and the present key reveal it. */
function keyOf(relation: Relation, identity: readonly string[], currentKey: readonly string[]): readonly string[] {
  if (relation.replicaIdentity === "default" && identity.length > 0) {
    // The identity is the primary key of that time, but it is in the order of the table's columns.
    const isCurrent = identity.length === currentKey.length && identity.every((name) => currentKey.includes(name));
    return isCurrent ? currentKey : identity;
  }
  const exists =
    currentKey.length > 0 && currentKey.every((name) => relation.columns.some((column) => column.name === name));
  if (exists) return currentKey;
  return relation.replicaIdentity === "index" ? identity : [];
}
