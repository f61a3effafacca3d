// Values as an operator's function sees them. What the function returns is checked, because nothing else checks it.
import { checkedInt64, type DataType, DAY_MS, Decimal, formatType, type Value, ValueError } from "@moldau/rows";
import { type Dictionary, type List, mapOf } from "../values/compare";
import { checkElements, checkLength } from "../values/limits";

/** The TypeScript type for a SQL type in upper case. A DECIMAL is its text; dates and times are as in `Value`. */
export type UserValue<Type extends string> = Type extends "BOOLEAN"
  ? boolean
  : Type extends "INT" | "INTEGER" | "DOUBLE" | "DATE" | "TIME" | "TIMESTAMP"
    ? number
    : Type extends "BIGINT"
      ? bigint
      : Type extends "STRING" | "VARCHAR" | `DECIMAL${string}`
        ? string
        : Type extends "BYTES"
          ? Uint8Array
          : Type extends `ARRAY<${infer Element}>`
            ? (UserValue<Element> | null)[]
            : Type extends `MAP<${infer Key}, ${infer Content}>`
              ? Map<UserValue<Key>, UserValue<Content> | null>
              : Type extends `STRUCT<${string}>`
                ? Record<string, unknown>
                : unknown;

/** Converts a value for a user's function. The result is a copy, so the function may modify it. */
export function toUserValue(value: Value, type: DataType): unknown {
  if (value === null) return null;
  switch (type.kind) {
    case "TIMESTAMP(6)":
    case "BIGINT":
      return BigInt(value as number);
    case "DECIMAL":
      return String(value);
    case "BYTES":
      return new Uint8Array(value as Uint8Array);
    case "ARRAY":
      return (value as List).map((element) => toUserValue(element, type.element));
    case "MAP":
      return new Map(
        [...(value as Dictionary)].map(([k, v]) => [toUserValue(k, type.key), toUserValue(v, type.value)]),
      );
    case "STRUCT":
      return Object.fromEntries(
        type.fields.map((field, i) => [field.name, toUserValue((value as List)[i]!, field.type)]),
      );
    default:
      return value;
  }
}

/** @throws ValueError */
export function fromUserValue(value: unknown, type: DataType): Value {
  if (value === null || value === undefined) return null;
  if (value instanceof Promise) throw new ValueError("the function returned a promise, but it must be synchronous");
  const converted = convert(value, type);
  if (converted === undefined)
    throw new ValueError(`the function returned a value that is not of type ${formatType(type)}`);
  return converted;
}

/** Ignores the promises in a result that is discarded. The rejection of a promise in it would otherwise end the process. */
export function ignorePromises(result: unknown): void {
  const found = new Set([result]);
  for (const value of found) {
    if (value instanceof Promise) value.catch(() => undefined);
    else if (typeof value === "object" && value !== null && !ArrayBuffer.isView(value)) {
      for (const member of value instanceof Map ? value.values() : Object.values(value)) found.add(member);
    }
  }
}

function convert(value: NonNullable<unknown>, type: DataType): Value | undefined {
  const whole = Number.isSafeInteger(value) ? (value as number) + 0 : undefined;
  switch (type.kind) {
    case "BOOLEAN":
      return typeof value === "boolean" ? value : undefined;
    case "INTEGER":
    case "DATE":
      return whole === (whole! | 0) ? whole : undefined;
    case "TIME":
      return whole! >= 0 && whole! < DAY_MS ? whole : undefined;
    case "TIMESTAMP":
      return whole;
    case "TIME(6)":
      return whole! >= 0 && whole! < 1000 * DAY_MS ? whole : undefined;
    case "TIMESTAMP(6)":
    case "BIGINT":
      return typeof value === "bigint" ? checkedInt64(value) : whole;
    case "DOUBLE":
      return typeof value === "number" ? value : undefined;
    case "DECIMAL":
      return typeof value === "string" ? Decimal.parse(value).fit(type) : undefined;
    case "STRING":
    case "BYTES":
      if (!(type.kind === "STRING" ? typeof value === "string" : value instanceof Uint8Array)) return undefined;
      checkLength((value as string).length);
      return value as Value;
    case "ARRAY":
      if (!Array.isArray(value)) return undefined;
      checkElements(value.length);
      return Array.from(value, (element) => fromUserValue(element, type.element));
    case "MAP":
      if (!(value instanceof Map)) return undefined;
      checkElements(value.size);
      return mapOf([...value].map(([k, v]) => [fromUserValue(k, type.key), fromUserValue(v, type.value)]));
    case "STRUCT": {
      if (typeof value !== "object" || Array.isArray(value)) return undefined;
      const members = new Map(Object.entries(value));
      const fields = type.fields.map((field) => {
        const member: unknown = members.get(field.name);
        members.delete(field.name);
        return fromUserValue(member, field.type);
      });
      return members.size === 0 ? fields : undefined;
    }
  }
}
