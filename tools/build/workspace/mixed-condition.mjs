// A lint rule: a condition that mixes `&&` and `||` has at most three operands. A longer one holds several cases without names.

const OPERANDS_MAX = 3;

const isAndOr = (node) => node.type === "LogicalExpression" && node.operator !== "??";
const isNot = (node) => node.type === "UnaryExpression" && node.operator === "!";

function operatorsOf(node) {
  if (isNot(node)) return operatorsOf(node.argument);
  return isAndOr(node) ? [node.operator, ...operatorsOf(node.left), ...operatorsOf(node.right)] : [];
}

function isOperand({ parent }) {
  return isNot(parent) ? isOperand(parent) : isAndOr(parent);
}

export const mixedCondition = {
  meta: {
    type: "suggestion",
    schema: [],
    messages: {
      mixed: "This condition mixes && and || in {{count}} operands. Name its parts, or return early.",
    },
  },
  create: (context) => ({
    LogicalExpression(node) {
      if (isOperand(node)) return;
      const operators = operatorsOf(node);
      const count = operators.length + 1;
      if (count > OPERANDS_MAX && new Set(operators).size > 1)
        context.report({ node, messageId: "mixed", data: { count } });
    },
  }),
};
