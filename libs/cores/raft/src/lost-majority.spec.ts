import { EMPTY_LOG } from "./history";
import { planMajority, strandedBrokers, type VoterReport } from "./lost-majority";

const intact = (nodeId: number, lastIndex = 9): VoterReport => {
  const identity =
    lastIndex === 0 ? EMPTY_LOG : { hasData: true, historyId: "a", isMigrated: false, isCommitted: true };
  return { nodeId, leaderId: -1, isRecovering: false, lastIndex, lastTerm: Math.min(lastIndex, 2), identity };
};
const empty = (nodeId: number): VoterReport => ({ ...intact(nodeId, 0), isRecovering: true });
const plan = (count: number, reports: VoterReport[], lostIds: number[] = []) =>
  planMajority({ voterIds: Array.from({ length: count }, (_, i) => i + 1), reports, lostIds });

it.each([
  ["one of three logs", 3, [empty(1), empty(2), intact(3)], [1], 3],
  ["two of five logs", 5, [intact(1, 7), empty(2), empty(3), intact(4), empty(5)], [2], 4],
  ["one of five logs", 5, [intact(1), empty(2), empty(3), empty(4), empty(5)], [2, 3], 1],
  ["an interrupted attempt", 5, [intact(1), intact(2, 0), empty(3), empty(4), empty(5)], [3], 1],
  ["a majority of logs", 3, [intact(1), intact(2), empty(3)], [], 1],
  [
    "a log that a recovering voter has received",
    3,
    [intact(1, 7), empty(2), { ...intact(3), isRecovering: true }],
    [3],
    3,
  ],
])("reinstates no more voters than a majority lacks after %s", (_, count, reports, nodeIds, nodeId) => {
  expect(plan(count, reports)).toMatchObject({ kind: "reinstate", nodeIds, source: { nodeId } });
});

it("waits for a silent voter, unless its disk is declared lost", () => {
  expect(plan(3, [intact(1), empty(2)])).toEqual({ kind: "unknown-voters", nodeIds: [3] });
  expect(plan(3, [intact(1), empty(2)], [3])).toMatchObject({ kind: "reinstate", nodeIds: [2] });
  expect(plan(3, [intact(1)], [2, 3])).toEqual({ kind: "too-few-running", majority: 2 });
});

it("leaves a quorum alone that has a leader or no log", () => {
  expect(plan(3, [{ ...intact(1), leaderId: 1 }, empty(3)])).toEqual({ kind: "has-leader", leaderId: 1 });
  expect(plan(3, [empty(1), empty(2), empty(3)])).toEqual({ kind: "no-log" });
});

describe("with histories", () => {
  const voterWith = (nodeId: number, historyId: string) => {
    const identity = { hasData: true, historyId, isMigrated: false, isCommitted: true };
    return { nodeId, leaderId: -1, isRecovering: false, lastIndex: 10, lastTerm: 2, identity };
  };

  it("does not choose between unrelated logs", () => {
    const reports = [voterWith(1, "a"), voterWith(2, "b")];
    expect(planMajority({ voterIds: [1, 2, 3], reports, lostIds: [3] })).toEqual({ kind: "different-histories" });
  });

  it("finds the brokers that have applied what the source lacks", () => {
    const applied = [
      { nodeId: 1, offset: 10, epoch: 2, historyId: "a" },
      { nodeId: 2, offset: 11 },
      { nodeId: 3, offset: 9, epoch: 3 },
      { nodeId: 4, offset: 5, epoch: 1, historyId: "b" },
    ];
    expect(strandedBrokers(voterWith(1, "a"), applied)).toEqual([2, 3, 4]);
  });
});
