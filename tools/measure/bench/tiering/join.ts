// The time until a new replica is in sync, for a short history and for ten times that history.
import { createAdmin } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, TIERED } from "../../../support/minio/bucket";
import { median } from "../figures/statistics";
import { inTurns, printGoal, ratios, spread, timed } from "./figures";
import { isSmoke, MIB } from "./options";
import { fill, RECORD_BYTES, RECORD_BYTES_PER_BATCH, replicaOf, untilTiered } from "./load";

/** A segment holds a whole number of batches, so that both topics keep local logs of the same size. */
const RECORD_BYTES_PER_SEGMENT = (isSmoke ? 1 : 16) * RECORD_BYTES_PER_BATCH;
const SEGMENT_BYTES = RECORD_BYTES_PER_SEGMENT + RECORD_BYTES;
const HISTORY_BYTES = 4 * RECORD_BYTES_PER_SEGMENT;
const LOCAL_BYTES = 4 * RECORD_BYTES_PER_SEGMENT;
/** What "the same time" allows for noise. */
const RATIO_MAX = 1.25;

export async function measureJoin(minio: MinioServer): Promise<void> {
  const config = { "log.retention.check.interval.ms": 200, "log.segment.delete.delay.ms": 0 };
  const cluster = await new Bucket(minio, "join").startCluster({ config, args: ["--brokers", "2"] });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  async function assign(topic: string, replicas: number[]): Promise<void> {
    await admin.reassignPartitions([{ topic, partition: 0, replicas }]);
    const isInSync = async () =>
      (await admin.describeTopics([topic]))[0]!.partitions[0]!.isr.length === replicas.length;
    await until(`${topic} is on ${replicas.join()}`, isInSync, { intervalMs: 5 });
  }
  async function joinMs(topic: string): Promise<number> {
    const seconds = await timed(() => assign(topic, [1, 2]));
    await assign(topic, [1]);
    await until("the replica is deleted", async () => (await replicaOf(admin, topic, 2)) === undefined);
    return 1000 * seconds;
  }
  try {
    const configs = { ...TIERED, "segment.bytes": `${SEGMENT_BYTES}`, "local.retention.bytes": `${LOCAL_BYTES}` };
    for (const [name, bytes] of [
      ["short", HISTORY_BYTES],
      ["long", 10 * HISTORY_BYTES],
    ] as const) {
      await admin.createTopic({ name, assignments: [[1]], configs });
      await fill(cluster.bootstrap, name, bytes + LOCAL_BYTES);
      await untilTiered(admin, name, LOCAL_BYTES + RECORD_BYTES);
    }
    const { short, long } = await inTurns({ short: () => joinMs("short"), long: () => joinMs("long") });
    const ratio = ratios(long, short);
    const local = await Promise.all(
      ["short", "long"].map(async (name) => Math.round((await replicaOf(admin, name))!.bytes / MIB)),
    );
    printGoal(
      `a broker joins a topic with ten times the history in the same time: ${spread(ratio, 2)}`,
      median(ratio) <= RATIO_MAX,
      `ms: ${spread(short)} with ${Math.round(HISTORY_BYTES / MIB)} MiB of history, ${spread(long)} with ${Math.round((10 * HISTORY_BYTES) / MIB)} MiB; local MiB: ${local.join(" and ")}`,
    );
  } finally {
    await admin.close();
    await cluster.stop();
  }
}
