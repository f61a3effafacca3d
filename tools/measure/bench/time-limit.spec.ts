import { timeLimitFor, withTimeLimit } from "./time-limit";

describe("withTimeLimit", () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it("rejects when the time is over", async () => {
    const hanging = withTimeLimit(timeLimitFor(2), new Promise<number>(() => undefined));
    const outcome = expect(hanging).rejects.toThrow("not done after 100 s");
    await jest.advanceTimersByTimeAsync(100_000);
    await outcome;
  });

  it("passes on the result or error in time, and leaves no timer", async () => {
    expect(await withTimeLimit(1, Promise.resolve(7))).toBe(7);
    await expect(withTimeLimit(1, Promise.reject(new Error("broken")))).rejects.toThrow("broken");
    expect(jest.getTimerCount()).toBe(0);
  });
});
