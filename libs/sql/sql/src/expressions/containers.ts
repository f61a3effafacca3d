// Constructing arrays, maps and structs, and reading from them.
import { type DataType, Types } from "@moldau/rows";
import { abbreviate, checkTypeSize, type ExpressionOf, nearest, quoteName, type Span, SqlError } from "../syntax";
import { commonType, typeName } from "../values/common-type";
import { type Dictionary, type List, lookUp, mapOf } from "../values/compare";
import { coerce, compileGuarded, compileKind, type Context, mismatch, type Operand } from "./operand";
import { spellingOf } from "./scope";
import { unify } from "./unify";

function elementType(operands: readonly Operand[], what: string, at: Span): DataType {
  const type = unify(operands);
  if (type !== null) return type;
  throw new SqlError(`Cannot infer the type of ${what}. Supply one that is not NULL, or CAST a NULL.`, at);
}

export function compileArray({ elements, at }: ExpressionOf<"array">, context: Context): Operand {
  const parts = elements.map((element) => compileGuarded(element, context));
  const type = elementType(parts, "the array's elements", at);
  const values = parts.map((part) => coerce(part, type).evaluate);
  return { type: Types.array(type), evaluate: (row) => values.map((value) => value(row)), parts, at };
}

export function compileMap({ entries, at }: ExpressionOf<"map">, context: Context): Operand {
  const keys = entries.map(({ key }) => compileGuarded(key, context));
  const values = entries.map(({ value }) => compileGuarded(value, context));
  const type = Types.map(elementType(keys, "the map's keys", at), elementType(values, "the map's values", at));
  const pairs = keys.map(
    (key, i) => [coerce(key, type.key).evaluate, coerce(values[i]!, type.value).evaluate] as const,
  );
  return {
    type,
    evaluate: (row) => mapOf(pairs.map(([key, value]) => [key(row), value(row)])),
    parts: keys.flatMap((key, i) => [key, values[i]!]),
    at,
  };
}

export function compileStruct({ fields, at }: ExpressionOf<"struct">, context: Context): Operand {
  const parts = fields.map(({ value }) => compileGuarded(value, context));
  const type = Types.struct(
    fields.map(({ name }, i) => ({ name: name.text, type: elementType([parts[i]!], "the field", name.at) })),
  );
  checkTypeSize(type, at);
  const values = parts.map(({ evaluate }) => evaluate);
  return { type, evaluate: (row) => values.map((value) => value(row)), parts, at };
}

export function compileField({ base, name, at }: ExpressionOf<"field">, context: Context): Operand {
  const operand = context.compile(base, context);
  const { type, evaluate } = operand;
  if (type?.kind !== "STRUCT") throw mismatch(operand, "a STRUCT before ->");
  const names = type.fields.map((field) => field.name);
  const index = names.indexOf(spellingOf(name.text, (each) => names.includes(each)));
  if (index < 0) {
    const suggestion = nearest(name.text, names);
    const reason = `${abbreviate(typeName(type))} has no field ${abbreviate(quoteName(name.text))}.`;
    throw new SqlError(reason, name.at, suggestion && quoteName(suggestion));
  }
  return { type: type.fields[index]!.type, evaluate: (row) => (evaluate(row) as List | null)?.[index] ?? null, at };
}

/** Arrays count from 1, and from the end for a negative index. What is absent is NULL. */
export function compileSubscript({ base, index, at }: ExpressionOf<"subscript">, context: Context): Operand {
  const operand = context.compile(base, context);
  const { type, evaluate } = operand;
  if (type?.kind === "ARRAY") {
    const { isStrict, warn } = context.scope.environment;
    if (isStrict && index.kind === "literal" && Number(index.value) < 0)
      warn?.("As in PostgreSQL, an element with a negative index is NULL. For the last one, write a[ARRAY_LENGTH(a)].");
    const position = compileKind(index, "INTEGER", context);
    return {
      type: type.element,
      evaluate(row) {
        const n = position(row) as number | null;
        // PostgreSQL, which the standard dialect follows, has no negative indexes.
        if (!n || (n < 0 && isStrict)) return null;
        return (evaluate(row) as List | null)?.at(n > 0 ? n - 1 : n) ?? null;
      },
      at,
    };
  }
  if (type?.kind !== "MAP") throw mismatch(operand, "an ARRAY or a MAP before [");
  const given = context.compile(index, context);
  const keyType = commonType(type.key, given.type ?? type.key);
  if (keyType === undefined) throw mismatch(given, `a key of type ${typeName(type.key)}`);
  const map = coerce(operand, Types.map(keyType, type.value)).evaluate;
  const key = coerce(given, keyType).evaluate;
  return {
    type: type.value,
    evaluate(row) {
      const entries = map(row) as Dictionary | null;
      return entries && lookUp(entries, key(row));
    },
    at,
  };
}
