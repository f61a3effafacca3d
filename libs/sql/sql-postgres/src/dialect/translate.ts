// From the text that a client sends to the standard dialect. Beside the case of names, only the forms that clients use
// on the system catalogs need a translation.
import { withoutEmptySelects } from "./empty-selects";
import { swapCase } from "./names";
import { type StatementText, unmask } from "./statement-text";

type Rule = readonly [pattern: RegExp, replacement: string];

/** A space in `source` stands for any white space, or none. */
const pattern = (source: string) => new RegExp(source.replaceAll(" ", String.raw`\s*`), "gi");

const NAMES_CATALOG = /\b(?:pg_\w+|information_schema)\b/i;
const CATALOG = String.raw`(?:pg_catalog\.)?`;

/** Functions that are called without parentheses. */
const SESSION_RULES: readonly Rule[] = [
  [/(?<![\w.]|\bAS\s)(current_user|session_user|current_role|current_catalog|current_schema)\b(?!\s*\()/gi, "$1()"],
];

const CATALOG_RULES: readonly Rule[] = [
  // Grafana lists the schemas of the search path with functions in FROM.
  [
    pattern(
      String.raw`\bIN \( SELECT CASE WHEN trim\(s\[i\]\)[^;]{0,600}?\) as i, string_to_array\(current_setting\('\d+'\), '\d+'\) s \)`,
    ),
    "IN (current_schema())",
  ],
  // The JDBC driver numbers them likewise.
  [
    pattern(
      String.raw`\( select ns\.oid as nspoid, ns\.nspname, r\.r from pg_namespace as ns join \( select s\.r,[^;]{0,300}?using \( nspname \) \)`,
    ),
    "(SELECT oid AS nspoid, nspname, 1 AS r FROM pg_namespace WHERE nspname = current_schema())",
  ],
  // asyncpg follows domains, ranges and composite types with a recursive query. Here, only arrays refer to other types.
  [
    pattern(String.raw`^ WITH RECURSIVE typeinfo_tree \([^;]* FROM typeinfo_tree ORDER BY depth DESC $`),
    `SELECT DISTINCT t.oid, current_schemas(TRUE)[1] AS ns, t.typname AS name, t.typtype AS kind, NULL::OID AS basetype,
       t.typelem AS elemtype, e.typdelim AS elemdelim, NULL::OID AS range_subtype, NULL AS attrtypoids, NULL AS attrnames,
       (t.oid <> a.oid)::INT AS depth, NULL AS basetype_name, format_type(e.oid, -1) AS elemtype_name, NULL AS range_subtype_name
     FROM pg_type a JOIN pg_type t ON t.oid IN (a.oid, a.typelem) LEFT JOIN pg_type e ON e.oid = t.typelem
     WHERE a.oid = ANY($$1::oid[]) ORDER BY depth DESC`,
  ],
  // psql prints storage parameters, which no relation has, with a function in FROM.
  [pattern(String.raw`\|\| array\(select '\d+' \|\| x from pg_catalog\.unnest\(tc\.reloptions\) x\)`), ""],
  // The name of an object and its number are two forms of one value in PostgreSQL, and two values here.
  [pattern(String.raw`('\d+'|\$\d+) :: ${CATALOG}(regclass|regtype)\b`), "to_$2($1)"],
  [pattern(String.raw`\bCAST \( ('\d+'|\$\d+) AS (regclass|regtype) \)`), "to_$2($1)"],
  [pattern(String.raw`('\d+') :: ${CATALOG}regproc\b`), "$1"],
  [pattern(String.raw`(?<![\w.])([\w.]+) :: ${CATALOG}regtype\b`), "format_type($1, -1)"],
  // psql and the JDBC driver qualify their operators.
  [pattern(String.raw`\bOPERATOR \( pg_catalog\.([-+*/<>=~!|]+) \)`), " $1 "],
  // There is only one collation.
  [pattern(String.raw`\bCOLLATE pg_catalog\.default\b`), ""],
  [pattern(String.raw`:: pg_catalog\.`), "::"],
];

export interface Translation {
  readonly text: string;
  /** Whether a position in the text is one in the client's statement. */
  readonly keepsPositions: boolean;
}

/** asyncpg writes `::"pg_catalog"."_int4"` for `::int4[]`. */
function withPlainTypeNames(masked: string, parts: StatementText["parts"]): string {
  return masked.replace(/::"(\d+)"\."(\d+)"/g, (cast, schema: string, type: string) => {
    const [, array, name] = /^"(_?)([a-z\d]+)"$/.exec(parts[Number(type)]!) ?? [];
    return parts[Number(schema)] === '"pg_catalog"' && name ? `::${name}${array && "[]"}` : cast;
  });
}

export function translate({ masked: written, parts }: StatementText): Translation {
  const apply = (text: string, [from, to]: Rule) => text.replace(from, to);
  let masked = SESSION_RULES.reduce(apply, withPlainTypeNames(written, parts));
  if (NAMES_CATALOG.test(masked)) masked = withoutEmptySelects(CATALOG_RULES.reduce(apply, masked));
  // Backticks are the engine's own quotes.
  const respell = (quoted: string) => (quoted.startsWith('"') ? swapCase(quoted) : quoted);
  return { text: unmask({ masked, parts }, respell), keepsPositions: masked === written };
}
