import type { OutgoingRecord } from "../api";
import { readRecord } from "./read-record";

const read = (record: object) => readRecord({ topic: "t", value: "v", ...record } as OutgoingRecord);
const shown = (headers: ReturnType<typeof read>["draft"]["headers"]) =>
  headers?.map(({ key, value }) => `${key}=${value === null ? "null" : Buffer.from(value).toString()}`);

describe("what can only mean one thing is sent", () => {
  it.each([
    ["a list with names", [{ name: "a", value: "1" }], ["a=1"]],
    ["a list with keys, as librdkafka calls them", [{ key: "a", value: Buffer.from("1") }], ["a=1"]],
    ["an object, as kafkajs takes it", { a: "1", b: ["2", "3"], c: null }, ["a=1", "b=2", "b=3", "c=null"]],
    ["a Map", new Map([["a", new Uint8Array([0x31])]]), ["a=1"]],
    ["null", null, []],
  ])("headers as %s", (_name, headers, expected) => {
    expect(shown(read({ headers }).draft.headers)).toEqual(expected);
  });

  it("bytes in any view of memory", () => {
    const memory = Uint8Array.from([0, 1, 2, 3]).buffer;
    expect(read({ value: memory, key: new DataView(memory, 1, 2) }).draft).toMatchObject({
      value: Uint8Array.from([0, 1, 2, 3]),
      key: Uint8Array.from([1, 2]),
    });
  });

  it("times and partitions as digits, a Date, and other clients' `timestamp`", () => {
    expect(read({ timestampMs: "1700000000000" }).draft.timestamp).toBe(1_700_000_000_000);
    expect(read({ timestampMs: new Date(5) }).draft.timestamp).toBe(5);
    expect(read({ timestamp: "7" }).draft.timestamp).toBe(7);
    expect(read({ partition: "3" }).partition).toBe(3);
    expect(read({ partition: null }).partition).toBeUndefined();
  });
});

it.each([
  ["no topic", { topic: undefined }, "a record needs the name of its topic"],
  [
    "an undefined value, which must not delete the key",
    { value: undefined },
    "to delete the key in a compacted topic, send null",
  ],
  ["an object as value", { value: { a: 1 } }, "use JSON.stringify to convert an object to a string"],
  ["a number as key", { key: 7 }, "use String to convert it to a string"],
  ["a time that could not be read", { timestampMs: NaN }, "a Date that could not be read gives NaN"],
  ["half a partition", { partition: 1.5 }, "not a whole number"],
  ["a header without a name", { headers: [{ value: "1" }] }, "a header needs a name"],
  ["a header with an undefined value", { headers: { a: undefined } }, "header a: neither text nor bytes"],
])("%s is refused", (_name, record, message) => {
  expect(() => read(record)).toThrow(message);
});

it("does not repeat what it refuses: it may be secret", () => {
  expect(() => read({ key: 424_242 })).toThrow(/^((?!424242).)*$/);
});
