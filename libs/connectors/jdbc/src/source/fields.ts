// The schema and the values of a result's columns, as Confluent's source maps JDBC types.
import { DataError, Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { AVRO_LOGICAL_TYPE, DAY_MS, instantOf, int64, type Zone } from "@moldau/rows";
import type { Cell, Column } from "../database/database";
import { type Instant, parseTime, parseTimestamp } from "../database/times";
import type { SourceSettings } from "./config";

export interface FieldOptions {
  readonly settings: SourceSettings;
  readonly zone: Zone;
  /** Called when a time loses its microseconds. */
  onTruncated(this: void, column: Column): void;
}

export interface FieldReader {
  readonly schema: Schema;
  /** @throws DataError */
  read(this: void, cell: never): Value;
}

const readInteger = (text: string): Value => (text.length < 16 ? Number(text) : int64(BigInt(text)));

export function readerOf(column: Column, options: FieldOptions): FieldReader {
  const { kind } = column;
  const inMs = ({ ms, nanos }: Instant): number => {
    if (nanos !== 0) options.onTruncated(column);
    return ms;
  };
  const { "timestamp.granularity": granularity, "db.timezone": zoneName } = options.settings;
  const hasMicros = granularity === "adaptive" && (column.digits ?? 6) > 3;
  switch (kind) {
    case "int8":
    case "int16":
    case "int32":
    case "int64":
      return { schema: Schemas[kind](), read: readInteger };
    case "float32":
      return { schema: Schemas.float32(), read: (text: string) => Math.fround(Number(text)) };
    case "float64":
      return { schema: Schemas.float64(), read: Number };
    case "decimal":
      return decimalReader(column, options.settings["numeric.mapping"]);
    case "boolean":
      return { schema: Schemas.boolean(), read: (text: string) => text === "t" };
    case "bytes":
      return { schema: Schemas.bytes(), read: (bytes: Uint8Array) => bytes };
    case "date":
      return { schema: Schemas.date(), read: (text: string) => parseTimestamp(text).ms / DAY_MS };
    case "time":
      if (hasMicros) return microsReader("time-micros", parseTime);
      return { schema: Schemas.time(), read: (text: string) => inMs(parseTime(text)) };
    case "timestamp":
    case "instant": {
      const instant = (text: string): Instant => readInstant(text, column, options.zone);
      const nanos = ({ ms, nanos }: Instant): bigint => BigInt(ms) * 1_000_000n + BigInt(nanos);
      // Unless db.timezone makes it an instant, a timestamp without a zone stays one.
      const isLocal = kind === "timestamp" && zoneName === "UTC";
      if (hasMicros) return microsReader(isLocal ? "local-timestamp-micros" : "timestamp-micros", instant);
      if (granularity === "connect_logical" || granularity === "adaptive")
        return { schema: Schemas.timestamp(), read: (text: string) => inMs(instant(text)) };
      if (granularity === "nanos_string")
        return { schema: Schemas.string(), read: (text: string) => String(nanos(instant(text))) };
      return { schema: Schemas.int64(), read: (text: string) => checkedNanos(nanos(instant(text))) };
    }
    case "string":
    case "uuid":
    case "json":
    case "bits":
    case "zonedTime":
    case "interval":
    case "array":
      return { schema: Schemas.string(), read: (cell: NonNullable<Cell>) => cell.toString() };
  }
}

export function readInstant(text: string, { kind }: Column, zone: Zone): Instant {
  const { ms, nanos } = parseTimestamp(text);
  return { ms: kind === "instant" ? ms : instantOf(ms, zone), nanos };
}

function microsReader(logicalType: string, parse: (text: string) => Instant): FieldReader {
  return {
    schema: Schemas.int64({ parameters: { [AVRO_LOGICAL_TYPE]: logicalType } }),
    read(text: string) {
      const { ms, nanos } = parse(text);
      const micros = ms * 1000 + nanos / 1000;
      return Number.isSafeInteger(micros) ? micros : int64(BigInt(ms) * 1000n + BigInt(nanos / 1000));
    },
  };
}

function checkedNanos(nanos: bigint): Value {
  if (BigInt.asIntN(64, nanos) === nanos) return int64(nanos);
  throw new DataError("The timestamp does not fit into 64 bits. Set timestamp.granularity to nanos_string.");
}

function decimalReader(
  { precision = Infinity, scale }: Column,
  mapping: SourceSettings["numeric.mapping"],
): FieldReader {
  if (mapping !== "none" && scale === 0 && precision <= 18) {
    let type: "int8" | "int16" | "int32" | "int64" = "int8";
    if (precision > 9) type = "int64";
    else if (precision > 4) type = "int32";
    else if (precision > 2) type = "int16";
    return { schema: Schemas[type](), read: readInteger };
  }
  if (mapping === "best_fit_eager_double" || (mapping === "best_fit" && precision <= 18)) {
    return { schema: Schemas.float64(), read: Number };
  }
  // Connect's Decimal needs one scale for all rows, and only text holds every value of a column that has none.
  if (scale === undefined) return { schema: Schemas.string(), read: (text: string) => text };
  return {
    schema: Schemas.decimal(scale, { parameters: { "connect.decimal.precision": String(precision) } }),
    read(text: string) {
      if (text === "NaN") throw new DataError("NaN is not a decimal number.");
      return Decimal.parse(text).withScale(scale);
    },
  };
}
