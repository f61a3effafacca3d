import { type Entry, idOf, PartitionModel, type Write } from "./model";

function modelOf(isCompacted: boolean, writes: [key: string, value: string | null, state?: Write["state"]][]) {
  const model = new PartitionModel("t", { isCompacted });
  const log = writes.map(([key, value, state = "committed"], offset): Entry => {
    Object.assign(model.send(key, value), { offset, state });
    return { offset, key, value };
  });
  const reading =
    (served: (number | Entry)[], { position = log.length, highWatermark = log.length } = {}) =>
    () => {
      const entries = served.map((each) => (typeof each === "number" ? log[each]! : each));
      model.check({ entries, position, highWatermark });
    };
  return { model, reading };
}

describe("a topic without compaction", () => {
  const plain = () =>
    modelOf(false, [
      ["k", "a"],
      ["k", "b"],
      ["k", "c"],
    ]);

  it.each<[string, (number | Entry)[], string]>([
    ["missing first", [1, 2], "without the records 0;"],
    ["missing middle", [0, 2], "without the records 1;"],
    ["invented", [0, 1, 2, { offset: 3, key: "k", value: "d" }], "never written"],
    ["altered", [0, 1, { offset: 2, key: "x", value: "c" }], "never written"],
    ["moved", [0, 1, { offset: 3, key: "k", value: "c" }], "never written"],
    ["repeated", [0, 1, 1, 2], "is repeated"],
  ])("rejects a reading with one %s record", (_, served, message) => {
    expect(plain().reading(served)).toThrow(message);
  });

  it("accepts an interrupted reading, but not a leader whose log ends early", () => {
    expect(plain().reading([0], { position: 1 })).not.toThrow();
    expect(plain().reading([0], { position: 1, highWatermark: 1 })).toThrow("without the records 1-2;");
  });

  it("excuses only the destroyed records", () => {
    const { model, reading } = plain();
    model.excuse(({ value }) => value === "b");
    expect(reading([0, 2])).not.toThrow();
    expect(reading([0])).toThrow("without the records 2;");
    expect(model.absentFrom(new Set(["a"]))).toMatchObject([{ value: "c" }]);
  });

  it("accepts an unacknowledged write at most once", () => {
    const { model, reading } = plain();
    const { key, value } = model.send("k", "d");
    expect(reading([0, 1, 2])).not.toThrow();
    expect(reading([0, 1, 2, { offset: 3, key, value }])).not.toThrow();
    expect(reading([0, 1, 2, { offset: 3, key, value }, { offset: 4, key, value }])).toThrow("is repeated");
  });
});

describe("a compacted topic", () => {
  const { reading } = modelOf(true, [
    ["kept", "a"],
    ["gone", "b"],
    ["kept", "c"],
    ["gone", null],
    ["kept", "d", "aborted"],
  ]);

  it.each([[[0, 1, 2, 3]], [[2, 3]], [[2]]])("accepts the offsets %j", (served) => {
    expect(reading(served)).not.toThrow();
  });

  it.each([
    [[0], "without the records 2;"],
    [[1, 2], "was deleted at offset 3"],
    [[2, 4], "was aborted"],
  ])("rejects the offsets %j", (served, message) => {
    expect(reading(served)).toThrow(message);
  });
});

it.each([
  [3, "excused"],
  [4, "optional"],
])("after a fault has destroyed offset 3, a tombstone that is acknowledged at %i is %s", (offset, state) => {
  const model = new PartitionModel("t", { isCompacted: true });
  const write = model.send("k", null);
  model.onDestroyed(new Set([idOf({ ...write, offset: 3 })]));
  model.onAcknowledged(write, offset);
  expect(write.state).toBe(state);
});
