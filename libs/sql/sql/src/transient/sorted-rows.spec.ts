import { SeededRandom } from "@moldau/base";
import { type Row, Types } from "@moldau/rows";
import { PackedRows } from "./packed-rows";
import { SortedRows } from "./sorted-rows";

const KEY = [{ index: 1, type: Types.INTEGER }];

function complete<T>(steps: Generator<void, T>): T {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

it("returns each range of each version, while later versions split and empty its pages", () => {
  const random = new SeededRandom(1);
  const model = new Map<number | null, Row>([[null, ["no key", null]]]);
  const packed = new PackedRows(2, [0, 1]);
  packed.add(model.get(null)!);
  const textOf = (pages: Iterable<readonly number[]>) =>
    [...pages]
      .flat()
      .map((each) => packed.rowAt(each, [0, 1]))
      .join();
  let rows = complete(SortedRows.of(KEY, packed));
  const versions: { rows: SortedRows; expected: Row[] }[] = [];
  for (let round = 0; round < 12; round++) {
    const start = random.below(1500) - 700;
    const keys = Array.from({ length: 900 }, (_, index) => start + (round % 2 === 0 ? random.below(900) : index));
    for (const key of keys) {
      if (round % 4 === 3) model.delete(key);
      else model.set(key, [`round ${round}`, key]);
    }
    rows = complete(
      rows.with(
        keys.map((key) => [key]),
        ([key]) => model.get(key as number),
      ),
    );
    const expected = [...model].sort(([a], [b]) => (a ?? Infinity) - (b ?? Infinity)).map(([, row]) => row);
    versions.push({ rows, expected });
  }
  for (const { rows: version, expected } of versions) {
    const [from, to] = [random.below(1500) - 700, random.below(1500)];
    const within = expected.filter(([, key]) => key !== null && (key as number) >= from && (key as number) <= to);
    expect(textOf(version.within({}))).toBe(expected.join());
    expect(textOf(version.within({ from, to }))).toBe(within.join());
    expect(textOf(version.within({ from, to }, true))).toBe(within.toReversed().join());
    expect(version.count).toBe(expected.length);
  }
});
