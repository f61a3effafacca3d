import { SeededRandom } from "@moldau/base";
import { ScratchStore } from "@moldau/state-store";
import { PublishedRows, RowSnapshot } from "./published-rows";

const openRows = (number: number, store = new ScratchStore({ path: "unused", bytesMax: Infinity })) => {
  const rows = new PublishedRows(store, number);
  const put = (key: string, value: string | null) =>
    rows.apply({ key, value, timestampMs: 1 }, rows.get(key) !== undefined);
  return { store, rows, put };
};

it.each([1, 2, 3])("returns each row of a snapshot once while the rows change, with seed %d", (seed) => {
  const random = new SeededRandom(seed);
  const { store, rows, put } = openRows(1);
  openRows(10, store).put("k", "of another view");
  const change = () => put(`k${random.below(900)}`, random.chance(0.3) ? null : `${random.below(1000)}`);
  for (let count = 0; count < 2000; count++) change();
  const [expected, snapshot] = [[...rows.all()], new RowSnapshot(rows)];
  expect(expected).toHaveLength(rows.count);
  const actual = [];
  for (let count = 0; count < 50; count++) change();
  for (const row of snapshot.all()) {
    actual.push(row);
    change();
  }
  expect(actual.sort((a, b) => (a.key < b.key ? -1 : 1))).toEqual(expected);
  expect(expected.map(({ key }) => snapshot.get(key))).toEqual(expected);
});

it("ends a snapshot that retains too much", () => {
  const { rows, put } = openRows(1);
  put("k", "x".repeat(65 << 20));
  const snapshot = new RowSnapshot(rows);
  put("k", null);
  expect([snapshot.problem, rows.snapshots.size]).toEqual([expect.stringContaining("too much"), 0]);
});
