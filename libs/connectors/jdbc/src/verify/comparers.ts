/**
 * Compares a value of the source with the cell that a copy has stored, by bringing both into one canonical text. It shares no
 * conversion with the sink, because that would hide the losses of the conversion.
 */
import type { Schema, Value } from "@moldau/connect";
import { comparableJson, comparableNumber, comparableText } from "@moldau/connectors-kit";
import {
  formatExactTime,
  formatExactTimestamp,
  KEEPS_OFFSET,
  logicalText,
  type LogicalType,
  logicalTypeOf,
  parseExactTime,
  parseExactTimestamp,
  shortestFloat,
  type Zone,
} from "@moldau/rows";
import type { ColumnType, Database } from "../database/database";
import { nativeFormats } from "../sink/native-cells";
import { shapeComparer } from "./shapes";

type Stored = string | Uint8Array;

/** `ofValue` and `ofCell` return the same text if and only if the copy has the source's value. Neither receives a null. */
export interface Comparer {
  /** SQL for the cell, if that is not the column itself. */
  select?(column: string): string;
  ofValue(this: void, value: Value): string;
  ofCell(this: void, cell: Stored): string;
}

const textOf = (cell: Stored): string => (typeof cell === "string" ? cell : Buffer.from(cell).toString());
const hexOf = (cell: Stored): string => Buffer.from(cell).toString("hex");
/** Reading and formatting such a text first would not change its meaning. */
const PLAIN_INSTANT = /^[1-9]\d{3}-[\d-]+T[\d:.]+Z$/;
const BOOLEANS: Readonly<Record<string, string>> = { t: "1", true: "1", f: "0", false: "0" };

/** Returns a comparer for a form into which the texts of both sides can be brought. */
function normalizingWith(normalize: (text: string) => string, schema?: Schema): Comparer {
  return { ofValue: (value) => normalize(comparableText(value, schema)!), ofCell: (cell) => normalize(textOf(cell)) };
}

/** Returns the comparer for a field's schema and the type of its column in the copy. */
export function comparerOf(
  schema: Schema | undefined,
  column: ColumnType,
  database: { zone: Zone; dialect: Database["dialect"] },
): Comparer {
  const { kind, items, nativeName } = column;
  if (items && schema?.type === "array") return arrayComparer(comparerOf(schema.items, items, database), items);
  if (nativeName === "hstore")
    return { ...normalizingWith(comparableJson, schema), select: (name) => `to_json(${name})` };
  if (nativeName === "money")
    return { ...normalizingWith(comparableNumber, schema), select: (name) => `${name}::numeric` };
  if (nativeName === "vector" && database.dialect === "mysql")
    return {
      ofValue: (value) => hexOf(nativeFormats.mysql.get("vector")!(value!) ?? (value as Stored)),
      ofCell: hexOf,
    };
  const logical = schema && logicalTypeOf(schema);
  if (logical) return logicalComparer(logical, { schema, column, zone: database.zone });
  switch (schema?.type) {
    case "bytes":
      return { ofValue: (value) => hexOf(value as Stored), ofCell: hexOf };
    case "float32":
    case "float64": {
      const round = schema.type === "float32" ? Math.fround : Number;
      // MySQL returns a float with the digits of a double.
      const read = (number: number): number => (kind === "float32" ? shortestFloat(Math.fround(number)) : number);
      // In a source, FLOAT(M,D) becomes the double that equals the float. A copy of that type holds exactly that float.
      const isFloat = (number: number): boolean => column.digits !== undefined && Math.fround(number) === number;
      // Only the floats of PostgreSQL get the sign of a zero from the sink.
      const hasSignedZero = database.dialect === "postgresql" && kind.startsWith("float");
      const spell = (number: number, convert: (number: number) => number): string =>
        hasSignedZero && Object.is(number, -0) ? "-0" : String(round(convert(number)));
      return {
        ofValue: (value) => spell(Number(value), (number) => (isFloat(number) ? read(number) : number)),
        ofCell: (cell) => spell(Number(textOf(cell)), read),
      };
    }
    case "array":
    case "map":
    case "struct":
      return shapeComparer(database.dialect, nativeName) ?? normalizingWith(comparableJson, schema);
    case "string":
    case undefined:
      return normalizingWith(textFormOf(column));
    default: {
      const { ofValue, ofCell } = normalizingWith((text) => BOOLEANS[text] ?? comparableNumber(text));
      return { ofValue, ofCell: kind === "bits" ? bitsOf : ofCell };
    }
  }
}

