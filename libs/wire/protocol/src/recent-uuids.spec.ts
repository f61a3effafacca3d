import * as fc from "fast-check";
import { decodeUuid, encodeUuid } from "./recent-uuids";

it("agrees with Node's codec, also for ids that share a slot or repeat", async () => {
  // With so few values for each byte, most ids differ from an earlier one only in the middle.
  const ids = fc.array(fc.uint8Array({ minLength: 16, maxLength: 16, max: 1 }), { maxLength: 20 });
  await fc.assert(
    fc.property(ids, (all) => {
      for (const id of [...all, ...all]) {
        const text = Buffer.from(id).toString("base64url");
        expect(decodeUuid(Buffer.concat([Buffer.of(9), id]), 1)).toBe(text);
        const target = Buffer.alloc(17, 9);
        expect([encodeUuid(text, target, 1), [...target]]).toEqual([true, [9, ...id]]);
      }
    }),
  );
});

it("rejects a text that is not an id, however often it is given", () => {
  for (const text of ["short", "!".repeat(22), "!".repeat(22)])
    expect(encodeUuid(text, Buffer.alloc(16), 0)).toBe(false);
});
