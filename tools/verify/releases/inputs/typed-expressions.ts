// A table with each column type of the release's model test, and queries that combine those columns with its operators and functions.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ColumnType } from "../../connect/model/schema";
import type { Tree } from "../releases";

export const TYPED_TABLE = "every_type";
const ROWS = 3;

/** `$` is the column, and `?` is a literal with one of its values. */
const OPERATORS = [
  ...["STRING", "BIGINT", "DOUBLE", "DATE", "TIMESTAMP"].map((type) => `CAST($ AS ${type})`),
  ...["$ = ?", "$ < ?", "$ IN (?)", "$ LIKE '%1%'", "$ || 'x'", "$ + 1", "$ - $", "COALESCE($, ?)"],
  ...["CASE WHEN id = 1 THEN $ ELSE ? END", "SUM($)", "AVG($)", "MAX($)", "COUNT(DISTINCT $)"],
];

export class TypedTable {
  private readonly types: readonly ColumnType[];

  constructor(types: readonly ColumnType[]) {
    this.types = types.filter(([sql], index) => types.findIndex(([other]) => other === sql) === index);
  }

  get setup(): string[] {
    const columns = this.types.map(([sql]) => `${columnOf(sql)} ${sql}`);
    const rowOf = (id: number) => [id, ...this.types.map(([, ...values]) => values[id] ?? "NULL")];
    const rows = Array.from({ length: ROWS }, (_, id) => `(${rowOf(id).join()})`);
    return [
      `CREATE TABLE ${TYPED_TABLE} (id int PRIMARY KEY, ${columns.join()})`,
      `INSERT INTO ${TYPED_TABLE} VALUES ${rows.join()}`,
    ];
  }

  withOperators(): string[] {
    return this.queriesOf(OPERATORS);
  }

  /** The functions with one or two required parameters in the release's manual. */
  withFunctions({ directory }: Tree): string[] {
    const page = readFileSync(join(directory, "docs/sql/functions.md"), "utf8");
    const rows = [...page.matchAll(/^\| `(\w+)` \| `\(\w[^,[]*?(, \w[^,[]*?)?(?:\) →|, \[)/gm)];
    return this.queriesOf(rows.map(([, name, second]) => `${name}($${second ? ", ?" : ""})`));
  }

  private queriesOf(forms: readonly string[]): string[] {
    return this.types.flatMap(([sql, value]) =>
      forms.map(
        (form) =>
          `SELECT ${form.replace(/[$?]/g, (sign) => (sign === "$" ? columnOf(sql) : value!))} AS result FROM ${TYPED_TABLE}`,
      ),
    );
  }
}

function columnOf(type: string): string {
  return `a_${type.replace("[]", "_array").replace(/\W+/g, "_").replace(/_$/, "")}`;
}
