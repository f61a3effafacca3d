// `moldau query` needs a column type for each field of a topic's records. A shape summarizes all values that one field has had:
// their kinds, their digits, and the shapes of their members. The type is chosen from it after the last record, so no sample
// can mislead.
import { compareNumbers, ExactNumber } from "@moldau/schema-codecs";
import { type TimeKind, timeKindsOf } from "./time-text";

/**
 * A decoded key or value: JSON with exact numbers, in which bytes are a `Uint8Array`, the map of a schema is a `Map`, and dates and
 * times are ISO 8601 text.
 */
export type Datum = unknown;

export type Kind =
  | "boolean"
  | "number"
  /** A schema declares the width of the number. */
  | "int32"
  | "int64"
  | "decimal"
  /** The number has a fraction, or its schema allows one. */
  | "double"
  /** A double cannot hold the number. */
  | "long-integer"
  | "long-fraction"
  | "text"
  | TimeKind
  /** The value's schema names a type of Debezium, which this format does not apply. */
  | "connect-type"
  | "bytes"
  | "list"
  | "object"
  /** Too deeply nested to be described. */
  | "any";

/** An object with more keys than this uses them as data. */
const FIELDS_MAX = 200;
const COLUMNS_MAX = 1000;
/** The limit for a root and everything in it, because records choose their own keys. */
const SHAPES_MAX = 50_000;
const DEPTH_MAX = 32;
const INT64_MAX = 2n ** 63n - 1n;

export class Shape {
  readonly kinds = new Set<Kind>();
  /** The most digits before and after the point. */
  wholeDigits = 0;
  scale = 0;
  /** The digits before the point that a schema allows. */
  declaredDigits = 0;
  /** A schema names the fields, so there may be any number of them. */
  isRecord = false;
  /** A schema declares dates or timestamps, for which PostgreSQL has the texts `infinity` and `-infinity`. */
  allowsInfinity = false;
  /** The fields of an object. It is empty once they are a map, and `entry` describes their values. */
  readonly fields = new Map<string, Shape>();
  entry: Shape | undefined;
  element: Shape | undefined;
  /** The largest absolute value of an integer so far. Smaller ones add no digits. */
  private magnitude = -1;

  constructor(
    private readonly depth = 0,
    private readonly count = { shapes: 0 },
  ) {}

  /** Returns whether the datum has a number that DuckDB's JSON reader would round. */
  observe(datum: Datum): boolean {
    if (typeof datum === "string") {
      if (this.kinds.has("text") || (this.allowsInfinity && datum.endsWith("infinity"))) return false;
      for (const kind of timeKindsOf(datum) ?? ["text" as const]) this.kinds.add(kind);
    } else if (typeof datum === "number") this.observeNumber(datum);
    else if (typeof datum === "boolean") this.kinds.add("boolean");
    else if (typeof datum === "bigint") this.observeBigInt(datum);
    else if (datum instanceof ExactNumber) return this.observeExact(datum);
    else if (datum instanceof Uint8Array) this.kinds.add("bytes");
    else if (datum !== null) return this.observeContainer(datum as object);
    return false;
  }

  /** The shape of a field, which is that of all values if the objects are a map. */
  field(name: string): Shape {
    const known = this.entry ?? this.fields.get(name);
    if (known) return known;
    const isWide = this.fields.size >= (this.depth === 0 ? COLUMNS_MAX : FIELDS_MAX) && !this.isRecord;
    if (isWide || this.count.shapes >= SHAPES_MAX) return this.entries();
    const shape = this.child();
    this.fields.set(name, shape);
    return shape;
  }

  /** Makes the objects a map, and returns the shape of its values. */
  entries(): Shape {
    const entry = (this.entry ??= this.child());
    for (const field of this.fields.values()) entry.merge(field);
    this.fields.clear();
    return entry;
  }

  elements(): Shape {
    return (this.element ??= this.child());
  }

  private child(): Shape {
    this.count.shapes++;
    return new Shape(this.depth + 1, this.count);
  }

  private merge(other: Shape): void {
    for (const kind of other.kinds) this.kinds.add(kind);
    this.wholeDigits = Math.max(this.wholeDigits, other.wholeDigits);
    this.declaredDigits = Math.max(this.declaredDigits, other.declaredDigits);
    this.scale = Math.max(this.scale, other.scale);
    this.isRecord ||= other.isRecord;
    if (other.element) this.elements().merge(other.element);
    if (other.entry) this.entries().merge(other.entry);
    for (const [name, field] of other.fields) this.field(name).merge(field);
  }

  private observeContainer(datum: object): boolean {
    let isRounded = false;
    if (this.depth >= DEPTH_MAX) {
      this.kinds.add("any");
      return true;
    }
    this.kinds.add(Array.isArray(datum) ? "list" : "object");
    if (Array.isArray(datum)) {
      const element = this.elements();
      for (const each of datum) isRounded = element.observe(each) || isRounded;
    } else if (datum instanceof Map) {
      const entry = this.entry ?? this.entries();
      for (const each of datum.values()) isRounded = entry.observe(each) || isRounded;
    } else {
      const members = datum as Record<string, Datum>;
      for (const name of Object.keys(members)) isRounded = this.field(name).observe(members[name]) || isRounded;
    }
    return isRounded;
  }

  private observeNumber(value: number): void {
    if (!Number.isSafeInteger(value)) {
      this.kinds.add("number").add("double");
      if (Number.isFinite(value)) this.observeDigits(String(value));
    } else if (Math.abs(value) > this.magnitude) {
      this.magnitude = Math.abs(value);
      this.kinds.add("number");
      if ((value | 0) !== value) this.kinds.add("int64");
      this.observeDigits(String(value));
    } else if (value === 2 ** 31) {
      // -(2 ** 31) has the same magnitude, but fits in 32 bits.
      this.kinds.add("int64");
    }
  }

  private observeBigInt(value: bigint): void {
    this.kinds.add("number").add("int64").add("long-integer");
    if (value > INT64_MAX || value < -INT64_MAX - 1n) this.kinds.add("decimal");
    this.observeDigits(String(value));
  }

  private observeExact(number: ExactNumber): true {
    const double = Number(number);
    // C prints a double with 17 digits, as in 0.10000000000000001.
    const isPrintedDouble = Number.isFinite(double) && compareNumbers(double.toPrecision(17), number) === 0;
    this.kinds.add("number").add(isPrintedDouble ? "double" : "long-fraction");
    this.observeDigits(number.text);
    return true;
  }

  private observeDigits(text: string): void {
    const exponentAt = text.search(/e/i);
    const [end, exponent] = exponentAt < 0 ? [text.length, 0] : [exponentAt, Number(text.slice(exponentAt + 1))];
    const pointAt = text.indexOf(".");
    const whole = (pointAt < 0 ? end : pointAt) - Number(text.startsWith("-"));
    const isBelowOne = text.startsWith("0") || text.startsWith("-0");
    this.wholeDigits = Math.max(this.wholeDigits, whole - Number(isBelowOne) + exponent);
    this.scale = Math.max(this.scale, (pointAt < 0 ? 0 : end - pointAt - 1) - exponent);
  }
}
