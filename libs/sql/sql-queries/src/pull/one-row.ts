// A query without FROM reads one row that has no columns.
import type { Row } from "@moldau/rows";
import { type Query, rowFieldsOf, type Source, SqlError } from "@moldau/sql";

const SOURCE: Source = {
  name: "ONE_ROW",
  kind: "STREAM",
  topic: "",
  partitions: 1,
  replicas: 1,
  columns: [],
  keyFormat: { name: "NONE" },
  valueFormat: { name: "JSON" },
  readOnly: true,
  statement: "",
};

/** Its pseudo columns are NULL. */
export const ONE_ROW: Row = rowFieldsOf(SOURCE).map(() => null);

/** @throws SqlError */
export function overOneRow(query: Query): [Query, Source] {
  const { select, at } = query;
  const star = select.find(({ kind }) => kind === "all");
  if (star) throw new SqlError("SELECT * needs a FROM clause.", star.at);
  return [{ ...query, from: { name: { text: SOURCE.name, at }, at } }, SOURCE];
}
