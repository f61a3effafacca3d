// A lint rule: `push` must not decide a branch. A reader does not expect a condition to change a list.

const BRANCHES = new Set(["IfStatement", "ConditionalExpression", "WhileStatement", "DoWhileStatement"]);
const OPERATORS = new Set(["ChainExpression", "UnaryExpression", "BinaryExpression", "LogicalExpression"]);

function isInCondition(node) {
  const { parent } = node;
  if (BRANCHES.has(parent.type)) return parent.test === node;
  return OPERATORS.has(parent.type) && isInCondition(parent);
}

export const noPushInCondition = {
  meta: {
    type: "suggestion",
    schema: [],
    messages: {
      push: "This condition changes a list. Use `addTo` (@moldau/base), `Map.groupBy`, or a statement of its own.",
    },
  },
  create: (context) => ({
    'CallExpression[callee.property.name="push"]'(node) {
      if (isInCondition(node)) context.report({ node, messageId: "push" });
    },
  }),
};
