// PostgreSQL's statements that create, rename and drop views. The query of a view goes to the SQL parser.
import { type Name, NO_SPAN, parseStandardQuery, qualifiedName, type RelationName, type ViewQuery } from "@moldau/sql";
import { swapCase } from "../dialect/names";
import { type StatementText, valueOf } from "../dialect/statement-text";
import { translate } from "../dialect/translate";
import { PostgresError } from "../errors";

/** Names are spelled as in a translated query. `tag` is the command tag of the response. */
export type Definition = { readonly tag: string } & (
  | {
      readonly kind: "create";
      readonly name: RelationName;
      readonly columns: readonly Name[];
      readonly query: ViewQuery;
      readonly orReplace: boolean;
      readonly ifNotExists: boolean;
      /** CREATE TABLE … AS */
      readonly isTable: boolean;
    }
  | { readonly kind: "rename"; readonly name: RelationName; readonly to: string; readonly ifExists: boolean }
  | {
      readonly kind: "drop";
      readonly names: readonly RelationName[];
      readonly ifExists: boolean;
      readonly cascade: boolean;
    }
  | { readonly kind: "dropSchema"; readonly schema: string; readonly cascade: boolean }
  /** A view is always current. */
  | { readonly kind: "refresh"; readonly name: RelationName }
  /** Every schema can hold views, and exists while it has one. */
  | { readonly kind: "createSchema" }
);

const PART = String.raw`(?:\w+|"\d+")`;
const NAME = String.raw`${PART}(?:\.${PART}){0,2}`;
const OBJECT = "(VIEW|MATERIALIZED VIEW|TABLE)";
const BEHAVIOR = "(?: (CASCADE|RESTRICT))?$";

/** A space in `source` stands for any white space. */
const pattern = (source: string) => new RegExp(`^\\s*${source.replaceAll(" ", String.raw`\s+`)}`, "i");

const CREATE = pattern(
  String.raw`CREATE (OR REPLACE )?(?:UNLOGGED )?${OBJECT} (IF NOT EXISTS )?(${NAME})(?:\s*\(([\w",\s]+)\)\s*| )AS\b`,
);
const RENAME = pattern(`ALTER ${OBJECT} (IF EXISTS )?(${NAME}) RENAME TO (${PART})$`);
const DROP = pattern(String.raw`DROP ${OBJECT} (IF EXISTS )?(${NAME}(?:\s*,\s*${NAME})*)${BEHAVIOR}`);
const REFRESH = pattern(`REFRESH MATERIALIZED VIEW (?:CONCURRENTLY )?(${NAME})$`);
const CREATE_SCHEMA = pattern(`CREATE SCHEMA (?:IF NOT EXISTS )?${PART}$`);
const DROP_SCHEMA = pattern(`DROP SCHEMA (?:IF EXISTS )?(${PART})${BEHAVIOR}`);

/** Undefined for any other statement. @throws SqlError or PostgresError */
export function definitionOf(text: StatementText): Definition | undefined {
  const masked = text.masked.trimEnd();
  const partOf = (token: string) => {
    const part = swapCase(valueOf(token.trim(), text));
    if (part === "") throw new PostgresError("syntax_error", "A name cannot be empty.");
    return part;
  };
  const nameOf = (written: string): RelationName => {
    const path = written.split(".").map(partOf);
    return path.length > 1 ? qualifiedName(path, NO_SPAN) : { text: path[0]!, at: NO_SPAN };
  };
  const tagOf = (verb: string, object: string) => `${verb} ${object.toUpperCase().replace(/\s+/, " ")}`;
  const isCascade = (behavior = "") => behavior.toUpperCase() === "CASCADE";
  const forms: readonly (readonly [RegExp, (...groups: string[]) => Definition])[] = [
    [
      CREATE,
      (head, orReplace, object, ifNotExists, name, columns) => ({
        kind: "create",
        tag: tagOf("CREATE", object),
        name: nameOf(name),
        columns: columns ? columns.split(",").map(nameOf) : [],
        query: queryIn({ ...text, masked: masked.slice(head.length) }),
        orReplace: Boolean(orReplace),
        ifNotExists: Boolean(ifNotExists),
        isTable: object.toUpperCase() === "TABLE",
      }),
    ],
    [
      RENAME,
      (_, object, ifExists, name, to) => ({
        kind: "rename",
        tag: tagOf("ALTER", object),
        name: nameOf(name),
        to: partOf(to),
        ifExists: Boolean(ifExists),
      }),
    ],
    [
      DROP,
      (_, object, ifExists, names, behavior) => ({
        kind: "drop",
        tag: tagOf("DROP", object),
        names: names.split(",").map(nameOf),
        ifExists: Boolean(ifExists),
        cascade: isCascade(behavior),
      }),
    ],
    [REFRESH, (_, name) => ({ kind: "refresh", tag: "REFRESH MATERIALIZED VIEW", name: nameOf(name) })],
    [CREATE_SCHEMA, () => ({ kind: "createSchema", tag: "CREATE SCHEMA" })],
    [
      DROP_SCHEMA,
      (_, schema, behavior) => ({
        kind: "dropSchema",
        tag: "DROP SCHEMA",
        schema: partOf(schema),
        cascade: isCascade(behavior),
      }),
    ],
  ];
  for (const [form, build] of forms) {
    const match = form.exec(masked);
    if (match) return build(...match);
  }
  return undefined;
}

/** pg_dump ends a materialized view with WITH NO DATA, and dbt puts the query in parentheses. */
function queryIn(text: StatementText): ViewQuery {
  const masked = text.masked.replace(/\bWITH\s+(?:NO\s+)?DATA$/i, "");
  const query = parseStandardQuery(translate({ ...text, masked }).text);
  const [first] = query.terms;
  const hasClauses = query.common.length + query.orderBy.length > 0 || (query.limit ?? query.offset) !== undefined;
  return query.terms.length === 1 && first!.kind === "viewQuery" && !hasClauses ? first! : query;
}
