import { checkRead, checkRecords, type Entry, Log, type Write } from "./model";

const [first, second] = [
  { offset: 0, key: "a", value: "A0" },
  { offset: 1, key: "b", value: "A1" },
];
const expected = [first, second];
const wrong = Object.entries({
  missing: [first],
  invented: [first, second, { offset: 2, key: "c", value: "A2" }],
  "altered in its value": [first, { ...second, value: "other" }],
  "altered in its key": [first, { ...second, key: "other" }],
  repeated: [first, first, second],
});

function logOf(records: readonly Entry[]): Log {
  const batch = { baseOffset: 0, endOffset: records.length, leaderEpoch: 0, producerId: -1, isTransactional: false };
  return new Log([{ ...batch, control: undefined, records, bytes: Buffer.from(JSON.stringify(records)) }]);
}

describe.each(["plain", "compacted"])("a %s topic", (topic) => {
  const isCompacted = topic === "compacted";
  const sent = { topic, partition: 0, site: "A", keeper: "A", sentMs: 0 };
  const writes = expected.map(({ offset, key, value }): Write => ({ ...sent, key, value, ack: { offset, atMs: 0 } }));
  const checkLog = (log: Log): void => {
    checkRecords("the log", log, writes);
    if (!writes.every((write) => log.keeps(write))) throw new Error("the log lacks a write");
  };

  it("may have the acknowledged records", () => {
    expect(() => checkLog(logOf(expected))).not.toThrow();
    expect(() => checkRead("the log", { read: expected, expected, isCompacted })).not.toThrow();
  });

  it.each(wrong)("must not have a record that is %s", (_, read) => {
    expect(() => checkLog(logOf(read))).toThrow("the log");
    expect(() => checkRead("the log", { read, expected, isCompacted })).toThrow("a consumer");
    expect(logOf(read).differenceFrom(logOf(expected))).toContain("instead of");
  });
});
