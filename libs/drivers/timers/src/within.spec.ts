import { within, withinOrThrow } from "./within";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it("passes on the outcome of work that ends in time, and leaves no timer", async () => {
  expect(await within(10, Promise.resolve("done"), "late")).toBe("done");
  await expect(within(10, Promise.reject(new Error("failed")), "late")).rejects.toThrow("failed");
  expect(jest.getTimerCount()).toBe(0);
});

it("gives up at the limit, but not at once if the limit is beyond Node's longest timer", async () => {
  let finish!: (result: string) => void;
  const work = new Promise<string>((resolve) => (finish = resolve));
  const outcomes = Promise.all([
    within(10, work, "late"),
    withinOrThrow(10, work, () => new Error("late")).catch(String),
    within(2 ** 31, work, "late"),
  ]);
  await jest.advanceTimersByTimeAsync(10);
  finish("done");
  expect(await outcomes).toEqual(["late", "Error: late", "done"]);
});
