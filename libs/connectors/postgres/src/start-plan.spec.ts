import type { Properties } from "@moldau/connect";
import { planStart, type StartState } from "./start-plan";
import { testConfig } from "./testing/test-scope";

const slot = { confirmedLsn: 100, isInvalidated: false };

function plan(state: Partial<StartState>, properties?: Properties) {
  return planStart({ config: testConfig(properties), stored: { lsn: 200 }, slot, serverLsn: 300, ...state });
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
    [/recreated/, { slot: { ...slot, confirmedLsn: 201 } }],
  ])("reports lost changes: %s", (cause, state) => {
    expect(() => plan(state)).toThrow(cause);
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
