// The functions that return the elements of a JSON array, or the members of an object, as a set of rows.
import { type DataType, Types, type Value, ValueError } from "@moldau/rows";
import { unquoted } from "../../functions/standard/json";
import { type Call, callOf } from "../../syntax";
import { checkedJson, jsonbText, jsonKindOf, jsonPartsOf } from "../../values/json-text";

export interface JsonSet {
  readonly type: DataType;
  /** @throws ValueError */
  valuesOf(text: string): Value[];
}

const NAME = /^(JSONB?)_(ARRAY_ELEMENTS|OBJECT_KEYS|OBJECT_VALUES)(_TEXT)?$/;

/** OBJECT_VALUES is not PostgreSQL's. It provides the second column of JSON_EACH. */
export function jsonSetOf(name: string): JsonSet | undefined {
  const [, format, part, asText] = NAME.exec(name) ?? [];
  if (part === undefined) return undefined;
  const kind = part === "ARRAY_ELEMENTS" ? "array" : "object";
  const isText = asText !== undefined || part === "OBJECT_KEYS";
  return {
    type: isText ? Types.STRING : { kind: "STRING", meaning: "json" },
    valuesOf(text) {
      const json = format === "JSONB" ? jsonbText(checkedJson(text)) : checkedJson(text);
      if (jsonKindOf(json) !== kind) throw new ValueError(`the value is not an ${kind}`);
      const parts = jsonPartsOf(json).filter(
        (_, index) => kind === "array" || index % 2 === Number(part !== "OBJECT_KEYS"),
      );
      return isText ? parts.map(unquoted) : parts;
    },
  };
}

/** The columns of such a function in FROM, if they have names of their own. */
export function jsonColumnsOf(call: Call): { name: string; call: Call }[] | undefined {
  const { name, args, at } = call;
  if (/^JSONB?_ARRAY_ELEMENTS(?:_TEXT)?$/.test(name.text)) return [{ name: "VALUE", call }];
  const [, format, asText = ""] = /^(JSONB?)_EACH(_TEXT)?$/.exec(name.text) ?? [];
  if (format === undefined) return undefined;
  return [
    { name: "KEY", call: callOf(`${format}_OBJECT_KEYS`, args, at) },
    { name: "VALUE", call: callOf(`${format}_OBJECT_VALUES${asText}`, args, at) },
  ];
}
