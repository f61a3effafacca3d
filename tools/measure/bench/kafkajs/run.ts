// The same program with kafkajs and with the built moldau/kafkajs, in records per second of the program's CPU time.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { createAdmin } from "@moldau/client";
import { dist, root } from "../../../build/package/contents";
import { startLocalCluster } from "../../../support/cluster";

const help = `Prints the table for docs/reference/performance-services.md. It takes about a minute.

  npm run bench -- kafkajs
  npm run bench -- kafkajs --rounds 1 --profile /tmp/profiles   also writes CPU profiles of moldau/kafkajs
`;
const { values } = parseArgs({
  options: { rounds: { type: "string", default: "3" }, profile: { type: "string" }, help: { type: "boolean" } },
});

const SENT_RECORDS = 400_000;
const CONSUMED_RECORDS = 1_000_000;
const program = join(__dirname, "program.cjs");
const libraries = { ours: join(dist, "kafkajs.js"), theirs: require.resolve("kafkajs") };
const node = (args: string[]) => promisify(execFile)(process.execPath, args);
const median = (list: number[]) => list.toSorted((a, b) => a - b)[list.length >> 1]!;
const rounded = (rate: number) => Number(rate.toPrecision(3)).toLocaleString("en-US");

async function main(): Promise<void> {
  await node([join(root, "tools/build/package/run.mjs")]);
  const cluster = await startLocalCluster({ config: { "group.initial.rebalance.delay.ms": 0 } });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  const rows = ["send", "eachMessage", "eachBatch"].map((workload) => ({
    workload,
    ours: [] as number[],
    theirs: [] as number[],
  }));
  try {
    const brokers = cluster.bootstrap.join();
    for (const name of ["sent", "consumed"]) await admin.createTopic({ name, partitions: 6 });
    await node([program, libraries.ours, brokers, "send", "consumed", String(CONSUMED_RECORDS)]);
    for (let round = 1; round <= Number(values.rounds); round++) {
      console.error(`Round ${round} of ${values.rounds}`);
      for (const side of ["ours", "theirs"] as const) {
        for (const row of rows) {
          const profiling =
            values.profile && side === "ours"
              ? ["--cpu-prof", `--cpu-prof-dir=${values.profile}`, `--cpu-prof-name=${row.workload}.cpuprofile`]
              : [];
          const [topic, records] = row.workload === "send" ? ["sent", SENT_RECORDS] : ["consumed", CONSUMED_RECORDS];
          const args = [libraries[side], brokers, row.workload, topic, String(records)];
          row[side].push(Number((await node([...profiling, program, ...args])).stdout));
        }
      }
    }
  } finally {
    await admin.close();
    await cluster.stop();
  }
  console.log("| Workload, 100 B | `moldau/kafkajs` | kafkajs 2.2.4 | Ratio |\n| --- | --- | --- | --- |");
  for (const row of rows) {
    const [ours, theirs] = [median(row.ours), median(row.theirs)];
    console.log(`| \`${row.workload}\` | ${rounded(ours)} | ${rounded(theirs)} | ${(ours / theirs).toFixed(1)} × |`);
  }
}

if (values.help) console.log(help);
else void main();
