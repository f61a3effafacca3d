import { Linter } from "eslint";
import { noSleep } from "./no-sleep.mjs";

const config = { plugins: { tests: { rules: { "no-sleep": noSleep } } }, rules: { "tests/no-sleep": "error" } };

it.each([
  ['import { setTimeout as nap } from "node:timers/promises";', ["sleep"]],
  ['import timers from "timers/promises";', ["sleep"]],
  ["await new Promise((resolve) => setTimeout(resolve, 5));", ["sleep"]],
  ["promisify(setTimeout);", ["sleep"]],
  ["while (!isDone && Date.now() < endMs) await poll();", ["deadline"]],
  ['import { setImmediate } from "node:timers/promises";', []],
  ["while (!isDone) await send(Date.now());", []],
  ['import { sleep, within } from "@moldau/timers";', ["sleep"]],
  ['jest.setTimeout(500); beforeAll(start, 500); it.each([1])("a", work, 500);', ["limit", "limit", "limit"]],
  ['jest.setTimeout(90_000); it("a", work, 90_000);', []],
  ["options.timeoutMs = 400 / 2; socket.setTimeout(100); await work();", ["limit", "limit"]],
  ['config.set("max.block.ms", "200"); await start({ adminTimeoutMs: 200 });', ["limit", "limit"]],
  ['it("a", async () => start({ timeoutMs: 200 }));', ["limit"]],
  ["/* This spec cannot use VirtualClock. */ await start({ timeoutMs: 200 });", ["limit"]],
  ["await start({ timeoutMs: 200 });", ["limit"]],
  ['const SESSION_MS = 2 * 500; await start({ "group.session.timeout.ms": `${SESSION_MS}` });', ["limit"]],
  ['await start(new Map([["replica.lag.time.max.ms", "100"]]), "-o", "request.timeout.ms=5");', ["limit", "limit"]],
  ["async function call(deadlineMs = 2000) { await within(5, work); }", ["limit", "limit"]],
  ["await start({ timeoutMs: 10_000, sessionTimeoutMs: 0, heartbeatIntervalMs: 5, maxWaitMs: 5 });", []],
  ['await start({ "group.min.session.timeout.ms": "1", "producer.id.expiration.check.interval.ms": "5" });', []],
  ["expect(await read()).toEqual({ timeoutMs: 5 });", []],
  ['it("parses", () => parse({ timeoutMs: 5 })); it("waits", async () => await work());', []],
  ["useStallFreeTime(); await start({ timeoutMs: 5 });", []],
  ['it("a", async () => await start(new VirtualClock(), { timeoutMs: 5 }));', []],
  ['it("a", () => new VirtualClock()); it("b", async () => await start({ timeoutMs: 5 }));', ["limit"]],
  ["await start({ timeoutMs: 5, clock: { monotonicMs: () => performance.now() } });", ["limit"]],
])("reports in %s: %j", (code, expected) => {
  expect(new Linter().verify(code, config).map(({ messageId }) => messageId)).toEqual(expected);
});
