// The parser of expressions, for both dialects. It is a Pratt parser: `operand` reads what can start an expression, and
// `extend` applies one operator to its left side. `cursor.standard` is set in the standard (PostgreSQL) dialect, which has
// further forms.

import { SqlError } from "@moldau/sql-catalog";
import type { ArithmeticOperator, Call, CaseBranch, ComparisonOperator, Expression, Name } from "./ast";
import { type Cursor, isToken, NESTING_MAX, requireDistinct } from "./cursor";
import type { Token } from "./lexer";
import { needsDuckDb, notInViews } from "./other-dialects";
import { parseEnclosed, parseMadeInterval } from "./parse-composite";
import {
  acceptOrder,
  acceptStandardOperand,
  negatedIf,
  parseSubquery,
  parseTrim,
  parseWindowDefinition,
  seesSubquery,
  seesTrimmedSide,
} from "./parse-expression-parts";
import { acceptInterval, writtenInterval } from "./parse-interval";
import { acceptLiteral, parseTimeUnit } from "./parse-literal";
import { parseEach, parseQuantified, seesQuantifier } from "./parse-quantified";
import { parseTypeNode } from "./parse-type";
import { Precedence } from "./precedence";
import { standardForm } from "./standard-forms";
import { callOf, operatorCall, STANDARD_OPERATORS, stringOf } from "./standard-operators";
import { childrenOf } from "./traverse";

const OPERATORS: ReadonlyMap<string, number> = new Map([
  ["OR", Precedence.or],
  ["AND", Precedence.and],
  ...["=", "<>", "!=", "<", "<=", ">", ">=", "IS", "NOT", "BETWEEN", "IN", "LIKE", "ILIKE"].map(
    (text) => [text, Precedence.predicate] as const,
  ),
  ["||", Precedence.concatenation],
  ["+", Precedence.sum],
  ["-", Precedence.sum],
  ["*", Precedence.product],
  ["/", Precedence.product],
  ["%", Precedence.product],
  ["AT", Precedence.timeZone],
  ["[", Precedence.primary],
  ["->", Precedence.primary],
  ["::", Precedence.primary],
]);

const TAKES_TIME_UNIT = /^(DATE|TIME|TIMESTAMP)(ADD|SUB)$/;

const KEYWORD_SEPARATORS: ReadonlyMap<string, readonly string[]> = new Map([
  ["EXTRACT", ["FROM"]],
  ["OVERLAY", ["PLACING", "FROM", "FOR"]],
  ["POSITION", ["IN"]],
  ["SUBSTRING", ["FROM", "FOR"]],
]);

export function parseExpressionAt(cursor: Cursor): Expression {
  const expression = new ExpressionParser(cursor).expression();
  return cursor.standard ? standardForm(expression) : expression;
}

/** One or more expressions, which may stand in one pair of parentheses. */
export function parseExpressionList(cursor: Cursor): Expression[] {
  const expressions = new ExpressionParser(cursor).list();
  return cursor.standard ? expressions.map((expression) => standardForm(expression)) : expressions;
}

class ExpressionParser {
  /**
   * The height of each node's tree. It needs a limit of its own, because `a + b + c` makes a deep tree without recursion in
   * the parser.
   */
  private readonly heights = new Map<Expression, number>();
  /** The parameters of the enclosing lambdas. */
  private parameters: readonly string[] = [];
  /** Inside `POSITION(a IN b)`. */
  private isInPosition = false;

  constructor(private readonly cursor: Cursor) {}

  /** Reads an expression whose operators bind more tightly than `floor`. */
  expression(floor = 0): Expression {
    const { cursor } = this;
    return cursor.nested(() => {
      const first = cursor.token;
      return this.withOperators(this.operand(), first, floor);
    });
  }

