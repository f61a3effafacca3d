// Connect's types in Parquet. Source: Apache Parquet, LogicalTypes.md.
import { DataError, fieldOf, isConnectType, LogicalNames, type Schema, setField, type Value } from "@moldau/connect";
import { checks } from "@moldau/connectors-converters";
import { logicalTypeOf } from "@moldau/rows";
import type { SchemaElement } from "hyparquet-writer" with { "resolution-mode": "import" };
import { DECIMAL_PRECISION, UNITS } from "./column-types";

const PRECISION_MAX = 1000;
/** An estimate of what V8 allocates for a value in an array. */
const SLOT_BYTES = 24;
/** An estimate of what V8 allocates for an object, an array or a buffer. */
const OBJECT_BYTES = 96;

/** Adds up the memory of converted values. */
export interface Meter {
  bytes: number;
}

/** Checks a value, and returns what the Parquet library expects. @throws DataError */
type Convert = (value: Value, meter: Meter) => unknown;

interface Node {
  /** Depth first, as in a file's metadata. */
  readonly elements: SchemaElement[];
  readonly convert: Convert;
}

export interface ParquetMapping {
  readonly elements: SchemaElement[];
  readonly columnNames: readonly string[];
  /** The values of the columns. @throws DataError */
  rowOf(value: Value, meter: Meter): unknown[];
}

/** A value that is not a struct becomes the column `value`. @throws DataError */
export function parquetOf(schema: Schema): ParquetMapping {
  const isStruct = schema.type === "struct";
  const columns = fieldsOf(isStruct ? schema.fields : [{ name: "value", schema }]);
  const root = { name: schema.name ?? "schema", num_children: columns.length };
  return {
    elements: [root, ...columns.flatMap(({ elements }) => elements)],
    columnNames: columns.map(({ name }) => name),
    rowOf(value, meter) {
      const struct = isStruct ? checks.asStruct(value) : { value };
      return columns.map(({ name, convert }) => convert(fieldOf(struct, name), meter));
    },
  };
}

function fieldsOf(fields: readonly { name: string; schema: Schema }[]): (Node & { name: string })[] {
  if (fields.length === 0) throw new DataError("Parquet cannot store a struct without fields.");
  return fields.map(({ name, schema }) => {
    const { elements, convert } = nodeOf(name, schema);
    const convertField: Convert = (value, meter) => {
      try {
        return convert(value, meter);
      } catch (error) {
        throw checks.Mismatch.inField(name, error);
      }
    };
    return { name, elements, convert: convertField };
  });
}

function nodeOf(name: string, schema: Schema): Node {
  const { element, children = [], convert } = typeOf(schema);
  return {
    elements: [{ name, repetition_type: schema.optional ? "OPTIONAL" : "REQUIRED", ...element }, ...children],
    convert(value, meter) {
      meter.bytes += SLOT_BYTES;
      const present = value ?? checks.substituteOf(schema, false);
      return present === null ? null : convert(present, meter);
    },
  };
}

interface Type {
  readonly element: Omit<SchemaElement, "name">;
  readonly children?: SchemaElement[];
  readonly convert: Convert;
}

