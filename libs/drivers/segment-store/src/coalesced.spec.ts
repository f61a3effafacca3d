import { Coalesced } from "./coalesced";

it("never overlaps runs, even for a caller that comes between two of them", async () => {
  let [running, most] = [0, 0];
  const task = new Coalesced(async () => {
    most = Math.max(most, ++running);
    await new Promise((resolve) => setImmediate(resolve));
    running--;
  });
  await Promise.all([task.run().then(() => task.run()), task.run()]);
  expect(most).toBe(1);
});