  /** Reads `a, b` or `(a, b)`. */
  list(): Expression[] {
    const { cursor } = this;
    const expressions = () => cursor.list(() => this.expression());
    if (!cursor.sees("(") || seesSubquery(cursor)) return expressions();
    const first = cursor.token;
    const enclosed = cursor.parenthesized(expressions);
    if (enclosed.length > 1) return enclosed;
    // The parentheses enclose only the start of the first expression, as in `(a + b) * c, d`.
    const head = this.withOperators(enclosed[0]!, first, 0);
    return cursor.accept(",") ? [head, ...expressions()] : [head];
  }

  /** Applies the following operators that bind more tightly than `floor` to an operand that starts at `first`. */
  private withOperators(operand: Expression, first: Token, floor: number): Expression {
    let left = this.checkHeight(operand);
    for (;;) {
      const precedence = this.precedence();
      if (precedence === undefined || precedence <= floor || !this.isOperator()) return left;
      const node = this.extend(left, precedence);
      left = this.checkHeight({ ...node, at: this.cursor.since(first) });
    }
  }

  private precedence(): number | undefined {
    const { cursor } = this;
    const { kind, value } = cursor.token;
    if (kind !== "word" && kind !== "symbol") return undefined;
    if (!cursor.standard) return OPERATORS.get(value);
    if (cursor.sees("SIMILAR", "TO")) return Precedence.predicate;
    if (cursor.sees("COLLATE") && cursor.peek().kind === "quotedName") return Precedence.primary;
    // Before a name, the arrow reads the field of a struct.
    const isField = value === "->" && ["word", "quotedName"].includes(cursor.peek().kind);
    return isField ? Precedence.primary : (STANDARD_OPERATORS.get(value)?.precedence ?? OPERATORS.get(value));
  }

  /** Whether the next token, which can be an operator, is one here. */
  private isOperator(): boolean {
    const { cursor } = this;
    if (cursor.sees("IN")) return !this.isInPosition || cursor.sees("IN", "(");
    if (cursor.standard && cursor.sees("AT")) return cursor.sees("AT", "TIME");
    if (!cursor.sees("ILIKE")) return !cursor.sees("->", "*");
    // Before the end of a select item, ILIKE is an alias.
    const next = cursor.peek();
    return next.kind !== "end" && !["FROM", ",", ";"].some((text) => isToken(next, text));
  }

  private checkHeight(node: Expression): Expression {
    const height = 1 + childrenOf(node).reduce((max, child) => Math.max(max, this.heights.get(child) ?? 1), 0);
    if (height > NESTING_MAX) throw this.cursor.tooDeep();
    this.heights.set(node, height);
    return node;
  }

  private extend(left: Expression, precedence: number): Expression {
    const { cursor } = this;
    if (precedence === Precedence.predicate) return this.predicate(left);
    const { value: operator } = cursor.token;
    const at = cursor.spanOf(cursor.advance());
    if (precedence !== Precedence.primary && STANDARD_OPERATORS.has(operator)) {
      const apply = (right: Expression) => operatorCall({ text: operator, at }, left, right);
      return seesQuantifier(cursor)
        ? parseEach(cursor, () => this.expression(), apply)
        : apply(this.expression(precedence));
    }
    switch (operator) {
      case "AND":
      case "OR": {
        const operands = [left];
        do operands.push(this.expression(precedence));
        while (cursor.acceptPhrase(operator));
        return { kind: "logical", operator, operands, at };
      }
      case "||":
        return { kind: "call", name: { text: "CONCAT", at }, args: [left, this.expression(precedence)], at };
      case "AT":
        cursor.expect("TIME", "ZONE");
        if (cursor.standard && cursor.token.kind !== "string")
          return callOf("TIMEZONE", [this.expression(precedence), left], at);
        return { kind: "atTimeZone", operand: left, zone: cursor.string("a time zone in single quotes").text, at };
      case "COLLATE": {
        const { text, at: place } = cursor.name();
        if (/^(?:C|POSIX|ucs_basic)$/i.test(text)) return left;
        throw notInViews(`the collation ${text}`, place, 'Texts are ordered as with COLLATE "C".');
      }
      case "[": {
        const index = this.expression();
        cursor.expect("]");
        return { kind: "subscript", base: left, index, at };
      }
      case "->":
        return { kind: "field", base: left, name: cursor.name("a field name"), at };
      case "::":
        if (left.kind === "literal" && typeof left.value === "string" && cursor.acceptPhrase("INTERVAL"))
          return writtenInterval(cursor, left.value, left.at);
        return { kind: "cast", operand: left, type: parseTypeNode(cursor), at };
      default: {
        const right = this.expression(precedence);
        return { kind: "arithmetic", operator: operator as ArithmeticOperator, left, right, at };
      }
    }
  }

