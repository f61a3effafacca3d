// The schema and the values that Debezium gives each type (BinlogValueConverters, BinlogDefaultValueConverter).
import { DataError, Decimal, errorKindOf, type Schema, Schemas, type Struct, type Value } from "@moldau/connect";
import {
  binaryType,
  dateType,
  decimalType,
  epochDays,
  type Instant,
  isoTimestamp,
  type Representation,
  SemanticSchemas,
  timestampType,
  timeType,
} from "@moldau/connectors-change-capture";
import type { MysqlConfig } from "../config";
import {
  type ColumnDefinition,
  type Kind,
  kindOf,
  type LocalDateTime,
  type RawValue,
  type RawValues,
} from "./definition";
import { textReader } from "./text-values";

export type Modes = Pick<
  MysqlConfig,
  | "decimal.handling.mode"
  | "time.precision.mode"
  | "binary.handling.mode"
  | "bigint.unsigned.handling.mode"
  | "enable.time.adjuster"
  | "zero.date.handling.mode"
> & {
  onYearAdjusted?(): void;
};

/** Debezium writes the fraction of a TIMESTAMP with all its digits, except in snapshots. */
export type Origin = "snapshot" | "binlog";

type Factory<K extends Kind> = (column: ColumnDefinition, modes: Modes, origin: Origin) => Representation<RawValues[K]>;

const MICROS_PER_DAY = 86_400e6;
const EPOCH: LocalDateTime = { year: 1970, month: 1, day: 1, micros: 0 };

const same = <T extends Value>(schema: Schema): Representation<T> => ({ schema, convert: (value) => value });
const allowed = ({ members = [] }: ColumnDefinition): string[] => members.map((each) => each.replaceAll(",", "\\,"));

/** A zero date converts to null here. */
const factories: { [K in Kind]: Factory<K> } = {
  integer: integerType,
  year: () => same(SemanticSchemas.year),
  float: ({ type, scale }) => same(type === "float" && scale === undefined ? Schemas.float32() : Schemas.float64()),
  decimal: ({ length, scale = 0 }, modes) => decimalType(modes["decimal.handling.mode"], { precision: length, scale }),
  bit: ({ length = 1 }) =>
    length === 1
      ? { schema: Schemas.boolean(), convert: (bytes) => bytes[0] !== 0 }
      : { schema: SemanticSchemas.bits(length), convert: (bytes) => Buffer.from(bytes).reverse() },
  date(_column, modes) {
    const { schema, convert } = dateType(modes["time.precision.mode"]);
    return { schema, convert: (date) => (isZero(date) ? null : convert(daysOf(date, modes))) };
  },
  datetime({ length = 0 }, modes) {
    const { schema, convert } = timestampType(modes["time.precision.mode"], length);
    const instantOf = (value: LocalDateTime): Instant => ({
      seconds: daysOf(value, modes) * 86_400 + Math.floor(value.micros / 1e6),
      micros: value.micros % 1e6,
    });
    return { schema, convert: (value) => (isZero(value) ? null : convert(instantOf(value))) };
  },
  timestamp({ length = 0 }, _modes, origin) {
    const digitsMin = origin === "binlog" ? length : 0;
    const convert = (at: Instant): Value => (at.seconds === 0 && at.micros === 0 ? null : isoTimestamp(at, digitsMin));
    return { schema: SemanticSchemas.zonedTimestamp, convert };
  },
  time({ length = 0 }, { "time.precision.mode": mode }) {
    const type = timeType(mode === "adaptive" ? "adaptive_time_microseconds" : mode, length);
    if (mode !== "connect" && mode !== "isostring") return type;
    const convert = (micros: number): Value => {
      if (micros >= 0 && micros < MICROS_PER_DAY) return type.convert(micros);
      throw new DataError("The value is not a time of day. Set time.precision.mode to adaptive_time_microseconds.");
    };
    return { schema: type.schema, convert };
  },
  text: () => same(Schemas.string()),
  enum: (column) => same(SemanticSchemas.enum(allowed(column))),
  set: (column) => same(SemanticSchemas.enumSet(allowed(column))),
  json: () => same(SemanticSchemas.json),
  address: ({ type }) => same(type === "uuid" ? SemanticSchemas.uuid : Schemas.string()),
  binary: (_column, modes) => binaryType(modes["binary.handling.mode"]),
  geometry: ({ type }) =>
    type === "point"
      ? { schema: SemanticSchemas.point, convert: pointOf }
      : { schema: SemanticSchemas.geometry, convert: geometryOf },
  vector: () => ({
    schema: Schemas.array(Schemas.float32(), { name: "io.debezium.data.FloatVector", version: 1 }),
    convert: (bytes) => Array.from({ length: bytes.length / 4 }, (_, index) => bytes.readFloatLE(4 * index)),
  }),
  unknown: ({ type }) => ({
    schema: Schemas.bytes(),
    convert() {
      throw new DataError(`The type ${type} is not supported. Add the column to column.exclude.list.`);
    },
  }),
};

