// MySQL and MariaDB log no rows for the actions of foreign keys, so a sink has to repeat them.
import { type ConnectRecord, type Header, Schemas } from "@moldau/connect";

export type ReferentialAction = "CASCADE" | "SET NULL";

/** A foreign key from `columns` of `table` to `parentColumns` of `parent`. */
export interface ForeignKey {
  readonly table: string;
  readonly columns: readonly string[];
  readonly parent: string;
  readonly parentColumns: readonly string[];
  /** The members of `columns` whose collation ignores case. Only MySQL and MariaDB set this field. */
  readonly caseless?: readonly string[] | undefined;
  readonly onDelete?: ReferentialAction | undefined;
  readonly onUpdate?: ReferentialAction | undefined;
}

const HEADER = "__moldau.cascades";

/** The foreign keys through which a change of `parent` can reach other rows, at any depth. */
export function cascadesFrom(parent: string, all: readonly ForeignKey[]): ForeignKey[] {
  const active = all.filter(({ onDelete, onUpdate }) => onDelete ?? onUpdate);
  const reached = new Set([parent]);
  for (const name of reached) for (const key of active) if (key.parent === name) reached.add(key.table);
  return active.filter((key) => reached.has(key.parent));
}

export function cascadesHeader(keys: readonly ForeignKey[]): Header {
  return { key: HEADER, value: JSON.stringify(keys), schema: Schemas.string() };
}

/** Returns the foreign keys in the record's header. The default header converter may already have parsed their JSON. */
export function announcedCascades({ headers }: ConnectRecord): readonly ForeignKey[] | undefined {
  const value: unknown = headers?.find(({ key }) => key === HEADER)?.value;
  return (typeof value === "string" ? JSON.parse(value) : value) as ForeignKey[] | undefined;
}

/** Reads the foreign keys from the result of MySQL's SHOW CREATE TABLE. Keys to other databases are left out. */
export function parseForeignKeys(table: string, { statement }: { statement: string }): ForeignKey[] {
  const name = "`(?:[^`]|``)+`";
  const list = `\\(((?:${name}(?:, ?)?)+)\\)`;
  const namesIn = (text = "") =>
    text.match(new RegExp(name, "g"))!.map((each) => each.slice(1, -1).replaceAll("``", "`"));
  const clause = new RegExp(`^ *CONSTRAINT ${name} FOREIGN KEY ${list} REFERENCES (${name}) ${list}(.*)`, "gm");
  const texts = new RegExp(`^ *(${name}) (?:var)?char\\(\\d+\\)( CHARACTER SET \\w+)?(?: COLLATE (\\w+))?`, "gm");
  // The default collation of a character set ignores case.
  const ofTable = /^\).*? COLLATE=(\w+)/m.exec(statement)?.[1] ?? "_ci";
  const caseless = [...statement.matchAll(texts)].flatMap(
    ([, column, charset, collation = charset ? "_ci" : ofTable]) => (collation.endsWith("_ci") ? namesIn(column) : []),
  );
  return [...statement.matchAll(clause)].map(([, columns, parent, parentColumns, actions = ""]) => ({
    table,
    columns: namesIn(columns),
    parent: namesIn(parent)[0]!,
    parentColumns: namesIn(parentColumns),
    caseless: namesIn(columns).filter((column) => caseless.includes(column)),
    onDelete: /ON DELETE (CASCADE|SET NULL)/.exec(actions)?.[1] as ReferentialAction | undefined,
    onUpdate: /ON UPDATE (CASCADE|SET NULL)/.exec(actions)?.[1] as ReferentialAction | undefined,
  }));
}