  private predicate(operand: Expression): Expression {
    const { cursor } = this;
    const { at } = operand;
    const side = () => this.expression(Precedence.predicate);
    if (cursor.token.kind === "symbol") {
      const operator = cursor.advance().value.replace("!=", "<>") as ComparisonOperator;
      if (seesQuantifier(cursor)) return parseQuantified(cursor, () => this.expression(), operand, operator);
      return { kind: "comparison", operator, left: operand, right: side(), at };
    }
    if (cursor.acceptPhrase("IS")) {
      const negated = cursor.accept("NOT");
      if (cursor.acceptOneOf("NULL", "UNKNOWN")) return { kind: "isNull", negated, operand, at };
      if (cursor.sees("TRUE") || cursor.sees("FALSE")) {
        const operator = negated ? "IS DISTINCT FROM" : "IS NOT DISTINCT FROM";
        return { kind: "comparison", operator, left: operand, right: acceptLiteral(cursor)!, at };
      }
      cursor.expect("DISTINCT", "FROM");
      const operator = negated ? "IS NOT DISTINCT FROM" : "IS DISTINCT FROM";
      return { kind: "comparison", operator, left: operand, right: side(), at };
    }
    const negated = cursor.acceptPhrase("NOT");
    const first = cursor.token;
    if (cursor.standard && cursor.acceptPhrase("SIMILAR", "TO")) {
      const phrase = cursor.since(first);
      const pattern = [side(), ...(cursor.accept("ESCAPE") ? [stringOf(cursor.string())] : [])];
      const test = callOf("TEXTREGEXEQ", [operand, callOf("SIMILAR_TO_ESCAPE", pattern, phrase)], phrase);
      return negatedIf(negated, test);
    }
    const keyword = cursor.expectOneOf("BETWEEN", "IN", "LIKE", "ILIKE");
    switch (keyword) {
      case "BETWEEN": {
        const low = side();
        cursor.expect("AND");
        return { kind: "between", negated, operand, low, high: side(), at };
      }
      case "IN": {
        if (seesSubquery(cursor)) return negatedIf(negated, parseSubquery(cursor, "IN", operand));
        const list = cursor.parenthesized(() => cursor.list(() => this.expression()));
        return { kind: "in", negated, operand, list, at };
      }
      case "LIKE":
      case "ILIKE": {
        const like = { kind: "like", negated, ignoresCase: keyword === "ILIKE" || undefined, operand, at } as const;
        if (seesQuantifier(cursor))
          return parseEach(
            cursor,
            () => this.expression(),
            (pattern) => ({ ...like, pattern }),
          );
        const pattern = side();
        const escape = cursor.accept("ESCAPE") ? cursor.string() : undefined;
        if (escape && escape.text.length !== 1) throw new SqlError("ESCAPE takes exactly one character.", escape.at);
        return { ...like, pattern, escape: escape?.text };
      }
    }
  }

