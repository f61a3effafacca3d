// Values as PostgreSQL prints them with DateStyle ISO in the time zone UTC.
import {
  civilDateOf,
  type DataType,
  DAY_MS,
  type Decimal,
  formatMicros,
  hasMicros,
  INFINITE_MS,
  type Int64,
  splitMicros,
  Types,
  type Value,
} from "@moldau/rows";
import { asArrayElement, standardConverterOf } from "@moldau/sql";
import { scalarNameOf } from "./postgres-types";

type Print = (value: never) => string;

/** Returns the function that prints values other than NULL. */
export function printerOf(type: DataType): (value: Value) => string {
  const isList = type.kind === "ARRAY" && type.element.kind !== "ARRAY";
  return (isList ? arrayPrinterOf(type.element) : scalarPrinterOf(type)) as (value: Value) => string;
}

function scalarPrinterOf(type: DataType): Print {
  switch (type.kind) {
    case "BOOLEAN":
      return (value: boolean) => (value ? "t" : "f");
    case "DOUBLE": {
      const print = standardConverterOf(type, Types.STRING)!;
      return (value: number) => (Number.isFinite(value) ? (print(value) as string) : String(value));
    }
    case "DECIMAL":
      return (value: Decimal) => decimalText(value, type.hasVariableScale === true);
    case "BYTES":
      return (value: Uint8Array) => `\\x${Buffer.from(value).toString("hex")}`;
    case "DATE":
      return (days: number) => dateText(days, "");
    case "TIME":
    case "TIME(6)":
      return (value: number) => timeText(hasMicros(type) ? value : value * 1000);
    case "TIMESTAMP":
    case "TIMESTAMP(6)":
      return (value: Int64) =>
        timestampText(hasMicros(type) ? splitMicros(value) : { ms: value as number, rest: 0 }, !type.isLocal);
    case "ARRAY":
    case "MAP":
    case "STRUCT":
      return (value: Value) => jsonText(value, type);
    case "BIGINT":
      return type.meaning === undefined ? String : (value: Int64) => intervalText(intervalPartsOf(value, type));
    case "INTEGER":
    case "STRING":
      return String;
  }
}

/** Omits trailing zeros if the scale is variable: the value's scale in PostgreSQL is unknown, and most values have none there. */
function decimalText(value: Decimal, hasVariableScale: boolean): string {
  const text = value.toString();
  return hasVariableScale && text.includes(".") ? text.replace(/\.?0+$/, "") : text;
}

export function dateText(days: number, time: string): string {
  if (Math.abs(days) >= INFINITE_MS / DAY_MS) return days < 0 ? "-infinity" : "infinity";
  const { year, month, day } = civilDateOf(days);
  const digits = (value: number, count: number) => String(value).padStart(count, "0");
  return `${digits(year > 0 ? year : 1 - year, 4)}-${digits(month, 2)}-${digits(day, 2)}${time}${year > 0 ? "" : " BC"}`;
}

export function timeText(micros: number): string {
  return formatMicros(micros).replace(/\.0{6}$|(?<=\.\d+?)0+$/, "");
}

export function timestampText({ ms, rest }: { ms: number; rest: number }, hasZone: boolean): string {
  const days = Math.floor(ms / DAY_MS);
  return dateText(days, ` ${timeText((ms - days * DAY_MS) * 1000 + rest)}${hasZone ? "+00" : ""}`);
}

/**
 * Splits an interval, which is stored as microseconds. The difference of two timestamps gets whole days, as in PostgreSQL,
 * whereas a value with the meaning "interval" stays in microseconds.
 */
export function intervalPartsOf(value: Int64, type: DataType): { days: number; micros: bigint } {
  const dayMicros = BigInt(DAY_MS) * 1000n;
  const days = "meaning" in type && type.meaning === "interval" ? 0n : BigInt(value) / dayMicros;
  return { days: Number(days), micros: BigInt(value) - days * dayMicros };
}

function intervalText({ days, micros }: ReturnType<typeof intervalPartsOf>): string {
  const time = timeText(Number(micros));
  return days === 0 ? time : `${days} ${days === 1 ? "day" : "days"}${micros === 0n ? "" : ` ${time}`}`;
}

function arrayPrinterOf(element: DataType): Print {
  const print = printerOf(element);
  return (values: readonly Value[]) =>
    `{${values.map((value) => (value === null ? "NULL" : asArrayElement(print(value)))).join()}}`;
}

function jsonText(value: Value, type: DataType): string {
  if (value === null || typeof value === "boolean") return String(value);
  const object = (members: (readonly [string, string])[]) =>
    `{${members.map(([name, text]) => `${JSON.stringify(name)}:${text}`).join()}}`;
  if (type.kind === "ARRAY") return `[${(value as Value[]).map((each) => jsonText(each, type.element)).join()}]`;
  if (type.kind === "STRUCT") {
    const nameOf = (name: string) => (name === name.toUpperCase() ? name.toLowerCase() : name);
    return object(
      type.fields.map((field, index) => [nameOf(field.name), jsonText((value as Value[])[index]!, field.type)]),
    );
  }
  if (type.kind === "MAP") {
    const keyOf = (key: Value) => (key === null ? "null" : printerOf(type.key)(key));
    return object([...(value as Map<Value, Value>)].map(([key, each]) => [keyOf(key), jsonText(each, type.value)]));
  }
  const text = printerOf(type)(value);
  const name = scalarNameOf(type);
  const isNumber = /^(?:int\d|float\d|numeric)$/.test(name) && /\d/.test(text);
  return isNumber || name === "jsonb"
    ? text
    : JSON.stringify(type.kind.startsWith("TIMESTAMP") ? text.replace(" ", "T") : text);
}
