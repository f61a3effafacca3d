import { reportWaiting } from "./report-waiting";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("reports the current reasons of a long start, and ends with them", async () => {
  const states = [["a", "b", "c", "d"], ["d"], []];
  const report = jest.fn();
  reportWaiting({ notReady: () => states.shift()!, report });
  await jest.runAllTimersAsync();
  expect(report.mock.calls).toEqual([["waiting: a; b; c; and 1 more"], ["waiting: d"]]);
});
