import { afterCompaction, rowsOf } from "./new-reader";

const record = (key: string, value: string | null) => ({ key: Buffer.from(key), value: value && Buffer.from(value) });
const event = (id: number, n: number | null) => ({ key: { id }, value: { after: n === null ? null : { id, n } } });

test("compaction keeps a row whose tombstone has other bytes as its key", () => {
  const records = [record("int 1", "a"), record("int 2", "b"), record("int 2", "c"), record("long 1", null)];
  expect(afterCompaction(records as never[])).toEqual([records[0], records[2]]);
});

test("a reader has the last event of each row that no delete event or tombstone follows", () => {
  const events = [event(1, 1), event(1, 2), event(2, 1), event(2, null), event(3, 1), { key: { id: 3 }, value: null }];
  expect(rowsOf(events)).toEqual([event(1, 2)]);
});
