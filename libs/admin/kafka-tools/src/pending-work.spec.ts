import { PendingWork } from "./pending-work";

it("waits at the limit, and for all work at the end", async () => {
  const pending = new PendingWork(4);
  const ends: (() => void)[] = [];
  const begin = () => pending.add(new Promise((resolve) => ends.push(resolve)));
  expect([begin(), begin(), begin()]).toEqual([undefined, undefined, undefined]);
  let room = false;
  const full = begin()!.then(() => (room = true));
  ends.shift()!();
  await new Promise(setImmediate);
  expect(room).toBe(false);
  ends.shift()!();
  await full;
  let done = false;
  const all = pending.all().then(() => (done = true));
  await new Promise(setImmediate);
  expect(done).toBe(false);
  for (const end of ends) end();
  await all;
});
