import type { Caller } from "@moldau/services-kit";
import { limitsOf } from "../settings";
import { RunningQueries } from "./running-queries";

const callerOf = (principal: string) => ({ principal, key: principal, confirm: () => Promise.resolve() }) as Caller;
const [alice, bob] = [callerOf("User:alice"), callerOf("User:bob")];
let denied: Caller | undefined;
let running: RunningQueries;

function start(id: string, caller: Caller): AbortSignal {
  const control = new AbortController();
  running.admit({ id, kind: "push", sql: "", sources: [], topics: ["orders"], caller }, control);
  return control.signal;
}

beforeEach(() => {
  jest.useFakeTimers();
  denied = undefined;
  const authorize = (caller: Caller) => (caller === denied ? Promise.reject(new Error("denied")) : Promise.resolve());
  running = new RunningQueries({ authorize }, limitsOf({}));
});

afterEach(() => {
  running.close();
  jest.useRealTimers();
});

it("ends all queries of a caller who has lost access, and no others", async () => {
  const signals = [start("A", alice), start("B", alice), start("C", bob)];
  await jest.advanceTimersToNextTimerAsync();
  expect(signals.map(({ aborted }) => aborted)).toEqual([false, false, false]);
  denied = alice;
  await jest.advanceTimersToNextTimerAsync();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, false]);
});

it("shows a query only to its caller, and lets only that caller end it", () => {
  const signal = start("A", alice);
  expect([running.of(bob), running.terminate("A", bob), signal.aborted]).toEqual([[], false, false]);
  expect([running.of(alice).length, running.terminate("a", alice), signal.aborted]).toEqual([1, true, true]);
});
