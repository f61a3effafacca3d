import { Membership } from "./membership";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function assigned() {
  const contact = { ageMs: 1 };
  const membership = new Membership({ sessionTimeoutMs: 6500, heartbeatIntervalMs: 500 }, () => contact.ageMs);
  membership.onAssigned();
  const after = (ageMs: number): string => {
    contact.ageMs = ageMs;
    return (["mayProcess", "mayWrite", "mayCommit"] as const).filter((name) => membership[name]).join();
  };
  return { membership, after };
}

test("processing ends before the lease, and the lease before the session", () => {
  const { membership, after } = assigned();
  expect([4000, 5000, 6000].map(after)).toEqual(["mayProcess,mayWrite,mayCommit", "mayWrite,mayCommit", ""]);
  membership.onLost();
  membership.onJoining(6500);
  expect(after(0)).toBe("");
});

test("a longer session counts only when the coordinator has confirmed it", () => {
  const { membership, after } = assigned();
  membership.onJoining(60_000);
  expect([0, 10_000].map(after)).toEqual(["mayProcess,mayWrite", ""]);
  membership.onAssigned();
  expect(after(10_000)).toBe("mayWrite,mayCommit");
});

test("a machine that was suspended waits for its next heartbeat", () => {
  const { after } = assigned();
  jest.setSystemTime(Date.now() + 60_000);
  expect(after(100)).toBe("");
  jest.advanceTimersByTime(500);
  expect(after(100)).toContain("mayWrite");
});
