// Evaluates a field filter. Numbers are compared with all their digits. A filter is compiled to closures, because a search applies
// it to millions of records.
import type { IncomingRecord } from "@moldau/client";
import { compareNumbers, isNumeric, numberIn, parseJson } from "@moldau/schema-codecs";
import type { Filter, Literal, Operator, Subject } from "./filter-syntax";
import { bufferOf, type DecodedRecord, searchedText } from "./formats";
import { type MemberReader, memberReader } from "./json-members";

type Part = "key" | "value";
type Step = string | number;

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

/** A record under test, with what earlier conditions have read of it. */
interface Tested {
  readonly record: IncomingRecord;
  readonly decoded: DecodedRecord;
  readonly wholes: Partial<Record<Part, Found>>;
  /** The values at which paths begin. An object may have only the members that the filter names. */
  readonly roots: Partial<Record<Part, unknown>>;
}

type Test = (tested: Tested) => boolean;

/** Returns the test of a record. A condition on a list or on a repeated header holds if it holds for any item. */
export function compileFilter(filter: Filter): (record: IncomingRecord, decoded: DecodedRecord) => boolean {
  const readers = { key: memberReader(namesIn(filter, "key")), value: memberReader(namesIn(filter, "value")) };
  const testOf = (part: Filter): Test => {
    switch (part.kind) {
      case "and":
        return part.parts.map(testOf).reduce((a, b) => (tested) => a(tested) && b(tested));
      case "or":
        return part.parts.map(testOf).reduce((a, b) => (tested) => a(tested) || b(tested));
      case "not": {
        const test = testOf(part.part);
        return (tested) => !test(tested);
      }
      case "exists":
        return anyOf(part.subject, readers, () => true);
      case "comparison":
        return anyOf(part.subject, readers, comparisonOf(part.operator, part.literal));
    }
  };
  const test = testOf(filter);
  return (record, decoded) => test({ record, decoded, wholes: {}, roots: {} });
}

/** The members of the key or value at which the filter's paths begin. */
function namesIn(filter: Filter, of: Part): string[] {
  if ("parts" in filter) return filter.parts.flatMap((each) => namesIn(each, of));
  if (filter.kind === "not") return namesIn(filter.part, of);
  const [first] = filter.subject.of === of ? filter.subject.steps : [];
  return typeof first === "string" ? [first] : [];
}

/** Tests whether any value that the subject stands for is accepted. */
function anyOf(subject: Subject, readers: Record<Part, MemberReader>, accepts: (found: Found) => boolean): Test {
  switch (subject.of) {
    case "key":
    case "value": {
      const { of, steps } = subject;
      const whole = (tested: Tested) => (tested.wholes[of] ??= wholeOf(tested, of));
      if (steps.length === 0) return (tested) => accepts(whole(tested));
      const isAccepted = steps.reduceRight(anyAt, (value: unknown) => accepts({ value }));
      return (tested) => isAccepted((tested.roots[of] ??= membersOf(tested, of, readers[of]) ?? whole(tested).value));
    }
    case "header":
      return ({ record }) =>
        record.headers.some(
          ({ name, value: bytes }) => name === subject.name && accepts({ bytes, value: bytes && searchedText(bytes) }),
        );
    case "timestamp":
      return ({ record }) => accepts({ value: record.timestampMs });
    case "partition":
      return ({ record }) => accepts({ value: record.partition });
    case "offset":
      return ({ record }) => accepts({ value: record.offset });
  }
}

function membersOf({ record, decoded }: Tested, part: Part, read: MemberReader): object | undefined {
  const [bytes, known] = [record[part], decoded[part]];
  if (bytes === null) return undefined;
  return read(known !== undefined && "text" in known ? Buffer.from(known.text) : bufferOf(bytes));
}

function wholeOf({ record, decoded }: Tested, part: Part): Found {
  const [bytes, known] = [record[part], decoded[part]];
  const text = searchedText(bytes, known);
  if (bytes === null) return { bytes, text, value: null };
  const isJson = (known !== undefined && "text" in known) || /^\s*[[{]/.test(text);
  return { bytes, text, value: isJson ? jsonOr(text) : text };
}

function jsonOr(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return text;
  }
}

/** Extends a test by a step before it. A name applies to an object, or to each object in a list. */
function anyAt(accepts: (value: unknown) => boolean, step: Step): (parent: unknown) => boolean {
  const inParent = (parent: object) => Object.hasOwn(parent, step) && accepts(Reflect.get(parent, step));
  if (typeof step === "number") return (parent) => Array.isArray(parent) && inParent(parent);
  const inObject = (parent: unknown) => isObject(parent) && inParent(parent);
  return (parent) => (Array.isArray(parent) ? parent.some(inObject) : inObject(parent));
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !isNumeric(value) && !Array.isArray(value);
}

/**
 * An unquoted literal such as 0x2a is compared with the bytes of a whole key, value or header. Any other is compared with its
 * value.
 */
function comparisonOf(operator: Operator, literal: Literal): (found: Found) => boolean {
  const { text, isQuoted } = literal;
  const wanted = !isQuoted && /^0x([\da-f]{2})+$/i.test(text) ? Buffer.from(text.slice(2), "hex") : undefined;
  const comparesScalar = scalarComparisonOf(operator, literal);
  return ({ value, bytes, text: whole }) => {
    if (bytes && wanted && value !== text)
      return operator === "~" ? bufferOf(bytes).includes(wanted) : orders[operator](Buffer.compare(bytes, wanted));
    if (operator === "~" && whole !== undefined) return whole.toLowerCase().includes(text.toLowerCase());
    return Array.isArray(value) ? value.some(comparesScalar) : comparesScalar(value);
  };
}

/** Compares as numbers if both sides are numbers, and as text if neither is. A number never matches a text. */
function scalarComparisonOf(operator: Operator, { text, isQuoted }: Literal): (value: unknown) => boolean {
  const isNullLiteral = text === "null" && !isQuoted;
  const [lowerCase, literalNumber] = [text.toLowerCase(), numberIn(text)];
  return (value) => {
    if (value === null || isNullLiteral) return operator === "=" && value === null && isNullLiteral;
    if (isObject(value) || Array.isArray(value)) return false;
    if (operator === "~") return String(value).toLowerCase().includes(lowerCase);
    const holds = orders[operator];
    if (isNumeric(value)) return literalNumber !== undefined && holds(compareNumbers(value, literalNumber));
    const own = String(value);
    if (isQuoted || literalNumber === undefined) return holds(own < text ? -1 : Number(own > text));
    // Protobuf's 64-bit integers and Avro's decimals are strings in JSON.
    const number = numberIn(own);
    return number !== undefined && holds(compareNumbers(number, literalNumber));
  };
}
