// Checks the types of an expression and builds its closure in one pass. No text of a statement becomes code.
import { type DataType, type Row, Types } from "@moldau/rows";
import { isPlainZone } from "../functions/standard/zones";
import { abbreviate, callOf, type Expression, type ExpressionOf, NO_SPAN, SqlError } from "../syntax";
import { commonType, isLocalTime, typeName } from "../values/common-type";
import { valuesEqual } from "../values/compare";
import { compileArithmetic, compileSign } from "./arithmetic";
import { compileScalarCall } from "./calls";
import { compileCast } from "./casts";
import { compileChoice, isChoice } from "./choices";
import { compileArray, compileField, compileMap, compileStruct, compileSubscript } from "./containers";
import { compileWithMeanings } from "./meanings";
import { coerce, compileKind, constant, type Context, metered, mismatch, type Operand, unpadded } from "./operand";
import { compileBetween, compileComparison, compileIn, compileLike, compileLogical } from "./predicates";
import type { Evaluate } from "./scope";
import { INTERVAL_USE } from "./times";
import { unify, unifyWithLiterals } from "./unify";

export function compileNode(node: Expression, context: Context): Operand {
  const substitute = context.scope.substitute?.(node);
  if (substitute) return { type: substitute.type, evaluate: substitute.evaluate, at: node.at };
  return context.scope.environment.isStrict
    ? compileWithMeanings(node, context, compilePlain)
    : compilePlain(node, context);
}

function compilePlain(node: Expression, context: Context): Operand {
  const { at } = node;
  const predicate = (evaluate: Evaluate): Operand => ({ type: Types.BOOLEAN, evaluate, at });
  switch (node.kind) {
    case "literal":
      return constant(node.type, node.value, at);
    case "column": {
      const { type, evaluate } = context.scope.column(node);
      return { type, evaluate, at };
    }
    case "parameter": {
      const parameter = context.lambda?.parameters.get(node.name);
      if (parameter === undefined) throw new SqlError("The parameter of a lambda cannot be used here.", at);
      return { ...parameter, at };
    }
    case "lambda":
    case "timeUnit":
      throw new SqlError("A lambda or a time unit can only be the argument of a function.", at);
    case "window":
      throw new SqlError(
        "A window function can only be used in the select list and in ORDER BY, and not within another one.",
        at,
      );
    case "subquery":
      throw new SqlError("A subquery cannot be used here.", at);
    case "interval":
      throw new SqlError(INTERVAL_USE, at);
    case "call":
      return context.scope.environment.isStrict && isChoice(node)
        ? compileChoice(node, context)
        : compileScalarCall(node, context);
    case "field":
      return compileField(node, context);
    case "subscript":
      return compileSubscript(node, context);
    case "array":
      return compileArray(node, context);
    case "map":
      return compileMap(node, context);
    case "struct":
      return compileStruct(node, context);
    case "sign":
      return compileSign(node, context);
    case "arithmetic":
      return compileArithmetic(node, context);
    case "comparison":
      return predicate(compileComparison(node, context));
    case "between":
      return predicate(compileBetween(node, context));
    case "in":
      return predicate(compileIn(node, context));
    case "like":
      return predicate(compileLike(node, context));
    case "logical":
      return predicate(compileLogical(node, context));
    case "not": {
      const operand = compileKind(node.operand, "BOOLEAN", context);
      return predicate((row) => {
        const value = operand(row);
        return value === null ? null : !value;
      });
    }
    case "isNull": {
      const { evaluate } = context.compile(node.operand, context);
      return predicate(node.negated ? (row) => evaluate(row) !== null : (row) => evaluate(row) === null);
    }
    case "case":
      return compileCase(node, context);
    case "cast":
      return compileCast(node, context);
    case "atTimeZone":
      return compileAtTimeZone(node, context);
  }
}

/**
 * In PostgreSQL, AT TIME ZONE turns an instant into a local time, and a local time into an instant. The standard dialect
 * (`isStrict`) follows PostgreSQL, unless the query has `hasJavaZones`. Other queries use Java's rules.
 */
function compileAtTimeZone({ operand, zone, at }: ExpressionOf<"atTimeZone">, context: Context): Operand {
  const { isStrict, hasJavaZones, warn } = context.scope.environment;
  if (isStrict && !hasJavaZones)
    return compileScalarCall(callOf("TIMEZONE", [stringLiteral(zone), operand], at), context);
  if (isStrict && !isPlainZone(zone))
    warn?.(
      `The time zone '${abbreviate(zone)}' has Java's meaning here, which can differ from PostgreSQL's. Name a region, such as Europe/Paris.`,
    );
  const time = context.compile(operand, context);
  const isLocal = isStrict && isLocalTime(time.type);
  const args = [operand, ...(isLocal ? [zone, "UTC"] : ["UTC", zone]).map(stringLiteral)];
  const compile = (node: Expression) => (node === operand ? time : context.compile(node, context));
  const result = compileScalarCall(
    { kind: "call", name: { text: "CONVERT_TZ", at }, args, at },
    { ...context, compile },
  );
  return isStrict ? { ...result, type: { ...result.type, isLocal: !isLocal } as DataType } : result;
}

function stringLiteral(value: string): Expression {
  return { kind: "literal", type: Types.STRING, value, text: "", at: NO_SPAN };
}

function compileCase(node: ExpressionOf<"case">, context: Context): Operand {
  const results = node.branches.map(({ result }) => context.compile(result, context));
  results.push(node.otherwise ? context.compile(node.otherwise, context) : constant(null, null, node.at));
  const type = context.scope.environment.isStrict ? unifyWithLiterals(results) : typeOfResults(node, results);
  const values = results.map((result) => coerce(result, type).evaluate);
  const choose = branchChooser(node, context);
  // If no branch applies, `choose` returns -1, which selects the last value: that of ELSE.
  return { type, evaluate: (row) => values.at(choose(row))!(row), at: node.at };
}

function typeOfResults(node: Expression, results: readonly Operand[]): DataType {
  let type: DataType | undefined;
  for (const result of results) {
    if (result.type === null) continue;
    const common: DataType | undefined = type ? commonType(type, result.type) : result.type;
    if (common === undefined) throw mismatch(result, `${typeName(type!)}, as in the other branches`);
    type = common;
  }
  if (type === undefined) throw new SqlError("All results of this CASE are NULL. CAST one to a type.", node.at);
  return type;
}

/** The chooser returns the index of the first branch that applies, or -1. */
function branchChooser({ operand, branches }: ExpressionOf<"case">, context: Context) {
  if (operand === undefined) {
    const conditions = branches.map(({ when }) => compileKind(when, "BOOLEAN", context));
    return (row: Row) => conditions.findIndex((condition) => condition(row) === true);
  }
  const operands = unpadded(
    [operand, ...branches.map(({ when }) => when)].map((each) => metered(context.compile(each, context), context)),
  );
  const type = unify(operands) ?? Types.STRING;
  const [subject, ...candidates] = operands.map((each) => coerce(each, type).evaluate);
  return (row: Row) => {
    const value = subject!(row);
    return value === null ? -1 : candidates.findIndex((candidate) => valuesEqual(value, candidate(row)));
  };
}
