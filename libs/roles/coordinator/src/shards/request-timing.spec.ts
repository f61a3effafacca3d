import { newPhases } from "@moldau/contracts";
import { RequestTiming, type ShardWaits } from "./request-timing";

const waits = (given: Partial<ShardWaits>): ShardWaits => ({
  ...{ askedMs: 100, openedMs: 0, nowMs: 2_100, append: undefined, previousAppend: undefined, awaitsMembers: false },
  ...given,
});

function phasesOf(...calls: Partial<ShardWaits>[]) {
  const timing = new RequestTiming();
  for (const call of calls) timing.add(waits(call));
  return timing.phases;
}

const slow = { startMs: 0, endMs: 2_000, leaderId: 2, phases: { ...newPhases(), peerId: 3 } };
const fast = { startMs: 2_000, endMs: 2_100, leaderId: 2, phases: newPhases() };

it("a call that was queued behind a slow append reports that append", () => {
  const phases = phasesOf({ previousAppend: slow, append: fast });
  expect(phases).toMatchObject({ queueUs: 0, appendUs: 2_000_000, peerId: 2, append: slow.phases });
});

it("a join waits for its members, except while the shard loads or commits it", () => {
  const phases = phasesOf({ awaitsMembers: true, openedMs: 600, previousAppend: slow, append: fast });
  expect(phases).toMatchObject({ loadUs: 500_000, idleUs: 1_400_000, appendUs: 100_000 });
});

it("counts the time of simultaneous calls once", () => {
  expect(phasesOf({ openedMs: Infinity }, { openedMs: Infinity }).loadUs).toBe(2_000_000);
});
