import type { Terminal } from "@moldau/admin-kit";
import { reachCluster } from "./reach-cluster";

/** Returns the time at which the attempts ended, and how they ended. */
async function reachBrokerFrom(upMs: number, env: Terminal["env"]) {
  let nowMs = 0;
  const outcome = await reachCluster(
    { bootstrap: ["kafka:9092"] },
    {
      env,
      notes: { write: () => Promise.resolve() } as unknown as Terminal["notes"],
      nowMs: () => nowMs,
      reach: () => (nowMs >= upMs ? Promise.resolve() : Promise.reject(new Error("refused"))),
      sleep: (ms) => Promise.resolve(void (nowMs += ms)),
    },
  ).catch((error: Error) => error.message);
  return { nowMs, outcome };
}

test("a tool fails at once by default, and waits for a minute on request", async () => {
  const env = { MOLDAU_WAIT_FOR_CLUSTER: "true" };
  expect(await reachBrokerFrom(3_000, {})).toEqual({ nowMs: 0, outcome: "refused" });
  expect(await reachBrokerFrom(3_000, env)).toEqual({ nowMs: 3_000, outcome: undefined });
  expect(await reachBrokerFrom(Infinity, env)).toEqual({ nowMs: 60_000, outcome: "refused" });
});
