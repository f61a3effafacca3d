// `moldau query` writes a topic's records to a JSON file, which DuckDB reads. This chooses each column's DuckDB type from its
// shape, the summary of all values that the field has had. The shape's `kinds` are described in shape.ts and time-text.ts.
import { quoteName } from "../duckdb/database";
import type { Kind, Shape } from "./shape";
import { parsedTimestamp } from "./time-text";

export interface ColumnType {
  readonly sql: string;
  /** The type for DuckDB's JSON reader, which would read a decimal through a double, and bytes as text. A cast turns it into `sql`. */
  readonly wire: string;
  /** An expression that must precede that cast. */
  readonly parse?: ((expression: string) => string) | undefined;
}

/** Receives the end of a sentence about a field whose type is not what a user expects. */
export type Warn = (path: readonly string[], problem: string) => void;

const DECIMAL_DIGITS_MAX = 38;
const STRING_KINDS: readonly Kind[] = ["text", "date", "time", "local", "instant"];

const plain = (sql: string): ColumnType => ({ sql, wire: sql });
const fromText = (sql: string): ColumnType => ({ sql, wire: "VARCHAR" });

export function columnTypeOf(shape: Shape, path: readonly string[], warn: Warn): ColumnType {
  const { kinds } = shape;
  const families = (["boolean", "number", "bytes", "list", "object"] as const).filter((kind) => kinds.has(kind));
  const hasStrings = STRING_KINDS.some((kind) => kinds.has(kind));
  if (kinds.has("connect-type") && !hasStrings)
    warn(
      path,
      "is a date, a time or a decimal in Debezium's encoding; decode it with --value-format debezium for change events, or else connect",
    );
  if (kinds.has("any")) return plain("JSON");
  if (families.length + Number(hasStrings) > 1) {
    warn(path, "has values of different types, so its type is JSON; cast it before comparing or sorting it");
    return plain("JSON");
  }
  switch (families.at(0)) {
    case undefined:
      return textTypeOf(kinds, (problem) => warn(path, problem));
    case "boolean":
      return plain("BOOLEAN");
    case "bytes":
      return fromText("BLOB");
    case "number":
      return numberTypeOf(shape, (problem) => warn(path, problem));
    case "list": {
      const element = columnTypeOf(shape.elements(), path, warn);
      return containerType(
        [element],
        ([type]) => `${type}[]`,
        (list) => eachParsed(list, element),
      );
    }
    case "object": {
      if (!isStruct(shape)) {
        const value = columnTypeOf(shape.entries(), path, warn);
        return containerType(
          [value],
          ([type]) => `MAP(VARCHAR, ${type})`,
          (map) => `map(map_keys(${map}), ${eachParsed(`map_values(${map})`, value)})`,
        );
      }
      const names = [...shape.fields.keys()];
      const types = Array.from(shape.fields, ([name, field]) => columnTypeOf(field, [...path, name], warn));
      return containerType(
        types,
        (inner) => `STRUCT(${inner.map((type, i) => `${quoteName(names[i]!)} ${type}`).join(", ")})`,
        (struct) => {
          // This rebuilds the struct from its parsed fields: CASE WHEN s IS NOT NULL THEN struct_pack("a" := (s)."a", …) END.
          const fields = names
            .map(quoteName)
            .map((name, i) => `${name} := ${(types[i]!.parse ?? String)(`(${struct}).${name}`)}`);
          return `CASE WHEN ${struct} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
        },
      );
    }
  }
}

/** DuckDB's structs need fields whose names are not empty, and differ by more than case. */
export function isStruct({ fields }: Shape): boolean {
  const names = [...fields.keys()].map((name) => name.toLowerCase());
  return (
    names.length > 0 &&
    new Set(names).size === names.length &&
    names.every((name) => name !== "" && !name.includes("\0"))
  );
}

/** Builds a list, map or struct type from the types of its members. `parse` applies only if a member needs it. */
function containerType(
  inner: readonly ColumnType[],
  print: (types: string[]) => string,
  parse: ColumnType["parse"],
): ColumnType {
  return {
    sql: print(inner.map(({ sql }) => sql)),
    wire: print(inner.map(({ wire }) => wire)),
    parse: inner.some((type) => type.parse) ? parse : undefined,
  };
}

function eachParsed(list: string, { parse }: ColumnType): string {
  return `list_transform(${list}, lambda element: ${parse!("element")})`;
}

function textTypeOf(kinds: ReadonlySet<Kind>, warn: (problem: string) => void): ColumnType {
  const sql = stringTypeOf(kinds);
  const hasTimestamps = kinds.has("local") || kinds.has("instant");
  if (sql === "VARCHAR" && !kinds.has("text") && hasTimestamps)
    warn("has times that no single type holds, so it is text; cast it to TIMESTAMPTZ before comparing or sorting it");
  // A cast rejects Java's forms of a timestamp, and ignores the offset of one with nanoseconds.
  const defeatsCast = kinds.has("java") || (kinds.has("nanos") && kinds.has("offset"));
  const isIrregular = sql.startsWith("TIMESTAMP") && defeatsCast;
  return { ...fromText(sql), parse: isIrregular ? (text) => parsedTimestamp(text, sql) : undefined };
}

function stringTypeOf(kinds: ReadonlySet<Kind>): string {
  const found = STRING_KINDS.filter((kind) => kinds.has(kind)).join();
  if (found === "date" || found === "time") return found.toUpperCase();
  if (!["local", "date,local", "instant"].includes(found)) return "VARCHAR";
  if (kinds.has("nanos")) return kinds.has("distant") ? "VARCHAR" : "TIMESTAMP_NS";
  return found === "instant" ? "TIMESTAMPTZ" : "TIMESTAMP";
}

function numberTypeOf(
  { kinds, wholeDigits, declaredDigits, scale }: Shape,
  warn: (problem: string) => void,
): ColumnType {
  const fitsNeitherBigintNorDouble = kinds.has("long-integer") && kinds.has("double");
  const needsDecimal = kinds.has("decimal") || kinds.has("long-fraction") || fitsNeitherBigintNorDouble;
  if (!needsDecimal) {
    if (kinds.has("double")) return plain("DOUBLE");
    return plain(kinds.has("int32") && !kinds.has("int64") ? "INTEGER" : "BIGINT");
  }
  if (wholeDigits + scale > DECIMAL_DIGITS_MAX) {
    warn(`needs more than ${DECIMAL_DIGITS_MAX} digits, so its values are rounded to DOUBLE`);
    return fromText("DOUBLE");
  }
  const precision =
    kinds.has("decimal") && declaredDigits > 0 ? Math.max(wholeDigits, declaredDigits) + scale : Infinity;
  return fromText(`DECIMAL(${Math.min(precision, DECIMAL_DIGITS_MAX)}, ${scale})`);
}
