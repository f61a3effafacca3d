// The rows of a view, as PostgreSQL would print them.
import { jsonReader } from "@moldau/row-formats";
import {
  type Field,
  formatDate,
  formatMicroTime,
  formatTimestamp,
  hasMicros,
  isReal,
  type Row,
  shortestFloat,
  Types,
} from "@moldau/rows";
import type { InputRecord } from "@moldau/topology";
import type { TextRows } from "./subject";

/** The generated key is not a column of the query. */
export function textOf(columns: readonly Field[], row: Row): TextRows[number] {
  return columns.flatMap(({ name, type }, index) => {
    const value = row[index] as number | null;
    if (name === "ROWKEY") return [];
    if (value === null) return null;
    if (isReal(type)) return String(shortestFloat(value));
    if (type.kind === "TIMESTAMP")
      return formatTimestamp(value)
        .replace("T", " ")
        .replace(/\.?0{1,3}$/, "");
    if (hasMicros(type))
      return formatMicroTime(type, value)
        .replace("T", " ")
        .replace(/\.?0{1,6}$/, "");
    return type.kind === "DATE" ? formatDate(value) : String(value);
  });
}

/** What compaction would leave of a view's topic. */
export function rowsOfTopic(
  columns: readonly Field[],
  records: readonly Pick<InputRecord, "partition" | "key" | "value">[],
): TextRows {
  const read = jsonReader(Types.struct(columns));
  const latest = new Map(records.map((record) => [`${record.partition} ${record.key!.join()}`, record]));
  return [...latest.values()].flatMap(({ key, value }) =>
    value === null
      ? []
      : [
          textOf(
            columns,
            read(`${Buffer.from(key!).toString().slice(0, -1)},${Buffer.from(value).toString().slice(1)}`) as Row,
          ),
        ],
  );
}