function typeOf(schema: Schema): Type {
  switch (schema.type) {
    case "boolean":
      return { element: { type: "BOOLEAN" }, convert: checks.asBoolean };
    case "int8":
    case "int16":
    case "int32": {
      const bits = checks.INTEGER_BITS[schema.type];
      return { element: { type: "INT32", ...annotationOf(schema) }, convert: (value) => checks.asInteger(value, bits) };
    }
    case "int64":
      return {
        element: { type: "INT64", ...annotationOf(schema) },
        convert: (value) => BigInt(checks.asInteger(value, 64)),
      };
    case "float32":
      // The statistics must describe the values as they are stored.
      return { element: { type: "FLOAT" }, convert: (value) => Math.fround(checks.asNumber(value)) };
    case "float64":
      return { element: { type: "DOUBLE" }, convert: checks.asNumber };
    case "string":
      return {
        element: { type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } },
        convert(value, meter) {
          const text = checks.asString(value);
          meter.bytes += 2 * text.length;
          return text;
        },
      };
    case "bytes":
      if (schema.name === LogicalNames.decimal) return decimalOf(schema);
      return {
        element: { type: "BYTE_ARRAY" },
        convert(value, meter) {
          // A view would keep the whole fetch response alive.
          const copy = new Uint8Array(checks.asBytes(value));
          meter.bytes += OBJECT_BYTES + copy.length;
          return copy;
        },
      };
    case "array": {
      const item = nodeOf("element", schema.items);
      return {
        element: { converted_type: "LIST", logical_type: { type: "LIST" }, num_children: 1 },
        children: [{ name: "list", repetition_type: "REPEATED", num_children: 1 }, ...item.elements],
        convert(value, meter) {
          meter.bytes += OBJECT_BYTES;
          return checks.asArray(value).map((each) => item.convert(each, meter));
        },
      };
    }
    case "map": {
      // Parquet has no null keys.
      const keys = nodeOf("key", { ...schema.keys, optional: false });
      const values = nodeOf("value", schema.values);
      const entry: SchemaElement = { name: "key_value", repetition_type: "REPEATED", num_children: 2 };
      return {
        element: { converted_type: "MAP", logical_type: { type: "MAP" }, num_children: 1 },
        children: [entry, ...keys.elements, ...values.elements],
        convert(map, meter) {
          const entries = checks.asEntries(map);
          meter.bytes += OBJECT_BYTES * (entries.length + 1);
          return entries.map(([key, value]) => ({
            key: keys.convert(key, meter),
            value: values.convert(value, meter),
          }));
        },
      };
    }
    case "struct": {
      const fields = fieldsOf(schema.fields);
      return {
        element: { num_children: fields.length },
        children: fields.flatMap(({ elements }) => elements),
        convert(value, meter) {
          const struct = checks.asStruct(value);
          const converted = {};
          meter.bytes += OBJECT_BYTES;
          for (const { name, convert } of fields)
            setField(converted, name, convert(fieldOf(struct, name), meter) as Value);
          return converted;
        },
      };
    }
  }
}

/** Debezium's types have an annotation only after `columnRule` has converted them. */
function annotationOf(schema: Schema): Type["element"] {
  if (schema.type === "int8") return { converted_type: "INT_8" };
  if (schema.type === "int16") return { converted_type: "INT_16" };
  const type = isConnectType(schema) || schema.name === undefined ? logicalTypeOf(schema) : undefined;
  if (schema.type === "int32") {
    if (type?.kind === "date") return { converted_type: "DATE" };
    return type?.kind === "time" ? { converted_type: "TIME_MILLIS" } : {};
  }
  if (type?.kind !== "time" && type?.kind !== "timestamp" && type?.kind !== "instant") return {};
  const unit = UNITS[type.digits];
  const isAdjustedToUTC = type.kind === "instant";
  const name = type.kind === "time" ? "TIME" : "TIMESTAMP";
  // The specification requires the older annotation too, also for local times.
  const older = unit === "NANOS" ? {} : { converted_type: `${name}_${unit}` as const };
  return { ...older, logical_type: { type: name, isAdjustedToUTC, unit } };
}

function decimalOf(schema: Schema): Type {
  const declaredScale = checks.scaleOf(schema);
  // Parquet has no negative scale, so such numbers are written with their trailing zeros.
  const scale = Math.max(0, declaredScale);
  const declared = Number(schema.parameters?.["connect.decimal.precision"] ?? NaN) + scale - declaredScale;
  const precision = Math.max(scale, Number.isInteger(declared) && declared > 0 ? declared : DECIMAL_PRECISION);
  if (precision > PRECISION_MAX) throw new DataError(`Parquet files have decimals of up to ${PRECISION_MAX} digits.`);
  const limit = 10n ** BigInt(precision);
  // The smallest physical type that holds the digits is used. A byte array needs one more bit for the sign.
  const storage: Type["element"] =
    precision <= 18
      ? { type: precision <= 9 ? "INT32" : "INT64" }
      : { type: "FIXED_LEN_BYTE_ARRAY", type_length: (limit.toString(2).length >> 3) + 1 };
  return {
    element: { ...storage, converted_type: "DECIMAL", precision, scale },
    convert(value) {
      const { unscaled } = checks.asDecimal(value, scale);
      if (unscaled < limit && unscaled > -limit) return unscaled;
      throw checks.unexpected(`a decimal number of up to ${precision} digits`, value);
    },
  };
}
