import { ReadEpochs } from "./read-epochs";

/** A consumer that has fetched these `[leaderEpoch, firstOffset, endOffset]` from the leader of the last epoch. */
function having(...batches: [number, number, number][]): ReadEpochs {
  const epochs = new ReadEpochs();
  epochs.epochToValidate(batches.at(-1)![0]);
  for (const [leaderEpoch, firstOffset, endOffset] of batches) epochs.add({ leaderEpoch, firstOffset, endOffset });
  return epochs;
}

describe("the epochs that a consumer has read", () => {
  it("are validated once for each leader epoch", () => {
    const epochs = having([2, 0, 10]);
    expect(epochs.epochToValidate(2)).toBeUndefined();
    expect(epochs.epochToValidate(3)).toBe(2);
    expect(epochs.validate(3, { leaderEpoch: 2, endOffset: 10 })).toBeUndefined();
    expect(epochs.epochToValidate(3)).toBeUndefined();
    expect(epochs.epochToValidate(4)).toBe(2);
  });

  it("validate a committed offset, unless it or the cluster has no epoch", () => {
    const epochs = new ReadEpochs();
    epochs.startAt(1000, -1);
    expect(epochs.epochToValidate(1)).toBeUndefined();
    epochs.startAt(1000, 0);
    expect(epochs.epochToValidate(-1)).toBeUndefined();
    expect(epochs.epochToValidate(1)).toBe(0);
    expect(epochs.validate(1, { leaderEpoch: 0, endOffset: 500 })).toBe(500);
    expect([epochs.epochBefore(500), epochs.epochBefore(1000)]).toEqual([0, -1]);
    expect(epochs.epochToValidate(2)).toBe(0);
  });

  it.each([
    ["has more of the epoch", 5, 250, undefined],
    ["has less of the epoch", 5, 150, 150],
    ["lacks the epoch and a part of the one before", 3, 80, 80],
    ["has other records in place of the epoch", 4, 180, 100],
    ["knows no such epoch", -1, -1, undefined],
  ])("find where the log of a leader diverges that %s", (_, leaderEpoch, endOffset, expected) => {
    expect(having([3, 0, 100], [5, 100, 200]).validate(6, { leaderEpoch, endOffset })).toBe(expected);
  });

  it("give no epoch to an offset that was not read", () => {
    const epochs = having([3, 10, 20], [3, 30, 40], [5, 60, 70]);
    expect([10, 11, 25, 40, 41, 60, 61, 70, 71].map((offset) => epochs.epochBefore(offset))).toEqual([
      -1, 3, 3, 3, -1, -1, 5, 5, -1,
    ]);
  });

  it("follow a move backwards, and are forgotten after a move forwards", () => {
    const epochs = having([3, 0, 100], [5, 100, 200]);
    epochs.moveTo(50);
    expect(epochs.epochToValidate(6)).toBe(3);
    expect(epochs.divergingOffset({ leaderEpoch: 3, endOffset: 50 })).toBeUndefined();
    epochs.moveTo(51);
    expect(epochs.epochToValidate(6)).toBeUndefined();
  });
});