  private operand(): Expression {
    const { cursor } = this;
    const literal =
      acceptLiteral(cursor) ?? acceptInterval(cursor) ?? (cursor.standard && acceptStandardOperand(cursor));
    if (literal) return literal;
    const first = cursor.token;
    const at = () => cursor.since(first);
    if (cursor.sees("(")) return parseEnclosed(cursor, () => this.expression());
    if (cursor.acceptPhrase("NOT")) return { kind: "not", operand: this.expression(Precedence.not), at: at() };
    if (cursor.sees("-") || cursor.sees("+")) {
      const operator = cursor.advance().value as "+" | "-";
      return { kind: "sign", operator, operand: this.expression(Precedence.sign), at: at() };
    }
    if (cursor.sees("CASE")) return this.case();
    if (cursor.acceptPhrase("CAST")) {
      cursor.expect("(");
      const operand = this.expression();
      cursor.expect("AS");
      const type = parseTypeNode(cursor);
      cursor.expect(")");
      return { kind: "cast", operand, type, at: at() };
    }
    if (cursor.acceptPhrase("ARRAY", "[")) {
      return { kind: "array", elements: cursor.listUntil("]", () => this.expression()), at: at() };
    }
    if (cursor.acceptPhrase("MAP", "(")) {
      const entries = cursor.listUntil(")", () => ({ key: this.expression(), value: this.assigned() }));
      return { kind: "map", entries, at: at() };
    }
    if (cursor.acceptPhrase("STRUCT", "(")) {
      const fields = cursor.listUntil(")", () => ({ name: cursor.name("a field name"), value: this.assigned() }));
      requireDistinct(
        fields.map(({ name }) => name),
        "field",
      );
      return { kind: "struct", fields, at: at() };
    }
    if (["DATE", "TIME", "TIMESTAMP"].some((word) => cursor.sees(word)) && cursor.peek().kind === "string") {
      const type = parseTypeNode(cursor);
      return { kind: "cast", type, operand: acceptLiteral(cursor)!, at: at() };
    }
    if (cursor.sees("LEFT", "(") || cursor.sees("RIGHT", "("))
      return this.named({ text: cursor.advance().value, at: at() });
    if (!cursor.seesName()) cursor.fail("an expression");
    return this.named(cursor.name());
  }

  private assigned(): Expression {
    this.cursor.expect(":=");
    return this.expression();
  }

  private named(name: Name): Expression {
    const { cursor } = this;
    if (cursor.acceptPhrase("(")) return this.call({ text: name.text.toUpperCase(), at: name.at });
    if (cursor.acceptPhrase(".")) {
      const next = cursor.label("a column name");
      const isSchema = cursor.standard && /^(?:PG_CATALOG|PUBLIC)$/i.test(name.text);
      // A column is found by the name of its table, so the schema and the database before that are skipped.
      const skipsName = cursor.sees("(") ? isSchema : cursor.standard && cursor.sees(".");
      if (skipsName) return cursor.nested(() => this.named(next));
      return { kind: "column", source: name.text, name: next.text, at: cursor.since(name.at) };
    }
    return { kind: this.parameters.includes(name.text) ? "parameter" : "column", name: name.text, at: name.at };
  }

  /** Reads what follows the opening parenthesis. */
  private call(name: Name): Expression {
    const { cursor } = this;
    const { standard } = cursor;
    const parse = () => this.expression();
    if (standard && name.text === "TRIM" && seesTrimmedSide(cursor))
      return parseTrim(cursor, () => this.expression(), name);
    if (standard && name.text === "MAKE_INTERVAL" && isToken(cursor.peek(), "=>"))
      return parseMadeInterval(cursor, parse, name.at);
    const distinct = cursor.acceptPhrase("DISTINCT") || undefined;
    const isEmpty = !distinct && (cursor.acceptPhrase("*", ")") || cursor.accept(")"));
    const args = isEmpty ? [] : this.arguments(name);
    if (!standard && !isEmpty && cursor.sees("ORDER", "BY"))
      throw cursor.error(needsDuckDb("Aggregates with ORDER BY"));
    let orderBy = standard && !isEmpty ? acceptOrder(cursor, parse) : undefined;
    if (!isEmpty) cursor.expect(")");
    const allowsWithinGroup = standard !== undefined && !orderBy;
    const isWithinGroup = allowsWithinGroup && cursor.acceptPhrase("WITHIN", "GROUP") ? true : undefined;
    if (isWithinGroup) orderBy = cursor.parenthesized(() => acceptOrder(cursor, parse) ?? cursor.fail());
    let filter: Expression | undefined;
    if (cursor.acceptPhrase("FILTER", "(", "WHERE")) {
      filter = this.expression();
      cursor.expect(")");
    }
    const call: Call = {
      kind: "call",
      name,
      args,
      distinct,
      filter,
      orderBy,
      isWithinGroup,
      at: cursor.since(name.at),
    };
    if (!standard || !cursor.acceptPhrase("OVER")) return call;
    const window = cursor.sees("(")
      ? parseWindowDefinition(cursor, parse)
      : { base: cursor.name("the name of a window"), partitionBy: [], orderBy: [] };
    return { kind: "window", call, ...window, at: cursor.since(name.at) };
  }

