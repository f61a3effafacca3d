import { ApiKey, Reader, readDescribeGroupsRequest, readRequestHeader } from "@moldau/protocol";
import { computeBatchCrc, readBatchHeader } from "@moldau/record-batch";
import type { HistoryEvent } from "@moldau/history";
import { parseOptions, UsageError } from "../options";
import { announced, emptyElements, headerTags, unpacks } from "./frames";
import { latencyRow, memoryBoundMb, memoryRow, p99, sendsWithin } from "./verdict";

const behindLength = (frame: Buffer) => {
  expect(frame.readInt32BE(0)).toBe(frame.length - 4);
  return new Reader(frame.subarray(4));
};

it("makes requests that are valid except for their size", () => {
  const groups = behindLength(emptyElements(1_000));
  expect(readRequestHeader(groups)).toMatchObject({ apiKey: ApiKey.DescribeGroups, apiVersion: 5 });
  expect(readDescribeGroupsRequest(groups, 5).groups).toEqual(Array(1_000).fill(""));
  expect(groups.remaining).toBe(0);

  const tags = behindLength(headerTags(10));
  expect(readRequestHeader(tags)).toMatchObject({ apiKey: ApiKey.ApiVersions, apiVersion: 3 });

  expect(announced(100_000_000).readInt32BE(0)).toBe(100_000_000);
});

it("makes a small batch with a large record and a valid checksum", () => {
  const frame = unpacks("t", 1_000_000);
  expect(frame.length).toBeLessThan(10_000);
  // The batch begins with its base offset, eight zero bytes.
  const at = frame.indexOf(Buffer.from([0, 0, 0, 0, 0, 0, 0, 0]));
  const header = readBatchHeader(frame, at);
  expect(computeBatchCrc(frame, at, header)).toBe(header.crc);
});

const send = (sequence: number, invokeMs: number, endMs?: number): HistoryEvent => ({
  type: "send",
  process: "p1.0",
  producer: "p1.0",
  sequence,
  partition: "orders-0",
  value: `p1.0:${sequence}`,
  idempotent: true,
  invokeMs,
  outcome: endMs === undefined ? { kind: "unknown" } : { kind: "acked", offset: sequence, endMs },
});

it("assigns sends to the phase in which they began, and counts those without an acknowledgement", () => {
  const events = [send(0, 90, 95), send(1, 100), send(1, 100, 130), send(2, 150), send(3, 200, 210)];
  expect(sendsWithin(events, { fromMs: 100, toMs: 200 })).toEqual({ times: [30], lost: 1 });
});

it("allows the p99 to double, and ignores times that are too short to compare", () => {
  const times = (last: number) => [...Array<number>(98).fill(1), last, last];
  expect(p99(times(40))).toBe(40);
  expect(latencyRow("send", times(40), times(80)).verdict).toBe("held");
  expect(latencyRow("send", times(40), times(81)).verdict).toBe("VIOLATED");
  expect(latencyRow("send", times(2), times(50)).verdict).toBe("held");
  // No request was answered.
  expect(latencyRow("send", times(2), []).verdict).toBe("VIOLATED");
});

it("has one memory limit for every process", () => {
  const peak = (hostileMb: number) => ({ name: "gateway-301", calmMb: 100, hostileMb });
  expect(memoryRow([peak(memoryBoundMb), peak(200)]).verdict).toBe("held");
  expect(memoryRow([peak(memoryBoundMb + 1), peak(200)]).violations).toBe(1);
});

it("is not in the default mix and cannot be combined with other classes", () => {
  expect(parseOptions(["--faults", "hostile"], 0)).toMatchObject({ hostile: true, faults: [] });
  expect(parseOptions([], 0)).toMatchObject({ hostile: false });
  expect(() => parseOptions(["--faults", "kill,hostile"], 0)).toThrow(UsageError);
});
