import type { Position } from "@moldau/connect";
import { formatLsn, parseLsn } from "./lsn";
import { changeOffset, commitOffset, parseOffset } from "./offsets";

describe("offsets", () => {
  it("reads what it writes", () => {
    const snapshot = { tableOid: 16_400, lastKey: [["id", 'a"b']] as const };
    const change = { txId: 7, lsn: 90, ordinal: 3 };
    const history = {
      timeline: { systemId: "7598321456987412365", number: 2 },
      lastCommit: { lsn: 80, timeMicros: 5 },
    };
    const scope = { ...history, snapshot };
    expect(parseOffset(commitOffset(100, history))).toEqual({ lsn: 100, ...history });
    expect(parseOffset(changeOffset(100, change, "INSERT", scope))).toEqual({ lsn: 100, change, ...scope });
  });

  it.each([
    ["a complete snapshot", { lsn: 5, txId: 1, snapshot: "INITIAL", snapshot_completed: true }, { lsn: 5 }],
    ["a complete snapshot of version 2", { lsn: 5, txId: 1, snapshot: true, last_snapshot_record: true }, { lsn: 5 }],
    [
      "an incomplete snapshot",
      { lsn: 5, snapshot: "INITIAL", snapshot_completed: false },
      { lsn: 5, snapshot: { tableOid: 0 } },
    ],
    ["a commit", { lsn: 9, lsn_proc: 9, lsn_commit: 9, txId: 2, messageType: "COMMIT" }, { lsn: 9 }],
    [
      "the first transaction",
      { lsn: 7, lsn_proc: 7, txId: 2, messageType: "INSERT" },
      { lsn: 7, change: { txId: 2, lsn: 7, ordinal: 1 } },
    ],
  ])("reads Debezium's offset for %s", (_, stored, expected) => {
    expect(parseOffset(stored)).toEqual(expected);
  });

  it.each<Position>([{}, { lsn: "0/16" }, { lsn: -1 }, { lsn: 1, snapshot: true, snapshot_key: "[1]" }])(
    "rejects %j",
    (stored) => {
      expect(() => parseOffset(stored)).toThrow(/offset must/);
    },
  );

  it("converts LSNs beyond 32 bits", () => {
    expect(parseLsn("16/B374D848")).toBe(0x16_b374_d848);
    expect(formatLsn(0x16_0000_0048)).toBe("16/48");
  });
});
