import * as fc from "fast-check";
import { isPortable, portableName } from "./keys";

it("keeps ordinary topic names", () => {
  for (const name of ["orders", "_schemas", "app.events-v2", "console"]) expect(portableName(name)).toBe(name);
});

it("gives different texts different portable names", async () => {
  const pieces = ["a", "A", "con", "NUL", "com1", ".", " ", "/", ":", "_", "é", "e\u0301", "ς", "x".repeat(120)];
  const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 3 }).map((each) => each.join(""));
  await fc.assert(
    fc.property(fc.array(texts), (some) => {
      const distinct = [...new Set([...some, ...some.map(portableName)])];
      const names = distinct.map(portableName);
      expect(new Set(names).size).toBe(distinct.length);
      expect(names.filter((name) => !isPortable(name) || !isPortable(`${name}-0.log`) || name.includes("/"))).toEqual(
        [],
      );
    }),
    { seed: 1 },
  );
});
