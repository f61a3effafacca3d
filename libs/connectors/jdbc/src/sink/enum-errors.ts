// MySQL stores an invalid value of an ENUM as the empty string with index 0 (MySQL manual, "Empty or NULL Enumeration Values").
// A source can have such rows, but a strict session cannot insert them. A copy therefore writes the row with a substitute, and then
// sets these columns with UPDATE IGNORE. All other columns keep their strict checks.
import { type Change, type FieldValue, isFromMysql } from "./changes";
import type { TargetTable } from "./target-table";

const EMPTY_LABEL = /[(,]''[,)]/;
/** MySQL takes this text as the first label's index, unless it is a label itself. */
const ANY_LABEL = "1";

/** The fields of a write, other than its key, that have the error value of an ENUM. Only a MySQL source has such values. */
export function enumErrorsOf(change: Change, table: TargetTable): FieldValue[] {
  if (change.kind !== "write" || !isFromMysql(change)) return [];
  return change.others.filter(({ name, value }) => {
    const column = value === "" ? table.columnOf(name) : undefined;
    return column?.nativeName === "enum" && !column.isGenerated && !EMPTY_LABEL.test(column.definition!);
  });
}

/** The change with values that a strict session accepts in place of `errors`. */
export function withSubstitutes(change: Change, errors: readonly FieldValue[], table: TargetTable): Change {
  const others = change.others.map((field) => {
    if (!errors.includes(field)) return field;
    return { ...field, value: table.columnOf(field.name)!.isNullable ? null : ANY_LABEL };
  });
  return { ...change, others };
}
