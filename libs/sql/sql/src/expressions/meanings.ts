// Expressions on types with a "meaning": a database type, such as citext or interval, that is stored as a plain STRING or BIGINT
// (see values/meanings.ts). Each expression either gets PostgreSQL's result or is rejected. The other rules of the compiler never
// see a meaning: they receive plain operands that compare in the right way.
import { type DatabaseMeaning, type DataType, Types, type Value, ValueError } from "@moldau/rows";
import { requireViewOrPull } from "../functions/definition";
import {
  type Call,
  callOf,
  childrenOf,
  type Expression,
  type ExpressionOf,
  intervalOf,
  resolveDatabaseType,
  SqlError,
} from "../syntax";
import { addressLiteral, addressText } from "../values/addresses";
import { isNumeric } from "../values/common-type";
import { hasVariableScale, paddingOf } from "../values/database-types";
import { checkedJson, jsonbText } from "../values/json-text";
import {
  commonMeaning,
  comparableText,
  hasLooseEquality,
  isInterval,
  isNotation,
  meaningOf,
  parseArrayText,
  rejectAsText,
  rejectLooseElements,
  rejectStoredInterval,
  rejectUnordered,
  unorderedJson,
  uuidText,
  withMeaning,
} from "../values/meanings";
import { differenceText } from "../values/interval-text";
import { rangeKindOf } from "../values/ranges";
import { standardConverterOf } from "../values/standard-casts";
import { watchInfinities } from "./infinite-times";
import {
  compileDateBin,
  compileIntervalPart,
  compileIntervalValues,
  derived,
  INTERVAL,
  intervalConstant,
} from "./intervals";
import { atCompileTime, constant, type Context, metered, mismatch, type Operand } from "./operand";
import { compileRangeCall } from "./ranges";
import { asTimeText } from "./times";

type Compile = (node: Expression, context: Context) => Operand;

/** The compilation of one node, whose children are compiled at most once. */
interface Site {
  readonly context: Context;
  operandOf(this: void, child: Expression): Operand;
  /**
   * Compiles the node by the ordinary rules. `replaced` has operands to use for some children. The others lose their
   * meaning, unless it is kept.
   */
  plain(node: Expression, replaced?: ReadonlyMap<Expression, Operand>, keepsMeanings?: boolean): Operand;
}

/** PostgreSQL's `citext` has variants of these that ignore case. */
const HAS_CITEXT_VARIANT = /^(?:REGEXP_\w+|REPLACE|SPLIT_PART|STRPOS|TRANSLATE)$/;
const GIVES_INSTANT = /^(?:NOW|TO_TIMESTAMP)$/;
const BUILDS_JSON = /^(?:JSONB?_BUILD_(?:OBJECT|ARRAY)|(?:ROW_)?TO_JSONB?)$/;
const LIKE_ANY = /^(?:NOT_)?I?LIKE_ANY$/;
const COMPARES = /^(?:EQUALS_ANY|GREATEST|LEAST)$/;
const COMPARES_ELEMENTS =
  /^(?:\w+_ANY|GREATEST|LEAST|NULLIF|ARRAY_(?:CONTAINS|POSITIONS?|REMOVE|REPLACE|DISTINCT|SORT|MIN|MAX|EXCEPT|INTERSECT|UNION))$/;

const withoutMeaning = (operand: Operand): Operand =>
  meaningOf(operand.type) ? { ...operand, type: withMeaning(operand.type!, undefined) } : operand;

export function compileWithMeanings(node: Expression, context: Context, compile: Compile): Operand {
  const compiled = new Map<Expression, Operand>();
  const infinities = context.scope.environment.hasLenientTypes ? undefined : watchInfinities(node);
  const operandOf = (child: Expression) =>
    compiled.getOrInsertComputed(child, () => {
      const operand = context.compile(child, context);
      return infinities?.operand(operand) ?? operand;
    });
  const plain: Site["plain"] = (other, replaced, keepsMeanings = false) => {
    const children = new Set(childrenOf(other));
    const compileChild = (child: Expression, inner: Context): Operand => {
      if (!children.has(child)) return context.compile(child, { ...inner, compile: context.compile });
      const operand = replaced?.get(child) ?? operandOf(child);
      if (!replaced?.has(child) && isInterval(operand.type))
        throw new SqlError("An interval cannot be used here. Use EXTRACT(EPOCH FROM …) for its seconds.", operand.at);
      if (!replaced?.has(child)) rejectStoredInterval(operand.type, operand.at);
      if (!replaced?.has(child) && !keepsMeanings) rejectAsText(operand.type, operand.at);
      return keepsMeanings ? operand : withoutMeaning(operand);
    };
    return compile(other, { ...context, compile: compileChild });
  };
  const result = compileSpecial(node, { context, operandOf, plain }) ?? plain(node);
  return infinities?.result(result) ?? result;
}

