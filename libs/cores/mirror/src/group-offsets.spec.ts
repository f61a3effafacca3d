import { capOffsets, changedOffsets, compareMovedOffsets, type GroupOffset, surplusOffsets } from "./group-offsets";

const at = (partition: number, offset: number, metadata = ""): GroupOffset => {
  return { topic: "orders", partition, offset, metadata };
};

it("caps offsets at the high watermarks, and omits those whose high watermark is unknown", () => {
  const offsets = [at(0, 9), at(1, 10), at(2, 11, "kept"), at(3, 0)];
  expect(capOffsets(offsets, ({ partition }) => (partition === 3 ? undefined : 10))).toEqual({
    capped: [at(0, 9), at(1, 10), at(2, 10, "kept")],
    ahead: [at(2, 11, "kept"), at(3, 0)],
  });
});

it("follows new offsets, resets, metadata and deletions", () => {
  const present = [at(0, 5), at(1, 5), at(2, 5), at(3, 5)];
  const wanted = [at(0, 5), at(1, 2), at(2, 5, "new"), at(4, 0)];
  expect(changedOffsets(wanted, { present })).toEqual(wanted.slice(1));
  expect(surplusOffsets(present, { wanted })).toEqual([at(3, 5)]);
});

describe("the offsets of a group that has moved", () => {
  const both = ([source, local]: number[]) => ({ source: [at(0, source!)], local: [at(0, local!)] });

  it.each([
    ["nothing has changed", [5, 5], [5, 5], false, []],
    ["a consumer has committed at the source", [5, 5], [8, 5], true, []],
    ["a consumer has gone back between two observations", [5, 5], [8, 6], true, []],
    ["commits were written back", [5, 5], [7, 8], false, []],
    ["commits were not written back", [5, 5], [5, 8], false, [at(0, 8)]],
    ["the offset was reset here", [5, 5], [5, 0], false, []],
    ["it was reset here earlier", [5, 0], [5, 0], false, []],
    ["it was reset here after a commit was written back", [5, 5], [7, 0], false, []],
  ])("when %s", (_, before, now, hasSourceAdvanced, unwritten) => {
    expect(compareMovedOffsets(both(now), { before: both(before) })).toEqual({ hasSourceAdvanced, unwritten });
  });

  it("give no conclusion from one observation", () => {
    const none = { hasSourceAdvanced: false, unwritten: [] };
    expect(compareMovedOffsets(both([8, 5]), { before: undefined })).toEqual(none);
  });
});
