import { forbiddenChanges, planDrain } from "./upgrade";

const brokers = (...states: ("up" | "lost" | "draining" | "drained")[]) =>
  states.map((state, index) =>
    state === "up" || state === "lost"
      ? { nodeId: index + 1, state, decommission: null }
      : { nodeId: index + 1, state: "up" as const, decommission: state },
  );

it("starts or resumes the drain of the last brokers, also of one that is down", () => {
  expect(planDrain(brokers("up", "lost", "draining", "drained"), { installed: 4, wanted: 1 })).toEqual({
    start: [2],
    cancel: [],
    pending: [3, 2],
  });
});

it("drains a broker that was added by hand, but not one that was removed earlier", () => {
  expect(planDrain(brokers("up", "up", "lost"), { installed: 1, wanted: 1 }).pending).toEqual([2]);
});

it("cancels a drain when the count is restored, and leaves other decommissions alone", () => {
  expect(planDrain(brokers("draining", "up", "draining", "drained"), { installed: 4, wanted: 4 }).cancel).toEqual([
    4, 3,
  ]);
});

it("rejects other voters and other security, but not an installation", () => {
  const wanted = { controllers: 5, brokers: 3, isSecured: true };
  expect(forbiddenChanges({ controllers: 3, isSecured: false }, wanted)).toHaveLength(2);
  expect(forbiddenChanges({}, wanted)).toEqual([]);
});
