// Compiles a schema into a function that turns parsed JSON into its values. Java reads a value of the wrong type as zero or as
// null; here it is an error.
import { cachedBySchema, Decimal, fieldOf, isDecimal, isStruct, LogicalNames, setField } from "@moldau/connect";
import type { Schema, StructSchema, Value } from "@moldau/connect";
import { fromTwosComplement, shortestFloat } from "@moldau/rows";
import * as check from "../checks";
import { type JsonDialect, ONE_OF } from "./write-value";

export type Read = (json: Value) => Value;

/** Returns the reader of each schema. Readers throw `DataError`. */
export function jsonReaders(dialect: Omit<JsonDialect, "decimalFormat">): (schema: Schema) => Read {
  const readerOf = cachedBySchema((schema: Schema): Read => {
    const read = nonNullReader(schema);
    return (json) => (json === null ? check.substituteOf(schema, dialect.replacesNull) : read(json));
  });

  function nonNullReader(schema: Schema): Read {
    switch (schema.type) {
      case "int8":
      case "int16":
      case "int32":
      case "int64": {
        const bits = check.INTEGER_BITS[schema.type];
        return (json) => check.asInteger(json, bits);
      }
      case "float32":
        return (json) => shortestFloat(readDouble(json));
      case "float64":
        return readDouble;
      case "boolean":
        return check.asBoolean;
      case "string":
        return check.asString;
      case "bytes": {
        if (schema.name !== LogicalNames.decimal) return readBytes;
        const scale = check.scaleOf(schema);
        return (json) =>
          typeof json === "string"
            ? new Decimal(fromTwosComplement(readBytes(json)), scale)
            : check.asDecimal(json, scale);
      }
      case "array": {
        const item = readerOf(schema.items);
        return (json) => check.asArray(json).map(item);
      }
      case "map": {
        const [key, item] = [readerOf(schema.keys), readerOf(schema.values)];
        return (json) => new Map(entriesOf(json).map((entry) => [key(entry[0]), item(entry[1])]));
      }
      case "struct":
        return dialect.isJsonSchema && schema.name === ONE_OF ? unionReader(schema) : structReader(schema);
    }
  }

  function structReader(schema: StructSchema): Read {
    const fields = schema.fields.map(({ name, schema }) => ({
      name,
      isInherited: check.isInherited(name),
      read: readerOf(schema),
    }));
    return (json) => {
      const object = check.asStruct(json);
      const struct: Record<string, Value> = {};
      for (const { name, isInherited, read } of fields) {
        try {
          if (isInherited) setField(struct, name, read(fieldOf(object, name)));
          else struct[name] = read(object[name] ?? null);
        } catch (error) {
          throw check.Mismatch.inField(name, error);
        }
      }
      return struct;
    };
  }

  /** Of the members that can read an object, the one that keeps most of its properties is chosen. */
  function unionReader({ fields }: StructSchema): Read {
    const kept = (schema: Schema, json: Value) =>
      schema.type === "struct" && isStruct(json)
        ? schema.fields.filter(({ name }) => Object.hasOwn(json, name)).length
        : 0;
    return (json) => {
      for (const { name, schema } of fields.toSorted((a, b) => kept(b.schema, json) - kept(a.schema, json))) {
        try {
          return { [name]: readerOf(schema)(json) };
        } catch (error) {
          if (!(error instanceof check.Mismatch)) throw error;
        }
      }
      throw check.unexpected("one of the types of its union", json);
    };
  }

  return readerOf;
}

function entriesOf(json: Value): (readonly [Value, Value])[] {
  if (!Array.isArray(json)) return check.asEntries(json);
  return (json as Value[]).map((entry) => {
    if (isStruct(entry)) return [fieldOf(entry, "key"), fieldOf(entry, "value")];
    if (Array.isArray(entry) && entry.length === 2) return entry as [Value, Value];
    throw check.unexpected("a list of keys and values", json);
  });
}

function readDouble(json: Value): number {
  if (typeof json === "bigint" || json === "NaN" || json === "Infinity" || json === "-Infinity") return Number(json);
  return isDecimal(json) ? json.toNumber() : check.asNumber(json);
}

function readBytes(json: Value): Uint8Array {
  if (typeof json === "string" && /^[A-Za-z0-9+/]*={0,2}$/.test(json)) return Buffer.from(json, "base64");
  throw check.unexpected("Base64 text", json);
}
