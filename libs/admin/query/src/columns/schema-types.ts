// Applies registered schemas to the columns of `moldau query`. `declare` adds a schema's types to a shape, the summary of a
// field from which its DuckDB type is chosen. The readers convert decoded values to a `Datum`, in which dates and times are ISO
// 8601 text.
import {
  jsonReader,
  logicalInput,
  logicalTypeIn,
  type Meaning,
  meaningOf,
  type RenamedField,
} from "@moldau/row-formats";
import {
  type DataType,
  type Decimal,
  formatDate,
  formatTime,
  logicalText,
  type LogicalType,
  type Row,
  shortestFloat,
  type Value,
} from "@moldau/rows";
import { ExactNumber, printJson } from "@moldau/schema-codecs";
import type { Datum, Kind, Shape } from "./shape";
import { timestampText } from "./time-text";

interface Scalar {
  readonly kinds: readonly Kind[];
  datumOf?(value: never): Datum;
}

const unitsOf = (value: number | bigint | Decimal) => (typeof value === "object" ? value.toBigInt() : value);
const time = (digits: number): Scalar => ({
  kinds: ["time"],
  datumOf: (value: number) => timestampText(unitsOf(value), digits).replace("1970-01-01T", ""),
});
const timestamp = (digits: number, zone: "Z" | ""): Scalar => ({
  kinds: [zone === "" ? "local" : "instant"],
  datumOf: (value: number) => timestampText(unitsOf(value), digits).replace(/\.\d+$/, `$&${zone}`),
});

const SCALARS: Record<Exclude<DataType["kind"], "ARRAY" | "MAP" | "STRUCT"> | Meaning, Scalar> = {
  BOOLEAN: { kinds: ["boolean"] },
  INTEGER: { kinds: ["number", "int32"] },
  BIGINT: { kinds: ["number", "int64"] },
  DOUBLE: { kinds: ["number", "double"] },
  DECIMAL: { kinds: ["number", "decimal"], datumOf: (value: Decimal) => new ExactNumber(value.toString()) },
  STRING: { kinds: ["text"] },
  BYTES: { kinds: ["bytes"] },
  DATE: { kinds: ["date"], datumOf: formatDate },
  TIME: { kinds: ["time"], datumOf: formatTime },
  TIMESTAMP: timestamp(3, "Z"),
  "TIME(6)": time(6),
  "TIMESTAMP(6)": timestamp(6, "Z"),
  float: {
    kinds: ["number", "double"],
    datumOf: (value: number) => (Number.isFinite(value) ? shortestFloat(value) : value),
  },
  uuid: {
    kinds: ["text"],
    datumOf: (bytes: Uint8Array) =>
      Buffer.from(bytes)
        .toString("hex")
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
  },
  "time-micros": time(6),
  "time-nanos": time(9),
  "timestamp-micros": timestamp(6, "Z"),
  "timestamp-nanos": timestamp(9, "Z"),
  "local-timestamp-millis": timestamp(3, ""),
  "local-timestamp-micros": timestamp(6, ""),
  "local-timestamp-nanos": timestamp(9, ""),
};

/**
 * Where a type comes from: Avro or Protobuf, JSON Schema, or Kafka Connect's data. Only in the last do Debezium's type names
 * apply.
 */
export type Origin = "schema" | "json-schema" | "connect";

const LOGICAL_KINDS: Partial<Record<LogicalType["kind"], readonly Kind[]>> = {
  decimal: ["number", "decimal"],
  date: ["date"],
  time: ["time"],
  timestamp: ["local"],
  instant: ["instant"],
};

function declareLogical(shape: Shape, logical: LogicalType): void {
  for (const kind of LOGICAL_KINDS[logical.kind] ?? ["text" as const]) shape.kinds.add(kind);
  shape.allowsInfinity = logical.kind !== "time";
  if (logical.kind !== "decimal") return;
  const { scale = 0, precision = scale } = logical;
  shape.declaredDigits = Math.max(shape.declaredDigits, precision - scale);
  shape.scale = Math.max(shape.scale, scale);
}

