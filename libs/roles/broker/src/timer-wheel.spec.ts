import { systemClock } from "@moldau/timers";
import { TimerWheel } from "./timer-wheel";

describe("TimerWheel", () => {
  let nowMs = 0;
  const clock = { ...systemClock, nowMs: () => nowMs, monotonicMs: () => nowMs };
  beforeEach(() => {
    nowMs = 12_345;
    jest.useFakeTimers({ doNotFake: ["performance"] });
  });
  afterEach(() => jest.useRealTimers());
  const pass = (ms: number) => {
    for (let left = ms; left > 0; left -= 10) {
      nowMs += 10;
      jest.advanceTimersByTime(10);
    }
  };

  it("fires each timer once, in the order of the deadlines", () => {
    const wheel = new TimerWheel(clock);
    const fired: number[] = [];
    for (const delayMs of [5, 50, 5_200, 12_000, 100]) wheel.after(delayMs, () => fired.push(delayMs));
    pass(40);
    expect(fired).toEqual([5]);
    pass(5_000);
    expect(fired).toEqual([5, 50, 100]);
    pass(7_200);
    expect(fired).toEqual([5, 50, 100, 5_200, 12_000]);
    expect(jest.getTimerCount()).toBe(0);
  });

  it("never fires early, wherever in a slot the timer is set", () => {
    const wheel = new TimerWheel(clock);
    const lateMs: number[] = [];
    for (let step = 0; step < 200; step++) {
      const dueMs = nowMs + 25;
      if (step < 20) wheel.after(25, () => lateMs.push(nowMs - dueMs));
      nowMs += 0.5;
      jest.advanceTimersByTime(1);
    }
    expect(lateMs).toHaveLength(20);
    expect(lateMs.filter((ms) => ms < 0 || ms > 10)).toEqual([]);
  });

  it("does not fire cancelled timers, and stops when none is left", () => {
    const wheel = new TimerWheel(clock);
    let fired = 0;
    wheel.after(100, () => fired++).cancel();
    pass(200);
    expect(fired).toBe(0);
    expect(jest.getTimerCount()).toBe(0);
  });

  it("fires the others of a slot in whatever order timers are cancelled, also twice", () => {
    const wheel = new TimerWheel(clock);
    const fired: number[] = [];
    const timers = [0, 1, 2, 3, 4].map((i) => wheel.after(100, () => fired.push(i)));
    for (const i of [3, 0, 4, 4]) timers[i]!.cancel();
    pass(200);
    expect(fired).toEqual([1, 2]);
    expect(jest.getTimerCount()).toBe(0);
  });

  it("wakes when a timer is due, and not before", () => {
    const wheel = new TimerWheel(clock);
    const set = jest.spyOn(global, "setTimeout");
    const fired: number[] = [];
    wheel.after(4_000, () => fired.push(4_000));
    wheel.after(500, () => fired.push(500));
    wheel.after(900, () => fired.push(900)).cancel();
    pass(5_000);
    expect(fired).toEqual([500, 4_000]);
    expect(set.mock.calls.length).toBeLessThan(8);
  });

  it("does not fire at once for a delay that exceeds the maximum of Node's timers", () => {
    const wheel = new TimerWheel(clock);
    const set = jest.spyOn(global, "setTimeout");
    let fired = 0;
    wheel.after(2 ** 63, () => fired++);
    pass(1_000);
    expect(fired).toBe(0);
    expect(set.mock.calls.map(([, delayMs]) => delayMs)).toEqual([2 ** 31 - 1]);
  });

  it("catches up after a pause of the process", () => {
    const wheel = new TimerWheel(clock);
    const fired: string[] = [];
    wheel.after(100, () => fired.push("a"));
    wheel.after(20_000, () => fired.push("b"));
    nowMs += 10_000;
    jest.advanceTimersByTime(110);
    expect(fired).toEqual(["a"]);
    nowMs += 60_000;
    jest.advanceTimersByTime(20_000);
    expect(fired).toEqual(["a", "b"]);
  });
});
