import { bytesOfInteger, integerOf } from "./bytes";

test("an integer takes the fewest bytes on both sides of each boundary", () => {
  expect(bytesOfInteger(0n)).toEqual(Buffer.of(0));
  for (let length = 1; length <= 9; length++) {
    const end = 2n ** BigInt(8 * length - 1);
    const values = [end - 1n, -end, end, -end - 1n];
    const encoded = values.map((value) => bytesOfInteger(value));
    expect(encoded.map((bytes) => bytes.length)).toEqual([length, length, length + 1, length + 1]);
    expect(encoded.map(integerOf)).toEqual(values);
  }
});