/** A source can be configured to send numbers and times as text. A leading zero is never dropped. */
function textFormOf({ kind, nativeName }: ColumnType): (text: string) => string {
  if (kind === "json") return comparableJson;
  if (kind === "decimal" || kind.startsWith("float"))
    return (text) => comparableNumber(text.toUpperCase().replace("POSITIVE_", "").replace("NEGATIVE_", "-"));
  if (kind === "date" || kind === "timestamp" || kind === "instant") return timestampOf;
  if (kind === "time") return timeOf;
  if (kind === "boolean") return (text) => BOOLEANS[text] ?? text;
  return nativeName === "bpchar" || nativeName === "char" ? (text) => text.replace(/ +$/, "") : (text) => text;
}

function logicalComparer(
  type: LogicalType,
  { schema, column, zone }: { schema: Schema; column: ColumnType; zone: Zone },
): Comparer {
  // A column with a scale of its own pads every value.
  if (type.kind === "decimal")
    return normalizingWith(
      type.keepsScale && column.kind === "decimal" && column.scale === undefined ? String : comparableNumber,
      schema,
    );
  if (type.kind === "bits")
    return { ofValue: (value) => bitsOf(type.read(value)), ofCell: column.scale === undefined ? bitsOf : textOf };
  switch (type.kind) {
    case "time":
    case "duration":
      if (column.kind !== "interval")
        return type.kind === "time" ? normalizingWith(timeOf, schema) : normalizingWith(comparableNumber);
      return {
        select: (name) => `extract(epoch FROM ${name}) * 1e9`,
        ofValue: (value) => String(type.read(value)),
        ofCell: (cell) => comparableNumber(textOf(cell)),
      };
    case "date":
    case "timestamp":
      return normalizingWith(timestampOf, schema);
    case "instant": {
      const ofValue = (value: Value): string => {
        if (column.kind === "instant" && typeof value === "string" && PLAIN_INSTANT.test(value))
          return timestampOf(value);
        const nanos = type.read(value);
        if (typeof nanos === "number" || column.kind === "instant") return timestampOf(logicalText(type, value));
        return timestampOf(
          formatExactTimestamp(nanos + BigInt(zone.offsetMs(Number(nanos / 1_000_000n))) * 1_000_000n),
        );
      };
      return { ...normalizingWith(timestampOf), ofValue };
    }
    case "zonedTime":
      return normalizingWith(schema.parameters?.[KEEPS_OFFSET] ? offsetTimeOf : timeOf, schema);
    case "interval":
      return normalizingWith((text) => text.replace(/(?<=[A-Z])0[A-Z]/g, "").replace(/T$/, ""));
    case "json":
      return normalizingWith(comparableJson);
    case "uuid":
      return normalizingWith((text) => text.toLowerCase());
  }
}

function arrayComparer(item: Comparer, { kind }: ColumnType): Comparer {
  const element = `CASE WHEN e IS NOT NULL THEN concat(${item.select?.("e") ?? "e"}) END`;
  const read = (text: string): string => item.ofCell(kind === "bytes" ? Buffer.from(text.slice(2), "hex") : text);
  return {
    select: (name) => `CASE WHEN ${name} IS NOT NULL THEN to_json(ARRAY(SELECT ${element} FROM unnest(${name}) e)) END`,
    ofValue: (value) => JSON.stringify((value as Value[]).map((each) => (each === null ? null : item.ofValue(each)))),
    ofCell: (cell) =>
      JSON.stringify(
        (JSON.parse(textOf(cell)) as (string | null)[]).map((each) => (each === null ? null : read(each))),
      ),
  };
}

function bitsOf(cell: Stored): string {
  return orUnchanged(textOf(cell), () => String(BigInt(typeof cell === "string" ? `0b0${cell}` : `0x0${hexOf(cell)}`)));
}

function timeOf(text: string): string {
  return orUnchanged(text, () => formatExactTime(parseExactTime(text)));
}

function offsetTimeOf(text: string): string {
  const [, clock = text, offset = ""] = /^([^Z+-]+)(.*)$/.exec(text) ?? [];
  return timeOf(clock) + offset.replace(/(:00)+$/, "").replace(/^(Z|\+00)$/, "");
}

/** ISO 8601 has a year 0, and a sign before a year of five digits. */
function timestampOf(text: string): string {
  const iso = text
    .replace(
      /^(\d+)(.*) BC$/,
      (_, year: string, rest: string) => `-${String(Number(year) - 1).padStart(4, "0")}${rest}`,
    )
    .replace(/^\d{5}/, "+$&");
  return orUnchanged(text, () =>
    formatExactTimestamp(parseExactTimestamp(iso.includes(":") ? iso : `${iso.replace(/Z$/, "")}T00:00`))
      .replace("T00:00:00", "")
      .replace("T", " "),
  );
}

/** Returns the text unchanged if `read` fails. Text that is invalid in the source's type then differs from every valid value. */
function orUnchanged(text: string, read: () => string): string {
  try {
    return read();
  } catch {
    return text;
  }
}
