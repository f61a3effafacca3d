import * as fc from "fast-check";
import { decodeOffsets, encodeOffsets, REDRIVE_SENT_MAX } from "./redrive-notes";

it("keeps any set of offsets", async () => {
  const offsets = fc.array(fc.oneof(fc.nat(40), fc.nat(2 ** 31 - 1)));
  await fc.assert(
    fc.property(offsets, (list) => void expect(decodeOffsets(encodeOffsets(list))).toEqual(new Set(list))),
  );
});

it("writes consecutive offsets as one run, and reads a bounded number", () => {
  expect(encodeOffsets([5, 6, 7, 9])).toBe("5+3,1");
  expect(decodeOffsets("5+zzzzzzzzzzzz,1").size).toBe(REDRIVE_SENT_MAX);
});
