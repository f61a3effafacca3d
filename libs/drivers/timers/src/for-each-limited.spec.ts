import { setImmediate } from "node:timers/promises";
import { forEachLimited } from "./for-each-limited";

it("starts nothing after a failure, and throws when the running work has ended", async () => {
  const events: string[] = [];
  const run = forEachLimited([1, 2, 3, 4], 2, async (item) => {
    events.push(`+${item}`);
    await setImmediate();
    if (item === 2) throw new Error("failed");
    events.push(`-${item}`);
  });
  await expect(run).rejects.toThrow("failed");
  expect(events.join(" ")).toBe("+1 +2 -1 +3 -3");
});
