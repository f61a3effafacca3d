import { SlowRequests } from "./slow-requests";
import type { FinishedSpan } from "./telemetry";

function start() {
  const requests = new SlowRequests();
  const recorded: string[] = [];
  const add = (cause: string, caller: string, nowMs: number, durationMs = 1) =>
    requests.add({ cause, caller, isSampled: false }, nowMs, () => {
      recorded.push(cause);
      return [{ name: cause, durationMs, attributes: {} } as FinishedSpan];
    });
  const countOf = (cause: string, nowMs: number) =>
    requests
      .spans(nowMs)
      .reduce((sum, { name, attributes }) => sum + (name === cause ? +attributes["moldau.similar_requests"]! : 0), 0);
  return { requests, recorded, add, countOf };
}

it("keeps the slowest of similar requests, for ten minutes", () => {
  const { requests, add } = start();
  for (const durationMs of [2_000, 5_000, 3_000]) add("follower", "shop", 0, durationMs);
  expect(requests.spans(599_000)).toMatchObject([{ durationMs: 5_000, attributes: { "moldau.similar_requests": 3 } }]);
  expect(requests.spans(600_000)).toEqual([]);
});

it("counts a flood from ever new callers within bounds, and loses no other cause to it", () => {
  const { requests, recorded, add, countOf } = start();
  for (let i = 0; i < 6_000; i++) {
    add("denied", `client-${i}`, i * 10);
    if (i === 90) add("follower", "shop", i * 10);
  }
  expect([countOf("denied", 60_000), countOf("follower", 60_000)]).toEqual([6_000, 1]);
  expect([requests.spans(60_000).length, recorded.length]).toEqual([512, 60 * 20 + 1]);
});

it("keeps the trace of a quiet caller beside a noisy one with the same cause", () => {
  const { requests, add } = start();
  for (let i = 0; i < 500; i++) add("denied", "noisy", i);
  add("denied", "quiet", 500);
  expect(requests.spans(500).map(({ attributes }) => attributes["moldau.similar_requests"])).toEqual([500, 1]);
});
