import { SeededRandom } from "@moldau/base";
import { Decimal, type Schema, Schemas, type Value } from "@moldau/connect";
import { toTwosComplement } from "@moldau/rows";
import { jsonText } from "./json-output";
import { jsonWriters } from "./write-value";

const bytesWriterOf = jsonWriters({ decimalFormat: "BASE64", replacesNull: false });
const writerOf = (schema: Schema) => (value: Value) => jsonText(bytesWriterOf(schema), value);

test("each record gets its own text, whichever fields stay the same, also after a bad record", () => {
  const optional = true;
  const row = Schemas.struct({ id: Schemas.int32(), text: Schemas.string({ optional }) }, { optional });
  const write = writerOf(Schemas.struct({ before: row, after: row, rare: Schemas.int32(), empty: Schemas.struct({}) }));
  const random = new SeededRandom(1);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const after = { id: 1, text: null as string | null };
  let rare = 1;
  for (let count = 0; count < 10_000; count++) {
    if (below(3) === 0) after.id = below(3);
    if (below(500) === 0) after.text = [null, "a", "b".repeat(300)][below(3)]!;
    if (below(3000) === 0) rare++;
    const value = { before: below(50) === 0 ? { id: 7, text: "c" } : null, after, rare, empty: {} };
    if (below(1000) === 0) expect(() => write({ ...value, rare: "x" })).toThrow("The field rare");
    if (write(value) !== JSON.stringify(value)) throw new Error(`${write(value)} is not ${JSON.stringify(value)}`);
  }
});

test("a decimal of any length is in Base64", () => {
  for (let unscaled = 1n; unscaled < 1n << 80n; unscaled *= -37n) {
    const expected = `"${Buffer.from(toTwosComplement(unscaled)).toString("base64")}"`;
    expect(writerOf(Schemas.decimal(2))(new Decimal(unscaled, 2))).toBe(expected);
  }
});
