// What a schema says about a value beyond its column type. It is kept beside the type, because types are stored in the catalog.
import type { DataType } from "@moldau/rows";

/** Avro's names for logical types, and `float` for a DOUBLE that was written with 32 bits. */
const MEANINGS = [
  "float",
  "uuid",
  "time-micros",
  "time-nanos",
  "timestamp-micros",
  "timestamp-nanos",
  "local-timestamp-millis",
  "local-timestamp-micros",
  "local-timestamp-nanos",
] as const;

export type Meaning = (typeof MEANINGS)[number];

const meanings = new WeakMap<DataType, Meaning>();

/** An equal type for which `meaningOf` returns the meaning, unless that is unknown. */
export function withMeaning(type: DataType, name: unknown): DataType {
  const meaning = MEANINGS.find((each) => each === name);
  if (meaning === undefined) return type;
  const copy = { ...type };
  meanings.set(copy, meaning);
  return copy;
}

/** For a scalar type within the type of a `RowSchema`. */
export function meaningOf(type: DataType): Meaning | undefined {
  return meanings.get(type);
}