/** Compiles a node that needs a rule for meanings. Returns undefined if the plain rules apply. */
function compileSpecial(node: Expression, site: Site): Operand | undefined {
  const { operandOf, plain } = site;
  const asTheyAre = () => plain(node, new Map(childrenOf(node).map((child) => [child, operandOf(child)])));
  switch (node.kind) {
    case "interval":
      return intervalConstant(node);
    case "arithmetic":
      return compileIntervalValues(node, operandOf);
    case "sign":
      return isInterval(operandOf(node.operand).type)
        ? { ...asTheyAre(), type: operandOf(node.operand).type }
        : undefined;
    case "isNull":
    case "array":
      return asTheyAre();
    case "struct":
      return node.isRow ? plain(node, undefined, true) : undefined;
    case "comparison":
    case "between":
    case "in": {
      const isOrdered = node.kind === "between" || (node.kind === "comparison" && /^[<>]=?$/.test(node.operator));
      return plain(node, compared(childrenOf(node), site, isOrdered));
    }
    case "like":
      if (meaningOf(operandOf(node.operand).type) !== "citext") return undefined;
      return plain({ ...node, ignoresCase: true });
    case "case": {
      const { meaning, operands } = unified(
        [...node.branches.map(({ result }) => result), ...(node.otherwise ? [node.otherwise] : [])],
        site,
      );
      const tests = node.operand ? compared([node.operand, ...node.branches.map(({ when }) => when)], site, false) : [];
      return withOperandMeaning(plain(node, new Map([...operands, ...tests])), meaning);
    }
    case "cast":
      return castOfStoredInterval(node, site) ?? compileCast(node, site);
    case "call":
      return compileCall(node, site);
    default:
      return undefined;
  }
}

function withOperandMeaning(operand: Operand, meaning: DatabaseMeaning | undefined): Operand {
  return meaning && operand.type ? { ...operand, type: withMeaning(operand.type, meaning) } : operand;
}

function mapped(operand: Operand, type: DataType, convert: (value: never) => Value): Operand {
  const { constant: known, at } = operand;
  if (known === undefined || known === null) return derived(type, [operand], convert, at);
  return atCompileTime(at, () => constant(type, convert(known as never), at));
}

const isText = (node: Expression): node is Expression & { value: string } =>
  node.kind === "literal" && typeof node.value === "string";

function canonicalLiteral({ value, at }: Expression & { value: string }, meaning: DatabaseMeaning): string {
  try {
    if (rangeKindOf(meaning)) return comparableText(value, meaning);
    if (meaning === "inet") return addressLiteral(value);
    return meaning === "uuid" ? uuidText(value) : jsonbText(checkedJson(value));
  } catch (error) {
    throw error instanceof ValueError ? new SqlError(`Invalid value: ${error.message}.`, at) : error;
  }
}

/** Finds the common meaning of some operands, and reads the string literals among them as values of that type. */
function unified(nodes: readonly Expression[], { operandOf }: Site) {
  const meaning = commonMeaning(
    nodes.flatMap((node) => (isText(node) ? [] : (operandOf(node).type ?? []))),
    nodes[0]!.at,
  );
  let hasLiteral = false;
  const read = (node: Expression): Operand => {
    if (!isText(node) || !meaning || meaning === "citext" || meaning === "unordered") return operandOf(node);
    if (meaning === "storedInterval") rejectStoredInterval(withMeaning(Types.BIGINT, meaning), node.at);
    if (meaning === "opaque") rejectAsText(withMeaning(Types.STRING, meaning), node.at);
    hasLiteral = true;
    if (meaning === "interval" || meaning === "difference") return intervalConstant(intervalOf(node.value, node.at));
    return constant(Types.STRING, canonicalLiteral(node, meaning), node.at);
  };
  const operands = new Map(nodes.map((node) => [node, read(node)]));
  return { meaning: hasLiteral && meaning === "difference" ? ("interval" as const) : meaning, operands };
}

