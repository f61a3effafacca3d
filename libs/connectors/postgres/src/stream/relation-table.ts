import { qualifiedName } from "@moldau/connectors-change-capture";
import type { TableDefinition } from "../catalog/tables";
import type { CatalogTypes } from "../catalog/types";
import { CapturedTable } from "../events/captured-table";
import type { TaskScope } from "../events/task-scope";
import type { Relation } from "./pgoutput";

/**
 * The stream has the names and types of the columns at the time of a change. Only the catalog has defaults and
 * NOT NULL, but it describes the present, so it applies only to the columns that still have the same name and type.
 */
export function tableOfRelation(
  scope: TaskScope,
  relation: Relation,
  current: TableDefinition,
  types: CatalogTypes,
): CapturedTable {
  const identity = relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name);
  const columns = relation.columns.map(({ name, typeOid, typeModifier, isIdentity }) => {
    const same = current.columns.find((column) => column.name === name && column.typeOid === typeOid);
    const isRequired = same?.isRequired ?? (isIdentity && relation.replicaIdentity !== "full");
    return { name, typeOid, typeModifier, isRequired, defaultExpression: same?.defaultExpression ?? null };
  });
  const { namespace, name } = relation;
  const table = new CapturedTable(
    scope,
    { namespace, name, columns, key: keyOf(relation, identity, current.key) },
    types,
  );

  if (identity.length > 0 && table.keyIndexes.some((index) => !relation.columns[index]!.isIdentity)) {
    scope.warnOnce(
      `The replica identity of ${qualifiedName(relation)} lacks a column of the record key, so delete events have ` +
        "incomplete keys. Set the table's REPLICA IDENTITY to FULL.",
    );
  }
  return table;
}

function keyOf(relation: Relation, identity: readonly string[], currentKey: readonly string[]): readonly string[] {
  if (relation.replicaIdentity === "default" && identity.length > 0) {
    // The identity is the primary key of that time, but it is in the order of the table's columns.
    const isCurrent = identity.length === currentKey.length && identity.every((name) => currentKey.includes(name));
    return isCurrent ? currentKey : identity;
  }
  const exists =
    currentKey.length > 0 && currentKey.every((name) => relation.columns.some((column) => column.name === name));
  return exists ? currentKey : relation.replicaIdentity === "index" ? identity : [];
}
