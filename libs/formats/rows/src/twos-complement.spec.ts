import { fromTwosComplement, toTwosComplement } from "./twos-complement";

test("an integer takes the fewest bytes on both sides of each boundary", () => {
  expect(toTwosComplement(0n)).toEqual([0]);
  for (let length = 1; length <= 9; length++) {
    const end = 2n ** BigInt(8 * length - 1);
    const values = [end - 1n, -end, end, -end - 1n];
    const encoded = values.map((value) => toTwosComplement(value));
    expect(encoded.map((bytes) => bytes.length)).toEqual([length, length, length + 1, length + 1]);
    expect(encoded.map((bytes) => fromTwosComplement(Buffer.from(bytes)))).toEqual(values);
  }
});

test.each([0n, -1n, 300n, -(2n ** 40n) - 5n, 2n ** 63n - 1n])("%s has Node's bytes at a fixed size", (value) => {
  const expected = Buffer.alloc(8);
  expected.writeBigInt64BE(value);
  expect(toTwosComplement(value, 8)).toEqual([...expected]);
});

test("what does not fit is rejected", () => {
  expect(() => toTwosComplement(128n, 1)).toThrow("does not fit");
  expect(() => fromTwosComplement(new Uint8Array(1001))).toThrow("1001 bytes");
});
