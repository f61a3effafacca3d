import type { Admin } from "@moldau/client";
import { notBeforeLogStart, parseStart, startOffset } from "./start-offset";

it.each([
  ["beginning", { kind: "beginning" }],
  ["end", { kind: "end" }],
  ["stored", { kind: "stored" }],
  ["0", { kind: "at", offset: 0 }],
  ["42", { kind: "at", offset: 42 }],
  ["-3", { kind: "before-end", count: 3 }],
  ["s@1700000000000", { kind: "time", timestampMs: 1_700_000_000_000 }],
])("--offset %s", (text, start) => {
  expect(parseStart(text)).toEqual(start);
});

it.each(["", "start", "-0", "1.5", "--1", "s@", "1e3"])("--offset %j is rejected", (text) => {
  expect(() => parseStart(text)).toThrow("is not one of beginning, end, stored, N, -N, s@MILLISECONDS");
});

it("stays between 0 and the partition's end", () => {
  const bounds = { latest: 20 };
  expect(startOffset({ kind: "beginning" }, bounds)).toBe(0);
  expect(startOffset({ kind: "end" }, bounds)).toBe(20);
  expect(startOffset({ kind: "at", offset: 15 }, bounds)).toBe(15);
  expect(startOffset({ kind: "at", offset: 25 }, bounds)).toBe(20);
  expect(startOffset({ kind: "before-end", count: 3 }, bounds)).toBe(17);
  expect(startOffset({ kind: "before-end", count: 30 }, bounds)).toBe(0);
  expect(startOffset({ kind: "time", timestampMs: 1 }, { ...bounds, atTime: 12 })).toBe(12);
  expect(startOffset({ kind: "time", timestampMs: 1 }, { ...bounds, atTime: -1 })).toBe(20);
});

const at = (offset: number) => [{ topic: "t", partition: 0, offset }];
const startsAt5: Admin["listOffsets"] = async () => new Map([["t-0", 5]]);
const localAt20: Admin["offsetsFor"] = async () => [{ ...at(20)[0]!, timestampMs: -1, leaderEpoch: 0, error: null }];
const fails = () => Promise.reject(new Error("unavailable"));

it("does not need the start of a tiered log for records that the leader has on its disk", async () => {
  expect(await notBeforeLogStart({ offsetsFor: localAt20, listOffsets: fails }, at(20))).toEqual(at(20));
});

it.each([localAt20, fails])("raises an offset to the start of the log (%#)", async (offsetsFor) => {
  const admin = { offsetsFor, listOffsets: startsAt5 };
  expect(await notBeforeLogStart(admin, at(3))).toEqual(at(5));
  expect(await notBeforeLogStart(admin, at(7))).toEqual(at(7));
});
