import { kafkaErrorName, type NodeId, type Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { MemoryDisk } from "@moldau/memory-disk";
import { bucketClaimRecords, record } from "@moldau/metadata";
import { directoryStore, enforcesConditions, type ObjectStore } from "@moldau/object-store";
import { buildBatch } from "@moldau/record-batch";
import { bucketPartitionOf, decodeManifest, type Manifest, manifestKey } from "@moldau/tiering";
import { noContext, TestCluster } from "./test-cluster";
import { appendTo } from "./transactional";

/** The first record's timestamp. Each record is one millisecond later than the previous one. */
export const FIRST_MS = Date.now() - 60_000;

/** Each segment has five of the batches that `produce` writes. */
export const tiered = {
  "remote.storage.enable": "true",
  "internal.segment.bytes": "400",
  "local.retention.bytes": "1",
  "file.delete.delay.ms": "0",
};

const CLAIM = { generation: 0, id: "test" };

/** Brokers with a bucket in memory, tiny chunks and pages, and a round every few milliseconds. */
export class TieredCluster extends TestCluster {
  readonly bucket: ObjectStore = directoryStore("/bucket", new MemoryDisk());
  /** Runs before each call of the store, and may delay it or throw. */
  intercept: (method: keyof ObjectStore, key: string) => void | Promise<void> = () => undefined;

  constructor(config: Record<string, string> = {}) {
    super({
      "remote.log.storage.system.enable": "true",
      "moldau.remote.storage.url": "file:///bucket",
      "remote.log.manager.task.interval.ms": "5",
      "remote.fetch.max.wait.ms": "5000",
      "transaction.partition.verification.enable": "false",
      ...config,
    });
    this.apply(bucketClaimRecords(CLAIM));
    const claimed = this.bucket.put("cluster/owner", Buffer.from(JSON.stringify(CLAIM)));
    const objects: ObjectStore = { ...this.bucket };
    for (const method of ["get", "getVersioned", "put", "swap", "deleteMany"] as const) {
      const call = this.bucket[method] as (...args: unknown[]) => Promise<never>;
      objects[method] = async (key: unknown, ...rest: unknown[]) => {
        await this.intercept(method, String(key));
        return call(key, ...rest);
      };
    }
    let runningChecks = 0;
    const list = async function* (this: TieredCluster, ...args: Parameters<ObjectStore["list"]>) {
      await this.intercept("list", args[0]);
      // Files in memory have no age, so a sweep would take the scratch object of a starting broker for an abandoned one.
      for await (const entry of this.bucket.list(...args))
        if (runningChecks === 0 || !entry.key.startsWith("probe-")) yield entry;
    };
    objects.list = list.bind(this);
    this.tiering = {
      stopsLikeCrash: true,
      sizes: { chunkBytes: 200, segmentsPerPage: 3, requestTimeoutMs: 60_000 },
      async openStore() {
        await claimed;
        return {
          objects,
          enforcesConditions(options) {
            runningChecks++;
            return enforcesConditions(objects, options).finally(() => runningChecks--);
          },
        };
      },
    };
  }

  /** Appends a batch with the value `vOFFSET` at each offset in [from, to). */
  async produce(nodeId: NodeId, topicId: Uuid, from: number, to: number): Promise<void> {
    for (let offset = from; offset < to; offset++) {
      const value = Buffer.from(`v${offset}`);
      const batch = buildBatch({
        records: [{ key: Buffer.from(`k${offset % 3}`), value, timestamp: FIRST_MS + offset }],
      });
      expect(await appendTo(this, nodeId, topicId, batch)).toBe(offset);
    }
  }

  /** The offset, or the error's name. */
  async offset(nodeId: NodeId, topicId: Uuid, timestamp: number): Promise<number | string> {
    const partitions = [{ topicId, partition: 0, currentLeaderEpoch: -1, timestamp }];
    const request = { replicaId: -1, isolationLevel: 0, partitions, timeoutMs: 30_000 };
    const { errorCode, offset } = (await this.broker(nodeId).listOffsets(request, noContext)).partitions[0]!;
    return errorCode === 0 ? offset : kafkaErrorName(errorCode);
  }

  async untilLocalStart(nodeId: NodeId, topicId: Uuid, atLeast: number): Promise<void> {
    await eventually(async () => expect(await this.offset(nodeId, topicId, -4)).toBeGreaterThanOrEqual(atLeast));
  }

  async manifest(topicId: Uuid): Promise<Manifest | undefined> {
    const bytes = await this.bucket.get(manifestKey(bucketPartitionOf({ topicId, partition: 0 })));
    const decoded = bytes && decodeManifest(bytes);
    return decoded?.ok ? decoded.value : undefined;
  }

  async keys(prefix: string): Promise<string[]> {
    const keys: string[] = [];
    for await (const { key } of this.bucket.list(prefix)) keys.push(key);
    // Progress reports appear at any time.
    return keys.filter((key) => !key.startsWith("cluster/progress/")).sort();
  }

  /** Replaces all objects of the bucket, and returns those that it had. */
  async exchangeObjects(objects: ReadonlyMap<string, Buffer>): Promise<Map<string, Buffer>> {
    const former = await this.objects();
    await this.bucket.deleteMany([...former.keys()]);
    for (const [key, bytes] of objects) await this.bucket.put(key, bytes);
    return former;
  }

  async objects(): Promise<Map<string, Buffer>> {
    const objects = new Map<string, Buffer>();
    for (const key of await this.keys("")) objects.set(key, (await this.bucket.get(key))!);
    return objects;
  }

  /** DescribeLogDirs for the topic's replica on this broker. */
  async described(nodeId: NodeId, topicId: Uuid) {
    return (await this.broker(nodeId).describeLogDirs({ topicIds: [topicId] }, noContext)).dirs[0]!.replicas[0]!;
  }

  /** Makes `leader` the only replica, as after an unclean election. */
  electUncleanly(topicId: Uuid, leader: NodeId): void {
    const only = { leader, isr: [leader], replicas: [leader], leaderRecoveryState: 1 };
    this.apply([record("PartitionChangeRecord", { topicId, partitionId: 0, ...only })]);
  }
}

export function values(from: number, to: number): string[] {
  return Array.from({ length: to - from }, (_, i) => `v${from + i}`);
}
