// A lint rule: the delay of a timer must be a constant, or go through `timerMs`.
//
// Node's timers fire immediately if the delay exceeds 2^31 - 1 ms. The longest time of a client or a configuration is Kafka's
// INT_MAX or LONG_MAX, and often something is added to it, so a timer that should never fire would fire at once.
//
// Constants are numbers, `const` variables computed from them, and `Math.min` with one of them.
import ts from "typescript";

const TIMER_MS_MAX = 2 ** 31 - 1;
const { SyntaxKind } = ts;

const operations = new Map([
  [SyntaxKind.PlusToken, (a, b) => a + b],
  [SyntaxKind.MinusToken, (a, b) => a - b],
  [SyntaxKind.AsteriskToken, (a, b) => a * b],
  [SyntaxKind.SlashToken, (a, b) => a / b],
  [SyntaxKind.AsteriskAsteriskToken, (a, b) => a ** b],
  [SyntaxKind.BarBarToken, Math.max],
  [SyntaxKind.QuestionQuestionToken, Math.max],
]);

/** The maximum value of an expression, as far as the source determines it; otherwise Infinity. */
function mostOf(node, checker) {
  const most = (each) => mostOf(each, checker);
  switch (node.kind) {
    case SyntaxKind.NumericLiteral:
      return Number(node.text);
    case SyntaxKind.ParenthesizedExpression:
    case SyntaxKind.NonNullExpression:
    case SyntaxKind.AsExpression:
      return most(node.expression);
    case SyntaxKind.ConditionalExpression:
      return Math.max(most(node.whenTrue), most(node.whenFalse));
    case SyntaxKind.BinaryExpression: {
      const [left, right] = [most(node.left), most(node.right)];
      const operation = operations.get(node.operatorToken.kind);
      return left === Infinity || right === Infinity || operation === undefined ? Infinity : operation(left, right);
    }
    case SyntaxKind.CallExpression: {
      const callee = node.expression.getText();
      if (callee === "timerMs") return TIMER_MS_MAX;
      if (callee === "Math.min") return Math.min(...node.arguments.map(most));
      return /^Math\.(max|ceil|floor|round|trunc)$/.test(callee) ? Math.max(...node.arguments.map(most)) : Infinity;
    }
    case SyntaxKind.Identifier: {
      let symbol = checker.getSymbolAtLocation(node);
      if (symbol !== undefined && symbol.flags & ts.SymbolFlags.Alias) symbol = checker.getAliasedSymbol(symbol);
      const declaration = symbol?.valueDeclaration;
      const isConstant =
        declaration?.kind === SyntaxKind.VariableDeclaration &&
        (declaration.parent.flags & ts.NodeFlags.Const) !== 0 &&
        declaration.initializer !== undefined;
      return isConstant ? most(declaration.initializer) : Infinity;
    }
    default:
      return Infinity;
  }
}

export const timerLength = {
  meta: {
    type: "problem",
    schema: [],
    messages: {
      unbounded:
        "Node's timers fire at once above 2^31 - 1 ms, and `{{delay}}` may be longer: write `timerMs({{delay}})` (@moldau/base).",
    },
  },
  create(context) {
    const { program, esTreeNodeToTSNodeMap } = context.sourceCode.parserServices;
    const checker = program.getTypeChecker();
    /** The position of the delay among the arguments of functions that start a timer. */
    const delayAt = new Map([
      ["setTimeout", 1],
      ["setInterval", 1],
      ["AbortSignal.timeout", 0],
    ]);
    return {
      ImportDeclaration({ source, specifiers }) {
        if (source.value !== "node:timers/promises") return;
        for (const { imported, local } of specifiers) {
          if (imported?.name === "setTimeout" || imported?.name === "setInterval") delayAt.set(local.name, 0);
        }
      },
      CallExpression({ callee, arguments: given }) {
        const delay = given[delayAt.get(context.sourceCode.getText(callee))];
        if (delay === undefined || mostOf(esTreeNodeToTSNodeMap.get(delay), checker) <= TIMER_MS_MAX) return;
        context.report({
          node: delay,
          messageId: "unbounded",
          data: { delay: context.sourceCode.getText(delay) },
        });
      },
    };
  },
};
