import { expiredSegments } from "./retention";
import { rollReason } from "./roll";

describe("roll", () => {
  const segment = {
    sizeBytes: 500,
    firstBatchTimestamp: 1000 as number | undefined,
    createdMs: 0,
    jitterMs: 0,
    offsetIndexFull: false,
    timeIndexFull: false,
    transactionIndexFull: false,
  };
  const candidate = { sizeBytes: 100, maxTimestamp: 1500, offsetFits: true };
  const limits = { segmentBytes: 600, segmentMs: 500 };

  it.each([
    ["fits exactly", segment, candidate, undefined],
    ["one byte too many", { ...segment, sizeBytes: 501 }, candidate, "size"],
    [
      "a batch larger than a segment, into an empty one",
      { ...segment, sizeBytes: 0 },
      { ...candidate, sizeBytes: 9999 },
      undefined,
    ],
    ["time by the batches", segment, { ...candidate, maxTimestamp: 1501 }, "time"],
    ["jitter", { ...segment, jitterMs: 1 }, candidate, "time"],
    ["time by the clock, without timestamps", { ...segment, firstBatchTimestamp: -1 }, candidate, "time"],
    ["offset index", { ...segment, offsetIndexFull: true }, candidate, "offsetIndexFull"],
    ["time index", { ...segment, timeIndexFull: true }, candidate, "timeIndexFull"],
    ["transaction index", { ...segment, transactionIndexFull: true }, candidate, "transactionIndexFull"],
    [
      "offset beyond 32 bits, even when empty",
      { ...segment, sizeBytes: 0 },
      { ...candidate, offsetFits: false },
      "offsetOverflow",
    ],
  ] as const)("%s", (_what, state, next, reason) => {
    expect(rollReason(state, next, limits, 5000)).toBe(reason);
  });
});

describe("retention", () => {
  const segments = [0, 10, 20, 30].map((baseOffset) => ({
    baseOffset,
    sizeBytes: 100,
    largestTimestamp: 1000 + baseOffset,
  }));
  const state = { segments, logStartOffset: 0, logEndOffset: 40, highWatermark: 40, nowMs: 2000 };
  const off = { deleteByPolicy: true, retentionMs: -1, retentionBytes: -1 };

  it.each([
    ["nothing without limits", state, off, 0, undefined],
    ["time, exactly at the limit stays", state, { ...off, retentionMs: 990 }, 1, "time"],
    ["time, all of them", state, { ...off, retentionMs: 1 }, 4, "time"],
    ["size keeps at least the limit", state, { ...off, retentionBytes: 250 }, 1, "size"],
    ["size, exactly", state, { ...off, retentionBytes: 200 }, 2, "size"],
    ["never above the high watermark", { ...state, highWatermark: 29 }, { ...off, retentionMs: 1 }, 2, "time"],
    [
      "log start, whatever the policy",
      { ...state, logStartOffset: 25 },
      { ...off, deleteByPolicy: false, retentionMs: 1 },
      2,
      "logStart",
    ],
    ["log start never takes the last", { ...state, logStartOffset: 40 }, off, 3, "logStart"],
  ] as const)("%s", (_what, at, limits, count, reason) => {
    expect(expiredSegments(at, limits)).toEqual({ count, reason });
  });

  it("keeps an empty active segment", () => {
    const one = [{ baseOffset: 0, sizeBytes: 0, largestTimestamp: 0 }];
    const empty = { ...state, segments: one, logEndOffset: 0 };
    expect(expiredSegments(empty, { ...off, retentionMs: 1 }).count).toBe(0);
  });
});