/** Normalizes a citext, JSON or range operand, so that equal values have the same text. */
function comparable(operand: Operand, meaning: DatabaseMeaning | undefined, { context }: Site): Operand {
  if (meaning === "opaque") rejectAsText(operand.type, operand.at);
  const isLoose = operand.type !== null && hasLooseEquality(withMeaning(operand.type, meaning));
  if (!isLoose) return operand;
  const convert = (text: string) => comparableText(text, meaning);
  return mapped(metered(operand, context), Types.STRING, convert);
}

/** Prepares the operands of a comparison. `isOrdered` is true for `<`, BETWEEN and the like, which some types do not support. */
function compared(nodes: readonly Expression[], site: Site, isOrdered: boolean): Map<Expression, Operand> {
  const { meaning, operands } = unified(nodes, site);
  if (!site.context.scope.environment.hasLenientTypes)
    for (const { type, at } of operands.values()) rejectLooseElements(type, at);
  if (isOrdered) for (const { type, at } of operands.values()) rejectUnordered(type, at);
  if (isOrdered && meaning === "json") throw unorderedJson(nodes[0]!.at);
  // Only a pull query, which has `startMs`, accepts the extra forms of times, which drivers send as parameters.
  const readsTimes =
    site.context.scope.environment.startMs !== undefined &&
    [...operands.values()].some(({ type }) => type?.kind.startsWith("TIMESTAMP"));
  const read = (operand: Operand) => (readsTimes ? asTimeText(operand) : comparable(operand, meaning, site));
  return new Map([...operands].map(([node, operand]) => [node, read(operand)]));
}

/** Compiles the functions that produce, accept or reject a type with a meaning. Returns undefined for all others. */
function compileCall(node: Call, site: Site): Operand | undefined {
  const { context, operandOf, plain } = site;
  const { name, args, at } = node;
  const [first, second] = args;
  if (GIVES_INSTANT.test(name.text)) {
    const time = plain(node);
    return time.type?.kind.startsWith("TIMESTAMP")
      ? { ...time, type: { ...time.type, isLocal: false } as DataType }
      : time;
  }
  if (!first || args.some(({ kind }) => kind === "lambda" || kind === "timeUnit")) return undefined;
  const definition = context.scope.functions.find(name.text);
  if (definition && definition.kind !== "SCALAR") return undefined;
  const ofRanges = compileRangeCall(node, operandOf, definition !== undefined);
  if (ofRanges) return ofRanges;
  if (!definition && !second && name.text === "DATE")
    return plain({ kind: "cast", operand: first, type: { kind: "DATE", at }, at });
  if (!definition && name.text === "DATE_BIN") {
    atCompileTime(at, () => requireViewOrPull(context.scope.environment));
    return compileDateBin(node, operandOf);
  }
  if (!definition && BUILDS_JSON.test(name.text)) return plain(node, choicesAsJson(node, site), true);
  if (definition?.readsMeanings) return plain(node, undefined, true);
  const element = !definition && elementOfMember(node, site);
  if (element) return plain(node, new Map([[first, context.compile(element, context)]]));
  if (name.text === "SHOWN_TEXT" && !definition) return withoutMeaning(operandOf(first));
  if (name.text === "COMPARABLE_TEXT" && !definition)
    return withoutMeaning(comparable(operandOf(first), meaningOf(operandOf(first).type), site));
  if (/^(?:EXTRACT|DATE_PART)$/.test(name.text) && args.length === 2) {
    const length = operandOf(second!);
    return length.type?.kind === "BIGINT" && meaningOf(length.type)
      ? compileIntervalPart(node, operandOf(first), length)
      : undefined;
  }
  const has = (meaning: DatabaseMeaning) => (arg: Expression) => meaningOf(operandOf(arg).type) === meaning;
  const needsText = `${name.text} does not accept CITEXT or JSON. Cast the value to TEXT.`;
  if ((COMPARES.test(name.text) || HAS_CITEXT_VARIANT.test(name.text)) && args.some(has("citext")))
    throw new SqlError(needsText, at);
  if (LIKE_ANY.test(name.text) && (has("citext")(first) || paddingOf(operandOf(first).type)))
    throw new SqlError("For CITEXT and CHAR, write the patterns as ARRAY[…], or cast the value to TEXT.", at);
  if (COMPARES_ELEMENTS.test(name.text) && !context.scope.environment.hasLenientTypes) {
    for (const arg of args) rejectLooseElements(operandOf(arg).type, arg.at);
    const uuids = withCanonicalUuids(args, operandOf);
    if (uuids.size > 0) return plain(node, uuids);
  }
  if (COMPARES.test(name.text) && args.some(has("json"))) throw new SqlError(needsText, at);
  if (/^(?:GREATEST|LEAST)$/.test(name.text)) for (const arg of args) rejectUnordered(operandOf(arg).type, arg.at);
  if (name.text === "TEXTCAT" && args.some(has("json")) && args.every((arg) => isText(arg) || has("json")(arg)))
    throw new SqlError("The operator || does not accept JSON. Use ->>, or cast the value to TEXT.", at);
  if (name.text === "TEXTREGEXEQ" && meaningOf(operandOf(first).type) === "citext")
    return plain({ ...node, name: { ...name, text: "TEXTICREGEXEQ" } });
  if (!/^(?:COALESCE|GREATEST|LEAST|NULLIF)$/.test(name.text)) return undefined;
  const { meaning, operands } = unified(args, site);
  if (name.text !== "NULLIF" || args.length !== 2 || !hasLooseEquality(withMeaning(Types.STRING, meaning)))
    return withOperandMeaning(plain(node, operands), meaning);
  if (context.scope.environment.startMs === undefined && args.some((arg) => operandOf(arg).type === null))
    throw new SqlError("NULLIF cannot compare CITEXT or JSON with NULL. Cast the value to TEXT.", at);
  const [value, isEqual] = [
    operands.get(first)!,
    compileSpecial({ kind: "comparison", operator: "=", left: first, right: second!, at }, site)!,
  ];
  return {
    type: withMeaning(Types.STRING, meaning),
    evaluate: (row) => (isEqual.evaluate(row) ? null : value.evaluate(row)),
    at,
  };
}

