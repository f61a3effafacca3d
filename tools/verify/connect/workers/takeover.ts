// Two workers with the default timeouts run an exactly-once source, while one of them stops, dies or freezes.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createConsumer } from "@moldau/client";
import { until } from "../../../support/cluster";
import { type MoldauWorker, startMoldauWorker } from "../../../support/connect/moldau-worker";

const TASKS = 2;
const TAKEOVER_MS_MAX = 30_000;

export type Fault = "SIGTERM" | "SIGKILL" | "SIGSTOP";

/** Each fault hits the leader. */
export async function checkTakeover(bootstrap: string, folder: string, faults: readonly Fault[]): Promise<void> {
  const plugins = join(folder, "plugins");
  mkdirSync(plugins, { recursive: true });
  const source = readFileSync(join(__dirname, "plugins/counter.ts"), "utf8");
  writeFileSync(join(plugins, "counter.ts"), source.replace("@moldau/connect", "moldau/connect"));
  const properties = {
    "plugin.path": plugins,
    "exactly.once.source.support": "enabled",
    "value.converter": "StringConverter",
  };
  const workers = new Set<MoldauWorker>();
  const start = async () => workers.add(await startMoldauWorker({ bootstrap, properties }));
  const consumer = createConsumer({ bootstrap: bootstrap.split(","), isolation: "read_committed" });
  const counts = Array.from({ length: TASKS }, () => 0);

  /** Waits until each task has committed further records, and checks their order. */
  const progress = async (): Promise<void> => {
    const read = async (): Promise<number> => {
      const records = await consumer.poll(200);
      for (const { value } of records) {
        const [task, count] = Buffer.from(value!).toString().split(" ").map(Number) as [number, number];
        assert.equal(count, ++counts[task]!, `the next record of task ${task}`);
      }
      return records.length;
    };
    while ((await read()) > 10);
    const before = [...counts];
    await until("all tasks write", () => read().then(() => counts.every((count, task) => count > before[task]! + 3)), {
      timeoutMs: 60_000,
    });
  };
  const runsOn = async (worker: MoldauWorker, taskCount: number): Promise<void> => {
    const look = async (): Promise<boolean> => {
      const { tasks } = await worker.api.call<{ tasks: { state: string; worker_id: string }[] }>(
        "GET",
        "/connectors/counter/status",
      );
      const running = tasks.filter(({ state }) => state === "RUNNING");
      return (
        running.length === TASKS &&
        running.filter(({ worker_id }) => worker.url.endsWith(worker_id)).length === taskCount
      );
    };
    await until(`${worker.url} runs ${taskCount} tasks`, look, { intervalMs: 250, timeoutMs: 60_000 });
  };

  try {
    await start();
    const creation = { "topic.creation.default.partitions": 1, "topic.creation.default.replication.factor": 1 };
    await [...workers][0]!.api.put("counter", {
      "connector.class": "Counter",
      topic: "counts",
      "tasks.max": TASKS,
      ...creation,
    });
    await runsOn([...workers][0]!, TASKS);
    await consumer.assign([{ topic: "counts", partition: 0, offset: "earliest" }]);
    for (const fault of faults) {
      if (workers.size < 2) await start();
      const [leader, other] = await leaderFirst([...workers]);
      await runsOn(other, 1);
      await progress();
      const startMs = performance.now();
      leader.program.child.kill(fault);
      await runsOn(other, TASKS);
      await progress();
      const tookMs = performance.now() - startMs;
      console.log(`  ${fault}: the other worker committed records of all tasks after ${(tookMs / 1000).toFixed(1)} s`);
      assert.ok(tookMs < TAKEOVER_MS_MAX);
      if (fault === "SIGSTOP") {
        leader.program.child.kill("SIGCONT");
        await runsOn(other, 1);
        await progress();
      } else {
        await leader.stop("SIGKILL");
        workers.delete(leader);
      }
    }
    console.log(`  ${counts.reduce((a, b) => a + b)} records, none lost or repeated`);
  } catch (error) {
    for (const { program } of workers) console.error(program.output.slice(-3_000));
    throw error;
  } finally {
    await Promise.all([consumer.close(), ...[...workers].map((worker) => worker.stop("SIGKILL"))]);
  }
}

async function leaderFirst(workers: MoldauWorker[]): Promise<[MoldauWorker, MoldauWorker]> {
  const isLeader = /^moldau_connect_is_leader 1/m.test(await workers[0]!.api.call<string>("GET", "/metrics"));
  return (isLeader ? workers : workers.toReversed()) as [MoldauWorker, MoldauWorker];
}
