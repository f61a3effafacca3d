import { printJson } from "@moldau/schema-language";
import { parseSchema } from "./index";

const draft4 = "http://json-schema.org/draft-04/schema#";
const draft2020 = "https://json-schema.org/draft/2020-12/schema";
const goal = { title: "goal" };
const references = [
  { name: "parts/item.json", schema: JSON.stringify({ definitions: { goal } }) },
  { name: "parts/line.json", schema: '{"$ref":"item.json#/definitions/goal"}' },
  { name: "money", schema: JSON.stringify({ $id: "urn:shop:money", $defs: { goal } }) },
];
const read = (schema: unknown, isNew = true) => parseSchema(JSON.stringify(schema), { references, isNew });

it.each([
  { $ref: "#/definitions/a~1b%20c", definitions: { "a/b c": goal } },
  { $ref: "#/$defs/goal", definitions: { goal } },
  { $ref: "#/components/0", components: [goal] },
  { $ref: "./parts/../parts/line.json" },
  { $id: "https://shop.example/v1/order.json", items: { $ref: "/v1/parts/line.json" } },
  { $ref: "urn:shop:money#/$defs/goal" },
  { $schema: draft4, items: { $ref: "#it" }, definitions: { a: { id: "#it", ...goal } } },
  { $schema: draft2020, $dynamicRef: "#it", $defs: { a: { $dynamicAnchor: "it", ...goal } } },
  { $schema: draft2020, items: { $id: "inner", $ref: "#/$defs/goal", $defs: { goal } }, $defs: { goal: {} } },
])("the reference in %j finds its goal", (schema) => {
  expect(JSON.parse(printJson([...read(schema).targets.values()].at(-1)!))).toMatchObject(goal);
});

it.each([
  true,
  { $schema: draft4, minimum: 1, exclusiveMinimum: true },
  { $ref: draft2020 },
  { pattern: "(?i)\\p{Alpha}++(?>x)[😀-😎]" },
  { properties: { $ref: { const: { $ref: "nowhere" } } }, prefixItems: "unknown in draft 7" },
])("%j is valid", (schema) => {
  expect(printJson(read(schema).json)).toBe(JSON.stringify(schema));
});

it.each([
  [
    { properties: { id: { type: "int" } } },
    '#/properties/id/type is "int"; in draft 7 it has to be one or several of array',
  ],
  [{ required: true }, "an array of property names"],
  [{ exclusiveMinimum: true }, "in draft 7 it has to be a number"],
  [{ $schema: draft2020, items: [{}] }, "a tuple has prefixItems"],
  [{ pattern: "(" }, "a regular expression"],
  [
    { items: { $ref: "other.json" } },
    "#/items/$ref finds no schema at other.json; define it, or name it in references",
  ],
  [{ $ref: "#/$defs/a", $defs: { a: { $ref: "#" } } }, "leads back to itself"],
])("%j is refused, unless it is registered already", (schema, message) => {
  expect(() => read(schema)).toThrow(message);
  expect(() => read(schema, false)).not.toThrow();
});
