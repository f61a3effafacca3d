// The types of columns, and the JavaScript values that represent them.
import type { Decimal } from "./decimal";

export interface Field {
  readonly name: string;
  readonly type: DataType;
}

export type PrimitiveKind =
  "BOOLEAN" | "INTEGER" | "BIGINT" | "DOUBLE" | "STRING" | "BYTES" | "DATE" | "TIME" | "TIMESTAMP";

export type DataType =
  | { readonly kind: PrimitiveKind }
  | { readonly kind: "DECIMAL"; readonly precision: number; readonly scale: number }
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
 * | ARRAY, STRUCT | array; a struct has one element for each field, in order |
 * | MAP | Map |
 */
export type Value =
  null | boolean | number | bigint | string | Uint8Array | Decimal | readonly Value[] | ReadonlyMap<Value, Value>;

/** One value for each column, in order. */
export type Row = readonly Value[];
