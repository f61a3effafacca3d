import { decode, decoded, integerLike, nullish, refine, strictObject, stringEnum, Type } from "./index";

const order = strictObject({
  state: nullish(stringEnum(["open", "paid"])),
  items: Type.Array(Type.Object({ count: integerLike({ minimum: 1, maximum: 9 }) })),
  note: nullish(decoded(Type.String({ maxLength: 2 }), (note) => note.toUpperCase())),
});

it("converts a copy of the value, and passes null through", () => {
  const given = { state: null, items: [{ count: "3" }, { count: 4 }], note: "é😀" };
  expect(decode(order, given)).toEqual({ value: { state: null, items: [{ count: 3 }, { count: 4 }], note: "É😀" } });
  expect(given.items[0]).toEqual({ count: "3" });
  expect(decode(order, { items: [], note: null })).toEqual({ value: { items: [], note: null } });
});

it.each([
  [{}, [], "required", "must have required property 'items'"],
  [{ items: [], stat: 1 }, [], "additionalProperties", "has the unknown field stat; it takes state, items, note"],
  [{ items: [], state: "lost" }, ["state"], "enum", "must be one of open, paid"],
  [{ items: [{ count: null }] }, ["items", 0, "count"], "type", "must be an integer from 1 to 9"],
  [{ items: [{ count: " " }] }, ["items", 0, "count"], "refinement", "must be an integer from 1 to 9"],
  [{ items: [{ count: 1.5 }] }, ["items", 0, "count"], "refinement", "must be an integer from 1 to 9"],
])("reports where %j is invalid", (value, path, keyword, message) => {
  expect(decode(order, value)).toEqual({ violation: { path, keyword, message } });
});

it("runs refinements in order, after the other keywords", () => {
  const range = refine(
    refine(Type.Object({ "a/b": Type.Number() }), (value) => (value["a/b"] < 0 ? { message: "first" } : undefined)),
    () => ({ message: "second", property: "a/b", code: 42201 }),
  );
  expect(decode(range, { "a/b": "1" }).violation).toMatchObject({ path: ["a/b"], keyword: "type" });
  expect(decode(range, { "a/b": -1 }).violation).toMatchObject({ path: [], message: "first" });
  expect(decode(range, { "a/b": 1 }).violation).toMatchObject({ path: ["a/b"], message: "second", code: 42201 });
});
