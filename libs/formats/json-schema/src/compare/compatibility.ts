// Checks whether a reader's JSON Schema accepts all documents that a writer's allows. Each subschema is viewed as a `Shape`,
// which has one kind of restriction, and a `Rule` for that kind returns the findings for a pair of shapes. The findings have
// the names that Confluent's registry gives them.
import { BACKWARD, Budget, firstOf, type Incompatibility, type Sides } from "@moldau/schema-language";
import type { JsonSchema } from "../parse-schema";
import { Patterns } from "../patterns";
import { type Kind, type Shape, Shapes } from "../shape";
import { arrays } from "./arrays";
import { combined, pairsOfBranches } from "./combinations";
import { objects } from "./objects";
import { type Context, differs, finding, type Found, type Rule } from "./rule";
import { listedValues, numbers, strings } from "./values";

/** Returns the places where `reader` rejects documents that `writer` allows. */
export function incompatibilities(
  reader: JsonSchema,
  writer: JsonSchema,
  { sides = BACKWARD, isLenient = false } = {},
): Incompatibility[] {
  const comparison = new Comparison(sides, isLenient);
  const rootOf = (schema: JsonSchema) => new Shapes(schema, comparison.budget).of(schema.json);
  return comparison
    .run(rootOf(reader), rootOf(writer))
    .map(({ kind, path, message }) => ({ kind, path: `#${path || "/"}`, message }));
}

/** LENIENT presumes that producers write only the properties that their schema names, and that consumers skip others. */
const forgiven = new Set([
  "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
  "REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL",
  "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
  ...["ADDITIONAL", "UNEVALUATED"].flatMap((which) => [`${which}_PROPERTIES_NARROWED`, `${which}_PROPERTIES_REMOVED`]),
  ...["ADDED", "REMOVED"].map((change) => `PROPERTY_${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`),
]);

const negations: Rule = (reader, writer, context) => {
  const excludedBy = (shape: Shape) => shape.shapeOf(shape.json.get("not")!);
  if (context.compare(excludedBy(writer), excludedBy(reader)).length === 0) return [];
  const { sides } = context;
  return finding(
    "NOT_TYPE_EXTENDED",
    "/not",
    `${sides.reader} excludes what ${sides.writer} allows; it may exclude the same or less`,
  );
};

/**
 * Compares two references that lead to no known schema. They occur in schemas from another registry, which may have fetched
 * their URLs.
 */
const unresolved: Rule = (reader, writer) =>
  reader.json.get("$ref") === writer.json.get("$ref")
    ? []
    : finding("TYPE_CHANGED", "", "a $ref that leads to no registered schema has to stay the same");

const rules: Partial<Record<Kind, Rule>> = {
  object: objects,
  array: arrays,
  string: strings,
  number: numbers,
  integer: numbers,
  enum: listedValues,
  const: listedValues,
  allOf: combined,
  anyOf: combined,
  oneOf: combined,
  not: negations,
  $ref: unresolved,
};

interface Pair {
  /** Undefined while the pair is being compared. */
  found?: Found;
  wasPresumed?: boolean;
  readonly round: number;
}

/**
 * Schemas refer to themselves, so a pair that is being compared is presumed compatible. If that turns out wrong, other pairs
 * may have passed because of it: the comparison starts again, and keeps only the failures.
 */
class Comparison implements Context {
  readonly budget = new Budget("comparing the schemas");
  readonly patterns = new Patterns(this.budget);
  private readonly pairs = new Map<Shape, Map<Shape, Pair>>();
  private round = 0;
  private presumedWrongly = false;

  constructor(
    readonly sides: Sides,
    private readonly isLenient: boolean,
  ) {}

  run(reader: Shape, writer: Shape): Found {
    for (; ; this.round++) {
      this.presumedWrongly = false;
      const found = this.compare(reader, writer);
      if (found.length > 0 || !this.presumedWrongly) return found;
    }
  }

  compare(reader: Shape, writer: Shape): Found {
    const known = this.pairs.get(reader) ?? new Map<Shape, Pair>();
    let pair = known.get(writer);
    if (pair === undefined || (pair.round < this.round && pair.found?.length === 0)) {
      pair = { round: this.round };
      this.pairs.set(reader, known.set(writer, pair));
      const found = this.budget.inside(() => this.differences(reader, writer));
      pair.found = firstOf(found.filter(({ kind }) => !(this.isLenient && forgiven.has(kind))));
      if (pair.wasPresumed && pair.found.length > 0) this.presumedWrongly = true;
    }
    if (pair.found === undefined) pair.wasPresumed = true;
    // Findings stay in memory, so each costs more of the budget than a lookup.
    this.budget.spend(1 + 12 * (pair.found?.length ?? 0));
    return pair.found ?? [];
  }

  private differences(reader: Shape, writer: Shape): Found {
    if (reader.kind === "true" || writer.kind === "false") return [];
    const rule = rules[reader.kind];
    if (rule !== undefined && rule === rules[writer.kind]) return rule(reader, writer, this);
    if (reader.kind === writer.kind) return [];
    const pairs = reader.isCombination || writer.isCombination ? pairsOfBranches(reader, writer) : [];
    if (pairs.some((pair) => this.compare(...pair).length === 0)) return [];
    // Kafka Connect writes decimals as strings or as numbers, and reads both.
    if ([reader, writer].every(({ json }) => json.get("connect.type") === "bytes")) return [];
    const { sides } = this;
    const message = `the type ${differs(sides, nameOf(reader), nameOf(writer))}; ${sides.reader} needs the same type, or a oneOf or anyOf with a branch that reads it`;
    return finding("TYPE_CHANGED", "", message);
  }
}

function nameOf({ kind, parts }: Shape): string {
  if (parts !== undefined) return parts.map((part) => part.kind).join(kind === "allOf" ? " and " : " or ");
  return kind === "true" ? "unrestricted" : kind;
}
