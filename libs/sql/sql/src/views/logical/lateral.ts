// The tables in FROM that can use the columns of the tables before them: functions, and subqueries with LATERAL.
import { columnsIn } from "../../analysis/inputs";
import { type Expression, type FunctionTable, notInViews, type SortKey, type Span } from "../../syntax";
import { jsonColumnsOf } from "../functions/json-sets";
import { isNull } from "./build";
import type { Columns } from "./columns";
import { lookup, withOuterRows } from "./correlation";
import { allOf, within } from "./joins";
import { aliased, type Named } from "./names";
import type { ViewNode } from "./nodes";
import { asWritten, type Resolver } from "./resolver";
import { conditionsOf, joinedOf, type Product, type Selected } from "./select";
import { expansionOf } from "./set-functions";

/** Where a table joins the rows before it. */
export interface Attachment {
  readonly left: Product;
  /** Set for LEFT JOIN, with its condition. */
  readonly outer?: { readonly on: Expression | undefined } | undefined;
  readonly resolver: Resolver;
  readonly columns: Columns;
}

export function productOf(parts: readonly Product[]): Product {
  const present = parts.filter(({ inputs, scope }) => inputs.length + scope.length > 0);
  return {
    inputs: parts.flatMap(({ inputs }) => inputs),
    conditions: parts.flatMap(({ conditions }) => conditions),
    scope: parts.flatMap(({ scope }) => scope),
    order: present.length === 1 ? present[0]!.order : [],
  };
}

export const asOptional = (scope: readonly Named[]): Named[] => scope.map((each) => ({ ...each, isOptional: true }));

/**
 * Adds the lateral table to the one input that has all columns in `needs`, so that WHERE can still order the joins of the
 * other inputs. If no single input has them, the inputs are joined first.
 */
function extending(
  { left, outer, resolver, columns }: Attachment,
  needs: readonly Expression[],
  added: { readonly scope: readonly Named[]; readonly order: readonly SortKey[] },
  extend: (node: ViewNode) => ViewNode,
): Product {
  const plain = columnsIn(resolver.expanded(needs)).filter((column) => !resolver.usesDerived(column));
  const index = left.inputs.findIndex((input) => plain.every(within(input)));
  const scope = [...left.scope, ...(outer ? asOptional(added.scope) : added.scope)];
  const order = [...left.order, ...added.order];
  const extended = (node: ViewNode) => extend(resolver.provide(node, needs));
  if (index >= 0) return { ...left, inputs: left.inputs.with(index, extended(left.inputs[index]!)), scope, order };
  const conditions = left.conditions.filter((each) => resolver.usesOuter([each]));
  const own = left.conditions.filter((each) => !conditions.includes(each));
  return { inputs: [extended(joinedOf({ ...left, conditions: own }, resolver, columns))], conditions, scope, order };
}

/** `call` is resolved. @throws SqlError */
export function withFunction(table: FunctionTable, call: Expression, attachment: Attachment): Product {
  const { left, outer, resolver, columns } = attachment;
  const { name, hasOrdinality, at } = table;
  if (outer && !(outer.on?.kind === "literal" && outer.on.value === true))
    throw notInViews("this condition in the LEFT JOIN of a function", at, "Write ON TRUE, or use a subquery.");
  const isBuiltIn = call.kind === "call" && !columns.context.functions.find(call.name.text);
  const outputs = (isBuiltIn && jsonColumnsOf(call)) || [{ name: name.text, call }];
  const expansion = expansionOf(
    outputs.map((each) => each.call),
    columns,
    outer !== undefined,
  );
  const { values, ordinal, order } = expansion;
  const named = [
    ...outputs.map((each, index) => ({ name: each.name, column: values[index]! })),
    ...(hasOrdinality ? [{ name: "ORDINALITY", column: ordinal }] : []),
  ];
  const scope = aliased(named, name, table.columns);
  // The name of a function with one column also stands for its value.
  if (outputs[0]!.name !== name.text && scope.length === 1 && scope[0]!.name !== name.text)
    scope.push({ ...scope[0]!, name: name.text, isHidden: true });
  if (!resolver.usesOuter([call]))
    return extending(attachment, [call], { scope, order }, (node) => expansion.attach(node, asWritten));
  if (outer) throw notInViews("columns of an outer query in the LEFT JOIN of a function", at, "Use an inner join.");
  // The columns of an outer query join the rows last, so the function is applied with the conditions, of which one needs it.
  resolver.derive(expansion);
  return {
    inputs: left.inputs,
    conditions: [...left.conditions, isNull(ordinal.reference, true)],
    scope: [...left.scope, ...scope],
    order: [...left.order, ...order],
  };
}

/** Joins a subquery that uses columns of the tables before it. @throws SqlError */
export function withLateral(
  { node, scope, sortKeys, correlation }: Selected,
  at: Span,
  attachment: Attachment,
): Product {
  const { left, outer, resolver, columns } = attachment;
  const conditions = conditionsOf(outer?.on, [...left.scope, ...scope], resolver, columns);
  const needs = [
    ...correlation.free.map(({ reference }) => reference),
    ...columnsIn(conditions).filter((column) => !within(node)(column)),
  ];
  if (resolver.usesOuter(needs) || conditions.some((each) => resolver.usesDerived(each)))
    throw notInViews(
      "LATERAL with columns of an outer query, or with a subquery in ON",
      at,
      "Use a subquery in the select list.",
    );
  const order = left.order.length > 0 || columns.context.environment.startMs === undefined ? sortKeys : [];
  return extending(attachment, needs, { scope, order }, (from) => {
    const sides = withOuterRows(from, node, correlation, asWritten);
    const join = lookup(sides.outer, sides.inner, correlation, columns);
    return { ...join, isLookup: false, isLeft: outer !== undefined, condition: allOf(conditions) };
  });
}
