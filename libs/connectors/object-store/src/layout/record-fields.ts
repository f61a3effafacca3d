// The values by which records are partitioned.
import { DataError, fieldOf, isDecimal, isMap, isStruct } from "@moldau/connect";
import type { Schema, SinkRecord, Value } from "@moldau/connect";
import { inField } from "@moldau/connectors-kit";
import { DAY_MS, instantOf, logicalText, logicalTypeOf, NANOS_PER_UNIT, splitNanos, type Zone } from "@moldau/rows";
import type { SinkConfig } from "../config";

const ISO_TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d(?::?\d\d)?)?)?$/;
// Valid times are in the years 0 to 9999. A later time is almost always in microseconds.
const TIME_MS_MIN = -62_167_219_200_000;
const TIME_MS_MAX = 253_402_300_799_999;

interface Found {
  readonly value: Value;
  readonly schema: Schema | undefined;
}

/**
 * Finds the field at a path such as `address.city`. A field whose name contains the dot takes precedence over a nested one.
 * Without a schema, an absent field is null.
 */
function find({ value, schema }: Found, path: string, fullPath = path): Found {
  if (value === null) return { value, schema: undefined };
  if (!isStruct(value) && !isMap(value))
    throw new DataError(`The record has no field ${fullPath}: it is not a struct.`);
  const child = (name: string): Found | undefined => {
    if (isMap(value)) return value.has(name) ? { value: value.get(name)!, schema: undefined } : undefined;
    const field = schema?.type === "struct" ? schema.fields.find((each) => each.name === name) : undefined;
    return field || Object.hasOwn(value, name) ? { value: fieldOf(value, name), schema: field?.schema } : undefined;
  };
  const whole = child(path);
  if (whole) return whole;
  const dot = path.indexOf(".");
  const parent = dot > 0 ? child(path.slice(0, dot)) : undefined;
  if (parent) return find(parent, path.slice(dot + 1), fullPath);
  if (schema?.type === "struct") throw new DataError(`The record's schema has no field ${fullPath}.`);
  return { value: null, schema: undefined };
}

/** The text of a field for the name of a folder. @throws DataError */
export function fieldText(record: SinkRecord, path: string): string | null {
  const { value, schema } = find({ value: record.value, schema: record.valueSchema }, path);
  if (value === null) return null;
  const type = schema && schema.type !== "string" ? inField(path, () => logicalTypeOf(schema)) : undefined;
  if (type?.kind === "date" || type?.kind === "decimal") return inField(path, () => logicalText(type, value));
  if (typeof value !== "object" || isDecimal(value)) return value.toString();
  throw new DataError(`The field ${path} cannot name a folder: it is not a string, a number or a boolean.`);
}

/** Returns the time of a record in milliseconds since the epoch. @throws DataError */
export type TimestampExtractor = (record: SinkRecord, nowMs: number) => number;

export function timestampExtractorOf(config: SinkConfig, zone: Zone): TimestampExtractor {
  const path = config["timestamp.field"];
  switch (config["timestamp.extractor"]) {
    case "Wallclock":
      return (_record, nowMs) => nowMs;
    case "Record":
      return ({ timestampMs = -1 }) => {
        if (timestampMs < 0) throw new DataError("The record has no timestamp. Use another timestamp.extractor.");
        return checkedTime(timestampMs);
      };
    case "RecordField":
      return (record) => {
        const timeMs = inField(path, () =>
          timeOf(find({ value: record.value, schema: record.valueSchema }, path), zone),
        );
        if (!Number.isNaN(timeMs)) return checkedTime(timeMs);
        throw new DataError(`The field ${path} must hold milliseconds since the epoch, or a time in ISO 8601.`);
      };
  }
}

/** A date, or a time without an offset, is local to the zone. Returns NaN for anything that is not a time. */
function timeOf({ value, schema }: Found, zone: Zone): number {
  const type = schema && value !== null ? logicalTypeOf(schema) : undefined;
  if (type?.kind === "date") return instantOf(checkedTime(type.read(value) * DAY_MS), zone);
  if (type?.kind === "timestamp" || type?.kind === "instant") {
    const nanos = type.read(value);
    return typeof nanos === "number" ? nanos : Number(splitNanos(nanos, NANOS_PER_UNIT[3]).units);
  }
  if (typeof value === "string") {
    const [, date, time = "00:00", offset] = ISO_TIME.exec(value) ?? [];
    const localMs = Date.parse(`${date}T${time}Z`);
    // Date.parse turns February 30 into March 2.
    if (Number.isNaN(localMs) || !new Date(localMs).toISOString().startsWith(date!)) return NaN;
    if (offset === undefined) return instantOf(localMs, zone);
    return Date.parse(`${date}T${time}${offset.replace(/^(...):?(..)?$/, (_, h, m = "00") => `${h}:${m}`)}`);
  }
  return typeof value === "bigint" || typeof value === "number" ? Math.floor(Number(value)) : NaN;
}

function checkedTime(timeMs: number): number {
  if (timeMs >= TIME_MS_MIN && timeMs <= TIME_MS_MAX) return timeMs;
  throw new DataError(`The record's time, ${timeMs} ms after the epoch, is outside the years 0 to 9999.`);
}
