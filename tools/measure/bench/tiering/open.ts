// The time from the election of a leader to its first record from the middle of 100,000 remote segments.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { buildBatch } from "@moldau/record-batch";
import {
  bucketPartitionOf,
  claimed,
  encodeIndex,
  encodeManifest,
  encodePage,
  manifestKey,
  objectKey,
  objectName,
  SegmentIndexer,
  withPage,
  withSegment,
} from "@moldau/tiering";
import { eventually, until } from "../../../support/cluster";
import type { MinioServer } from "../../../support/minio/minio-server";
import { Bucket, TIERED } from "../../../support/minio/bucket";
import { median } from "../figures/statistics";
import { printGoal, spread, timed } from "./figures";
import { ROUNDS } from "./options";

const SEGMENTS = 100_000;
/** As in a broker. */
const SEGMENTS_PER_PAGE = 256;
const MIDDLE = SEGMENTS / 2;
const partition = { topic: "long", partition: 0 };

/** Each segment has one record. The manifest and its pages list all of them, but only the segments that are read exist. */
async function writeHistory(bucket: Bucket, topicId: string): Promise<void> {
  const store = await bucket.open();
  const keys = bucketPartitionOf({ topicId, partition: 0 });
  const nowMs = Date.now();
  let manifest = claimed(undefined, {
    ...partition,
    mode: "tiered",
    generation: 0,
    leaderEpoch: 0,
    metadataOffset: 0,
    logStartOffset: 0,
    nowMs,
  });
  for (let baseOffset = 0; baseOffset < SEGMENTS; baseOffset++) {
    const name = objectName({ baseOffset, claimNumber: 1, random: 0 });
    const batch = buildBatch({
      baseOffset,
      partitionLeaderEpoch: 0,
      records: [{ value: Buffer.from(name), timestamp: nowMs }],
    });
    const indexer = new SegmentIndexer({ name, baseOffset, producers: [], chunkBytes: batch.length, nowMs });
    indexer.add(batch);
    const indexed = indexer.finish({ endOffset: baseOffset + 1, aborted: [] });
    if (manifest.segments.length === SEGMENTS_PER_PAGE) {
      await store.put(objectKey(keys, name, "page"), encodePage({ name, segments: manifest.segments }));
      manifest = withPage(manifest, name);
    }
    manifest = withSegment(manifest, indexed);
    if (baseOffset < SEGMENTS - 1 && (baseOffset < MIDDLE || baseOffset > MIDDLE + 20)) continue;
    await store.put(objectKey(keys, name, "log"), batch);
    await store.put(objectKey(keys, name, "index"), encodeIndex(indexed.index));
  }
  await store.put(manifestKey(keys), encodeManifest(manifest));
  store.close();
}

export async function measureOpen(minio: MinioServer): Promise<void> {
  const bucket = new Bucket(minio, "open");
  const brokers = ROUNDS + 1;
  const args = ["--brokers", `${brokers}`];
  const former = await bucket.startCluster({ args });
  let topicId: string;
  try {
    await using admin = createAdmin({ bootstrap: former.bootstrap });
    await admin.createTopic({
      name: partition.topic,
      assignments: [Array.from({ length: brokers }, (_, index) => index + 1)],
      configs: TIERED,
    });
    topicId = (await eventually(() => admin.describeTopics([partition.topic])))[0]!.topicId;
  } finally {
    await former.stop();
  }
  await writeHistory(bucket, topicId);
  const cluster = await bucket.startCluster({ args: [...args, "--restore"] });
  try {
    await using admin = createAdmin({ bootstrap: cluster.bootstrap });
    const state = async () => (await admin.describeTopics([partition.topic]))[0]!.partitions[0]!;
    await until("all replicas are in sync", async () => (await state()).isr.length === brokers);
    const timesMs: number[] = [];
    // Each round elects a broker that has never led the partition, and so has nothing of it in memory.
    for (let leader = 2; leader <= brokers; leader++) {
      const replicas = [leader, ...(await state()).replicas.filter((id) => id !== leader)];
      await admin.reassignPartitions([{ ...partition, replicas }]);
      await until("the replicas are reordered", async () => (await state()).replicas[0] === leader);
      const seconds = await timed(async () => {
        await admin.electLeaders("preferred", [partition]);
        await until("the leader has changed", async () => (await state()).leader === leader, { intervalMs: 1 });
        const read = async () =>
          [...(await admin.readRecords({ ...partition, offset: MIDDLE }, { bytesMax: 1 })).records][0];
        assert.equal((await until("the record is read", read, { intervalMs: 1 })).offset, MIDDLE);
      });
      timesMs.push(1000 * seconds);
    }
    printGoal(
      `a partition with 100,000 remote segments opens in under a second: ${spread(timesMs)} ms`,
      median(timesMs) < 1000,
    );
  } finally {
    await cluster.stop();
  }
}
