// The tables of a database as its own catalog and its own text show them. It shares no code with the connectors.
import type { Family } from "./type-pairs";

export interface TableContents {
  /** By column. */
  readonly types: Readonly<Record<string, string>>;
  readonly rows: readonly Readonly<Record<string, string | null>>[];
}

export type Contents = Readonly<Record<string, TableContents>>;

const COLUMNS: Readonly<Record<Family, string>> = {
  postgresql: `SELECT relname AS "table", attname AS name, format_type(atttypid, atttypmod) AS type
    FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
    WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND attnum > 0 AND NOT attisdropped`,
  mysql: `SELECT table_name AS \`table\`, column_name AS name, CAST(column_type AS CHAR) AS type
    FROM information_schema.columns WHERE table_schema = DATABASE()`,
};

/** It leaves out only the sink's own lists, so whatever a rebuild leaves behind counts. */
export async function readContents(family: Family, select: (sql: string) => Promise<unknown>): Promise<Contents> {
  const columns = (await select(COLUMNS[family])) as Record<"table" | "name" | "type", string>[];
  const quote = (name: string) => (family === "mysql" ? `\`${name}\`` : `"${name}"`);
  const textOf = ({ name, type }: { name: string; type: string }): string => {
    if (family === "postgresql") return `${quote(name)}::text`;
    return /blob|binary/.test(type) ? `HEX(${quote(name)})` : `CAST(${quote(name)} AS CHAR)`;
  };
  const contents: Record<string, TableContents> = {};
  for (const table of new Set(columns.map((column) => column.table))) {
    if (table === "moldau_copies" || table === "moldau_progress") continue;
    const own = columns.filter((column) => column.table === table);
    const list = own.map((column) => `${textOf(column)} AS ${quote(column.name)}`);
    contents[table] = {
      types: Object.fromEntries(own.map(({ name, type }) => [name, type])),
      rows: (await select(`SELECT ${list.join()} FROM ${quote(table)}`)) as TableContents["rows"],
    };
  }
  return contents;
}

export interface Tolerance {
  /** The copy may have further tables and columns, other than those of a rebuild. */
  readonly keepsDropped?: boolean;
  /** MySQL's decimals become PostgreSQL's plain `numeric`, in which 2 and 2.00 are one value of the source. */
  readonly ignoresPadding?: boolean;
}

export function differencesOf(expected: Contents, copy: Contents, tolerance: Tolerance = {}): string[] {
  const { keepsDropped = false, ignoresPadding = false } = tolerance;
  const found = Object.keys(copy)
    .filter((table) => !expected[table] && (!keepsDropped || table.startsWith("moldau_")))
    .map((table) => `${table} is extra`);
  for (const [table, { types, rows }] of Object.entries(expected)) {
    const actual = copy[table];
    if (actual === undefined) {
      found.push(`${table} is missing`);
      continue;
    }
    const names = Object.keys(types).sort();
    for (const name of new Set([...names, ...(keepsDropped ? [] : Object.keys(actual.types))]))
      if (types[name] !== actual.types[name])
        found.push(`${table}.${name} is ${actual.types[name]}, not ${types[name]}`);
    const cellOf = (name: string, text: string | null | undefined) =>
      ignoresPadding && types[name] === "numeric" && text?.includes(".") ? text.replace(/\.?0*$/, "") : text;
    const textOf = (row: TableContents["rows"][number]) =>
      JSON.stringify(Object.fromEntries(names.map((name) => [name, cellOf(name, row[name])])));
    const textsOf = (list: TableContents["rows"]) => list.map(textOf).sort();
    const [wanted, present] = [textsOf(rows), textsOf(actual.rows)];
    const at = [...wanted, undefined].findIndex((text, index) => text !== present[index]);
    if (at >= 0) found.push(`${table} has the row ${present[at]}, not ${wanted[at]}`);
  }
  return found;
}
