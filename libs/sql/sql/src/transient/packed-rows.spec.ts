import { SeededRandom } from "@moldau/base";
import { Decimal, type Value } from "@moldau/rows";
import { PackedRows } from "./packed-rows";

const VALUES: Value[] = [
  ...[
    null,
    true,
    false,
    0,
    -0,
    1.5,
    NaN,
    -Infinity,
    2 ** 53 - 1,
    2n ** 63n - 1n,
    "",
    "0",
    new Uint8Array([1]),
    [1, [null]],
  ],
  ...[0n, -(2n ** 63n), 2n ** 63n, 10n ** 30n].flatMap((digits) => [new Decimal(digits, 2), new Decimal(digits, 3)]),
];

it("returns every value as it was added, and NULL for the columns that are not read", () => {
  const random = new SeededRandom(1);
  const rows = Array.from({ length: 5000 }, (_, number) => [
    VALUES[random.below(VALUES.length)]!,
    `text ${number % 4500}`,
    number === 2000 ? 7 : null,
  ]);
  const packed = new PackedRows(3, [0, 1, 2]);
  for (const row of rows) packed.add(row);
  expect(rows.map((_, number) => packed.rowAt(number, [0, 1, 2]))).toEqual(rows);
  expect(packed.rowAt(2000, [2])).toEqual([null, null, 7]);
});
