import { Reader } from "@moldau/protocol";
import { decodeGroupRecord, encodeGroupRecord } from "../group-log";
import { offsetFields } from "./large-offsets";

it.each([
  [2n ** 63n - 1n, -1],
  [-(2n ** 63n), -1],
  [2n ** 53n + 1n, 5000],
])("stores the offset %s exactly, in a record whose own field is a safe integer", (offset, expireTimestampMs) => {
  const committed = { leaderEpoch: -1, metadata: "", commitTimestampMs: 1, expireTimestampMs, ...offsetFields(offset) };
  const record = { kind: "offset", groupId: "g", topic: "t", partition: 0, value: committed } as const;
  const { key, value } = encodeGroupRecord(record);
  expect(decodeGroupRecord(key, value)).toMatchObject({ value: { ...committed, largeOffset: offset } });
  expect(Math.abs(new Reader(value!.subarray(2)).int64())).toBe(Number.MAX_SAFE_INTEGER);
});
