// A bucket in memory with what a small cluster would have uploaded.
import { MemoryDisk } from "@moldau/memory-disk";
import {
  applyRecords,
  bucketClaimRecords,
  emptyImage,
  imageOf,
  type MetadataImage,
  type MetadataRecord,
  record,
} from "@moldau/metadata";
import { directoryStore, type ObjectStore } from "@moldau/object-store";
import type { AbortedTransaction } from "@moldau/partition";
import { batchesOf, lastOffset } from "@moldau/record-batch";
import {
  bucketPartitionOf,
  claimed,
  encodeIndex,
  encodeManifest,
  manifestKey,
  objectKey,
  objectName,
  SegmentIndexer,
  withSegment,
} from "@moldau/tiering";
import type { NewCluster } from "../restore/restore";
import type { BucketSettings } from "../settings";

export const ORDERS = "b3JkZXJzLW9yZGVycy0wMQ";
export const OFFSETS = "b2Zmc2V0cy1vZmZzZXRzMQ";
export const CLAIM = { generation: 0, id: "former" };
export const SETTINGS: BucketSettings = {
  encryptionKey: "sixteen characters",
  acceptsEmpty: false,
  acceptsOlder: false,
  restores: true,
  skipsCredentials: false,
  brokers: [],
  hasAuthorizer: true,
  opensUncovered: false,
  isForced: true,
  topicDefaults: new Map(),
  hasOverlay: false,
  taskIntervalMs: 30_000,
};

export function emptyBucket(): ObjectStore {
  return directoryStore("/bucket", new MemoryDisk());
}

export function user(name: string, secret: string, mechanism = 1): MetadataRecord {
  const bytes = Buffer.from(secret);
  return record("UserScramCredentialRecord", {
    name,
    mechanism,
    salt: bytes,
    storedKey: bytes,
    serverKey: bytes,
    iterations: 4096,
  });
}

export function topic(name: string, topicId: string, ...assignments: number[][]): MetadataRecord[] {
  const partitions = assignments.map((replicas, partitionId) =>
    record("PartitionRecord", {
      ...{ topicId, partitionId, replicas, isr: replicas, removingReplicas: [], addingReplicas: [], directories: [] },
      ...{ leader: replicas[0]!, leaderRecoveryState: 0, leaderEpoch: 4, partitionEpoch: 9 },
    }),
  );
  return [record("TopicRecord", { name, topicId }), ...partitions];
}

export function formerImage(offset = 10, ...more: MetadataRecord[]): MetadataImage {
  const records = [
    record("ClusterIdRecord", { clusterId: "Zm9ybWVyLWNsdXN0ZXItMQ" }),
    ...bucketClaimRecords(CLAIM),
    ...topic("orders", ORDERS, [1, 2, 3], [2, 3, 1]),
    ...topic("__consumer_offsets", OFFSETS, [3, 1, 2]),
    record("ShardOwnerRecord", { topicId: OFFSETS, partition: 0, ownerId: 101, ownerEpoch: 7 }),
    user("alice", "alice's secret"),
    ...more,
  ];
  return imageOf(records, { offset, epoch: 1 });
}

/** Uploads batches as the only segment of partition 0. */
export async function uploadPartition(
  store: ObjectStore,
  content: {
    topicId: string;
    mode: "tiered" | "copy";
    batches: Uint8Array[];
    aborted?: AbortedTransaction[];
    retentionMs?: number;
  },
): Promise<void> {
  const { topicId, mode, aborted = [], retentionMs = 604_800_000 } = content;
  const keys = bucketPartitionOf({ topicId, partition: 0 });
  const name = objectName({ baseOffset: 0, claimNumber: 1, random: 0 });
  const bytes = Buffer.concat(content.batches);
  const indexer = new SegmentIndexer({ name, baseOffset: 0, producers: [], chunkBytes: 200, nowMs: 0 });
  indexer.add(bytes);
  const indexed = indexer.finish({ endOffset: lastOffset([...batchesOf(bytes)].at(-1)!.header) + 1, aborted });
  const claimant = { generation: 0, leaderEpoch: 6, metadataOffset: 99, logStartOffset: 0, retentionMs, nowMs: 0 };
  await store.put(objectKey(keys, name, "log"), bytes);
  await store.put(objectKey(keys, name, "index"), encodeIndex(indexed.index));
  await store.put(
    manifestKey(keys),
    encodeManifest(withSegment(claimed(undefined, { topic: "", partition: 0, mode, ...claimant }), indexed)),
  );
}

export function newCluster(claimId: string, initialUsers: MetadataRecord[] = []): NewCluster {
  let image: MetadataImage = emptyImage();
  return {
    clusterId: "cmVzdG9yZWQtY2x1c3RlcQ",
    claimId,
    initialUsers,
    image: () => image,
    async write(records) {
      image = applyRecords(image, records, { offset: image.offset + 1, epoch: 1 }).image;
    },
  };
}
