import { type Budget, isArray, isObject, type Json, JsonNumber, type JsonObject } from "@moldau/schema-language";
import { type Draft, formOf, types } from "./keywords";
import type { JsonSchema } from "./parse-schema";

export const combinations = ["allOf", "anyOf", "oneOf"] as const;

/** "$ref" is a reference that is not followed. */
export type Kind =
  | (typeof types)[number]
  | (typeof combinations)[number]
  | "true"
  | "false"
  | "enum"
  | "const"
  | "not"
  | "if"
  | "$ref";

/** Keywords that imply a kind where there is no `type`. */
const implied = Object.entries({
  array: "items prefixItems additionalItems unevaluatedItems minItems maxItems uniqueItems contains",
  object:
    "properties required minProperties maxProperties dependencies dependentRequired dependentSchemas patternProperties additionalProperties unevaluatedProperties propertyNames",
  number: "minimum maximum exclusiveMinimum exclusiveMaximum multipleOf",
  string: "minLength maxLength pattern",
}).map(([kind, keywords]) => ({ kind: kind as Kind, keywords: keywords.split(" ") }));

/**
 * A view of a subschema as one kind of restriction, so that schemas can be compared kind by kind. For example, `{ "type":
 * "string", "enum": […] }` is an `allOf` of a string and an enum, and a list of types is an `anyOf`. The names and paths of
 * Confluent's differences and tags presume this view. Reading a keyword is charged to a budget that limits the total work.
 */
export class Shape {
  constructor(
    readonly kind: Kind,
    readonly json: JsonObject,
    private readonly draft: Draft,
    private readonly shapes: Shapes,
    /** The parts of a combination that the text does not spell out. */
    readonly parts?: Shape[],
  ) {}

  get isCombination(): boolean {
    return combinations.some((kind) => kind === this.kind);
  }

  get branches(): Shape[] {
    return this.parts ?? this.schemas(this.kind);
  }

  /** Returns a keyword's value, or undefined if it is absent or belongs to a later draft. */
  value(keyword: string): Json | undefined {
    const value = formOf(keyword, this.draft) && this.json.get(keyword);
    let cost = 0.1;
    if (isObject(value)) cost = value.size;
    else if (isArray(value)) cost = value.length;
    this.shapes.budget.spend(cost);
    return value;
  }

  number(keyword: string): string | undefined {
    const value = this.value(keyword);
    return value instanceof JsonNumber ? value.text : undefined;
  }

  list(keyword: string): readonly Json[] {
    const value = this.value(keyword);
    return isArray(value) ? value : [];
  }

  members(keyword: string): JsonObject {
    const value = this.value(keyword);
    return isObject(value) ? value : NOTHING;
  }

  schema(keyword: string): Shape | undefined {
    const value = this.value(keyword);
    return value === undefined || isArray(value) ? undefined : this.shapeOf(value);
  }

  schemas(keyword: string): Shape[] {
    return this.list(keyword).map((each) => this.shapeOf(each));
  }

  shapeOf(subschema: Json): Shape {
    return this.shapes.of(subschema);
  }
}

const NOTHING: JsonObject = new Map();

/** The shapes of one schema. A subschema has the same one however it is reached. */
export class Shapes {
  private readonly known = new Map<Json, Shape>();

  constructor(
    private readonly schema: JsonSchema,
    readonly budget: Budget,
  ) {}

  of(json: Json): Shape {
    if (!this.known.has(json))
      this.known.set(
        json,
        this.budget.inside(() => this.build(json)),
      );
    return this.known.get(json)!;
  }

  /** Collects one shape for each kind of restriction in the subschema, and combines several in an `allOf`. */
  private build(json: Json): Shape {
    if (!isObject(json)) return new Shape(json === false ? "false" : "true", NOTHING, 7, this);
    const draft = this.schema.draftOf(json);
    const shape = (kind: Kind, parts?: Shape[]) => new Shape(kind, json, draft, this, parts);
    const has = (keyword: string) => json.has(keyword) && formOf(keyword, draft) !== undefined;
    const parts = (["enum", "const", "not", "if", ...combinations] as const).filter(has).map((kind) => shape(kind));
    if (has("$ref") || this.schema.targets.has(json)) {
      const target = this.schema.targets.get(json);
      const referred = target === undefined ? shape("$ref") : this.of(target);
      if (draft <= 7) return referred;
      parts.push(referred);
    }
    const named = [...new Set([json.get("type")].flat())]
      .flatMap((name) => types.filter((type) => type === name))
      .map((type) => shape(type));
    if (named.length > 0) parts.push(named.length === 1 ? named[0]! : shape("anyOf", named));
    else parts.push(...implied.filter(({ keywords }) => keywords.some(has)).map(({ kind }) => shape(kind)));
    return parts.length > 1 ? shape("allOf", parts) : (parts[0] ?? shape("true"));
  }
}
