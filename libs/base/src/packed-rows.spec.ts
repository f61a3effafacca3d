import * as fc from "fast-check";
import { packRows, unpackRows } from "./packed-rows";

it("restores every table of safe whole numbers", async () => {
  const tables = fc.array(fc.oneof(fc.nat(200), fc.maxSafeNat()));
  await fc.assert(
    fc.property(tables, fc.integer({ min: 1, max: 4 }), (values, columns) => {
      expect(unpackRows(packRows(values, columns), columns)).toEqual(values);
    }),
    { seed: 1 },
  );
});
