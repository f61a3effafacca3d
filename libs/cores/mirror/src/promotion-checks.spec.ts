import { type LeaderReport, PromotionChecks } from "./promotion-checks";

const ready: LeaderReport = {
  errorCode: 0,
  highWatermark: 9,
  lastStableOffset: 9,
  completeAgeMs: 0,
  watchedMs: 60_000,
  unclaimedAgeMs: -1,
  problem: "",
  writers: [],
};
const wrote = (ageMs: number) => ({ ...ready, writers: [{ producerId: 3, isTransactional: false, ageMs }] });

it.each([
  [undefined, {}],
  ["no-leader", { errorCode: 5 }],
  ["behind", { completeAgeMs: -1 }],
  ["behind", { completeAgeMs: 600 }],
  ["open-transaction", { lastStableOffset: 4 }],
  ["unwatched", { watchedMs: 9_000 }],
])("finds the obstacle %s in %j", (kind, report) => {
  expect(new PromotionChecks(1_000, 10_000).obstacleIn("t-0", { ...ready, ...report }, 1_500)?.kind).toBe(kind);
});

it("waits for the quiet period after an earlier write, and gives up at a new one", () => {
  const checks = new PromotionChecks(0, 10_000);
  expect(checks.obstacleIn("t-0", wrote(3_000), 1_000)).toMatchObject({ kind: "writers", isCurrent: false });
  expect(checks.obstacleIn("t-0", wrote(10_000), 8_000)).toBeUndefined();
  expect(checks.obstacleIn("t-0", wrote(100), 9_000)).toMatchObject({ kind: "writers", isCurrent: true });
});

it("waits until the earlier batches without a producer id are known to be forwarded", () => {
  const checks = new PromotionChecks(0, 1_000);
  expect(checks.obstacleIn("t-0", { ...ready, unclaimedAgeMs: 500 }, 100)?.kind).toBe("unclaimed");
  expect(checks.obstacleIn("t-0", { ...wrote(2_000), unclaimedAgeMs: 1_400 }, 1_600)?.kind).toBe("writers");
  expect(checks.obstacleIn("t-0", { ...ready, unclaimedAgeMs: 5 }, 1_800)).toBeUndefined();
});

it("ignores other writers if it is forced", () => {
  expect(new PromotionChecks(0, undefined).obstacleIn("t-0", { ...wrote(0), watchedMs: 0 }, 5)).toBeUndefined();
});
