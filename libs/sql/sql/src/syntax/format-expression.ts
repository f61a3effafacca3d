// Expressions as text. Parsing the text gives the same tree, so equal texts also identify equal expressions.
import type { Expression, TypeNode } from "./ast";
import { RESERVED_WORDS } from "./lexer";
import { Precedence } from "./precedence";

export function quoteString(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Words that are not reserved, but that the parser reads as keywords in some places where a name can stand. */
const AMBIGUOUS_WORDS = new Set(["ALL", "ARRAY", "DECIMAL", "EXTENDED", "MAP", "STREAMS", "STRUCT", "TABLES"]);

/** Adds back quotes if the name needs them. */
export function quoteName(name: string): string {
  const isPlain = /^[A-Z_][A-Z\d_@]*$/.test(name) && !RESERVED_WORDS.has(name) && !AMBIGUOUS_WORDS.has(name);
  return isPlain ? name : `\`${name.replaceAll("`", "``")}\``;
}

export function formatTypeNode(node: TypeNode): string {
  switch (node.kind) {
    case "DECIMAL":
      return `DECIMAL(${node.precision}, ${node.scale})`;
    case "ARRAY":
      return `ARRAY<${formatTypeNode(node.element)}>`;
    case "MAP":
      return `MAP<${formatTypeNode(node.key)}, ${formatTypeNode(node.value)}>`;
    case "STRUCT":
      return `STRUCT<${node.fields.map(({ name, type }) => `${quoteName(name.text)} ${formatTypeNode(type)}`).join(", ")}>`;
    case "CUSTOM":
      return node.length !== undefined ? `CHAR(${node.length})` : quoteName(node.name);
    default:
      return node.kind;
  }
}

function precedenceOf(node: Expression): number {
  switch (node.kind) {
    case "logical":
      return node.operator === "OR" ? Precedence.or : Precedence.and;
    case "not":
      return Precedence.not;
    case "comparison":
    case "isNull":
    case "between":
    case "in":
    case "like":
      return Precedence.predicate;
    case "arithmetic":
      return node.operator === "+" || node.operator === "-" ? Precedence.sum : Precedence.product;
    case "sign":
      return Precedence.sign;
    case "atTimeZone":
      return Precedence.timeZone;
    default:
      return Precedence.primary;
  }
}

/** Formats an operand, in parentheses if it binds less tightly than `precedence`. */
export function formatOperand(node: Expression, precedence: number): string {
  return precedenceOf(node) < precedence ? `(${formatExpression(node)})` : formatExpression(node);
}

export function formatExpressions(nodes: readonly Expression[]): string {
  return nodes.map(formatExpression).join(", ");
}

export function formatExpression(node: Expression): string {
  const left = (operand: Expression) => formatOperand(operand, precedenceOf(node));
  const tight = (operand: Expression) => formatOperand(operand, precedenceOf(node) + 1);
  const not = "negated" in node && node.negated ? "NOT " : "";
  switch (node.kind) {
    case "literal":
      return node.text;
    case "column":
      return node.source === undefined ? quoteName(node.name) : `${quoteName(node.source)}.${quoteName(node.name)}`;
    case "parameter":
      return quoteName(node.name);
    case "timeUnit":
      return node.unit;
    case "interval":
      return `INTERVAL ${quoteString(node.text)}`;
    case "call": {
      const isCountAll = node.name.text === "COUNT" && node.args.length === 0;
      const args = isCountAll ? "*" : `${node.distinct ? "DISTINCT " : ""}${formatExpressions(node.args)}`;
      const filter = node.filter ? ` FILTER (WHERE ${formatExpression(node.filter)})` : "";
      return `${quoteName(node.name.text)}(${args})${filter}`;
    }
    case "lambda":
      return `(${node.parameters.map(quoteName).join(", ")}) => ${formatExpression(node.body)}`;
    case "field":
      return `${left(node.base)}->${quoteName(node.name.text)}`;
    case "subscript":
      return `${left(node.base)}[${formatExpression(node.index)}]`;
    case "sign": {
      // A minus sign would become part of a number, or start a comment with another one.
      const operand = left(node.operand);
      return node.operator + (/^[\d.]/.test(operand) ? `(${operand})` : operand.replace(/^-/, " -"));
    }
    case "arithmetic":
      return `${left(node.left)} ${node.operator} ${tight(node.right)}`;
    case "comparison":
      return `${tight(node.left)} ${node.operator} ${tight(node.right)}`;
    case "logical":
      return node.operands.map(tight).join(` ${node.operator} `);
    case "not":
      return `NOT ${left(node.operand)}`;
    case "isNull":
      return `${tight(node.operand)} IS ${not}NULL`;
    case "between":
      return `${tight(node.operand)} ${not}BETWEEN ${tight(node.low)} AND ${tight(node.high)}`;
    case "in":
      return `${tight(node.operand)} ${not}IN (${formatExpressions(node.list)})`;
    case "like": {
      const escape = node.escape === undefined ? "" : ` ESCAPE ${quoteString(node.escape)}`;
      return `${tight(node.operand)} ${not}${node.ignoresCase ? "ILIKE" : "LIKE"} ${tight(node.pattern)}${escape}`;
    }
    case "case":
      return [
        node.operand ? `CASE ${formatExpression(node.operand)}` : "CASE",
        ...node.branches.map(({ when, result }) => `WHEN ${formatExpression(when)} THEN ${formatExpression(result)}`),
        node.otherwise ? `ELSE ${formatExpression(node.otherwise)} END` : "END",
      ].join(" ");
    case "cast":
      return `CAST(${formatExpression(node.operand)} AS ${formatTypeNode(node.type)})`;
    case "atTimeZone":
      return `${left(node.operand)} AT TIME ZONE ${quoteString(node.zone)}`;
    case "array":
      return `ARRAY[${formatExpressions(node.elements)}]`;
    case "map":
      return `MAP(${node.entries.map(({ key, value }) => assignment(formatExpression(key), value)).join(", ")})`;
    case "struct":
      return `STRUCT(${node.fields.map(({ name, value }) => assignment(quoteName(name.text), value)).join(", ")})`;
  }
}

function assignment(target: string, value: Expression): string {
  return `${target} := ${formatExpression(value)}`;
}
