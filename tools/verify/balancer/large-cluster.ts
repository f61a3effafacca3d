import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { stepsOfATurn } from "@moldau/base";
import { ModelCluster } from "../../../libs/cores/balancer/src/testing/model-cluster";

const THREAD_TIME = "/proc/thread-self/schedstat";
const hasThreadTime = existsSync(THREAD_TIME);

/** The planner's properties with 100 brokers and 100,000 partitions. Returns a line with the CPU time of its slices. */
export function checkLargeCluster(): string {
  const cluster = new ModelCluster(
    { brokers: 99, partitions: 100_000, topics: 200, racks: 3, brokersPerMachine: 1, misplaced: 0.01 },
    1,
  );
  // Larger rounds than the controller's keep the run short. The size of a slice does not depend on them.
  cluster.settings = { ...cluster.settings, movesPerBroker: 1_000, movesMax: 3_000 };
  const slicesMs: number[] = [];
  let plans = 0;
  cluster.run = (steps) => {
    for (plans++; ;) {
      const beforeMs = cpuMs();
      const done = stepsOfATurn(steps);
      slicesMs.push(cpuMs() - beforeMs);
      if (done !== undefined) return done.value;
    }
  };
  cluster.stop(0, "lost");
  cluster.draining.add(1);
  cluster.addBroker();
  cluster.brokers[5]!.totalBytes = cluster.brokers[5]!.usedBytes / 0.85;
  for (const each of cluster.partitions.values()) if (each.leader === 9) each.writeRate *= 3;
  const moves = cluster.converge({ roundsMax: 200, finishChance: 1 });

  const usable = new Set(cluster.usable);
  for (const { replicas } of cluster.partitions.values()) {
    assert(replicas.every((id) => usable.has(id)) && cluster.spanOf(replicas)[0] === 3, `replicas ${replicas.join()}`);
  }
  assert(cluster.brokers[5]!.usedBytes / cluster.brokers[5]!.totalBytes <= 0.8);
  assert(cluster.trafficDeviation < 0.2, `traffic is ${cluster.trafficDeviation} from even`);
  for (let round = 0; round < 2; round++) assert.deepEqual(cluster.plan(0.1).moves, []);

  slicesMs.sort((a, b) => a - b);
  const at = (share: number) => slicesMs[Math.floor(share * (slicesMs.length - 1))]!.toFixed(1);
  const goals = [...new Set(moves.map(({ goal }) => goal))].join(", ");
  return `${moves.length} moves (${goals}) in ${plans} plans and ${slicesMs.length} slices; CPU ms of a slice: median ${at(0.5)}, p99 ${at(0.99)}, maximum ${at(1)}`;
}

/** Of this thread on Linux. The process's figure includes the threads of the compiler and the garbage collector. */
function cpuMs(): number {
  // This call also brings the kernel's figure for the thread up to date.
  const { user, system } = process.cpuUsage();
  return hasThreadTime ? parseInt(readFileSync(THREAD_TIME, "latin1"), 10) / 1e6 : (user + system) / 1000;
}
