// Throughput of a producer with and without tiering, in one cluster.
import { createAdmin } from "@moldau/client";
import { type LocalCluster, until } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, isBrief, TIERED } from "../tiered-cluster";
import { median, MIB, printGoal, ratios, ROUNDS, spread, timed } from "./figures";
import { fill, untilTiered } from "./load";

const BYTES = (isBrief ? 32 : 1024) * MIB;
const SEGMENT_BYTES = BYTES / 16;

async function cpuSecondsOf({ adminUrl }: LocalCluster): Promise<number> {
  const metrics = await (await fetch(`${adminUrl}/metrics`)).text();
  return Number(/^process_cpu_seconds_total\S* (\S+)/m.exec(metrics)![1]);
}

export async function measureProduce(minio: MinioServer): Promise<void> {
  const bucket = new Bucket(minio, "produce");
  const cluster = await bucket.startCluster({ config: { "log.segment.delete.delay.ms": 0 } });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  let topics = 0;
  async function run(configs: Record<string, string>, bytes: number) {
    const name = `produce-${topics++}`;
    await admin.createTopic({ name, configs: { "segment.bytes": `${SEGMENT_BYTES}`, ...configs } });
    const cpuBefore = await cpuSecondsOf(cluster);
    const seconds = await timed(() => fill(cluster.bootstrap, name, bytes));
    const drainSeconds = configs === TIERED ? await timed(() => untilTiered(admin, name)) : 0;
    const cpuPerGb = ((await cpuSecondsOf(cluster)) - cpuBefore) / (bytes / 1e9);
    await admin.deleteTopic(name);
    await until("the topic's objects are deleted", async () => (await bucket.keys("segments/")).length === 0);
    return { rate: bytes / 1e6 / seconds, sustained: bytes / 1e6 / (seconds + drainSeconds), cpuPerGb };
  }
  try {
    if (!isBrief) await run(TIERED, BYTES / 2);
    const [plain, tiered]: Awaited<ReturnType<typeof run>>[][] = [[], []];
    for (let round = 0; round < ROUNDS; round++) {
      plain!.push(await run({}, BYTES));
      tiered!.push(await run(TIERED, BYTES));
    }
    const [without, withTiering] = [plain!.map(({ rate }) => rate), tiered!.map(({ rate }) => rate)];
    const ratio = ratios(withTiering, without);
    printGoal(
      `producing with tiering reaches 0.85 of the throughput without it: ${spread(ratio, 2)}`,
      median(ratio) >= 0.85,
      `MB/s: ${spread(without)} without, ${spread(withTiering)} with, ${spread(tiered!.map(({ sustained }) => sustained))} until the last upload`,
      `the cluster's CPU-s/GB: ${spread(
        plain!.map(({ cpuPerGb }) => cpuPerGb),
        2,
      )} without, ${spread(
        tiered!.map(({ cpuPerGb }) => cpuPerGb),
        2,
      )} with`,
    );
  } finally {
    await admin.close();
    await cluster.stop();
  }
}
