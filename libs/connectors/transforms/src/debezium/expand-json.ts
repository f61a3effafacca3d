// Gives the JSON payload of an outbox event a schema. Source: Debezium's JsonSchemaData.
import {
  DataError,
  isDecimal,
  isStruct,
  parseJson,
  type Schema,
  Schemas,
  type Struct,
  type Value,
} from "@moldau/connect";
import type { Datum } from "../key-or-value";

const optional = true;

/** @throws DataError if the text is not JSON, or if no schema describes it exactly */
export function expandJson(text: string, name: string, keepsNulls: boolean): Datum {
  const value = parseJson(text);

  /** One schema for all the values that occur in one place. Undefined if they give no type. */
  const schemaOf = (all: readonly Value[], path: string): Schema | undefined => {
    const values = all.filter((each) => each !== null);
    if (values.length === 0) return keepsNulls && all.length > 0 ? Schemas.bytes({ optional }) : undefined;
    if (values.every((each) => typeof each === "string")) return Schemas.string({ optional });
    if (values.every((each) => typeof each === "boolean")) return Schemas.boolean({ optional });
    if (values.every((each) => typeof each === "number" && each === (each | 0))) return Schemas.int32({ optional });
    if (values.every((each) => typeof each === "bigint" || Number.isSafeInteger(each)))
      return Schemas.int64({ optional });
    if (values.every((each) => typeof each === "number")) return Schemas.float64({ optional });
    if (values.every((each) => Array.isArray(each))) {
      const items = schemaOf((values as Value[][]).flat(), path);
      return items && Schemas.array(items, { optional });
    }
    if (values.every(isStruct)) {
      const columns = new Map<string, Value[]>();
      for (const [key, field] of (values as Struct[]).flatMap((each) => Object.entries(each))) {
        if (!columns.has(key)) columns.set(key, []);
        columns.get(key)!.push(field ?? null);
      }
      const fields = [...columns].flatMap(([key, column]) => {
        const schema = schemaOf(column, `${path}.${key}`);
        return schema ? [{ name: key, schema }] : [];
      });
      return Schemas.struct(fields, { name: path, optional });
    }
    throw new DataError(
      values.some(isDecimal) ? `${path} has more digits than a double.` : `${path} has values of several types.`,
    );
  };
  return { schema: schemaOf([value], name), value };
}
