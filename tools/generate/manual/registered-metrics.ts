// Finds the metrics that a source file registers. Scraping a cluster would be slow, and would miss the metrics that
// appear only with TLS, quotas or failures. Names are often built by local helpers and loops, so this module evaluates
// constant expressions. It throws on a registration that it cannot evaluate, so that no metric is left out silently.
import ts from "typescript";

export interface Metric {
  readonly name: string;
  readonly type: string;
  readonly help: string;
  readonly labels: readonly string[];
}

/** The values of parameters and loop variables. */
type Bindings = ReadonlyMap<ts.Node, () => unknown>;

/** Thrown when an expression depends on a parameter or loop variable that has no value yet. */
class Unbound extends Error {
  constructor(readonly declaration: ts.Node) {
    super(`${declaration.getText()} has no constant value`);
  }
}

export function registeredMetrics(fileName: string, text: string): Metric[] {
  const file = ts.createSourceFile(fileName, text, ts.ScriptTarget.Latest, true);
  const options = { noLib: true, noResolve: true, types: [] };
  const host = { ...ts.createCompilerHost(options), getSourceFile: () => file };
  const checker = ts.createProgram([fileName], options, host).getTypeChecker();
  const calls = descendants(file).filter(ts.isCallExpression);
  const unsupported = (node: ts.Node) => new Error(`${fileName}: cannot evaluate ${node.getText()} for the manual`);

  function evaluate(node: ts.Node, bindings: Bindings): unknown {
    const of = (child: ts.Node) => evaluate(child, bindings);
    if (ts.isStringLiteralLike(node)) return node.text;
    if (ts.isAsExpression(node)) return of(node.expression);
    if (ts.isArrayLiteralExpression(node)) return node.elements.map(of);
    if (ts.isTemplateExpression(node)) {
      const spans = node.templateSpans.map((span) => String(of(span.expression)) + span.literal.text);
      return node.head.text + spans.join("");
    }
    if (ts.isIdentifier(node)) {
      const declaration = checker.getSymbolAtLocation(node)?.valueDeclaration;
      if (declaration === undefined) throw unsupported(node);
      if (bindings.has(declaration)) return bindings.get(declaration)!();
      if (ts.isVariableDeclaration(declaration) && declaration.initializer) return of(declaration.initializer);
      throw new Unbound(declaration);
    }
    if (ts.isArrowFunction(node)) return node;
    if (!ts.isCallExpression(node)) throw unsupported(node);
    const [callee, [argument]] = [node.expression, node.arguments];
    if (ts.isPropertyAccessExpression(callee) && callee.name.text === "toLowerCase") {
      return String(of(callee.expression)).toLowerCase();
    }
    if (callee.getText() === "Object.entries" && argument && ts.isObjectLiteralExpression(argument)) {
      return argument.properties.filter(ts.isPropertyAssignment).map((p) => [p.name.getText(), of(p.initializer)]);
    }
    const helper = of(callee) as ts.ArrowFunction;
    return evaluate(helper.body, withArguments(helper, node, bindings));
  }

  function withArguments(helper: ts.SignatureDeclaration, call: ts.CallExpression, bindings: Bindings): Bindings {
    // Arguments are evaluated lazily, since most helpers also take a callback.
    const values = helper.parameters.map((p, at) => [p, () => evaluate(call.arguments[at]!, bindings)] as const);
    return new Map([...bindings, ...values]);
  }

  /** Calls `use` for each call of the helper, or each iteration of the loop, that its result depends on. */
  function expand<T>(bindings: Bindings, use: (bindings: Bindings) => T[]): T[] {
    try {
      return use(bindings);
    } catch (error) {
      if (!(error instanceof Unbound)) throw error;
      const { declaration } = error;
      if (ts.isParameter(declaration)) {
        const helper = declaration.parent;
        const holder = helper.parent;
        const name = ts.isBinaryExpression(holder) ? holder.left : (holder as ts.VariableDeclaration).name;
        const callee = helper.name ?? name;
        // Helpers in different scopes may have the same name.
        const isCallee = (node: ts.Node) =>
          node.getText() === callee?.getText() &&
          checker.getSymbolAtLocation(node) === checker.getSymbolAtLocation(callee);
        const uses = calls.filter(({ expression }) => isCallee(expression));
        if (uses.length === 0) throw unsupported(declaration);
        return uses.flatMap((call) => expand(bindings, (outer) => use(withArguments(helper, call, outer))));
      }
      const loop = ts.findAncestor(declaration, ts.isForOfStatement);
      if (loop === undefined) throw unsupported(declaration);
      return (evaluate(loop.expression, bindings) as unknown[]).flatMap((item) => {
        const values = ts.isBindingElement(declaration)
          ? [...declaration.parent.elements].map((element, at) => [element, () => (item as unknown[])[at]] as const)
          : [[declaration, () => item] as const];
        return expand(new Map([...bindings, ...values]), use);
      });
    }
  }

  return calls.flatMap((call) => {
    const method = /\bmetrics\s*\.(counter|observedCounter|gauge|histogram)$/.exec(call.expression.getText())?.[1];
    if (method === undefined) return [];
    const type = method === "observedCounter" ? "counter" : method;
    return expand(new Map(), (bindings): Metric[] => {
      const args = call.arguments
        .slice(0, 3)
        .filter((argument) => !ts.isArrowFunction(argument))
        .flatMap((argument) =>
          ts.isSpreadElement(argument) ? evaluate(argument.expression, bindings) : [evaluate(argument, bindings)],
        );
      const [name, help, labels = []] = args as [string, string, string[]?];
      return [{ name, type, help, labels }];
    });
  });
}

function descendants(node: ts.Node): ts.Node[] {
  const found = [node];
  node.forEachChild((child) => void found.push(...descendants(child)));
  return found;
}
