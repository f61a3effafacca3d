// Throughput of a producer with and without tiering, in one cluster. A directory shows the cost without MinIO's.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin } from "@moldau/client";
import { withPages } from "../../../measure/bench/figures/pages";
import { until } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, isBrief, TIERED } from "../tiered-cluster";
import { describeCpu, meterCpu } from "./cpu";
import { inTurns, median, MIB, printGoal, ratesOf, ratios, spread, timed } from "./figures";
import { BATCH_BYTES, fill, untilTiered } from "./load";

const BYTES = (isBrief ? 32 : 1024) * MIB;
const SEGMENT_BYTES = BYTES / 16;

async function compare(store: string, bucket: Bucket): Promise<void> {
  const cluster = await bucket.startCluster({ config: { "log.segment.delete.delay.ms": 0 } });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  let topics = 0;
  async function run(configs: Record<string, string>) {
    const name = `produce-${topics++}`;
    await admin.createTopic({ name, configs: { "segment.bytes": `${SEGMENT_BYTES}`, ...configs } });
    const result = await withPages(tmpdir(), { bytes: BYTES, batchBytes: BATCH_BYTES }, async () => {
      const cpuFor = meterCpu(cluster, bucket.minio);
      const seconds = await timed(() => fill(cluster.bootstrap, name, BYTES));
      const drainSeconds = configs === TIERED ? await timed(() => untilTiered(admin, name)) : 0;
      return { rate: BYTES / 1e6 / seconds, sustained: BYTES / 1e6 / (seconds + drainSeconds), cpu: cpuFor(BYTES) };
    });
    await admin.deleteTopic(name);
    await until("the topic's objects are deleted", async () => (await bucket.keys("segments/")).length === 0);
    return result;
  }
  try {
    const { plain, tiered } = await inTurns({ plain: () => run({}), tiered: () => run(TIERED) });
    const ratio = ratios(ratesOf(tiered), ratesOf(plain));
    const sustained = tiered.map((each) => each.sustained);
    printGoal(
      `producing with tiering to ${store} reaches 0.85 of the throughput without it: ${spread(ratio, 2)}`,
      median(ratio) >= 0.85,
      `without: ${spread(ratesOf(plain))} MB/s; ${describeCpu(plain)}`,
      `with: ${spread(ratesOf(tiered))} MB/s; ${describeCpu(tiered)}`,
      `until the last upload: ${spread(sustained)} MB/s, a ratio of ${spread(ratios(sustained, ratesOf(plain)), 2)}`,
    );
  } finally {
    await admin.close();
    await cluster.stop();
  }
}

export function measureProduce(minio: MinioServer): Promise<void> {
  return compare("MinIO", new Bucket(minio, "produce"));
}

export async function measureProduceToDirectory(minio: MinioServer): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "moldau-tiering-bench-"));
  try {
    await compare("a directory", new Bucket(minio, pathToFileURL(directory)));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
