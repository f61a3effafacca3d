// What a test in another language waits for: the start of `moldau test-cluster`, a reset, and a new group's first record.
import { createAdmin, createConsumer } from "@moldau/client";
import { launcher, Program } from "../../../support/cluster";

const STARTS = 7;
const ROUNDS = 5;
const TOPICS = ["a", "b", "c", "d", "e"];
const GOALS_MS = {
  ready: 1000,
  "first record of the first group": 300,
  "first record of a later group": 300,
  reset: 50,
};

type Measure = keyof typeof GOALS_MS;
const timesMs = new Map<Measure, number[]>();

async function timed<T>(measure: Measure, work: () => Promise<T>): Promise<T> {
  const startedMs = performance.now();
  const result = await work();
  timesMs.set(measure, [...(timesMs.get(measure) ?? []), performance.now() - startedMs]);
  return result;
}

async function call(url: string, fields: object = {}): Promise<void> {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(fields) });
  if (!response.ok) throw new Error(await response.text());
}

/** A test uses five topics and two groups. */
async function useCluster({ apiUrl, bootstrap }: { apiUrl: string; bootstrap: string[] }): Promise<void> {
  await using admin = createAdmin({ bootstrap });
  for (let round = 0; round < ROUNDS; round++) {
    const topics = Object.fromEntries(TOPICS.map((name) => [name, { partitions: 3, records: ["1"] }]));
    await call(`${apiUrl}/createTopics`, { topics });
    const consumer = createConsumer({ bootstrap, groupId: `g${round}`, offsetReset: "earliest" });
    await timed(`first record of ${round === 0 ? "the first" : "a later"} group`, async () => {
      await consumer.subscribe(["a"]);
      if ((await consumer.poll(20_000)).length === 0) throw new Error("the consumer received no record");
    });
    await consumer.close({ commit: true });
    await admin.commitOffsets("h", [{ topic: "a", partition: 0, offset: 0 }]);
    await timed("reset", () => call(`${apiUrl}/reset`));
  }
}

async function main(flags: readonly string[]): Promise<void> {
  for (let start = 0; start < STARTS; start++) {
    const { program, line } = await timed("ready", async () => {
      const program = Program.node([launcher, "test-cluster", ...flags]);
      return { program, line: (await program.printed(/^\{.*\n/m))[0] };
    });
    await useCluster(JSON.parse(line) as Parameters<typeof useCluster>[0]).finally(() => program.stop());
  }
  for (const [measure, times] of timesMs) {
    times.sort((a, b) => a - b);
    const [medianMs, goalMs] = [times[times.length >> 1]!, GOALS_MS[measure]];
    const figures = `median ${medianMs.toFixed()} ms, maximum ${times.at(-1)!.toFixed()} ms of ${times.length}`;
    console.log(
      `${measure.padEnd(33)}${figures.padEnd(42)}goal ${goalMs} ms: ${medianMs <= goalMs ? "met" : "missed"}`,
    );
  }
}

void main(process.argv.slice(2));
