import { setImmediate as nextTurn } from "node:timers/promises";
import { CoalescedWrite } from "./coalesced-write";
import { workAtEndOfTurn } from "./end-of-turn";

const nextTick = () => new Promise((resolve) => process.nextTick(resolve));

function connection() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const write = jest.fn();
  return { clock, write, writes: new CoalescedWrite(clock, write) };
}

it("writes for a quiet connection before the event loop continues", async () => {
  const { clock, write, writes } = connection();
  writes.request();
  writes.request();
  expect(write).not.toHaveBeenCalled();
  await nextTick();
  expect(write).toHaveBeenCalledTimes(1);
  clock.nowMs += 100;
  writes.requestLast();
  expect(write).toHaveBeenCalledTimes(2);
});

it("writes for a busy connection once, at the end of the event-loop iteration", async () => {
  const { write, writes } = connection();
  writes.requestLast();
  writes.requestLast();
  writes.request();
  await nextTick();
  expect(write).toHaveBeenCalledTimes(1);
  await nextTurn();
  expect(write).toHaveBeenCalledTimes(2);
});

it("writes what gathered work has caused in the iteration of that work", async () => {
  const { write, writes } = connection();
  writes.requestLast();
  workAtEndOfTurn(() => writes.request());
  await nextTurn();
  expect(write).toHaveBeenCalledTimes(2);
});
