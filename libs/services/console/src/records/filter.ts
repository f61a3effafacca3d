// Evaluates a field filter. Numbers are compared with all their digits.
import type { IncomingRecord } from "@moldau/client";
import { compareNumbers, isNumeric, numberIn, parseJson } from "@moldau/schema-codecs";
import type { Filter, Literal, Operator, Subject } from "./filter-syntax";
import { type DecodedRecord, searchedText } from "./formats";

/** A value that a subject stands for. A whole key, value or header also has its bytes and its text. */
interface Found {
  value: unknown;
  bytes?: Uint8Array | null;
  text?: string;
}

const orders: Record<Exclude<Operator, "~">, (order: number) => boolean> = {
  "=": (order) => order === 0,
  "<": (order) => order < 0,
  "<=": (order) => order <= 0,
  ">": (order) => order > 0,
  ">=": (order) => order >= 0,
};

/** Whether a record passes a filter. A condition on a list or on a repeated header holds if it holds for any item. */
export function satisfies(filter: Filter, record: IncomingRecord, decoded: DecodedRecord): boolean {
  const roots: Partial<Record<"key" | "value", Found>> = {};
  const rootOf = (part: "key" | "value"): Found => {
    const [bytes, known] = [record[part], decoded[part]];
    const text = searchedText(bytes, known);
    const isJson = (known !== undefined && "text" in known) || /^\s*[[{]/.test(text);
    if (bytes === null) return { bytes, text, value: null };
    return { bytes, text, value: isJson ? jsonOr(text) : text };
  };
  const find = (subject: Subject): Found[] => {
    switch (subject.of) {
      case "key":
      case "value": {
        const root = (roots[subject.of] ??= rootOf(subject.of));
        return subject.steps.length === 0 ? [root] : descend(root.value, subject.steps).map((value) => ({ value }));
      }
      case "header":
        return record.headers
          .filter(({ name }) => name === subject.name)
          .map(({ value: bytes }) => ({ bytes, value: bytes && searchedText(bytes) }));
      case "timestamp":
        return [{ value: record.timestampMs }];
      case "partition":
      case "offset":
        return [{ value: record[subject.of] }];
    }
  };
  const holds = (part: Filter): boolean => {
    switch (part.kind) {
      case "and":
        return part.parts.every(holds);
      case "or":
        return part.parts.some(holds);
      case "not":
        return !holds(part.part);
      case "exists":
        return find(part.subject).length > 0;
      case "comparison":
        return find(part.subject).some((found) => compares(found, part.operator, part.literal));
    }
  };
  return holds(filter);
}

function jsonOr(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return text;
  }
}

function descend(root: unknown, steps: readonly (string | number)[]): unknown[] {
  let values = [root];
  for (const step of steps) {
    const parents = typeof step === "number" ? values.filter(Array.isArray) : values.flat().filter(isObject);
    values = parents.filter((parent) => Object.hasOwn(parent, step)).map((parent) => Reflect.get(parent, step));
  }
  return values;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !isNumeric(value) && !Array.isArray(value);
}

/**
 * An unquoted literal such as 0x2a is compared with the bytes of a whole key, value or header. Any other is compared with its
 * value.
 */
function compares({ value, bytes, text: whole }: Found, operator: Operator, literal: Literal): boolean {
  const { text, isQuoted } = literal;
  if (bytes && !isQuoted && /^0x([\da-f]{2})+$/i.test(text) && value !== text) {
    const wanted = Buffer.from(text.slice(2), "hex");
    return operator === "~" ? Buffer.from(bytes).includes(wanted) : orders[operator](Buffer.compare(bytes, wanted));
  }
  if (operator === "~" && whole !== undefined) return whole.toLowerCase().includes(text.toLowerCase());
  return [value].flat().some((item) => comparesScalar(item, operator, literal));
}

/** Compares as numbers if both sides are numbers, and as text if neither is. A number never matches a text. */
function comparesScalar(value: unknown, operator: Operator, { text, isQuoted }: Literal): boolean {
  const isNullLiteral = text === "null" && !isQuoted;
  if (value === null || isNullLiteral) return operator === "=" && value === null && isNullLiteral;
  if (isObject(value) || Array.isArray(value)) return false;
  const own = String(value);
  if (operator === "~") return own.toLowerCase().includes(text.toLowerCase());
  const wanted = isQuoted && !isNumeric(value) ? undefined : numberIn(text);
  // Protobuf's 64-bit integers and Avro's decimals are strings in JSON.
  const numberInText = () => (wanted === undefined ? undefined : numberIn(own));
  const number = isNumeric(value) ? value : numberInText();
  if (wanted === undefined && number === undefined) return orders[operator](own < text ? -1 : Number(own > text));
  return wanted !== undefined && number !== undefined && orders[operator](compareNumbers(number, wanted));
}
