import { stat } from "node:fs/promises";
import { VirtualClock } from "./virtual-clock";

const sleepOn = (clock: VirtualClock, delayMs: number) => new Promise<void>((resolve) => clock.after(delayMs, resolve));

test("timers fire at their times and in their order, unless they are cancelled", async () => {
  const clock = new VirtualClock();
  const fired: string[] = [];
  const note = (name: string) => () => void fired.push(`${name} at ${clock.monotonicMs()}`);
  clock.after(30, note("late"));
  const repeated = clock.every(20, note("repeated"));
  clock.after(20, note("early"));
  clock.after(10, note("cancelled")).cancel();
  await clock.advance(45);
  expect(fired).toEqual(["repeated at 20", "early at 20", "late at 30", "repeated at 40"]);
  repeated.cancel();
  expect([clock.monotonicMs(), clock.timerCount]).toEqual([45, 0]);
});

test("a timer that a promise callback sets fires in the same advance", async () => {
  const clock = new VirtualClock(1_000);
  const endedMs = sleepOn(clock, 10)
    .then(() => sleepOn(clock, 10))
    .then(clock.nowMs);
  await clock.advance(25);
  expect(await endedMs).toBe(1_020);
});

test("expire waits for a timer that is set after I/O", async () => {
  const clock = new VirtualClock();
  const endedMs = stat(__dirname)
    .then(() => sleepOn(clock, 500))
    .then(clock.monotonicMs);
  await clock.expire(500);
  expect(await endedMs).toBe(500);
});

test("runUntil advances only as far as the work needs, and rejects work that no timer can end", async () => {
  const clock = new VirtualClock();
  clock.after(1_000, () => {});
  await clock.runUntil(sleepOn(clock, 10).then(() => sleepOn(clock, 20)));
  expect(clock.monotonicMs()).toBe(30);
  await expect(clock.runUntil(new Promise(() => {}))).rejects.toThrow("something other than a timer");
});