/**
 * Returns a column's schema, with its optionality and default, and the conversion of its values. The zero date
 * 0000-00-00 becomes null, because both mean that there is no date. The conversion throws a DataError for a value that does not
 * fit.
 */
export function representationOf(column: ColumnDefinition, modes: Modes, origin: Origin): Representation<RawValue> {
  const kind = kindOf(column);
  const create = (origin: Origin) => factories[kind](column, modes, origin) as Representation<RawValue>;
  const { schema, convert } = create(origin);
  // `epoch` stays null for the types that have no zero date.
  let epoch: ReturnType<typeof convert> | null = null;
  if (kind === "timestamp") epoch = "1970-01-01T00:00:00Z";
  else if (kind.startsWith("date")) epoch = convert(EPOCH);

  let defaultValue = column.defaultsToNow && !(kind === "timestamp" && column.nullable) ? epoch : null;
  if (column.default !== undefined) {
    try {
      const raw = textReader(column)(column.default, 0, column.default.length);
      defaultValue = create("binlog").convert(raw) ?? (column.nullable ? null : epoch);
    } catch (error) {
      // A default that the type cannot represent is left out. A row with that value is still reported.
      if (errorKindOf(error) !== "data") throw error;
    }
  }

  const substitute = (raw: RawValue): Value => {
    const isPartial = kind !== "timestamp" && hasParts(raw as LocalDateTime);
    if (column.nullable && !isPartial) return null;
    if (modes["zero.date.handling.mode"] !== "substitute") {
      const problem = isPartial ? "The month or the day is zero" : "It is a zero date, and the column is NOT NULL";
      throw new DataError(`${problem}. Correct the row, or set zero.date.handling.mode to substitute.`);
    }
    return column.nullable ? null : (defaultValue ?? epoch);
  };
  return {
    schema: { ...schema, ...(column.nullable && { optional: true }), ...(defaultValue !== null && { defaultValue }) },
    convert: epoch === null ? convert : (raw) => convert(raw) ?? substitute(raw),
  };
}

function integerType({ type, unsigned }: ColumnDefinition, modes: Modes): Representation<number | bigint> {
  if (type === "tinyint") return same(unsigned ? Schemas.int16() : Schemas.int8());
  if (type === "smallint") return same(unsigned ? Schemas.int32() : Schemas.int16());
  if (type === "mediumint" || (type === "int" && !unsigned)) return same(Schemas.int32());
  if (type === "int" || !unsigned) return same(Schemas.int64());
  if (modes["bigint.unsigned.handling.mode"] === "precise") {
    const { schema } = decimalType("precise", { precision: 20, scale: 0 });
    return { schema, convert: (value) => new Decimal(BigInt(value), 0) };
  }
  return {
    schema: Schemas.int64(),
    convert(value) {
      if (typeof value === "number" || value < 2n ** 63n) return value;
      throw new DataError("The value does not fit into an int64. Set bigint.unsigned.handling.mode to precise.");
    },
  };
}

function isZero({ month, day }: LocalDateTime): boolean {
  return month === 0 || day === 0;
}

function hasParts({ year, month, day, micros }: LocalDateTime): boolean {
  return year + month + day + micros > 0;
}

function daysOf({ year, month, day }: LocalDateTime, modes: Modes): number {
  if (year < 100 && modes["enable.time.adjuster"]) {
    year += year < 70 ? 2000 : 1900;
    modes.onYearAdjusted?.();
  }
  const days = epochDays(year, month, day);
  // The SQL mode ALLOW_INVALID_DATES accepts February 31.
  if (day > 28 && month < 12 && days >= epochDays(year, month + 1, 1)) {
    throw new DataError("The date does not exist. Correct the row, or add the column to column.exclude.list.");
  }
  return days;
}

function geometryOf(bytes: Buffer): Struct {
  return { wkb: bytes.subarray(4), srid: bytes.length < 4 ? null : bytes.readUInt32LE(0) || null };
}

/** MySQL stores a point as an SRID of 4 bytes, a WKB header of 5 bytes, and two doubles. */
function pointOf(bytes: Buffer): Struct {
  if (bytes.length < 25) throw new DataError("The point is empty. Correct the row.");
  return { x: bytes.readDoubleLE(9), y: bytes.readDoubleLE(17), ...geometryOf(bytes) };
}
