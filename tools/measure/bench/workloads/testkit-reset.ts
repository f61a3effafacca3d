// How long the testkit's reset() takes after a test that used five topics and two groups.
import { createAdmin } from "@moldau/client";
import { startCluster, type TestClusterOptions } from "@moldau/testkit";

const ROUNDS = 21;
const TOPICS = ["a", "b", "c", "d", "e"];
const variants: TestClusterOptions[] = [{}, { registry: true }, { mode: "child" }, { mode: "split", brokers: 3 }];

async function main(): Promise<void> {
  for (const options of variants) {
    await using cluster = await startCluster(options);
    await using admin = createAdmin(cluster.client);
    const timesMs: number[] = [];
    while (timesMs.length < ROUNDS) {
      await cluster.createTopics(Object.fromEntries(TOPICS.map((name) => [name, { partitions: 3, records: ["1"] }])));
      for (const group of ["g", "h"]) await admin.commitOffsets(group, [{ topic: "a", partition: 0, offset: 1 }]);
      const startedMs = performance.now();
      await cluster.reset();
      timesMs.push(performance.now() - startedMs);
    }
    timesMs.sort((a, b) => a - b);
    const [medianMs, mostMs] = [timesMs[ROUNDS >> 1]!, timesMs.at(-1)!];
    console.log(
      `${JSON.stringify(options).padEnd(30)} median ${medianMs.toFixed()} ms, maximum ${mostMs.toFixed()} ms`,
    );
  }
}

void main();
