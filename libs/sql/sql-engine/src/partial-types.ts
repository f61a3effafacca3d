// Lets tolerant-serde.ts read the valid fields of a record that also has invalid ones. A "part" of a type is that type without
// some of its struct fields, at any depth. The serde splits a type that fails into parts, reads each part, and merges the
// values.
import type { NumberedField } from "@moldau/row-formats";
import { type DataType, type Row, Types, type Value } from "@moldau/rows";

/** A Protobuf field number that no field is expected to have. */
const NUMBER_MAX = 2 ** 28 - 1;

type Entries = ReadonlyMap<Value, Value>;

/** Smaller parts that together have all fields of a type; none if it has only one scalar. */
export function partsOf(type: DataType): DataType[] {
  if (type.kind === "ARRAY") return partsOf(type.element).map((part) => Types.array(part));
  if (type.kind === "MAP") return partsOf(type.value).map((part) => Types.map(type.key, part));
  if (type.kind !== "STRUCT") return [];
  const { fields } = type;
  if (fields.length <= 1)
    return fields.flatMap(({ name, type: inner }) =>
      partsOf(inner).map((part) => Types.struct([{ name, type: part }])),
    );
  const half = fields.length >> 1;
  return [Types.struct(fields.slice(0, half)), Types.struct(fields.slice(half))];
}

/** Adds the value of a part to what is known of the whole. Both were read from one record, so their collections correspond. */
export function withPart(whole: DataType, known: Value | undefined, part: DataType, value: Value): Value {
  if (value === null) return known ?? null;
  const knownAt = (index: number) => (known as Row | null | undefined)?.[index] ?? null;
  if (whole.kind === "ARRAY" && part.kind === "ARRAY")
    return (value as Row).map((each, index) => withPart(whole.element, knownAt(index), part.element, each));
  if (whole.kind === "MAP" && part.kind === "MAP") {
    const earlier = known ? [...(known as Entries).values()] : [];
    return new Map(
      Array.from(value as Entries, ([key, each], index) => [
        key,
        withPart(whole.value, earlier[index], part.value, each),
      ]),
    );
  }
  if (whole.kind !== "STRUCT" || part.kind !== "STRUCT") return value;
  const indexes = new Map(part.fields.map(({ name }, index) => [name, index]));
  return whole.fields.map(({ name, type }, index) => {
    const at = indexes.get(name);
    return at === undefined
      ? knownAt(index)
      : withPart(type, knownAt(index), part.fields[at]!.type, (value as Row)[at]!);
  });
}

/** Gives the fields of a part the Protobuf numbers that their positions in the whole imply. Other fields get an unused number. */
export function numbered(part: DataType, whole: DataType | undefined): DataType {
  if (whole?.kind === "ARRAY" && part.kind === "ARRAY") return Types.array(numbered(part.element, whole.element));
  if (whole?.kind === "MAP" && part.kind === "MAP") return Types.map(part.key, numbered(part.value, whole.value));
  if (whole?.kind !== "STRUCT" || part.kind !== "STRUCT") return part;
  return Types.struct(
    part.fields.map(({ name, type }): NumberedField => {
      const index = whole.fields.findIndex((field) => field.name === name);
      return { name, type: numbered(type, whole.fields[index]?.type), number: index < 0 ? NUMBER_MAX : index + 1 };
    }),
  );
}
