import type { Call, Expression, SortKey } from "./ast";

/** A copy of the node with each direct subexpression replaced, in the order of the text. */
export function mapChildren(node: Expression, map: (child: Expression) => Expression): Expression {
  const each = (nodes: readonly Expression[]) => nodes.map((child) => map(child));
  const sorted = (keys: readonly SortKey[]) => keys.map((key) => ({ ...key, expression: map(key.expression) }));
  switch (node.kind) {
    case "literal":
    case "column":
    case "parameter":
    case "timeUnit":
    case "interval":
      return node;
    case "call":
      return {
        ...node,
        args: each(node.args),
        ...(node.orderBy && { orderBy: sorted(node.orderBy) }),
        ...(node.filter && { filter: map(node.filter) }),
      };
    // The call of a window function is not a child, because it does not aggregate the rows of the query. Its arguments are children.
    case "window":
      return {
        ...node,
        call: mapChildren(node.call, map) as Call,
        partitionBy: each(node.partitionBy),
        orderBy: sorted(node.orderBy),
      };
    // The expressions within a subquery have another scope, so they are not children.
    case "subquery":
      return node.operand ? { ...node, operand: map(node.operand) } : node;
    case "lambda":
      return { ...node, body: map(node.body) };
    case "field":
      return { ...node, base: map(node.base) };
    case "subscript":
      return { ...node, base: map(node.base), index: map(node.index) };
    case "sign":
    case "not":
    case "isNull":
    case "cast":
    case "atTimeZone":
      return { ...node, operand: map(node.operand) };
    case "arithmetic":
    case "comparison":
      return { ...node, left: map(node.left), right: map(node.right) };
    case "logical":
      return { ...node, operands: each(node.operands) };
    case "between":
      return { ...node, operand: map(node.operand), low: map(node.low), high: map(node.high) };
    case "in":
      return { ...node, operand: map(node.operand), list: each(node.list) };
    case "like":
      return { ...node, operand: map(node.operand), pattern: map(node.pattern) };
    case "case":
      return {
        ...node,
        operand: node.operand && map(node.operand),
        branches: node.branches.map(({ when, result }) => ({ when: map(when), result: map(result) })),
        otherwise: node.otherwise && map(node.otherwise),
      };
    case "array":
      return { ...node, elements: each(node.elements) };
    case "map":
      return { ...node, entries: node.entries.map(({ key, value }) => ({ key: map(key), value: map(value) })) };
    case "struct":
      return { ...node, fields: node.fields.map(({ name, value }) => ({ name, value: map(value) })) };
  }
}

export function childrenOf(node: Expression): Expression[] {
  const children: Expression[] = [];
  mapChildren(node, (child) => {
    children.push(child);
    return child;
  });
  return children;
}

/** Replaces nodes from the top down. A replacement is not visited; undefined keeps the node and visits its children. */
export function rewrite(node: Expression, replace: (node: Expression) => Expression | undefined): Expression {
  return replace(node) ?? mapChildren(node, (child) => rewrite(child, replace));
}

/** The node and all nodes below it, parents first. */
export function descendantsOf(node: Expression, found: Expression[] = []): Expression[] {
  found.push(node);
  for (const child of childrenOf(node)) descendantsOf(child, found);
  return found;
}

/** Whether a call of CONCAT was written as `a || b`. */
export function isConcatenationOperator(node: Expression): node is Call {
  return node.kind === "call" && node.name.at.source.text.startsWith("||", node.name.at.start);
}
