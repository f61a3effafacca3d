// Maps PostgreSQL's types to Debezium's schemas and values (PostgresValueConverter).
import { DataError, formatJson, type Schema, Schemas } from "@moldau/connect";
import {
  binaryType,
  type Column,
  decimalType,
  type Representation,
  SemanticSchemas,
} from "@moldau/connectors-change-capture";
import { int64 } from "@moldau/rows";
import type { CatalogTypes } from "../catalog/types";
import { keepsAllValues, type PostgresConfig } from "../config";
import { exactNumeric, withoutTrailingZeros } from "./exact-numeric";
import { geometricTypes } from "./geometry";
import { parseArray, parseBits, parseHstore, parseMoney } from "./literals";
import { numericModifier, sizeOf, UNLIMITED } from "./modifiers";
import * as temporal from "./temporal";

/** `convert` takes the text of a value, and throws a DataError if the schema cannot hold the value. */
export interface ColumnType extends Representation<string>, Pick<Column, "asKey"> {
  /** The name of the base type, or `enum`, `array` or `unknown`. */
  readonly kind: string;
  readonly elementKind?: string;
  readonly length?: number | undefined;
  readonly scale?: number | undefined;
}

export interface TypeContext {
  readonly config: PostgresConfig;
  readonly types: CatalogTypes;
  readonly moneyScale: number;
  /** Called for each `timetz` that loses its offset, also within an array. */
  readonly onOffsetLost?: () => void;
}

const text = (schema: Schema): Representation<string> => ({ schema, convert: (value) => value });
const semantic = (name: string) => ({ name: `io.debezium.data.${name}`, version: 1 });
const vectorOf = (value: string): number[] => value.slice(1, -1).split(",").map(Number);

const RANGE_TYPES = ["int4range", "int8range", "numrange", "daterange", "tsrange", "tstzrange"];
const STRING_TYPES = [
  ...["text", "varchar", "bpchar", "char", "name", "citext", "isbn", "inet", "cidr", "macaddr", "macaddr8"],
  ...RANGE_TYPES,
];

/** The kinds whose schemas are those of text, JSON or bytes, although they have other operators. */
const DISGUISED_TYPES: ReadonlySet<string> = new Set([
  ...RANGE_TYPES,
  "isbn",
  "macaddr",
  "macaddr8",
  "hstore",
  "unknown",
]);

/** For a column, `datatype.propagate.source.type` names these kinds and `bpchar`, but not for the elements of an array. */
const DISGUISED_ELEMENTS = new Set(["citext", "inet", "cidr"]);

/** The name of the type, or of an array's elements, if the schema would disguise it. */
export function disguisedTypeOf({ kind, elementKind, length }: ColumnType, moneyScale: number): string | undefined {
  if ((elementKind ?? kind) === "money") return `money(${moneyScale})`;
  if (elementKind === "bpchar") return `bpchar(${length})`;
  if (elementKind !== undefined && DISGUISED_ELEMENTS.has(elementKind)) return elementKind;
  return DISGUISED_TYPES.has(elementKind ?? kind) ? (elementKind ?? kind) : undefined;
}

/** The types that depend on neither the configuration nor a modifier. */
const fixedTypes = new Map<string, Representation<string>>([
  ...STRING_TYPES.map((name) => [name, text(Schemas.string())] as const),
  ...Object.entries(geometricTypes),
  ...Object.entries<Representation<string>>({
    bool: { schema: Schemas.boolean(), convert: (value) => value[0] === "t" },
    int2: { schema: Schemas.int16(), convert: Number },
    int4: { schema: Schemas.int32(), convert: Number },
    int8: { schema: Schemas.int64(), convert: (value) => (value.length < 16 ? Number(value) : int64(BigInt(value))) },
    oid: { schema: Schemas.int64(), convert: Number },
    float4: { schema: Schemas.float32(), convert: Number },
    float8: { schema: Schemas.float64(), convert: Number },
    uuid: text(SemanticSchemas.uuid),
    json: text(SemanticSchemas.json),
    jsonb: text(SemanticSchemas.json),
    xml: text(SemanticSchemas.xml),
    ltree: text(SemanticSchemas.ltree),
    tsvector: text(Schemas.string(semantic("Tsvector"))),
    vector: { schema: Schemas.array(Schemas.float64(), semantic("DoubleVector")), convert: vectorOf },
    halfvec: { schema: Schemas.array(Schemas.float32(), semantic("FloatVector")), convert: vectorOf },
  }),
]);

/**
 * Returns the mapping of a type, or undefined if it has none. `modifier` is the column's atttypmod, or -1 if it has none. A
 * domain (`baseOid`) is mapped as its base type.
 */
