import type { OutputRecord } from "@moldau/topology";
import { objectionTo, outputRulesOf } from "./output-rules";

const NOW_MS = 1_000_000_000;
const record: OutputRecord = {
  topic: "t",
  partition: undefined,
  timestampMs: NOW_MS,
  key: "k",
  value: "v",
  headers: [],
};
const small = { "max.message.bytes": "1000" };
const timed = { "message.timestamp.after.max.ms": "60000", "message.timestamp.before.max.ms": "60000" };

it.each<[Record<string, string>, Partial<OutputRecord>, RegExp | undefined]>([
  [{}, { key: null, timestampMs: 0, value: "x".repeat(5_000) }, undefined],
  [small, { value: "x".repeat(800) }, undefined],
  [small, { value: "é".repeat(800) }, /takes 1671 bytes/],
  [small, { headers: [{ name: "h", value: new Uint8Array(950) }] }, /max.message.bytes of t is 1000/],
  [{ "cleanup.policy": "compact,delete" }, { key: null }, /no key/],
  [timed, { timestampMs: NOW_MS + 30_000 }, undefined],
  [timed, { timestampMs: NOW_MS + 61_000 }, /future/],
  [timed, { timestampMs: NOW_MS - 61_000 }, /past/],
  [{ ...timed, "message.timestamp.type": "LogAppendTime" }, { timestampMs: 0 }, undefined],
])("case %#: %j", (configs, change, expected) => {
  const objection = objectionTo({ ...record, ...change }, outputRulesOf(new Map(Object.entries(configs))), NOW_MS);
  expect(objection).toEqual(expected && expect.stringMatching(expected));
});
