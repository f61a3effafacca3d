// Three brokers start again and again beside two busy loops. ZooKeeper loses its data each time, and the brokers keep theirs.
import { spawn } from "node:child_process";
import { describeUnless } from "../../../support/suites";
import { type Compose, withCompose } from "../engine/compose";
import type { Part } from "../part";
import { missingForZooKeeper, withZooKeeper } from "./zookeeper-service";

const BROKERS = ["kafka", "kafka-2", "kafka-3"];
/** The volumes are removed after this many starts, so that the creation of a cluster is repeated too. */
const STARTS_PER_CLUSTER = 5;
const START_MS_MAX = 300_000;

export function repeatedStarts(count: number): Part {
  return (docker) => {
    if (count === 0) return;
    describeUnless(missingForZooKeeper())("three brokers", () => {
      const run = async (): Promise<void> => {
        const options = await withZooKeeper(docker(), "three-brokers");
        // A loop ends when this process does, however that happens.
        const loop = `while kill -0 ${process.pid}; do :; done`;
        const loops = [1, 2].map(() => spawn("sh", ["-c", loop], { stdio: "ignore" }));
        try {
          await withCompose(docker().engine, options, (compose) => startRepeatedly(compose, count));
        } finally {
          for (const each of loops) each.kill();
        }
      };
      test(`form one cluster with all its records in each of ${count} starts`, run, (count + 1) * START_MS_MAX);
    });
  };
}

async function startRepeatedly(compose: Compose, count: number): Promise<void> {
  let records: string[] = [];
  for (let start = 1; start <= count; start++) {
    const startMs = performance.now();
    await compose("up", "--detach");
    // The brokers take turns, so that each must have the records that were sent through the others.
    const shell = (command: string) => compose("exec", "-T", BROKERS[start % BROKERS.length]!, "sh", "-ec", command);
    records.push(`record-${start}`);
    const read = await shell(`
      cub kafka-ready -b localhost:9092 ${BROKERS.length} 180
      echo ${records.at(-1)} | kafka-console-producer --bootstrap-server localhost:9092 --topic orders --sync
      moldau consume orders --offset=beginning -e`);
    expect(read.trim().split("\n")).toEqual(records);
    const clusterIds = [...(await compose("logs", ...BROKERS)).matchAll(/ cluster (\S+), whose /g)].map(([, id]) => id);
    expect(clusterIds).toEqual(BROKERS.map(() => clusterIds[0]));
    const isLast = start % STARTS_PER_CLUSTER === 0;
    await compose("down", ...(isLast ? ["--volumes", "--timeout=0"] : []));
    const seconds = Math.round((performance.now() - startMs) / 1_000);
    console.log(`  start ${start}: cluster ${clusterIds[0]}, ${records.length} records, ${seconds} s`);
    if (isLast) records = [];
  }
}