function currentFields(fields: readonly RenamedField[]): (RenamedField & { index: number })[] {
  return fields.flatMap((field, index) => (field.isRenamed ? [] : [{ ...field, index }]));
}

/**
 * Adds what a schema allows to a shape, so that a field has its type although no record has a value for it. In JSON
 * Schema, a STRING may stand for any value, and a MAP for any object.
 */
export function declare(shape: Shape, type: DataType, origin: Origin): void {
  const logical = logicalTypeIn(type);
  if (logical && origin === "connect") return declareLogical(shape, logical);
  if (logical && LOGICAL_KINDS[logical.kind] && type.kind !== "DECIMAL" && !meaningOf(type))
    shape.kinds.add("connect-type");
  if (origin === "json-schema" && (type.kind === "STRING" || type.kind === "MAP")) return;
  if (type.kind === "ARRAY") {
    shape.kinds.add("list");
    declare(shape.elements(), type.element, origin);
  } else if (type.kind === "MAP") {
    shape.kinds.add("object");
    declare(shape.entries(), type.value, origin);
  } else if (type.kind === "STRUCT") {
    shape.kinds.add("object");
    shape.isRecord = true;
    for (const field of currentFields(type.fields)) declare(shape.field(field.name), field.type, origin);
  } else {
    const meaning = meaningOf(type);
    for (const kind of SCALARS[meaning ?? type.kind].kinds) shape.kinds.add(kind);
    if (type.kind !== "DECIMAL" || meaning !== undefined) return;
    shape.declaredDigits = Math.max(shape.declaredDigits, type.precision - type.scale);
    shape.scale = Math.max(shape.scale, type.scale);
  }
}

/** Returns a reader for the values of Avro and Protobuf. */
export function datumReader(type: DataType, origin: Origin = "schema"): (value: Value) => Datum {
  const read = presentReader(type, origin) as (value: Value) => Datum;
  return (value) => (value === null ? null : read(value));
}

function presentReader(type: DataType, origin: Origin): (value: never) => Datum {
  const logical = origin === "connect" ? logicalTypeIn(type) : undefined;
  if (logical) {
    const textOf = (value: Value) => logicalText(logical, logicalInput(value));
    return logical.kind === "decimal" ? (value) => new ExactNumber(textOf(value)) : textOf;
  }
  switch (type.kind) {
    case "ARRAY": {
      const element = datumReader(type.element, origin);
      return (list: Row) => list.map((each) => element(each));
    }
    case "MAP": {
      const [key, entry] = [datumReader(type.key), datumReader(type.value, origin)];
      return (map: ReadonlyMap<Value, Value>) => new Map(Array.from(map, ([k, v]) => [key(k), entry(v)]));
    }
    case "STRUCT": {
      const fields = currentFields(type.fields).map((field) => ({ ...field, read: datumReader(field.type, origin) }));
      return (row: Row) => Object.fromEntries(fields.map(({ name, index, read }) => [name, read(row[index]!)]));
    }
    default: {
      const scalar = SCALARS[meaningOf(type) ?? type.kind];
      return (value) => (scalar.datumOf ? scalar.datumOf(value) : value);
    }
  }
}

/**
 * Returns a reader for JSON Schema, whose records may have more fields than their schema. It converts only Kafka
 * Connect's logical types, in place.
 * The result throws `ValueError`.
 */
export function logicalTypeReader(type: DataType): (json: Datum) => Datum {
  if (type.kind === "ARRAY") {
    const element = logicalTypeReader(type.element);
    return (json) => (Array.isArray(json) ? json.map((each) => element(each)) : json);
  }
  if (type.kind === "STRUCT") {
    const fields = type.fields.map((field) => [field.name, logicalTypeReader(field.type)] as const);
    return (json) => {
      if (typeof json !== "object" || json === null) return json;
      const members = json as Record<string, Datum>;
      for (const [name, read] of fields) if (Object.hasOwn(members, name)) members[name] = read(members[name]);
      return members;
    };
  }
  if (!["DATE", "TIME", "TIMESTAMP", "BYTES", "DECIMAL"].includes(type.kind)) return (json) => json;
  const read = jsonReader(type);
  const datumOf = datumReader(type);
  return (json) => datumOf(read(printJson(json)));
}
