/**
 * With `exact.schemas`, a Connect schema survives a round trip through Protobuf. Names, parameters and defaults are stored as
 * *annotations* in the `params` option of a field. Protobuf has no null lists, null elements or nested lists, so such a value
 * is wrapped in a *box*: a message with the single field `value`.
 */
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

/** Returns the box for a field, or for an element of a list. Undefined if the value needs none. */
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
