// The building blocks of bindings, which map the parts of an Avro or Protobuf schema to column types. A datum is a value as
// the format's codec represents it, and a `Value` is the same value in a row.
import { type DataType, FormatError, type Row, Types, type Value, ValueError } from "@moldau/rows";
import { inField } from "./conversion";

/** A part of a schema as a column type, with the conversions between the codec's data and the type's values. */
export interface Binding {
  readonly type: DataType;
  read(datum: unknown): Value;
  write(value: Value): unknown;
}

export function plain(type: DataType): Binding {
  return { type, read: (datum) => datum as Value, write: (value) => value };
}

/** A binding whose functions do not see nulls. A null is passed to the codec, which rejects it where the schema does. */
export function binding<D, V extends Value>(
  type: DataType,
  read: (datum: D) => V,
  write: (value: V) => unknown,
): Binding {
  return {
    type,
    read: (datum) => (datum === null || datum === undefined ? null : read(datum as D)),
    write: (value) => (value === null ? null : write(value as V)),
  };
}

export function arrayOf(element: Binding): Binding {
  return binding(
    Types.array(element.type),
    (datum: Iterable<unknown>): Row => Array.from(datum, element.read),
    (value) => value.map(element.write),
  );
}

/** A map that the codec represents as a list of `{ key, value }`. */
export function entriesOf(entry: Binding): Binding {
  const [key, value] = entry.type.kind === "STRUCT" ? entry.type.fields : [];
  if (key === undefined || value === undefined) return arrayOf(entry);
  return binding(
    Types.map(key.type, value.type),
    (datum: Iterable<unknown>) => new Map(Array.from(datum, (each) => entry.read(each) as [Value, Value])),
    (map) => Array.from(map, entry.write),
  );
}

/** Runs `convert` for each field, and names the field in its errors. */
export function mapFields<F extends { name: string }, T>(
  fields: readonly F[],
  convert: (field: F, index: number) => T,
): T[] {
  return fields.map((field, index) => {
    try {
      return convert(field, index);
    } catch (error) {
      throw inField(field.name, error);
    }
  });
}

export function required<T>(value: T | null, what: string): T {
  if (value === null) throw new ValueError(`${what} cannot be null in this format`);
  return value;
}

const TYPES_MAX = 20_000;
const DEPTH_MAX = 100;

/** Bounds the expansion of a schema: named types that refer to each other can describe exponentially many columns. */
export class Expansion {
  private count = 0;
  private readonly open: unknown[] = [];

  /** `recursive` gives the result for a type inside itself, which columns cannot represent. */
  enter<T>(type: unknown, expand: () => T, recursive: () => T): T {
    if (++this.count > TYPES_MAX || this.open.length > DEPTH_MAX) {
      throw new FormatError(`The schema expands to more than ${TYPES_MAX} fields or ${DEPTH_MAX} levels.`);
    }
    if (this.open.includes(type)) return recursive();
    this.open.push(type);
    const result = expand();
    this.open.pop();
    return result;
  }
}

/** For a decimal whose schema has no precision, as in Confluent's converters. */
export const DEFAULT_PRECISION = 64;

/**
 * The type to which a field of a schema will be converted, if its struct is converted to `target`. It is null if the field is
 * dropped, and undefined if that is unknown.
 */
export function targetOfField(target: DataType | undefined, name: string): DataType | null | undefined {
  if (target?.kind !== "STRUCT") return undefined;
  const [field, other] = target.fields.filter((each) => each.name.toUpperCase() === name.toUpperCase());
  return other ? undefined : (field?.type ?? null);
}
