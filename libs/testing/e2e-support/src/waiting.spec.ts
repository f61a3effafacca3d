import { eventually, until } from "./waiting";

test("a wait returns the first result that meets its condition", async () => {
  let attempts = 0;
  expect(await until(() => ++attempts >= 3 && attempts)).toBe(3);
  await eventually(() => expect(++attempts).toBe(6));
});

test("a wait that times out reports its cause", async () => {
  await expect(until("it rains", () => false, { timeoutMs: 0 })).rejects.toThrow("waiting until it rains");
  await expect(eventually(() => Promise.reject(new Error("dry")), { timeoutMs: 0 })).rejects.toThrow("dry");
});

test("a wait ends before the timeout of its test, and quotes an unnamed condition", async () => {
  const isRaining = false;
  await expect(until(() => isRaining)).rejects.toThrow("isRaining");
  // eslint-disable-next-line tests/no-sleep -- The wait gets no time at all, and ends before any timer can fire.
}, 1_000);
