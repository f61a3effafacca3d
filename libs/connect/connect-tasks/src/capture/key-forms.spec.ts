import { type Schema, Schemas } from "@moldau/connect";
import { keyFormsOf } from "./key-forms";

const keyOf = (fields: Record<string, Schema>, name = "shop.public.orders.Key") => Schemas.struct(fields, { name });
const formOf = keyFormsOf(keyOf({ id: Schemas.int64() }));

test.each([
  ["current", keyOf({ id: Schemas.int64() })],
  ["equivalent", keyOf({ id: Schemas.int32() })],
  ["equivalent", keyOf({ id: Schemas.int64({ defaultValue: 0 }) })],
  ["replaced", keyOf({ number: Schemas.int64() })],
  ["replaced", keyOf({ id: Schemas.string() })],
  ["replaced", keyOf({ id: Schemas.timestamp() })],
  ["foreign", keyOf({ id: Schemas.int64() }, "shop.public.items.Key")],
])("a key is %s with the schema %j", (form, keySchema) => {
  expect(formOf({ key: {}, keySchema })).toBe(form);
});

test("a truncate event belongs to no row", () => {
  expect(formOf({ key: null })).toBe("foreign");
});
