// Forms of the standard dialect that the parser replaces with plain expressions: comparisons of rows, and MAKE_INTERVAL.
import { type Span, SqlError } from "@moldau/sql-catalog";
import type { ComparisonOperator, Expression } from "./ast";
import { type Cursor, STATEMENT_LENGTH_MAX } from "./cursor";
import { notInViews } from "./other-dialects";
import { negatedIf, seesSubquery } from "./parse-expression-parts";
import { intervalOf } from "./parse-interval";

type Row = readonly Expression[];

/** Each field nests an ordering comparison two levels deeper. */
const ROW_FIELDS_MAX = 32;
const INTERVAL_PARTS = ["YEARS", "MONTHS", "WEEKS", "DAYS", "HOURS", "MINS", "SECS"];

function logical(operator: "AND" | "OR", operands: Row, at: Span): Expression {
  return operands.length > 1 ? { kind: "logical", operator, operands, at } : operands[0]!;
}

/** Expands a comparison of rows field by field: `(a, b) < (x, y)` becomes `a < x OR (a = x AND b < y)`. */
function compared(left: Row, operator: ComparisonOperator, right: Row, at: Span): Expression {
  if (left.length !== right.length) throw new SqlError("The rows have different numbers of fields.", at);
  const pair = (index: number, by: ComparisonOperator): Expression => ({
    kind: "comparison",
    operator: by,
    left: left[index]!,
    right: right[index]!,
    at,
  });
  const pairs = left.map((_, index) => pair(index, operator));
  if (operator === "=" || operator === "<>") return logical(operator === "=" ? "AND" : "OR", pairs, at);
  const strictly = operator.startsWith("<") ? "<" : ">";
  return pairs.reduceRight((rest, _, index) =>
    logical("OR", [pair(index, strictly), logical("AND", [pair(index, "="), rest], at)], at),
  );
}

/** Reads an expression in parentheses, or a row and its predicate, as in `(a, b) < (1, 2)` and `(a, b) IN ((1, 2), (3, 4))`. */
export function parseEnclosed(cursor: Cursor, parse: () => Expression): Expression {
  const { standard, token: first } = cursor;
  // The expansion repeats fields, and nested rows multiply that. The repeated text therefore counts toward the statement's
  // length limit.
  const start = first.start - (standard?.repeatedLength ?? 0);
  const left = cursor.parenthesized(() => (standard ? cursor.list(parse) : [parse()]));
  if (left.length === 1) return left[0]!;
  const at = cursor.since(first);
  if (left.length > ROW_FIELDS_MAX) throw new SqlError(`A row can have at most ${ROW_FIELDS_MAX} fields.`, at);
  const lengthSoFar = () => cursor.token.start + standard!.repeatedLength - start;
  const repeat = (length: number): void => {
    if ((standard!.repeatedLength += length) > STATEMENT_LENGTH_MAX)
      throw new SqlError("The comparisons of rows are too large. Join with VALUES instead.", at);
  };
  const rejectSubquery = (): void => {
    if (seesSubquery(cursor)) throw notInViews("the comparison of a row with a subquery", at, "Use EXISTS.");
  };
  const row = (): Row => {
    rejectSubquery();
    return cursor.parenthesized(() => cursor.list(parse));
  };
  const leftLength = lengthSoFar();
  const symbol = cursor.acceptOneOf("=", "<>", "!=", "<", "<=", ">", ">=");
  if (symbol) {
    const right = row();
    repeat(lengthSoFar());
    return compared(left, symbol === "!=" ? "<>" : symbol, right, at);
  }
  const isNegated = cursor.acceptPhrase("NOT");
  cursor.expect("IN");
  rejectSubquery();
  const rows = cursor.parenthesized(() => cursor.list(row));
  repeat(leftLength * rows.length);
  const alternatives = rows.map((right) => compared(left, "=", right, at));
  return negatedIf(isNegated, logical("OR", alternatives, at));
}

/** Reads what follows the opening parenthesis of `MAKE_INTERVAL(days => 3)`. */
export function parseMadeInterval(cursor: Cursor, parse: () => Expression, at: Span): Expression {
  const parts = cursor.list((): Expression => {
    const unit = cursor.expectOneOf(...INTERVAL_PARTS);
    cursor.expect("=>");
    return { kind: "arithmetic", operator: "*", left: intervalOf(`1 ${unit}`, at), right: parse(), at };
  });
  if (parts.length > INTERVAL_PARTS.length) throw new SqlError("MAKE_INTERVAL has each argument once.", at);
  cursor.expect(")");
  const sum = (left: Expression, right: Expression): Expression => ({
    kind: "arithmetic",
    operator: "+",
    left,
    right,
    at,
  });
  return parts.reduce(sum);
}
