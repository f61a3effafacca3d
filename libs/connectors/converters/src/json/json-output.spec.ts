import * as fc from "fast-check";
import { quoted } from "../java-text";
import { JsonOutput, jsonText, type Write } from "./json-output";

test("integers keep their digits, also beside each power of ten and at the end of the safe range", async () => {
  const edges = [...Array.from({ length: 16 }, (_, power) => 10 ** power), 2 ** 31, 90_071_992e8, 2 ** 53 - 2];
  const near = edges.flatMap((edge) => [edge - 1, edge, edge + 1]).flatMap((each) => [each, -each]);
  for (const value of [...near, ...(await fc.sample(fc.maxSafeInteger(), { seed: 1 }))])
    expect(jsonText((out) => out.integer(value), null)).toBe(`${value}`);
});

test("records stay intact across buffers, and after a record that failed", async () => {
  const unit = fc.constantFrom(...'a"\\\n\x7fé€😀');
  const text = fc.oneof(fc.string({ maxLength: 120, size: "max" }), fc.string({ unit }));
  const write: Write = (out, value) => {
    out.string(value as string);
    out.piece(out.copyOf(() => out.text(value as string)));
  };
  await fc.assert(
    fc.property(fc.array(text), (texts) => {
      const out = new JsonOutput(64);
      const records = texts.map((each) => {
        expect(() => out.record(Buffer.from("!"), write, null)).toThrow();
        return out.record(Buffer.from(">"), write, each);
      });
      expect(records.map((each) => Buffer.from(each).toString())).toEqual(
        texts.map((each) => `>${quoted(each)}${each}`),
      );
    }),
  );
});
