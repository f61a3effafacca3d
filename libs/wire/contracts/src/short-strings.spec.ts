import * as fc from "fast-check";
import { decodeString } from "./short-strings";

it("decodes like Node, also strings that share a slot or are not ASCII", async () => {
  const middle = fc.array(fc.constantFrom(0x61, 0x62, 0xc3, 0xa9, 0xe9), { maxLength: 3 });
  await fc.assert(
    fc.property(middle, (varying) => {
      const bytes = Buffer.from([0, 0x78, 0x78, ...varying, 0x78, 0x78]);
      expect(decodeString(bytes, 1, bytes.length)).toBe(bytes.toString("utf8", 1));
    }),
    { numRuns: 500 },
  );
});
