// The functions that build `json` and `jsonb`. Their texts have PostgreSQL's spaces.
import { type DataType, type Value, ValueError } from "@moldau/rows";
import { jsonbText, jsonKindOf } from "../../values/json-text";
import { joinBounded } from "../../values/limits";
import { jsonPrinterOf, requireExactJson } from "../../values/to-json";
import type { Implementation, Variant, VariantsByName } from "../definition";

export const JSON_TYPE: DataType = { kind: "STRING", meaning: "json" };

/** `build` receives the JSON of each argument. */
function builder(
  parameters: string,
  build: (parts: string[]) => string,
  acceptsNull: boolean,
): Variant<Implementation> {
  return {
    parameters,
    returns: "STRING",
    resultType: () => JSON_TYPE,
    acceptsNull,
    bind({ types, environment }) {
      requireExactJson(types, environment);
      const printers = types.map(jsonPrinterOf);
      return (...values: Value[]) => build(values.map((value, index) => printers[index]!(value)));
    },
  };
}

function objectOf(parts: readonly string[]): string {
  if (parts.length % 2 !== 0) throw new ValueError("each key needs a value");
  const members = [];
  for (let index = 0; index < parts.length; index += 2) members.push(`${keyOf(parts[index]!)} : ${parts[index + 1]}`);
  return `{${joinBounded(members, ", ")}}`;
}

export function keyOf(json: string): string {
  const kind = jsonKindOf(json);
  if (kind === "string") return json;
  if (kind === "number" || kind === "boolean") return `"${json}"`;
  throw new ValueError("a key must be a single value other than NULL");
}

const arrayOf = (parts: readonly string[]) => `[${joinBounded(parts, ", ")}]`;

export const jsonBuilders: VariantsByName = {
  JSON_BUILD_OBJECT: [builder("parts ANY...", objectOf, true)],
  JSONB_BUILD_OBJECT: [builder("parts ANY...", (parts) => jsonbText(objectOf(parts)), true)],
  JSON_BUILD_ARRAY: [builder("parts ANY...", arrayOf, true)],
  JSONB_BUILD_ARRAY: [builder("parts ANY...", (parts) => jsonbText(arrayOf(parts)), true)],
  ROW_TO_JSON: [builder("value ANY", ([json]) => json!, false)],
  TO_JSON: [builder("value ANY", ([json]) => json!, false)],
  TO_JSONB: [builder("value ANY", ([json]) => jsonbText(json!), false)],
};
