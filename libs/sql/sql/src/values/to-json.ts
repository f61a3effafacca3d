// Values as PostgreSQL's `to_json` prints them.
import { containsType, type DataType, type Decimal, Types, type Value, ValueError } from "@moldau/rows";
import type { Semantics } from "../functions/definition";
import { isLocalTime } from "./common-type";
import type { List } from "./compare";
import { hasVariableScale, moneyScaleOf } from "./database-types";
import { checkedJson } from "./json-text";
import { joinBounded } from "./limits";
import { meaningOf } from "./meanings";
import { MONEY_TEXT, standardConverterOf, VARIABLE_SCALE_TEXT } from "./standard-casts";

type Print = (value: never) => string;

/** @throws ValueError if one of the types contains a number whose text in PostgreSQL is unknown */
export function requireExactJson(types: readonly DataType[], { hasLenientTypes }: Partial<Semantics>): void {
  if (hasLenientTypes) return;
  for (const type of types) {
    if (containsType(type, (each) => moneyScaleOf(each) !== undefined)) throw new ValueError(MONEY_TEXT);
    if (containsType(type, hasVariableScale)) throw new ValueError(VARIABLE_SCALE_TEXT);
  }
}

/** @throws ValueError if PostgreSQL's text of the type is not implemented */
export function jsonPrinterOf(type: DataType): (value: Value) => string {
  const print = printerOf(type);
  return (value) => (value === null ? "null" : print(value as never));
}

function printerOf(type: DataType): Print {
  const plain = () => standardConverterOf(type, Types.STRING) as Print;
  switch (type.kind) {
    case "BOOLEAN":
    case "INTEGER":
      return String;
    case "BIGINT":
      if (type.meaning) throw new ValueError("an interval has no JSON here; use EXTRACT(EPOCH FROM …)");
      return String;
    case "DOUBLE": {
      const print = plain();
      return (value: number) => (Number.isFinite(value) ? print(value as never) : `"${value}"`);
    }
    case "DECIMAL":
      return (value: Decimal) => (type.hasVariableScale ? withoutTrailingZeros(String(value)) : String(value));
    case "STRING":
      return meaningOf(type) === "json" ? checkedJson : (text: string) => JSON.stringify(text);
    case "DATE":
    case "TIME":
    case "TIME(6)": {
      const print = plain();
      return (value) => `"${print(value)}"`;
    }
    case "TIMESTAMP":
    case "TIMESTAMP(6)": {
      const print = standardConverterOf({ ...type, isLocal: true }, Types.STRING) as Print;
      const zone = isLocalTime(type) ? "" : "+00:00";
      return (value) => `"${print(value).replace(/ (.*)/, `T$1${zone}`)}"`;
    }
    case "ARRAY": {
      const print = jsonPrinterOf(type.element);
      return (list: List) => `[${joinBounded(list.map(print), ",")}]`;
    }
    case "STRUCT": {
      const members = type.fields.map(({ name, type: inner }) => ({
        key: JSON.stringify(name === name.toUpperCase() ? name.toLowerCase() : name),
        print: jsonPrinterOf(inner),
      }));
      const parts = (struct: List) => members.map(({ key, print }, index) => `${key}:${print(struct[index]!)}`);
      return (struct: List) => `{${joinBounded(parts(struct), ",")}}`;
    }
    case "BYTES":
    case "MAP":
      throw new ValueError(`${type.kind} has no JSON here; convert it to text first`);
  }
}

function withoutTrailingZeros(text: string): string {
  return text.includes(".") ? text.replace(/\.?0+$/, "") : text;
}
