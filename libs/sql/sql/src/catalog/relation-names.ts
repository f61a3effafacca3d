// Finds the source that a name in the standard dialect stands for. Views and the PostgreSQL port share these rules.
//
// The catalog has one flat name for each source. A captured table also has the database, the schema and the spelling that it has
// in its database, and PostgreSQL's text names it by those.
import type { Catalog, Source } from "@moldau/sql-catalog";
import { formatRelationName, quoteName, type RelationName, SqlError } from "../syntax";

/** Where a captured table comes from, as its topic tells. `prefix` is usually the name of the capture. */
export interface Origin {
  readonly prefix: string;
  readonly schema: string;
  readonly table: string;
}

type Sources = Catalog["sources"];
type Captured = Origin & { readonly source: Source };

export function originOf({ changeFormat, topic }: Source): Origin | undefined {
  const match = changeFormat?.name === "DEBEZIUM" ? /^(.+)\.([^.]+)\.([^.]+)$/.exec(topic) : null;
  return match ? { prefix: match[1]!, schema: match[2]!, table: match[3]! } : undefined;
}

/** A catalog is never modified, and each query of the port looks up its names. */
const captured = new WeakMap<Sources, readonly Captured[]>();

function capturedIn(sources: Sources): readonly Captured[] {
  return captured.getOrInsertComputed(sources, () =>
    [...sources.values()].flatMap((source) => {
      const origin = originOf(source);
      return origin ? { ...origin, source } : [];
    }),
  );
}

/** Connect writes "_" for the characters that a topic cannot have. */
const inTopic = (name: string) => name.replace(/[^\w-]/g, "_");
const isSame = (written: string, name: string) => inTopic(written).toUpperCase() === inTopic(name).toUpperCase();
/** The parser has folded a name without quotes to upper case, and PostgreSQL folds it to lower case. */
const spelled = (written: string) => inTopic(/[a-z]/.test(written) ? written : written.toLowerCase());

/** The topic prefixes that a database stands for. The name of a capture counts as that of its database. */
export function prefixesOf(database: string, sources: Sources): Set<string> {
  const tables = capturedIn(sources);
  const named = tables.filter(({ source }) => isSame(database, source.changeFormat!.database ?? ""));
  const found = named.length > 0 ? named : tables.filter(({ prefix }) => isSame(database, prefix));
  return new Set(found.map(({ prefix }) => prefix));
}

/** Keeps the items that pass each test in turn, unless none does. */
function preferring<T>(items: readonly T[], ...tests: ((item: T) => boolean)[]): readonly T[] {
  return tests.reduce((left, test) => (left.some(test) ? left.filter(test) : left), items);
}

/**
 * Returns the declared source, or undefined if the name can only be a topic.
 * @throws SqlError if the name fits several tables
 */
export function findRelation(name: RelationName, sources: Sources): Source | undefined {
  const { text, path = [text] } = name;
  const [table, schema, database] = path.toReversed() as [string, string?, string?];
  if (path.length > 3) return undefined;
  const declared = sources.get(text) ?? sources.get(text.toUpperCase());
  const origin = declared && originOf(declared);
  // A table that its declaration has renamed is like any other source of the schema `public`.
  const hasOwnName = origin === undefined || !isSame(table, origin.table);
  const prefixes = database === undefined ? undefined : prefixesOf(database, sources);
  if (declared && hasOwnName) return prefixes?.size === 0 ? undefined : declared;
  const candidates = capturedIn(sources).filter(
    (each) =>
      isSame(table, each.table) &&
      (schema === undefined ? !table.includes(".") : isSame(schema, each.schema)) &&
      (prefixes?.has(each.prefix) ?? true),
  );
  const isBesideDeclared = (each: Origin) => each.prefix === origin?.prefix && each.schema === origin.schema;
  const [first, ...others] = preferring(
    candidates,
    isBesideDeclared,
    (each) => each.schema === spelled(schema ?? "public"),
    (each) => each.table === spelled(table),
    (each) => each.source === declared,
  );
  // Every declared name is also in the schema `public`.
  if (!first) return database === undefined ? declared : undefined;
  if (others.every(({ source }) => source.topic === first.source.topic)) return first.source;
  const names = [first, ...others].map(({ source }) => `${quoteName(source.name)} (topic ${source.topic})`);
  throw new SqlError(`${formatRelationName(name)} can be ${names.join(" or ")}. Write one of these names.`, name.at);
}
