import { checkRepeats, compareCopy, type Excuses } from "./compare";
import type { Row } from "./schema";

const rowOf = (id: string): Row => ({ id, n: "0", note: "a" });
const [first, second, third] = [rowOf("1"), rowOf("2"), rowOf("3")];
const comparing = (copied: Row[], excuses?: Partial<Excuses>) => () =>
  compareCopy({ name: "t", id: "id" }, { rows: [first, second], copied, lacking: [], keepsOldRows: false, ...excuses });

describe.each([{}, { lacking: ["note"] }, { keepsOldRows: true }])("with the excuses %j", (excuses) => {
  it("accepts an equal copy", () => expect(comparing([first, second], excuses)).not.toThrow());

  it.each(
    Object.entries({ missing: [first], altered: [first, { ...second, n: null }], repeated: [first, second, second] }),
  )("rejects a row that is %s", (_, copied) => expect(comparing(copied, excuses)).toThrow(/copy/));
});

it("rejects an invented row, unless a truncation was reported", () => {
  expect(comparing([first, second, third], { lacking: ["note"] })).toThrow("its copy 1,2,3");
  expect(comparing([first, second, third], { keepsOldRows: true })).not.toThrow();
});

it("accepts a repeated change only once for each replay", () => {
  const change = { topic: "t", key: 1, value: { op: "c", source: { lsn: 7 } } };
  expect(() => checkRepeats([change, change], [1])).not.toThrow();
  expect(() => checkRepeats([change, change], [0, 2])).toThrow("repeated");
  expect(() => checkRepeats([change, change, change], [1])).toThrow("repeated");
});