/** In `x -> 0 -> 'key'`, it does not matter whether a scalar `x` is its own element 0. Returns `x -> 0` in a form that accepts one. */
function elementOfMember({ name, args: [inner, key] }: Call, { context }: Site): Call | undefined {
  if (!/^JSON_MEMBER(?:_TEXT)?$/.test(name.text) || !key || !isText(key)) return undefined;
  if (inner?.kind !== "call" || inner.name.text !== "JSON_MEMBER" || context.scope.substitute?.(inner))
    return undefined;
  return { ...inner, name: { ...inner.name, text: "JSON_CONTAINER_MEMBER" } };
}

/** Reads the string literals among the arguments as UUIDs, if another one is an array of them. */
function withCanonicalUuids(args: readonly Expression[], operandOf: Site["operandOf"]): Map<Expression, Operand> {
  const hasUuids = args.some((arg) => {
    const { type } = operandOf(arg);
    return type?.kind === "ARRAY" && meaningOf(type.element) === "uuid";
  });
  const literals = hasUuids ? args.filter(isText) : [];
  return new Map(literals.map((arg) => [arg, constant(Types.STRING, canonicalLiteral(arg, "uuid"), arg.at)]));
}

/** A stored interval can be cast to a number, because the cast shows that the user means microseconds. */
function castOfStoredInterval(node: ExpressionOf<"cast">, { context, operandOf, plain }: Site): Operand | undefined {
  const { type: written } = node;
  const { customTypes } = context.scope;
  const operand = operandOf(node.operand);
  if (meaningOf(operand.type) !== "storedInterval") return undefined;
  if (written.kind === "CUSTOM" && /^(?:INTERVAL|VARCHAR)$/.test(written.name) && !customTypes?.has(written.name))
    return undefined;
  const isNumber = isNumeric(resolveDatabaseType(written, customTypes));
  return isNumber ? plain(node, new Map([[node.operand, operand]])) : undefined;
}

