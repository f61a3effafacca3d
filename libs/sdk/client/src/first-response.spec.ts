import { firstResponse } from "./first-response";

const never = () => new Promise<string>(() => undefined);
const failed = (all: readonly unknown[]): Error => new Error(all.map((error) => (error as Error).message).join("; "));
const refuse = (why: string) => () => Promise.reject<string>(new Error(why));

it("asks the next one when one is silent, and at once when one has failed", async () => {
  expect(await firstResponse([never, () => Promise.resolve("b")], { hedgeDelayMs: 5, failed })).toBe("b");
  expect(await firstResponse([refuse("a"), () => Promise.resolve("b")], { hedgeDelayMs: 60_000, failed })).toBe("b");
});

it("sends no further request if the first node responds", async () => {
  const other = jest.fn(never);
  expect(await firstResponse([() => Promise.resolve("a"), other], { hedgeDelayMs: 60_000, failed })).toBe("a");
  expect(other).not.toHaveBeenCalled();
});

it("rejects with all failures", async () => {
  await expect(firstResponse([refuse("a"), refuse("b")], { hedgeDelayMs: 5, failed })).rejects.toThrow("a; b");
  await expect(firstResponse([], { hedgeDelayMs: 5, failed })).rejects.toThrow("");
});
