// Throughput of a producer with and without tiering, in one cluster. A directory shows the cost without MinIO's.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin } from "@moldau/client";
import { withPages } from "../figures/pages";
import { until } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, TIERED } from "../../../support/minio/bucket";
import { describeCpu, meterCpu } from "./cpu";
import { median } from "../figures/statistics";
import { inTurns, printGoal, ratesOf, ratios, spread, timed } from "./figures";
import { BYTES, SEGMENT_BYTES } from "./options";
import { BATCH_BYTES, fill, NOT_IN_BUCKET, replicaOf, untilTiered } from "./load";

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
      const uploadedShare = ((await replicaOf(admin, name))?.remote?.bytes ?? 0) / BYTES;
      const drainSeconds = configs === TIERED ? await timed(() => untilTiered(admin, name)) : 0;
      return {
        rate: BYTES / 1e6 / seconds,
        sustained: BYTES / 1e6 / (seconds + drainSeconds),
        uploadedShare,
        cpu: cpuFor(BYTES),
      };
    });
    await admin.deleteTopic(name);
    await until("the topic's objects are deleted", async () => (await bucket.keys("segments/")).length === 0);
    return result;
  }
  try {
    const { plain, tiered } = await inTurns({ plain: () => run(NOT_IN_BUCKET), tiered: () => run(TIERED) });
    const ratio = ratios(ratesOf(tiered), ratesOf(plain));
    const sustained = tiered.map((each) => each.sustained);
    printGoal(
      `producing with tiering to ${store} reaches 0.85 of the throughput without it: ${spread(ratio, 2)}`,
      median(ratio) >= 0.85,
      `without: ${spread(ratesOf(plain))} MB/s; ${describeCpu(plain)}`,
      `with: ${spread(ratesOf(tiered))} MB/s; ${describeCpu(tiered)}`,
      // Uploads take the producer's cores, so a slower store raises the first ratio.
      `uploaded when the producer has finished: ${spread(tiered.map((each) => 100 * each.uploadedShare))} %`,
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
