import { extraSettings } from "./extras";
import type { Resource } from "./resource";

it("does not count the keys with which a sink continues its tables as added by hand", () => {
  const declared = { type: "connector", name: "sink", fields: { topics: "orders" } } as unknown as Resource;
  const added = { "coercion.enabled": "true", "raw.encodings.enabled": "true", "batch.size": "1" };
  expect(extraSettings(declared, { fields: { ...declared.fields, ...added } }, ["topics"])).toEqual([
    { key: "batch.size", from: "1", to: undefined },
  ]);
});
