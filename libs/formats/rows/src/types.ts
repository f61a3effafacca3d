// The types of columns, and the JavaScript values that represent them.
import type { Decimal } from "./decimal";

export interface Field {
  readonly name: string;
  readonly type: DataType;
}

export type PrimitiveKind =
  | "BOOLEAN"
  | "INTEGER"
  | "BIGINT"
  | "DOUBLE"
  | "STRING"
  | "BYTES"
  | "DATE"
  | "TIME"
  | "TIMESTAMP"
  | "TIME(6)"
  | "TIMESTAMP(6)";

/**
 * `unordered` is a bit string, whose text is not its number. In a stored source, it can also be an `inet`, a `cidr` or a `timetz`.
 * `inet` also stands for `cidr`.
 * `interval`, `difference` and `storedInterval` are intervals in microseconds. A `difference` of two times has less than 24 hours
 * besides its days. A `storedInterval`
 * comes from a table, and its months have been converted to days.
 * `opaque` is a type of which only the text is known.
 */
export type DatabaseMeaning =
  | "citext"
  | "json"
  | "uuid"
  | "unordered"
  | "inet"
  | "interval"
  | "difference"
  | "storedInterval"
  | "opaque"
  | RangeKind;

export const RANGE_KINDS = ["int4range", "int8range", "numrange", "daterange", "tsrange", "tstzrange"] as const;

export type RangeKind = (typeof RANGE_KINDS)[number];

export type DataType =
  | {
      readonly kind: PrimitiveKind;
      /** An inferred STRING whose samples were all ISO 8601 timestamps. */
      readonly holdsTimes?: boolean;
      /** The labels of a STRING that is an enum, in its order. */
      readonly labels?: readonly string[];
      /** A timestamp without a time zone. False if it is known to be a `timestamptz`. */
      readonly isLocal?: boolean;
      /** A DOUBLE whose values have 32 bits, as PostgreSQL's `real`. */
      readonly isReal?: boolean;
      /** The length of a STRING that is PostgreSQL's `char(n)`, whose trailing spaces do not count. */
      readonly paddedTo?: number | "mixed";
      /** The type of PostgreSQL that a STRING or a BIGINT stands for. */
      readonly meaning?: DatabaseMeaning;
    }
  | {
      readonly kind: "DECIMAL";
      readonly precision: number;
      readonly scale: number;
      /** In PostgreSQL, each value has its own number of places, which this type does not keep. */
      readonly hasVariableScale?: boolean;
      /** Set for PostgreSQL's `money`: the places of its currency. */
      readonly moneyScale?: number;
    }
  | { readonly kind: "ARRAY"; readonly element: DataType }
  | { readonly kind: "MAP"; readonly key: DataType; readonly value: DataType }
  | { readonly kind: "STRUCT"; readonly fields: readonly Field[] };

/**
 * A value has no meaning without its type. Every type includes null.
 *
 * | Type | Value |
 * | --- | --- |
 * | BOOLEAN, STRING, BYTES | boolean, string, Uint8Array |
 * | INTEGER, DOUBLE | number |
 * | BIGINT | number if it is a safe integer, otherwise bigint, so that `===` compares and the common case does not allocate |
 * | DECIMAL | Decimal, with the scale of the type |
 * | DATE, TIME, TIMESTAMP | number: days since the epoch, milliseconds since midnight, milliseconds since the epoch |
 * | TIME(6), TIMESTAMP(6) | microseconds, represented like a BIGINT |
 * | ARRAY, STRUCT | array; a struct has one element for each field, in order |
 * | MAP | Map |
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Decimal
  | readonly Value[]
  | ReadonlyMap<Value, Value>;

/** One value for each column, in order. */
export type Row = readonly Value[];

export const Types = {
  BOOLEAN: { kind: "BOOLEAN" },
  INTEGER: { kind: "INTEGER" },
  BIGINT: { kind: "BIGINT" },
  DOUBLE: { kind: "DOUBLE" },
  REAL: { kind: "DOUBLE", isReal: true },
  STRING: { kind: "STRING" },
  BYTES: { kind: "BYTES" },
  DATE: { kind: "DATE" },
  TIME: { kind: "TIME" },
  TIMESTAMP: { kind: "TIMESTAMP" },
  MICRO_TIME: { kind: "TIME(6)" },
  MICRO_TIMESTAMP: { kind: "TIMESTAMP(6)" },
  decimal: (precision: number, scale: number) => ({ kind: "DECIMAL", precision, scale }) as const,
  array: (element: DataType) => ({ kind: "ARRAY", element }) as const,
  map: (key: DataType, value: DataType) => ({ kind: "MAP", key, value }) as const,
  struct: (fields: readonly Field[]) => ({ kind: "STRUCT", fields }) as const,
} as const;

export function isReal(type: DataType | null): boolean {
  return type?.kind === "DOUBLE" && type.isReal === true;
}

export function typesEqual(a: DataType, b: DataType): boolean {
  return a === b || formatType(a, JSON.stringify) === formatType(b, JSON.stringify);
}

/** Formats a type as SQL writes it, for example `ARRAY<DECIMAL(4, 2)>`. `quote` formats the names of fields. */
export function formatType(type: DataType, quote: (name: string) => string = (name) => name): string {
  switch (type.kind) {
    case "DECIMAL":
      return `DECIMAL(${type.precision}, ${type.scale})`;
    case "ARRAY":
      return `ARRAY<${formatType(type.element, quote)}>`;
    case "MAP":
      return `MAP<${formatType(type.key, quote)}, ${formatType(type.value, quote)}>`;
    case "STRUCT":
      return `STRUCT<${type.fields.map((field) => `${quote(field.name)} ${formatType(field.type, quote)}`).join(", ")}>`;
    default:
      return type.kind;
  }
}

/** Whether the type, or a type nested in it, satisfies `test`. */
export function containsType(type: DataType, test: (type: DataType) => boolean): boolean {
  if (test(type)) return true;
  if (type.kind === "ARRAY") return containsType(type.element, test);
  if (type.kind === "MAP") return containsType(type.key, test) || containsType(type.value, test);
  return type.kind === "STRUCT" && type.fields.some((field) => containsType(field.type, test));
}
