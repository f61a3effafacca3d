import { checkOffsets, formatOffset, parseOffset } from "./offset";

const position = { file: "binlog.000002", pos: 1832 };

test("an offset within a transaction and a snapshot is read as it was written", () => {
  const offset = {
    ...position,
    gtids: "0-1-34",
    transaction: { events: 5, rows: 0, id: "0-1-35" },
    snapshot: { table: { namespace: "a.b", name: "c" }, key: { order: "id integer", values: ["9007199254740993"] } },
  };
  expect(parseOffset(formatOffset(offset))).toEqual(offset);
});

test("only an unfinished snapshot of Debezium starts again", () => {
  expect(parseOffset({ ...position, snapshot: true })).toBeUndefined();
  expect(parseOffset({ ...position, snapshot: "INITIAL", snapshot_completed: false })).toBeUndefined();
  expect(parseOffset({ ...position, snapshot: "INITIAL", snapshot_completed: true })).toEqual(position);
});

test.each([
  [{ server: "other" }, position, 'must be {"server":"p"}'],
  [{ server: "p" }, { pos: 4 }, "file of the offset"],
  [{ server: "p" }, { ...position, pos: -1 }, "pos of the offset"],
  [{ server: "p" }, { ...position, gtids: "a:1" }, "not a GTID set"],
])("the edited offset %j %j is rejected", (partition, offset, message) => {
  expect(() => checkOffsets("p", [{ partition, offset }])).toThrow(message);
});
