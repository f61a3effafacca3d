/** A busy machine can delay a step for seconds. A limit of this length is taken to be out of its reach. */
const SAFE_MS = 10_000;

/** Names of limits, whose expiry changes an outcome. Intervals, backoffs and the waits of a fetch only change its time. */
const LIMIT =
  /timeout|deadline|expiration|timelimit|lockduration|lagtimemax|maxpollinterval|maxblock|maxage|reauth|stall|silence|idle/;
/** Such a name can also belong to an interval, a bound of other limits, or a duration in another unit. */
const NO_LIMIT = /(check|cleanup)interval|(?<!ad)min|(?<!ms|msmax|timeout)$/;

/** What shows that a test controls the time: the clocks of e2e-support, Jest's fake timers, or a function that replaces the clock. */
const VIRTUAL_TIME =
  /\bVirtualClock\b|\buseFakeTimers\b|\buseStallFreeTime\b|\bmonotonicMs: (?!.*(Date|performance)\.now)/;

const OPERATIONS = { "*": (a, b) => a * b, "/": (a, b) => a / b };

function numberOf(node, context) {
  switch (node?.type) {
    case "Literal":
      return /^\d+$/.test(String(node.value)) ? Number(node.value) : undefined;
    case "Identifier": {
      const declarator = declarationOf(node, context);
      return declarator?.parent.kind === "const" ? numberOf(declarator.init, context) : undefined;
    }
    case "TSAsExpression":
      return numberOf(node.expression, context);
    case "CallExpression":
      return node.callee.name === "String" ? numberOf(node.arguments[0], context) : undefined;
    case "TemplateLiteral":
      return node.quasis.every(({ value }) => value.raw === "") ? numberOf(node.expressions[0], context) : undefined;
    case "BinaryExpression":
      return OPERATIONS[node.operator]?.(numberOf(node.left, context), numberOf(node.right, context));
    default:
      return undefined;
  }
}

function declarationOf(identifier, context) {
  for (let scope = context.sourceCode.getScope(identifier); scope !== null; scope = scope.upper) {
    const variable = scope.set.get(identifier.name);
    if (variable !== undefined) return variable.defs[0]?.node;
  }
  return undefined;
}

const rootNameOf = (node) =>
  node.name ?? ((node.callee ?? node.object) ? rootNameOf(node.callee ?? node.object) : undefined);
const isCallOf = (names) => (node) => node.type === "CallExpression" && names.includes(rootNameOf(node));
const isTest = isCallOf(["it", "test"]);

/** The argument of a matcher describes a result, and sets no limit. */
const isExpectation = (node) => isCallOf(["expect"])(node) && node.callee.type === "MemberExpression";

/** Whether the code with this node waits for anything. Otherwise, no timer can fire while it runs. */
function waits(ancestors, { sourceCode }) {
  const scope = ancestors.find(isTest) ?? sourceCode.ast;
  return sourceCode
    .getTokens(scope)
    .some(({ value }) => ["async", "await", "then", "resolves", "rejects"].includes(value));
}

/** Whether the test with this node, or code that all tests of the file share, controls the time. */
function hasVirtualTime(ancestors, tests, { sourceCode }) {
  const own = ancestors.find(isTest);
  const imports = sourceCode.ast.body.filter(({ type }) => type === "ImportDeclaration");
  let text = sourceCode.text;
  const otherTests = tests.filter((test) => test !== own && own !== undefined);
  for (const { range } of [...imports, ...otherTests, ...sourceCode.getAllComments()]) {
    text = text.slice(0, range[0]) + " ".repeat(range[1] - range[0]) + text.slice(range[1]);
  }
  return VIRTUAL_TIME.test(text);
}

/** The visitors of an ESLint rule that call `report` for each short limit on the real clock. */
export function findShortLimits(context, report) {
  const tests = [];
  const found = [];
  const check = (node, key, value) => {
    const name = String(key.name ?? key.value);
    const words = name.toLowerCase().replace(/[^a-z]/g, "");
    const limitMs = numberOf(value, context);
    if (LIMIT.test(words) && !NO_LIMIT.test(words) && limitMs > 0 && limitMs < SAFE_MS) {
      found.push({ node, data: { name, limitMs } });
    }
  };
  /** Jest measures its own timeouts on the real clock, whatever the test does to its globals. */
  const checkJestTimeout = (value) => {
    const limitMs = numberOf(value, context);
    if (limitMs > 0 && limitMs < SAFE_MS) report(value, { name: "Jest's timeout", limitMs });
  };
  return {
    CallExpression(node) {
      if (!isTest(node) || isTest(node.parent)) return;
      tests.push(node);
      checkJestTimeout(node.arguments[2]);
    },
    "CallExpression[callee.name=/^(before|after)(All|Each)$/]": (node) => checkJestTimeout(node.arguments[1]),
    "CallExpression[callee.property.name='setTimeout']"(node) {
      if (node.callee.object.name === "jest") checkJestTimeout(node.arguments[0]);
      else check(node, { name: "a timeout" }, node.arguments[0]);
    },
    "AssignmentExpression[operator='='][left.type='MemberExpression']": (node) =>
      check(node, node.left.property, node.right),
    "CallExpression[callee.property.name='set'][arguments.0.value=/\\.ms$/]": (node) => check(node, ...node.arguments),
    "ObjectExpression > Property": (node) => check(node, node.key, node.value),
    "AssignmentPattern[left.type='Identifier']": (node) => check(node, node.left, node.right),
    "NewExpression > * > ArrayExpression[elements.length=2][elements.0.value=/\\.ms$/]": (node) =>
      check(node, ...node.elements),
    "Literal[value=/^[a-z.]+\\.ms=\\d+$/]": (node) => {
      const [name, value] = node.value.split("=");
      check(node, { name }, { type: "Literal", value });
    },
    "CallExpression[callee.name=/^within(OrThrow)?$/], CallExpression[callee.object.name='AbortSignal']": (node) =>
      check(node, { name: "a timeout" }, node.arguments[0]),
    "CallExpression[callee.name='holdsWithin']": (node) => check(node, { name: "a timeout" }, node.arguments[1]),
    "Program:exit"() {
      for (const { node, data } of found) {
        const ancestors = context.sourceCode.getAncestors(node);
        const isExpected = ancestors.some((each) => isExpectation(each) && node.range[0] > each.callee.range[1]);
        if (!isExpected && waits(ancestors, context) && !hasVirtualTime(ancestors, tests, context)) report(node, data);
      }
    },
  };
}
