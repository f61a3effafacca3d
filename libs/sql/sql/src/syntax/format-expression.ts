// Expressions and the queries that they can contain, as text. Parsing the text gives the same tree, so equal texts also identify equal expressions.
import { quoteName, quoteString } from "@moldau/sql-catalog";
import type {
  Call,
  Expression,
  Frame,
  Name,
  NamedQuery,
  Relation,
  RelationName,
  SelectItem,
  SortKey,
  TableExpression,
  TypeNode,
  ViewQuery,
  ViewSelect,
} from "./ast";
import { Precedence } from "./precedence";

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
      return node.length !== undefined ? `${node.name}(${node.length})` : quoteName(node.name);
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
    case "subquery":
      return node.operand ? Precedence.predicate : Precedence.primary;
    default:
      return Precedence.primary;
  }
}

/** Formats an operand, in parentheses if it binds less tightly than `precedence`. */
function formatOperand(node: Expression, precedence: number): string {
  return precedenceOf(node) < precedence ? `(${formatExpression(node)})` : formatExpression(node);
}

export function formatExpressions(nodes: readonly Expression[]): string {
  return nodes.map(formatExpression).join(", ");
}

export function formatExpression(node: Expression): string {
  // Operators associate to the left, so only a left operand may have the same precedence without parentheses.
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
    case "call":
      return formatCall(node);
    case "window": {
      const partition = node.partitionBy.length > 0 && `PARTITION BY ${formatExpressions(node.partitionBy)}`;
      const parts = words(
        node.base && name(node.base),
        partition,
        formatOrder(node.orderBy),
        node.frame && frame(node.frame),
      );
      return `${formatCall(node.call)} OVER (${parts})`;
    }
    case "subquery":
      return words(
        node.operand && tight(node.operand),
        node.use !== "VALUE" && node.use,
        `(${formatViewQuery(node.query)})`,
      );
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

/** Joins the parts that are present. */
export function words(...parts: (string | false | undefined)[]): string {
  return parts.filter(Boolean).join(" ");
}

const name = ({ text }: Name) => quoteName(text);
const names = (list: readonly Name[]) => list.length > 0 && `(${list.map(name).join(", ")})`;

function formatCall(node: Call): string {
  const isCountAll = node.name.text === "COUNT" && node.args.length === 0;
  const order = formatOrder(node.orderBy ?? []);
  const args = isCountAll
    ? "*"
    : words(node.distinct && "DISTINCT", formatExpressions(node.args), !node.isWithinGroup && order);
  return words(
    `${name(node.name)}(${args})`,
    node.isWithinGroup && `WITHIN GROUP (${order})`,
    node.filter && `FILTER (WHERE ${formatExpression(node.filter)})`,
  );
}

function frame({ unit, start, end, isOfTime }: Frame): string {
  const length = (amount: number) => (isOfTime ? `INTERVAL '${amount} milliseconds'` : amount);
  const bound = (distance: number) =>
    distance === 0
      ? "CURRENT ROW"
      : `${Number.isFinite(distance) ? length(Math.abs(distance)) : "UNBOUNDED"} ${distance < 0 ? "PRECEDING" : "FOLLOWING"}`;
  return `${unit} BETWEEN ${bound(start)} AND ${bound(end)}`;
}

export function formatOrder(keys: readonly SortKey[]): string | false {
  const texts = keys.map(({ expression, descending, nulls }) =>
    words(formatExpression(expression), descending && "DESC", nulls && `NULLS ${nulls}`),
  );
  return keys.length > 0 && `ORDER BY ${texts.join(", ")}`;
}

export const formatNamedColumns = (node: Pick<NamedQuery, "name" | "columns">): string =>
  words(name(node.name), names(node.columns));

export function formatViewQuery({ common, operator, terms, orderBy, limit, offset }: ViewQuery): string {
  const named = common.map((each) => `${formatNamedColumns(each)} AS (${formatViewQuery(each.query)})`);
  return words(
    common.length > 0 && `WITH ${named.join(", ")}`,
    terms.map((term) => (term.kind === "select" ? select(term) : `(${formatViewQuery(term)})`)).join(` ${operator} `),
    formatOrder(orderBy),
    limit !== undefined && `LIMIT ${limit}`,
    offset !== undefined && `OFFSET ${offset}`,
  );
}

function select(node: ViewSelect): string {
  return words(
    node.distinct ? "SELECT DISTINCT" : "SELECT",
    node.distinctOn.length > 0 && `DISTINCT ON (${formatExpressions(node.distinctOn)})`,
    node.items.map(formatSelectItem).join(", "),
    node.from.length > 0 && `FROM ${node.from.map(table).join(", ")}`,
    node.where && `WHERE ${formatExpression(node.where)}`,
    grouping(node),
    node.having && `HAVING ${formatExpression(node.having)}`,
  );
}

function grouping({ groupBy, groupingSets }: ViewSelect): string | false {
  const sets = groupingSets?.map((set) => `(${formatExpressions(set.map((index) => groupBy[index]!))})`);
  if (sets) return `GROUP BY GROUPING SETS (${sets.join(", ")})`;
  return groupBy.length > 0 && `GROUP BY ${formatExpressions(groupBy)}`;
}

function table(node: TableExpression): string {
  if (node.kind === "name") return formatRelation(node);
  if (node.kind === "subquery")
    return words(node.isLateral && "LATERAL", `(${formatViewQuery(node.query)})`, "AS", formatNamedColumns(node));
  if (node.kind === "function")
    return words(formatCall(node.call), node.hasOrdinality && "WITH ORDINALITY", "AS", formatNamedColumns(node));
  const right = "left" in node.right ? `(${table(node.right)})` : table(node.right);
  const condition = node.using ? `USING ${names(node.using)}` : node.on && `ON ${formatExpression(node.on)}`;
  return words(table(node.left), node.isNatural && "NATURAL", node.kind, "JOIN", right, condition);
}

export function formatSelectItem(node: SelectItem): string {
  switch (node.kind) {
    case "all":
      return node.source ? `${name(node.source)}.*` : "*";
    case "allFields":
      return `${formatOperand(node.base, Precedence.primary)}->*`;
    case "expression":
      return words(formatExpression(node.expression), node.alias && `AS ${name(node.alias)}`);
  }
}

export function formatRelationName({ text, path = [text] }: RelationName): string {
  return path.map(quoteName).join(".");
}

export function formatRelation(node: Relation): string {
  return words(node.isOnly && "ONLY", formatRelationName(node.name), node.alias && `AS ${name(node.alias)}`);
}
