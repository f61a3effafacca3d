import { NodeRefresh } from "./node-refresh";

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it("refreshes once for connections that close together, and ever more rarely if each refresh loses its own", () => {
  let count = 0;
  let closesAgain = false;
  const refresh: NodeRefresh = new NodeRefresh(() => {
    count++;
    if (closesAgain) refresh.connectionLost();
    return Promise.resolve();
  });
  refresh.connectionLost();
  refresh.connectionLost();
  jest.advanceTimersByTime(60_000);
  expect(count).toBe(1);
  closesAgain = true;
  refresh.connectionLost();
  jest.advanceTimersByTime(60_000);
  expect(count).toBeLessThan(20);
  refresh.stop();
  expect(jest.getTimerCount()).toBe(0);
});
