// Converts between the types of a record's schema and the types that a statement declares.
import {
  type DataType,
  Decimal,
  type Field,
  formatType,
  joinMicros,
  type Row,
  splitMicros,
  typesEqual,
  type Value,
  ValueError,
  withMicros,
} from "@moldau/rows";
import { jsonWriter } from "./json/write-json";
import { meaningOf } from "./meanings";
import { checkedInteger, lostMicros, printScalar } from "./scalars";

export type Conversion = (value: Value) => Value;

/** A conversion that overrides the standard one at every level of a type. It is never called with null. */
type SpecialConversion = (from: DataType, to: DataType) => Conversion | undefined;

const isNested = ({ kind }: DataType) => kind === "ARRAY" || kind === "MAP" || kind === "STRUCT";

const integers = new Set(["INTEGER", "BIGINT", "DATE", "TIME", "TIMESTAMP", "TIME(6)", "TIMESTAMP(6)"]);

/**
 * Returns a function that converts values of one type to another. Struct fields are matched by name, and a field without a
 * match is null. The function throws `ValueError` for a value that does not fit. Even types that cannot be converted fail
 * only then, because all their values may be null.
 */
export function conversion(from: DataType, to: DataType, special?: SpecialConversion): Conversion {
  const override = special?.(from, to);
  // Equal types need no conversion, unless a special one may apply to something nested in them.
  if (!override && typesEqual(from, to) && !(special && isNested(from))) return (value) => value;
  const convert =
    override ??
    conversionOfValues(from, to, special) ??
    (() => {
      throw new ValueError(`a value of type ${formatType(from)} cannot be converted to ${formatType(to)}`);
    });
  return (value) => (value === null ? null : convert(value));
}

/** The index of the field with this name or, failing that, with this name in another case; -1 if there is none. */
export function indexOfField(fields: readonly Pick<Field, "name">[], name: string): number {
  const exact = fields.findIndex((field) => field.name === name);
  return exact >= 0 ? exact : fields.findIndex((field) => field.name.toUpperCase() === name.toUpperCase());
}

/** Adds a field's name to the message of a `ValueError`, so that valid data pays nothing for paths. */
export function inField(name: string, error: unknown): unknown {
  return error instanceof ValueError ? new ValueError(`${name}: ${error.message}`) : error;
}

function conversionOfValues(
  from: DataType,
  to: DataType,
  special?: SpecialConversion,
): ((value: NonNullable<Value>) => Value) | undefined {
  if (from.kind === "STRUCT" && to.kind === "STRUCT") return structConversion(from.fields, to.fields, special);
  if (from.kind === "ARRAY" && to.kind === "ARRAY") {
    const element = conversion(from.element, to.element, special);
    return (value) => (value as Row).map(element);
  }
  if (from.kind === "MAP" && to.kind === "MAP") {
    const key = conversion(from.key, to.key);
    const entry = conversion(from.value, to.value, special);
    return (value) => new Map(Array.from(value as ReadonlyMap<Value, Value>, ([k, v]) => [key(k), entry(v)]));
  }
  if (from.kind === "ARRAY" && to.kind === "MAP" && isEntry(from.element)) {
    const entry = conversion(from.element, entryOf(to));
    return (value) => new Map((value as Row).map((each) => (entry(each) ?? [null, null]) as [Value, Value]));
  }
  if (from.kind === "MAP" && to.kind === "ARRAY" && isEntry(to.element)) {
    const entry = conversion(entryOf(from), to.element);
    return (value) => Array.from(value as ReadonlyMap<Value, Value>, entry);
  }
  if (to.kind === "STRING") return isNested(from) ? jsonWriter(from) : (value) => printScalar(from, value);
  return numberConversion(from, to);
}

function numberConversion(from: DataType, to: DataType): ((value: NonNullable<Value>) => Value) | undefined {
  if (integers.has(from.kind)) {
    if (withMicros(from).kind === to.kind) return (ms) => joinMicros(ms as number);
    if ((to.kind === "TIME" || to.kind === "TIMESTAMP") && meaningOf(from)?.endsWith("-micros")) {
      return (micros) => {
        const { ms, rest } = splitMicros(micros as number | bigint);
        if (rest !== 0) throw lostMicros(to);
        return checkedInteger(to, ms);
      };
    }
    if ((from.kind === "TIME" || from.kind === "TIMESTAMP") && meaningOf(to)?.endsWith("-micros"))
      return (ms) => joinMicros(ms as number);
    // A date is not a number of milliseconds, so only plain integers convert to and from the types of time.
    const isPlain = [from.kind, to.kind].some((kind) => kind === "INTEGER" || kind === "BIGINT");
    if (integers.has(to.kind) && isPlain) return (value) => checkedInteger(to, value as number | bigint);
    if (to.kind === "DOUBLE") return Number;
  } else if (from.kind === "DECIMAL") {
    if (to.kind === "DOUBLE") return (value) => (value as Decimal).toNumber();
    return to.kind === "DECIMAL" ? (value) => (value as Decimal).fit(to) : undefined;
  } else if (from.kind !== "DOUBLE") return undefined;
  return to.kind === "DECIMAL" ? (value) => Decimal.of(value as number | bigint).fit(to) : undefined;
}

function structConversion(
  from: readonly Field[],
  to: readonly Field[],
  special?: SpecialConversion,
): (value: NonNullable<Value>) => Value {
  const fields = to.map(({ name, type }) => {
    const index = indexOfField(from, name);
    return { name, index, convert: index < 0 ? undefined : conversion(from[index]!.type, type, special) };
  });
  return (value) =>
    fields.map(({ name, index, convert }) => {
      try {
        return convert ? convert((value as Row)[index]!) : null;
      } catch (error) {
        throw inField(name, error);
      }
    });
}

/** Kafka Connect writes a map as a list of such structs where the format's own maps cannot hold its keys. */
function isEntry(type: DataType): boolean {
  return type.kind === "STRUCT" && type.fields.map(({ name }) => name.toLowerCase()).join() === "key,value";
}

function entryOf({ key, value }: { key: DataType; value: DataType }): DataType {
  return {
    kind: "STRUCT",
    fields: [
      { name: "key", type: key },
      { name: "value", type: value },
    ],
  };
}
