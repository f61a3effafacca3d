import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { md5Into } from "./md5";

it("computes MD5 digests of inputs of any length and position", async () => {
  const digest = new Int32Array(4);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(7), (key, start) => {
      const bytes = Buffer.concat([Buffer.alloc(start, 1), key, Buffer.alloc(3, 2)]);
      md5Into(digest, bytes, start, key.length);
      expect(Buffer.from(digest.buffer).toString("hex")).toBe(createHash("md5").update(key).digest("hex"));
    }),
    { numRuns: 500 },
  );
});