  /** Also reads `EXTRACT(a FROM b)`, `POSITION(a IN b)` and `SUBSTRING(a FROM b FOR c)`, which have keywords for commas. */
  private arguments(callee: Name): Expression[] {
    const { cursor, isInPosition } = this;
    const args: Expression[] = [];
    if (callee.text === "EXTRACT" && isToken(cursor.peek(), "FROM")) {
      args.push(stringOf(cursor.token.kind === "string" ? cursor.string() : cursor.name()));
    } else {
      this.isInPosition = callee.text === "POSITION";
      args.push(this.argument(callee, 0));
      this.isInPosition = isInPosition;
      // PostgreSQL prints `POSITION(a IN (b))`, which reads like a test with a list of one.
      const test = args[0]!;
      const isPosition = callee.text === "POSITION" && cursor.sees(")");
      if (isPosition && test.kind === "in" && !test.negated && test.list.length === 1)
        return [test.operand, ...test.list];
    }
    const separators = KEYWORD_SEPARATORS.get(callee.text) ?? [];
    while (cursor.accept(",") || cursor.acceptPhrase(separators[args.length - 1] ?? ",")) {
      args.push(this.argument(callee, args.length));
    }
    return args;
  }

  private argument(callee: Name, index: number): Expression {
    const { cursor } = this;
    const first = cursor.token;
    if (index === 0 && TAKES_TIME_UNIT.test(callee.text)) {
      return { kind: "timeUnit", unit: parseTimeUnit(cursor), at: cursor.since(first) };
    }
    if (!this.seesLambda()) return this.expression();
    const names = cursor.sees("(") ? cursor.parenthesized(() => cursor.list(() => cursor.name())) : [cursor.name()];
    requireDistinct(names, "lambda parameter");
    cursor.expect("=>");
    const outer = this.parameters;
    const parameters = names.map(({ text }) => text);
    const reused = names.find(({ text }) => outer.includes(text));
    if (reused) throw new SqlError(`An enclosing lambda already has a parameter ${reused.text}.`, reused.at);
    if (names.length > 3) throw new SqlError("A lambda has at most three parameters.", names[3]!.at);
    this.parameters = [...outer, ...parameters];
    const body = this.expression();
    this.parameters = outer;
    return this.checkHeight({ kind: "lambda", parameters, body, at: cursor.since(first) });
  }

  private seesLambda(): boolean {
    const { cursor } = this;
    let token = cursor.token;
    if (isToken(token, "(")) {
      do token = cursor.peek(cursor.peek(token));
      while (isToken(token, ","));
      if (!isToken(token, ")")) return false;
    }
    return isToken(cursor.peek(token), "=>");
  }

  private case(): Expression {
    const { cursor } = this;
    const first = cursor.advance();
    const operand = cursor.sees("WHEN") ? undefined : this.expression();
    const branches: CaseBranch[] = [];
    cursor.expect("WHEN");
    do {
      const when = this.expression();
      cursor.expect("THEN");
      branches.push({ when, result: this.expression() });
    } while (cursor.accept("WHEN"));
    const otherwise = cursor.accept("ELSE") ? this.expression() : undefined;
    cursor.expect("END");
    return { kind: "case", operand, branches, otherwise, at: cursor.since(first) };
  }
}
