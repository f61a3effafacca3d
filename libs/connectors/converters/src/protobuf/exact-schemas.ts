// With `exact.schemas`, a Protobuf schema also holds what Protobuf's types lack: names, parameters and defaults are in the
// `params` of a field, and a list or an element that may be null is wrapped in a message of its own, which is called a box.
import type { DescField, DescMessage } from "@bufbuild/protobuf";
import { DataError, isStruct, parseJson, type Schema, Schemas, type StructSchema } from "@moldau/connect";
import { fieldParametersOf } from "@moldau/schema-codecs";
import { jsonText } from "../json/json-output";
import { jsonReaders } from "../json/read-value";
import { jsonWriters } from "../json/write-value";

const BOX = "ConnectBox";
const DIALECT = { decimalFormat: "BASE64", replacesNull: false } as const;
const writerOf = jsonWriters(DIALECT);
const readerOf = jsonReaders(DIALECT);

export function isBox({ name, fields }: DescMessage): boolean {
  return name.startsWith(BOX) && fields.length === 1 && fields[0]!.name === "value";
}

/** Returns undefined if Protobuf needs no message around the value. */
export function boxOf(schema: Schema, isElement: boolean): StructSchema | undefined {
  const isList = schema.type === "array" || schema.type === "map";
  if (!isElement)
    return isList && schema.optional
      ? Schemas.struct({ value: { ...schema, optional: false } }, { name: BOX })
      : undefined;
  // An element has no field that could hold its parameters.
  const isPlain = !isList && !schema.optional && Object.keys(annotationsOf(schema)).length === 0;
  return isPlain ? undefined : Schemas.struct({ value: schema }, { name: BOX });
}

export function annotationsOf(schema: Schema): Record<string, string> {
  const { name, parameters, defaultValue = null } = schema;
  return {
    ...(name !== undefined && name !== BOX && { "connect.name": name }),
    ...(parameters && { "connect.parameters": JSON.stringify(parameters) }),
    ...(defaultValue !== null && { "connect.default": jsonText(writerOf(schema), defaultValue) }),
  };
}

/** Restores what `annotationsOf` has written. @throws DataError */
export function annotated(plain: Schema, field: DescField): Schema {
  const annotations = fieldParametersOf(field);
  const [name, parameters, fallback] = ["name", "parameters", "default"].map((key) =>
    annotations.get(`connect.${key}`),
  );
  const schema = { ...plain, ...(name && { name }), ...(parameters && { parameters: parseParameters(parameters) }) };
  return fallback === undefined ? schema : { ...schema, defaultValue: readerOf(schema)(parseJson(fallback)) };
}

function parseParameters(text: string): Record<string, string> {
  const parsed = parseJson(text);
  if (isStruct(parsed) && Object.values(parsed).every((value) => typeof value === "string"))
    return parsed as Record<string, string>;
  throw new DataError("In the Protobuf schema, connect.parameters must be a JSON object with strings.");
}
