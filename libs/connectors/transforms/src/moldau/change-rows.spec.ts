import { Schemas, type SinkRecord, testTransform, type Value } from "@moldau/connect";
import { changeRows } from "./change-rows";

const keySchema = Schemas.struct({ id: Schemas.int32() });
const row = Schemas.struct({ id: Schemas.int32(), state: Schemas.string() }, { optional: true });
const valueSchema = Schemas.struct({ before: row, after: row, op: Schemas.string() }, { name: "t.Envelope" });

it("writes each delete once, also if only its tombstone is left", () => {
  const apply = testTransform(changeRows);
  const rowAt = (offset: number, value: Value) =>
    apply({ partition: 0, offset, key: { id: 1 }, keySchema, value, valueSchema } as Partial<SinkRecord>)?.value;
  expect([
    rowAt(0, { before: null, after: { id: 1, state: "new" }, op: "c" }),
    rowAt(1, { before: { id: 1, state: "" }, after: null, op: "d" }),
    rowAt(2, null),
    rowAt(9, null),
  ]).toEqual([
    { id: 1, state: "new", __deleted: false, __offset: 0 },
    { id: 1, state: null, __deleted: true, __offset: 1 },
    undefined,
    { id: 1, __deleted: true, __offset: 9 },
  ]);
  expect(() => rowAt(10, "text")).toThrow("needs the change events");
});
