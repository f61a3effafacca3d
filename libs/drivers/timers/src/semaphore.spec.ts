import { Semaphore } from "./semaphore";

/** A call that ends when the test decides. */
function held(): { start: () => Promise<string>; started: () => boolean; end(outcome?: Error): void } {
  let started = false;
  let end: (outcome?: Error) => void = () => undefined;
  const ended = new Promise<string>((resolve, reject) => {
    end = (outcome) => (outcome === undefined ? resolve("done") : reject(outcome));
  });
  const start = (): Promise<string> => {
    started = true;
    return ended;
  };
  return { start, started: () => started, end: (outcome) => end(outcome) };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

it("limits the number of calls; when one ends, the one that has waited longest begins", async () => {
  const semaphore = new Semaphore(2);
  const calls = Array.from({ length: 5 }, held);
  const outcomes = calls.map(({ start }) => semaphore.run(start));
  const begun = async (): Promise<boolean[]> => {
    await settled();
    return calls.map(({ started }) => started());
  };
  expect(await begun()).toEqual([true, true, false, false, false]);
  calls[1]!.end();
  expect(await begun()).toEqual([true, true, true, false, false]);
  calls[0]!.end(new Error("full"));
  await expect(outcomes[0]).rejects.toThrow("full");
  expect(await begun()).toEqual([true, true, true, true, false]);
  for (const { end } of calls) end();
  expect(await Promise.all(outcomes.slice(1))).toEqual(["done", "done", "done", "done"]);
});

it("lets no new call overtake waiting ones, and recovers all slots", async () => {
  const semaphore = new Semaphore(1);
  const [first, second, third] = [held(), held(), held()];
  const outcomes = [semaphore.run(first.start), semaphore.run(second.start)];
  first.end();
  outcomes.push(semaphore.run(third.start));
  await settled();
  expect([second.started(), third.started()]).toEqual([true, false]);
  second.end();
  third.end();
  await Promise.all(outcomes);
  const failsAtOnce = semaphore.run(() => {
    throw new Error("at once");
  });
  await expect(failsAtOnce).rejects.toThrow("at once");
  expect(await semaphore.run(() => Promise.resolve(7))).toBe(7);
});

it("follows a limit that changes", async () => {
  let limit = 1;
  const semaphore = new Semaphore(() => limit);
  const calls = Array.from({ length: 5 }, held);
  for (const { start } of calls) void semaphore.run(start);
  const begun = () => settled().then(() => calls.filter(({ started }) => started()).length);
  limit = 3;
  calls[0]!.end();
  expect(await begun()).toBe(4);
  limit = 2;
  calls[1]!.end();
  expect([await begun(), semaphore.hasFreeSlot]).toEqual([4, false]);
  for (const { end } of calls) end();
  expect([await begun(), semaphore.hasFreeSlot]).toEqual([5, true]);
});