function compileCast(node: ExpressionOf<"cast">, { context, operandOf, plain }: Site): Operand | undefined {
  const { type: written, at } = node;
  const { customTypes } = context.scope;
  const operand = operandOf(node.operand);
  const name = written.kind === "CUSTOM" && !customTypes?.has(written.name) ? written.name : undefined;
  const isStored = meaningOf(operand.type) === "storedInterval";
  if (name === "INTERVAL") {
    if (isStored) return { ...operand, type: INTERVAL };
    if (operand.type === null || isInterval(operand.type)) return { ...operand, type: operand.type ?? INTERVAL };
    if (typeof operand.constant === "string") return intervalConstant(intervalOf(operand.constant, at));
    throw new SqlError("Such an interval can only be added to or subtracted from a date or a timestamp.", at);
  }
  // PostgreSQL prints a literal beside a `char(n)` with this cast.
  if (name === "BPCHAR" && !("length" in written) && isText(node.operand) && !node.operand.value.endsWith(" "))
    return operand;
  const asText = (): Operand => {
    if (meaningOf(operand.type) === "difference") return mapped(operand, Types.STRING, differenceText);
    if (meaningOf(operand.type) === "inet") return mapped(operand, Types.STRING, addressText);
    if (isNotation(operand.type)) return withoutMeaning(operand);
    return plain({ ...node, type: { kind: "STRING", at } });
  };
  if (name === "VARCHAR" && "length" in written) {
    const length = written.length!;
    return mapped(asText(), Types.STRING, (text: string) =>
      Array.from(text.slice(0, 2 * length))
        .slice(0, length)
        .join(""),
    );
  }
  const type = resolveDatabaseType(written, customTypes);
  const meaning = meaningOf(type);
  if (meaningOf(operand.type) === "unordered" && isNumeric(type) && !context.scope.environment.hasLenientTypes)
    throw new SqlError("An inet, cidr, timetz or bit string cannot be cast to a number.", at);
  if (type.kind === "STRING" && hasVariableScale(operand.type) && !context.scope.substitute?.(node.operand)) {
    const choice = withConvertedResults(node.operand, (result) => ({ ...node, operand: result }), operandOf);
    if (choice) return context.compile(choice, context);
  }
  if (isNotation(operand.type)) {
    if (meaning === meaningOf(operand.type)) return operand;
    return type.kind === "STRING" && !meaning && !type.paddedTo ? asText() : undefined;
  }
  if (type.kind === "ARRAY" && operand.type?.kind === "STRING") {
    const convert = standardConverterOf(Types.STRING, type.element);
    return convert && mapped(metered(operand, context), type, (text: string) => parseArrayText(text).map(convert));
  }
  if (meaning === "citext") return withOperandMeaning(asText(), meaning);
  if (!meaning) return type.kind === "STRING" && !type.paddedTo && isInterval(operand.type) ? asText() : undefined;
  if (operand.type !== null && operand.type.kind !== "STRING") throw mismatch(operand, "text");
  if (rangeKindOf(meaning))
    return mapped(metered(operand, context), type, (text: string) => comparableText(text, meaning));
  if (meaning === "inet") return mapped(operand, type, addressLiteral);
  const readJson =
    name === "JSONB" ? (text: string) => jsonbText(checkedJson(text)) : (text: string) => checkedJson(text) && text;
  const read = name === "UUID" ? uuidText : readJson;
  return mapped(metered(operand, context), type, read);
}

/** Converts the arguments to JSON that choose among numbers with different places. */
function choicesAsJson({ args, at }: Call, { context, operandOf }: Site): Map<Expression, Operand> {
  const converted = new Map<Expression, Operand>();
  if (context.scope.environment.hasLenientTypes) return converted;
  for (const arg of args) {
    if (arg.kind !== "call" && arg.kind !== "case") continue;
    if (!hasVariableScale(operandOf(arg).type) || context.scope.substitute?.(arg)) continue;
    const choice = withConvertedResults(arg, (result) => callOf("TO_JSON", [result], at), operandOf);
    if (choice) converted.set(arg, context.compile(choice, context));
  }
  return converted;
}

/** In PostgreSQL, the result of COALESCE or CASE keeps the places of the chosen number, so each alternative is converted by itself. */
function withConvertedResults(
  choice: Expression,
  convert: (result: Expression) => Expression,
  operandOf: Site["operandOf"],
): Expression | undefined {
  const areNumbers = (nodes: readonly Expression[]) => nodes.every((node) => operandOf(node).type?.kind !== "STRING");
  if (choice.kind === "call" && choice.name.text === "COALESCE" && areNumbers(choice.args))
    return { ...choice, args: choice.args.map(convert) };
  if (choice.kind !== "case") return undefined;
  const { branches, otherwise } = choice;
  if (!areNumbers([...branches.map(({ result }) => result), ...(otherwise ? [otherwise] : [])])) return undefined;
  return {
    ...choice,
    branches: branches.map((branch) => ({ ...branch, result: convert(branch.result) })),
    otherwise: otherwise && convert(otherwise),
  };
}
