import assert from "node:assert/strict";
import { until } from "../../../../support/cluster";
import { type Result, runSteps } from "../results";
import type { Service, Stage } from "../stage";
import { add, ask, isLeader, ok, record } from "./ask";

/** Three processes. Clients register at the followers while the leader is frozen, killed and stopped. */
export async function failover(stage: Stage): Promise<Result[]> {
  const cluster = await stage.cluster();
  const nodes = new Set(await Promise.all([1, 2, 3].map(() => cluster.registry())));
  const acknowledged = new Map<string, number>();
  let count = 0;

  async function leaderAmong(candidates: Iterable<Service>): Promise<Service> {
    let leader: Service | undefined;
    await until("there is a leader", async () => {
      for (const node of candidates) if (await isLeader(node)) leader = node;
      return leader !== undefined;
    });
    return leader!;
  }

  async function disturb(signal: NodeJS.Signals): Promise<string> {
    const leader = await leaderAmong(nodes);
    const followers = [...nodes].filter((node) => node !== leader);
    let isOver = false;
    let longestMs = 0;
    const writing = Promise.allSettled(
      followers.map(async (node) => {
        while (!isOver) {
          const [name, startMs] = [`S${count++}`, performance.now()];
          acknowledged.set(name, await add(node, name));
          longestMs = Math.max(longestMs, performance.now() - startMs);
        }
      }),
    );
    acknowledged.set(`before${signal}`, await add(followers[0]!, `before${signal}`));
    process.kill(leader.pid, signal);
    acknowledged.set(signal, await add(await leaderAmong(followers), signal));
    if (signal === "SIGSTOP") {
      // It wakes up with a request, and has not heard yet that another node leads.
      const late = ask(leader, "POST /subjects/Late/versions", record("Late"));
      process.kill(leader.pid, "SIGCONT");
      const { status, body } = await late;
      if (status === 200) acknowledged.set("Late", body.id);
    } else nodes.delete(leader);
    isOver = true;
    assert.deepEqual(
      (await writing).filter(({ status }) => status === "rejected"),
      [],
    );
    return `no request failed, the longest took ${(longestMs / 1000).toFixed(1)} s`;
  }

  return runSteps({
    ...(!stage.options.brief && { "the leader is frozen": () => disturb("SIGSTOP") }),
    "the leader is killed": () => disturb("SIGKILL"),
    "the leader is stopped": () => disturb("SIGTERM"),
    "a new node has every acknowledged id": async () => {
      const node = await cluster.registry();
      for (const [name, id] of acknowledged)
        assert.equal((await ok(node, `GET /schemas/ids/${id}`)).schema, record(name).schema);
      return `${acknowledged.size} ids`;
    },
  });
}
