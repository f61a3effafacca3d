import { newPhases, type Phases } from "@moldau/contracts";
import type { Call } from "./call";
import { Hop, type HopKind } from "./hop";
import { RequestTimes } from "./request-times";

const GATEWAY = 301;
const NO_PAUSE = { fromMs: -Infinity, toMs: -Infinity };

/** A request that begins at 0. Its hops take their times from `clock`. */
function request(fields: Partial<Call> = {}) {
  const call = { startedMs: 0, arrivedMs: 0, heldSinceMs: 0, requestedWaitMs: 0, ...fields } as Call;
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const begin = (kind: HopKind, nodeId: number) => new Hop(call, clock, kind, nodeId);
  const end = (hop: Hop, atMs: number, phases?: Partial<Phases>) => {
    clock.nowMs = atMs;
    hop.end(phases && { ...newPhases(), ...phases });
  };
  const measure = (pause = NO_PAUSE, sentMs = clock.nowMs) => {
    const times = new RequestTimes();
    times.measure(call, GATEWAY, pause, clock.nowMs, sentMs);
    return times;
  };
  const verdict = (...args: Parameters<typeof measure>) => {
    const times = measure(...args);
    return [times.mainCause().cause, times.mainCause().nodeId, times.delayMs];
  };
  return { clock, begin, end, measure, verdict };
}

const follower3 = { ...newPhases(), replicationUs: 1_900_000, peerId: 3 };
const loading = { ...newPhases(), loadUs: 1_900_000 };

it.each<[HopKind, number, Partial<Phases> | undefined, unknown[]]>([
  ["append", 0, follower3, ["follower", 3, 2_000]],
  ["append", 0, { backlogUs: 500_000, syncUs: 600_000 }, ["disk", 1, 2_000]],
  ["append", 0, { diskUs: 1_000 }, ["broker", 1, 2_000]],
  ["append", 0, undefined, ["broker", 1, 2_000]],
  ["read", 500, { idleUs: 2_000_000 }, ["broker", 1, 1_500]],
  ["read", 5_000, { downloadUs: 2_000_000, downloadAgeUs: 7_000_000 }, ["bucket", 1, 7_000]],
  ["cache", 500, undefined, ["broker", 1, 1_500]],
  ["coordinator", Infinity, { loadUs: 1_500_000, idleUs: 500_000 }, ["shard_load", 1, 1_500]],
  ["coordinator", 0, { appendUs: 2_000_000, peerId: 2, append: follower3 }, ["follower", 3, 2_000]],
  ["coordinator", 0, { appendUs: 2_000_000, peerId: 2 }, ["broker", 2, 2_000]],
  ["coordinator", 0, { appendUs: 2_000_000, peerId: -1 }, ["coordinator", 1, 2_000]],
  ["append", 0, { verification: { totalUs: 2_000_000, coordinatorId: 101 } }, ["coordinator", 101, 2_000]],
  [
    "append",
    0,
    { verification: { totalUs: 2_000_000, coordinatorId: 101, phases: loading } },
    ["shard_load", 101, 2_000],
  ],
  ["controller", 0, { quorumUs: 1_900_000 }, ["quorum", 1, 2_000]],
  ["mirror", 500, undefined, ["mirror", 1, 1_500]],
])("explains a %s hop of 2 s that may wait %d ms (%#)", (kind, requestedWaitMs, phases, expected) => {
  const { begin, end, verdict } = request({ requestedWaitMs });
  end(begin(kind, 1), 2_000, phases);
  expect(verdict()).toEqual(expected);
});

it.each<[HopKind, number, Partial<Phases> | undefined]>([
  ["read", 5_000, { idleUs: 2_000_000 }],
  ["read", 5_000, undefined],
  ["coordinator", Infinity, { idleUs: 2_000_000 }],
  ["coordinator", Infinity, undefined],
])("a requested wait is no delay, and no local time: %s, %d ms, %j", (kind, requestedWaitMs, phases) => {
  const { begin, end, measure } = request({ requestedWaitMs });
  end(begin(kind, 1), 2_000, phases);
  expect(measure()).toMatchObject({ delayMs: 0, localMs: 0, remoteMs: 2_000 });
});

it("counts only the slowest of parallel calls, and the calls that preceded it", () => {
  const { begin, end, verdict } = request();
  end(begin("append", 1), 300, { diskUs: 300_000 });
  const [fast, slow] = [begin("append", 1), begin("append", 2)];
  end(fast, 2_000, { diskUs: 1_700_000 });
  end(slow, 2_200, follower3);
  expect(verdict()).toEqual(["follower", 3, 2_200]);
});

it("does not blame a broker for the gateway's own pause", () => {
  const { begin, end, verdict } = request();
  end(begin("append", 1), 2_000, { diskUs: 1_000 });
  expect(verdict({ fromMs: 200, toMs: 2_000 })).toEqual(["blocked_gateway", GATEWAY, 2_000]);
});

it("names the controller that was elected during the call", () => {
  const { clock, begin, end, verdict } = request();
  const hop = begin("controller", -1);
  clock.nowMs = 2_000;
  hop.foundController(102, 100);
  end(hop, 2_000, {});
  expect(verdict()).toEqual(["election", 102, 2_000]);
});

it("counts a quota's wait before the request, and a client's wait after its response", () => {
  const throttled = request({ arrivedMs: 1, heldSinceMs: 1, startedMs: 1_501 });
  throttled.clock.nowMs = 1_501;
  expect([throttled.verdict(), throttled.measure().localMs]).toEqual([["quota", GATEWAY, 1_500], 0]);
  expect(request().verdict(NO_PAUSE, 3_000)).toEqual(["client", GATEWAY, 3_000]);
});
