// The tables, or the query, that a source reads.
import { JavaPattern, nearestName } from "@moldau/base";
import { ConfigError, type Position } from "@moldau/connect";
import { type Column, type Database, displayName, findColumn, quoteTable, type TableName } from "../database/database";
import type { SourceSettings } from "./config";

export interface Origin {
  readonly name: string;
  /** Undefined for the query. */
  readonly table: TableName | undefined;
  /** The table's name, with and without its qualifiers. */
  readonly names: readonly string[];
  readonly topic: string;
  /** What follows FROM. */
  readonly from: string;
  /**
   * The source partitions under which an offset may be stored. The task writes the first; versions of the Java connector used
   * the others.
   */
  readonly partitions: readonly Position[];
}

/** The columns that order the rows. */
export interface Cursor {
  readonly incrementing: Column | undefined;
  readonly timestamps: readonly Column[];
}

/**
 * Returns the configured query, or else the tables that pass all filters. Whitelist and blacklist have names, and the other
 * lists have patterns.
 */
export async function originsOf(database: Database, settings: SourceSettings): Promise<Origin[]> {
  const { query, "topic.prefix": prefix, "table.whitelist": included, "table.blacklist": excluded } = settings;
  if (query) {
    const from = `(${query.replace(/;\s*$/, "")}\n) AS query`;
    return [{ name: "the query", table: undefined, names: [], topic: prefix, from, partitions: [{ query: "query" }] }];
  }
  const namesOf = (table: TableName): string[] => [
    displayName(table),
    `${database.name}.${displayName(table)}`,
    table.name,
  ];
  const { "table.types": types, "catalog.pattern": catalog } = settings;
  const [includes, excludes] = (["table.include.list", "table.exclude.list"] as const).map((key) =>
    matcherOf(key, settings[key]),
  );
  const tables = (await database.tables()).filter(({ namespace, isView, isPartitioned }) => {
    const hasType = types.includes(isView ? "VIEW" : "TABLE") || (isPartitioned && types.includes("PARTITIONED TABLE"));
    const isInCatalog = !catalog || catalog === (database.dialect === "mysql" ? namespace : database.name);
    const isInSchema = !settings["schema.pattern"] || settings["schema.pattern"] === namespace;
    return hasType && isInCatalog && isInSchema;
  });
  return tables
    .filter((table) => included.length === 0 || namesOf(table).some((name) => included.includes(name)))
    .filter((table) => !namesOf(table).some((name) => excluded.includes(name)))
    .filter(
      (table) =>
        (settings["table.include.list"].length === 0 || includes!(namesOf(table))) && !excludes!(namesOf(table)),
    )
    .map((table) => ({
      name: displayName(table),
      names: namesOf(table),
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
  return columns.map((column) => {
    const { isNullable = true, isAutoIncremented, mayReadAsNull } = findColumn(declared, column.name) ?? {};
    return { ...column, isNullable, isAutoIncremented, mayReadAsNull };
  });
}

/**
 * Finds and checks the columns by which the configured mode recognizes new rows.
 * @throws ConfigError
 */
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
  const mapped = (key: "incrementing.column.mapping" | "timestamp.columns.mapping"): string[] | undefined => {
    for (const entry of settings[key]) {
      const [, pattern, names] = /^(.+):\[?([^:[\]]+)\]?$/.exec(entry) ?? [];
      if (names === undefined) throw new ConfigError(`The entry ${entry} must have the form REGEX:COLUMN.`, { key });
      if (matcherOf(key, [pattern!])(origin.names)) return names.split("|");
    }
    return undefined;
  };
  const { mode } = settings;
  const id =
    mapped("incrementing.column.mapping")?.[0] ||
    settings["incrementing.column.name"] ||
    columns.find((each) => each.isAutoIncremented)?.name;
  const times = mapped("timestamp.columns.mapping") ?? settings["timestamp.column.name"];
  const isTime = ({ kind }: Column): boolean => ["timestamp", "instant", "date"].includes(kind);
  return {
    incrementing: mode.endsWith("incrementing")
      ? resolve("incrementing.column.name", id ? [id] : [], "integer", ({ scale }) => scale === 0)[0]
      : undefined,
    timestamps: mode.startsWith("timestamp") ? resolve("timestamp.column.name", times, "timestamp", isTime) : [],
  };
}

function matcherOf(key: string, sources: readonly string[]): (names: readonly string[]) => boolean {
  try {
    const patterns = sources.map((source) => new JavaPattern(source));
    return (names) => patterns.some((pattern) => names.some((name) => pattern.matches(name)));
  } catch (cause) {
    throw new ConfigError(`${key} has an invalid regular expression: ${(cause as Error).message}`, { key, cause });
  }
}
