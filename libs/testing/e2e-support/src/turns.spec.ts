import { pbkdf2Sync } from "node:crypto";
import { leavesTurns } from "./turns";

async function compute({ yields }: { yields: boolean }): Promise<void> {
  for (let step = 0; step < 20; step++) {
    pbkdf2Sync("password", "salt", 10_000, 64, "sha512");
    if (yields) await new Promise((resolve) => setImmediate(resolve));
  }
}

it("rejects work that blocks the event loop", async () => {
  expect(await leavesTurns(1 / 2, () => compute({ yields: false }))).toBe(false);
});

it("accepts work that has a long turn only once", async () => {
  expect(await leavesTurns(1 / 2, (round) => compute({ yields: round > 0 }))).toBe(true);
});
