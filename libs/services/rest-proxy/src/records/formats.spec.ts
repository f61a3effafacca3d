import { isUtf8 } from "node:buffer";
import * as fc from "fast-check";
import { isJson, plainEncoders, timeOf } from "./formats";

it.each(["05:06:07Z", "05:06:07+0000", "06:36:07+01:30", "03:36:07.000-0130", "07:06:07+02"])(
  "reads the time %s",
  (time) => {
    expect(timeOf(`2024-03-04T${time}`)).toBe(Date.UTC(2024, 2, 4, 5, 6, 7));
  },
);

it.each(["2024-03-04T05:06:07", "2024-02-30T05:06:07Z", "2024-13-01T00:00:00Z", "1969-12-31T00:00:00Z", "soon"])(
  "rejects the time %s",
  (text) => {
    expect(() => timeOf(text)).toThrow("timestamp must be");
  },
);

it("rejects a string that UTF-8 would change", () => {
  expect(() => plainEncoders.STRING('"\\ud800"')).toThrow("lone surrogate");
});

it("takes bytes for JSON if JSON.parse does, at any depth", async () => {
  const parses = (bytes: Buffer) => {
    try {
      JSON.parse(bytes.toString());
      return isUtf8(bytes);
    } catch {
      return false;
    }
  };
  const texts = fc.oneof(
    fc.json({ stringUnit: "binary" }),
    fc.constantFrom(
      '"\\u00e9\\/"',
      "-0.5e+7",
      '{"a" : [ true ] } ',
      "\ufeff1",
      `${"[".repeat(99)}"é"${"]".repeat(99)}`,
    ),
  );
  const damage = fc.tuple(fc.nat(), fc.constantFrom(...Buffer.from('\\"{}[],:-+.0eug \n\0'), 0x80, 0xff));
  const property = fc.property(texts, fc.array(damage, { maxLength: 2 }), (text, damages) => {
    const bytes = Buffer.from(text);
    for (const [at, byte] of damages) bytes[at % bytes.length] = byte;
    expect(isJson(bytes)).toBe(parses(bytes));
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
  expect(isJson(Buffer.alloc(0))).toBe(false);
});
