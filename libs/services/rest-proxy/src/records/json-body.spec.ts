import * as fc from "fast-check";
import { JsonBody } from "./json-body";

it("keeps texts and bytes of any size in their order", () => {
  const body = new JsonBody(0);
  const parts = ["[", "€".repeat(9_000), Buffer.alloc(90_000, "é"), "😀".repeat(70_000), "]"];
  for (const part of parts) body.add(part);
  expect(body.written().toString()).toBe(parts.join(""));
});

it("writes integers as JavaScript prints them", async () => {
  const edges = fc.constantFrom(-1, 0, 9, 10, 999_999_999_999_999, 1e15, Number.MAX_SAFE_INTEGER, 2 ** 63);
  const property = fc.property(fc.array(fc.oneof(edges, fc.maxSafeNat())), (integers) => {
    const body = new JsonBody(0);
    for (const integer of integers) body.addInteger(integer);
    expect(body.written().toString()).toBe(integers.join(""));
  });
  await fc.assert(property, { seed: 1 });
});
