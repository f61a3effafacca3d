// The tables, or the query, that a source reads.
import { nearestName } from "@moldau/base";
import { ConfigError, type Position } from "@moldau/connect";
import { type Column, type Database, displayName, findColumn, quoteTable, type TableName } from "../database/database";
import type { SourceSettings } from "./config";

export interface Origin {
  readonly name: string;
  /** Undefined for the query. */
  readonly table: TableName | undefined;
  readonly topic: string;
  /** What follows FROM. */
  readonly from: string;
  /** The first is written. Versions of the Java connector have used the others. */
  readonly partitions: readonly Position[];
}

/** The columns that order the rows. */
export interface Cursor {
  readonly incrementing: Column | undefined;
  readonly timestamps: readonly Column[];
}

export async function originsOf(database: Database, settings: SourceSettings): Promise<Origin[]> {
  const { query, "topic.prefix": prefix, "table.whitelist": included, "table.blacklist": excluded } = settings;
  if (query) {
    const from = `(${query.replace(/;\s*$/, "")}\n) AS query`;
    return [{ name: "the query", table: undefined, topic: prefix, from, partitions: [{ query: "query" }] }];
  }
  const namesOf = (table: TableName): string[] => [
    displayName(table),
    `${database.name}.${displayName(table)}`,
    table.name,
  ];
  const tables = (await database.tables()).filter(
    ({ namespace, isView }) =>
      settings["table.types"].includes(isView ? "VIEW" : "TABLE") &&
      (settings["schema.pattern"] || namespace) === namespace,
  );
  return tables
    .filter((table) => included.length === 0 || namesOf(table).some((name) => included.includes(name)))
    .filter((table) => !namesOf(table).some((name) => excluded.includes(name)))
    .map((table) => ({
      name: displayName(table),
      table,
      topic: prefix + table.name,
      from: quoteTable(database, table),
      partitions: [...namesOf(table).map((name) => ({ protocol: "1", table: name })), { table: table.name }],
    }));
}

export async function columnsOf(database: Database, { from, table }: Origin): Promise<readonly Column[]> {
  let columns: readonly Column[] = [];
  for await (const result of database.select(`SELECT * FROM ${from} LIMIT 0`, 1)) columns = result.columns;
  const repeated = columns.find(({ name }, index) => columns.findIndex((other) => other.name === name) < index);
  if (repeated)
    throw new ConfigError(`The query has two columns ${repeated.name}. Rename one with AS.`, { key: "query" });
  // PostgreSQL's results do not say whether a column allows null.
  const declared = table ? await database.describe(table) : [];
  return columns.map((column) => ({ ...column, isNullable: findColumn(declared, column.name)?.isNullable ?? true }));
}

/** @throws ConfigError */
export function cursorOf(origin: Origin, columns: readonly Column[], settings: SourceSettings): Cursor {
  const resolve = (
    key: string,
    names: readonly string[],
    kind: string,
    fits: (column: Column) => boolean,
  ): Column[] => {
    if (names.length === 0) throw new ConfigError(`mode=${settings.mode} needs ${key}.`, { key });
    const found = names.map((name) => {
      const column = findColumn(columns, name);
      if (column && fits(column)) return column;
      const nearest = nearestName(
        name,
        columns.filter(fits).map((each) => each.name),
      );
      throw new ConfigError(
        `There is no ${kind} column ${name} in ${origin.name}.${nearest ? ` Did you mean ${nearest}?` : ""}`,
        { key },
      );
    });
    if (origin.table && settings["validate.non.null"] && found.every(({ isNullable }) => isNullable)) {
      const remedy = "Make it NOT NULL, or set validate.non.null to false.";
      throw new ConfigError(
        `The column ${names[0]} of ${origin.name} allows null, and such rows would not be read. ${remedy}`,
        { key },
      );
    }
    return found;
  };
  const { mode, "incrementing.column.name": id, "timestamp.column.name": times } = settings;
  const isTime = ({ kind }: Column): boolean => ["timestamp", "instant", "date"].includes(kind);
  return {
    incrementing: mode.endsWith("incrementing")
      ? resolve("incrementing.column.name", id ? [id] : [], "integer", ({ scale }) => scale === 0)[0]
      : undefined,
    timestamps: mode.startsWith("timestamp") ? resolve("timestamp.column.name", times, "timestamp", isTime) : [],
  };
}
