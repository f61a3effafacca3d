import { checkRepeats, compareCopy } from "./compare";
import type { Row } from "./schema";

const rowOf = (id: string): Row => ({ id, n: "0", note: "a" });
const [first, second, third] = [rowOf("1"), rowOf("2"), rowOf("3")];
const comparing = (copied: Row[]) => () => compareCopy({ name: "t", id: "id" }, { rows: [first, second], copied });

it("accepts an equal copy", () => expect(comparing([first, second])).not.toThrow());

it.each(
  Object.entries({
    missing: [first],
    invented: [first, second, third],
    altered: [first, { ...second, n: null }],
    "without a column": [first, { id: "2", n: "0" }],
    repeated: [first, second, second],
  }),
)("rejects a row that is %s", (_, copied) => expect(comparing(copied)).toThrow(/copy/));

it("accepts a repeated change only once for each replay", () => {
  const change = { topic: "t", key: 1, value: { op: "c", source: { lsn: 7 } } };
  expect(() => checkRepeats([change, change], [1])).not.toThrow();
  expect(() => checkRepeats([change, change], [0, 2])).toThrow("repeated");
  expect(() => checkRepeats([change, change, change], [1])).toThrow("repeated");
});
