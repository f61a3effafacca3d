// Lists the places of a JSON Schema that can carry tags in the schema registry. Requests address such a place by a dotted
// path, as in Confluent's registry. An object has the entity type `sr_record`, and a property `sr_field`. References are not
// followed.
import { compareText } from "@moldau/base";
import { Budget, isObject, type Json, printJson, type Taggable, taggableObject } from "@moldau/schema-language";
import { definitionKeywords } from "./keywords";
import type { JsonSchema } from "./parse-schema";
import { type Shape, Shapes } from "./shape";

/**
 * The two paths of a schema. `otherPath` leaves out the combinations that the text does not spell out, such as a list of
 * types.
 */
type Paths = Required<Pick<Taggable, "entityPath" | "otherPath">>;

/** Objects and properties, by paths such as `object.lines.array.object.sku`. Writing tags changes `schema`. */
export function taggablesIn(schema: JsonSchema): Taggable[] {
  const budget = new Budget("listing the properties");
  const shapes = new Shapes({ ...schema, targets: new Map() }, budget);
  const places: Taggable[] = [];
  const add = (json: Json, entityType: Taggable["entityType"], paths: Paths, isAlias = false) => {
    budget.spend(paths.entityPath.length / 16);
    if (isObject(json)) places.push(taggableObject(json, { entityType, isAlias, ...paths }));
  };
  const visit = (json: Json | undefined, paths: Paths, isProperty = false): void => {
    if (!isObject(json)) return;
    visitShape(shapes.of(json), paths, isProperty);
    for (const keyword of definitionKeywords) {
      const definitions = json.get(keyword);
      if (isObject(definitions))
        for (const [name, each] of definitions) visit(each, into(paths, `object.${keyword}.${name}`));
    }
  };
  // `isProperty` is set if the shape's JSON is also that of a property. An object there is an alias: it shares the property's
  // tags.
  const visitShape = (shape: Shape, paths: Paths, isProperty: boolean): void => {
    if (shape.kind === "array") visit(shape.value("items"), into(paths, "array"));
    else if (shape.kind === "not") visit(shape.value("not"), into(paths, "not"));
    else if (shape.kind === "if")
      for (const part of ["if", "then", "else"]) visit(shape.value(part), into(paths, `conditional.${part}`));
    else if (shape.kind === "object") {
      add(shape.json, "sr_record", into(paths, "object"), isProperty);
      for (const [name, json] of shape.members("properties")) {
        const property = into(paths, `object.${name}`);
        add(json, "sr_field", property);
        visit(json, property, true);
      }
    } else if (shape.isCombination) {
      sorted(shape.branches).forEach((branch, i) => {
        const inner = into(paths, `${shape.kind.toLowerCase()}.${i}`);
        visitShape(
          branch,
          shape.parts ? { ...inner, otherPath: paths.otherPath } : inner,
          isProperty && shape.parts !== undefined,
        );
      });
    }
  };
  visit(schema.json, { entityPath: "", otherPath: "" });
  return places;
}

function into({ entityPath, otherPath }: Paths, step: string): Paths {
  const joined = (path: string) => (path === "" ? step : `${path}.${step}`);
  return { entityPath: joined(entityPath), otherPath: joined(otherPath) };
}

const sortNames: Partial<Record<Shape["kind"], string>> = {
  if: "conditional",
  true: "empty",
  integer: "number",
  $ref: "reference",
};

/** Confluent's paths count branches in this order: by kind, title, description, default, and names of properties. */
function sorted(branches: Shape[]): Shape[] {
  const names = (list: Json[]) => [String(list.length).padStart(9), ...list.map(String).sort()];
  const keyOf = (shape: Shape): string =>
    [
      shape.isCombination ? "combined" : (sortNames[shape.kind] ?? shape.kind),
      ...["title", "description", "default"]
        .map((keyword) => shape.json.get(keyword) ?? "")
        .map((value) => (typeof value === "string" ? value : printJson(value))),
      shape.isCombination ? shape.kind : "",
      ...names([...shape.members("properties").keys()]),
      ...names([...shape.list("required")]),
      shape.kind === "array" && shape.schema("items") ? keyOf(shape.schema("items")!) : "",
    ].join("\0");
  return branches
    .map((shape) => ({ shape, key: keyOf(shape) }))
    .sort((a, b) => compareText(a.key, b.key))
    .map(({ shape }) => shape);
}