export function columnType(context: TypeContext, oid: number, modifier: number): ColumnType | undefined {
  const type = context.types.get(oid);
  // The type was dropped after the change was made. Its text is all that is known.
  if (type === undefined) return { kind: "unknown", ...text(Schemas.string()) };
  if (type.baseOid !== 0) return columnType(context, type.baseOid, modifier < 0 ? type.baseModifier : modifier);
  if (type.labels) return { kind: "enum", ...sizeOf("enum", -1), ...text(SemanticSchemas.enum(type.labels)) };
  if (type.elementOid === 0) {
    const base = baseType(context, type.name, modifier);
    return base && { kind: type.name, ...sizeOf(type.name, modifier), ...base };
  }

  const element = columnType(context, type.elementOid, modifier);
  if (element === undefined) return undefined;
  return {
    ...element,
    kind: "array",
    elementKind: element.kind,
    asKey: undefined,
    schema: Schemas.array({ ...element.schema, optional: element.kind !== "enum" }),
    convert(value) {
      // Without its bounds, each element would have another subscript.
      if (value.startsWith("[") && context.config["exact.types"])
        throw new DataError(
          "An array whose first index is not 1 cannot be represented. Renumber it with SET column = column[:], or set exact.types to false to drop its bounds.",
        );
      return parseArray(value, type.delimiter).map((each) => (each === null ? null : element.convert(each)));
    },
  };
}

/** The representation of a type without a mapping. */
export function unknownType(config: PostgresConfig): ColumnType {
  if (config["include.unknown.datatypes"] === undefined) return { kind: "unknown", ...text(Schemas.string()) };
  const { schema, convert } = binaryType(config["binary.handling.mode"]);
  return { kind: "unknown", schema, convert: (value) => convert(Buffer.from(value)) };
}

function baseType(
  { config, moneyScale, onOffsetLost }: TypeContext,
  name: string,
  modifier: number,
): Representation<string> | undefined {
  const timeMode = config["time.precision.mode"];
  const precision = modifier < 0 ? 6 : modifier;
  switch (name) {
    case "numeric":
      if (keepsAllValues(config) && modifier < 0 && config["decimal.handling.mode"] === "precise") return exactNumeric;
      return numeric(config["decimal.handling.mode"], modifier);
    case "money":
      return money(config, moneyScale);
    case "bytea": {
      const { schema, convert } = binaryType(config["binary.handling.mode"]);
      return { schema, convert: (value) => convert(Buffer.from(value.slice("\\x".length), "hex")) };
    }
    case "bit":
    case "varbit":
      if (name === "varbit" && config["varbit.handling.mode"] === "string")
        return text(Schemas.string({ name: "moldau.data.BitString" }));
      if (modifier === 1) return { schema: Schemas.boolean(), convert: (value) => value === "1" };
      return { schema: SemanticSchemas.bits(modifier < 0 ? UNLIMITED : modifier), convert: parseBits };
    case "date":
      return temporal.date(timeMode);
    case "time":
      return temporal.time(timeMode, precision);
    case "timetz":
      return config["timetz.handling.mode"] === "utc" ? temporal.zonedTime(onOffsetLost) : temporal.offsetTime;
    case "timestamp":
      return temporal.timestamp(timeMode, precision);
    case "timestamptz":
      return temporal.zonedTimestamp(precision);
    case "interval":
      return temporal.interval(config["interval.handling.mode"]);
    case "hstore":
      return config["hstore.handling.mode"] === "map"
        ? { schema: Schemas.map(Schemas.string(), Schemas.string({ optional: true })), convert: parseHstore }
        : { schema: SemanticSchemas.json, convert: (value) => formatJson(parseHstore(value)) };
    default:
      return fixedTypes.get(name);
  }
}

const DIGIT_NINE = "9".charCodeAt(0);
const SPECIAL_NUMBERS: Readonly<Record<string, string>> = {
  NaN: "NAN",
  Infinity: "POSITIVE_INFINITY",
  "-Infinity": "NEGATIVE_INFINITY",
};

function numeric(mode: PostgresConfig["decimal.handling.mode"], modifier: number): Representation<string> {
  const declared = numericModifier(modifier);
  const { schema, convert } = decimalType(mode, declared);
  if (mode === "double") return { schema, convert };
  return {
    schema,
    convert(value) {
      // NaN and the infinities end with a letter.
      const isFinite = value.charCodeAt(value.length - 1) <= DIGIT_NINE;
      if (mode === "string") return isFinite ? padFraction(value, declared?.scale ?? 0) : SPECIAL_NUMBERS[value]!;
      if (!isFinite)
        throw new DataError(`A decimal cannot be ${value}. Set decimal.handling.mode to string or double.`);
      return convert(declared ? value : withoutTrailingZeros(value));
    },
  };
}

/** The server pads the values of a column, but not the constant in its default. */
function padFraction(decimal: string, scale: number): string {
  if (scale <= 0) return decimal;
  const point = decimal.indexOf(".");
  return point < 0 ? `${decimal}.${"0".repeat(scale)}` : decimal.padEnd(point + 1 + scale, "0");
}

function money(config: PostgresConfig, localeScale: number): Representation<string> {
  const scale = config["money.fraction.digits"];
  const { schema, convert } = decimalType(config["decimal.handling.mode"], { scale });
  return {
    schema,
    convert(value) {
      const amount = parseMoney(value, localeScale);
      if (scale < localeScale && /[1-9]/.test(amount.slice(scale - localeScale))) {
        throw new DataError(
          `The amount has ${localeScale} fractional digits. Set money.fraction.digits to ${localeScale}.`,
        );
      }
      return convert(padFraction(amount, scale));
    },
  };
}
