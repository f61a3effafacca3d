import { firstAnswer } from "./first-answer";

const never = () => new Promise<string>(() => undefined);
const failed = (all: readonly unknown[]): Error => new Error(all.map((error) => (error as Error).message).join("; "));
const refuse = (why: string) => () => Promise.reject<string>(new Error(why));

it("asks the next one when one is silent, and at once when one has failed", async () => {
  expect(await firstAnswer([never, () => Promise.resolve("b")], { patienceMs: 5, failed })).toBe("b");
  expect(await firstAnswer([refuse("a"), () => Promise.resolve("b")], { patienceMs: 60_000, failed })).toBe("b");
});

it("asks nobody else if the first answers", async () => {
  const other = jest.fn(never);
  expect(await firstAnswer([() => Promise.resolve("a"), other], { patienceMs: 60_000, failed })).toBe("a");
  expect(other).not.toHaveBeenCalled();
});

it("rejects with all failures", async () => {
  await expect(firstAnswer([refuse("a"), refuse("b")], { patienceMs: 5, failed })).rejects.toThrow("a; b");
  await expect(firstAnswer([], { patienceMs: 5, failed })).rejects.toThrow("");
});
