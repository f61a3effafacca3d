// A column that a captured row lacks is read as NULL. If the database has dropped or renamed it, the view is wrong. If the database has
// added it later, only older records lack it. The same holds for a column whose type has changed, until the view has followed it.
import type { Row } from "@moldau/rows";
import type { Source } from "../catalog";
import type { QueryContext } from "../planner/context";

/** The names of the columns for which the record of a decoded row has no field, or one of another type. */
export const absentColumns = new WeakMap<Row, readonly string[]>();

/** A truncate event has no key, so it is in order with the rows only if the topic has one partition. */
export function followsTruncations({ changeFormat, partitions }: Source): boolean {
  return changeFormat?.name === "DEBEZIUM" && partitions === 1;
}

/**
 * Returns a function that receives the absent columns of each row of one partition, in order, and reports each column's
 * state to `onColumn`. An absent column is "removed" if an earlier record had it or this record is new, and otherwise
 * "unseen". Returns undefined if the source is not in Debezium's format, or there is no listener.
 */
export function watchColumns(
  { onColumn, environment }: Pick<QueryContext, "onColumn" | "environment">,
  source: Source,
  columns: readonly string[],
): ((absent: readonly string[] | undefined, timestampMs: number) => void) | undefined {
  if (!onColumn || source.changeFormat?.name !== "DEBEZIUM") return undefined;
  const startMs = environment.now();
  const seen = new Set<string>();
  let wasComplete = false;
  return (absent, timestampMs) => {
    if (wasComplete && !absent) return;
    wasComplete = !absent;
    for (const column of columns) {
      const subject = { table: source.name, column };
      if (!absent?.includes(column)) {
        seen.add(column);
        onColumn({ ...subject, state: "present" });
      } else if (seen.has(column) || timestampMs >= startMs) onColumn({ ...subject, state: "removed" });
      // The last record of one among several partitions can be older than the column.
      else if (source.partitions === 1) onColumn({ ...subject, state: "unseen" });
    }
  };
}
