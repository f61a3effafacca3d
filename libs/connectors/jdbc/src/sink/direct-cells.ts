// The fast path of `cellOf`. Most values have the type of their column, which then cannot change them. `cellOf` takes many
// times as long to find that out.
import { isDecimal, type Schema, type Value } from "@moldau/connect";
import { logicalTypeOf } from "@moldau/rows";
import type { ColumnType, Database } from "../database/database";
import { formatTimestamp } from "../database/times";
import { nativeFormats } from "./native-cells";

/** Returns the cell's text, or undefined for a value that needs `cellOf`. */
export type DirectCell = (value: Value) => string | undefined;

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;
const INSTANT = /^[1-9]\d{3}-\d\d-\d\dT(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,6})?Z$/;

const noFastPath: DirectCell = () => undefined;

function matching(pattern: RegExp): DirectCell {
  return (value) => (typeof value === "string" && pattern.test(value) ? value : undefined);
}

/** Returns the fast conversion for a field and its column. A cell is the text that the sink sends to the database. */
export function directCellOf(schema: Schema | undefined, column: ColumnType, dialect: Database["dialect"]): DirectCell {
  if (schema === undefined || nativeFormats[dialect].has(column.nativeName)) return noFastPath;
  const logical = logicalTypeOf(schema);
  const { kind, range, digits = 6 } = column;
  switch (logical?.kind) {
    case undefined:
    case "json":
      if (schema.type === "string") return kind === "string" || kind === "json" ? text(column) : noFastPath;
      if (kind === "boolean") return (value) => (typeof value === "boolean" ? String(value) : undefined);
      return range ? integer(range) : noFastPath;
    case "uuid":
      return kind === "uuid" ? matching(UUID) : noFastPath;
    case "decimal":
      return kind === "decimal" ? decimal(column) : noFastPath;
    case "instant":
      return kind === "instant" && digits === 6 && dialect === "postgresql" ? matching(INSTANT) : noFastPath;
    case "timestamp":
      return kind === "timestamp" && digits === 6 && schema.name === "io.debezium.time.MicroTimestamp"
        ? micros
        : noFastPath;
    default:
      return noFastPath;
  }
}

function text({ length = Infinity }: ColumnType): DirectCell {
  return (value) => (typeof value === "string" && value.length <= length ? value : undefined);
}

function integer(range: readonly [bigint, bigint]): DirectCell {
  const [min, max] = [Number(range[0]), Number(range[1])];
  return (value) =>
    typeof value === "number" && Number.isSafeInteger(value) && value >= min && value <= max
      ? String(value)
      : undefined;
}

function decimal({ scale, precision = Infinity }: ColumnType): DirectCell {
  return (value) => {
    if (!isDecimal(value) || value.scale < 0 || value.scale > (scale ?? Infinity)) return undefined;
    const cell = value.toString();
    // The sign and the point count as digits, which leaves the longest numbers to `cellOf`.
    return cell.length - value.scale + (scale ?? 0) <= precision ? cell : undefined;
  };
}

const micros: DirectCell = (value) =>
  typeof value === "number" && Number.isSafeInteger(value) && value >= 0
    ? formatTimestamp({ ms: (value - (value % 1000)) / 1000, nanos: (value % 1000) * 1000 })
    : undefined;
