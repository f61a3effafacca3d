import type { Properties } from "@moldau/connect";
import { mayHaveLostCommits, planStart, type StartState } from "./start-plan";
import { testConfig } from "./testing/test-scope";

const slot = { confirmedLsn: 100, isInvalidated: false };
const history = { timeline: { systemId: "a", number: 3 }, forks: new Map([[1, 200]]) };
const storedOn = (systemId: string, number: number, lsn = 200) => ({ lsn, timeline: { systemId, number } });

function plan(state: Partial<StartState>, properties?: Properties) {
  return planStart({ config: testConfig(properties), stored: { lsn: 200 }, slot, serverLsn: 300, history, ...state });
}

describe("planStart", () => {
  it("creates the slot at the first start", () => {
    const first = { stored: undefined, slot: undefined };
    expect(plan(first)).toEqual({ kind: "create-slot", takesSnapshot: true });
    expect(plan(first, { "snapshot.mode": "no_data" })).toEqual({ kind: "create-slot", takesSnapshot: false });
  });

  it("continues from the offset, or without one from the slot", () => {
    expect(plan({})).toEqual({ kind: "continue", takesSnapshot: false, from: { lsn: 200 } });
    expect(plan({ stored: undefined })).toEqual({
      kind: "continue",
      takesSnapshot: true,
      from: { lsn: 100, snapshot: { tableOid: 0 } },
    });
  });

  it("continues after a failover that has kept the offset, and doubts whatever may lie beyond it", () => {
    const stored = storedOn("a", 1);
    expect(plan({ stored })).toEqual({ kind: "continue", takesSnapshot: false, from: stored });
    const change = { txId: 1, lsn: 190, ordinal: 1 };
    const isInDoubt = (stored: StartState["stored"], isExactlyOnce: boolean) =>
      mayHaveLostCommits({ config: testConfig(), stored, slot, serverLsn: 300, history }, { isExactlyOnce });
    expect(isInDoubt(stored, true)).toBe(false);
    expect(isInDoubt({ ...stored, change }, true)).toBe(true);
    expect(isInDoubt(stored, false)).toBe(true);
    expect(isInDoubt(storedOn("a", 3), false)).toBe(false);
  });

  it("repairs after a failover or a restore, but only a capture does after other gaps", () => {
    for (const state of [
      { stored: storedOn("a", 1, 201) },
      { stored: storedOn("a", 1), slot: undefined },
      { hasOtherCommits: true },
    ])
      expect(plan(state).kind).toBe("repair");
    for (const state of [{ stored: storedOn("b", 2) }, { slot: undefined }]) {
      expect(() => plan(state)).toThrow("not available");
      expect(plan(state, { capture: "true" }).kind).toBe("repair");
    }
  });

  it("resumes an incomplete snapshot, unless snapshots have been turned off", () => {
    const stored = { lsn: 200, snapshot: { tableOid: 5 } };
    expect(plan({ stored })).toEqual({ kind: "continue", takesSnapshot: true, from: stored });
    expect(plan({ stored }, { "snapshot.mode": "never" })).toEqual({
      kind: "continue",
      takesSnapshot: false,
      from: { lsn: 200 },
    });
  });

  it.each([
    [/does not exist/, { slot: undefined }],
    [/invalidated/, { slot: { ...slot, isInvalidated: true } }],
    [/restored or replaced/, { serverLsn: 150 }],
    [/another system identifier/, { stored: storedOn("b", 3) }],
    [/discarded the WAL after 0\/C8/, { stored: storedOn("a", 1, 201) }],
    [/does not descend/, { stored: storedOn("a", 2) }],
    [/other commits/, { hasOtherCommits: true }],
    [/recreated/, { slot: { ...slot, confirmedLsn: 201 } }],
  ])("reports lost changes: %s", (cause, state) => {
    expect(() => plan(state, { "snapshot.mode": "no_data" })).toThrow(cause);
    const renewed = plan(state, { "snapshot.mode": "when_needed" });
    expect(renewed).toEqual({ kind: "create-slot", takesSnapshot: true, warning: expect.stringMatching(cause) });
  });

  it("replaces a lost slot with a warning if only the start of the snapshot was stored", () => {
    expect(plan({ stored: { lsn: 200, snapshot: { tableOid: 0 } }, slot: undefined })).toMatchObject({
      kind: "create-slot",
      warning: expect.stringContaining("does not exist"),
    });
  });

  it("skips to a trusted slot with a warning", () => {
    expect(plan({ stored: { lsn: 50 } }, { "offset.mismatch.strategy": "trust_slot" })).toMatchObject({
      from: { lsn: 100 },
      warning: expect.stringContaining("skipped"),
    });
  });
});
