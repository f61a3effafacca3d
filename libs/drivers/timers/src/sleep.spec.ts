import { sleep } from "./sleep";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("resolves after the delay", async () => {
  const ended = jest.fn();
  void sleep(1_000).then(ended);
  await jest.advanceTimersByTimeAsync(999);
  expect(ended).not.toHaveBeenCalled();
  await jest.advanceTimersByTimeAsync(1);
  expect(ended).toHaveBeenCalled();
});

it("ends at an abort, and leaves no timer", async () => {
  const controller = new AbortController();
  const sleeping = sleep(1_000, { signal: controller.signal });
  controller.abort();
  await sleeping;
  await sleep(1_000, { signal: controller.signal });
  expect(jest.getTimerCount()).toBe(0);
});
