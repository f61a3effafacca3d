import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { batchesOf, buildBatch, Layout } from "@moldau/record-batch";
import { PartitionLog, segmentFileName } from "@moldau/segment-store";
import { noContext, readOf } from "../testing/test-cluster";
import { tiered, TieredCluster, values } from "../testing/tiered-cluster";
import { appendTo, consumeCommitted, endTransaction, transactionalBatch } from "../testing/transactional";

/** Five batches of `produce` fill a segment. */
const small = { "internal.segment.bytes": "400" };

jest.setTimeout(120_000);

let cluster: TieredCluster;
afterEach(() => cluster.stop());

async function start(brokers: number[], config: Record<string, string> = {}): Promise<void> {
  cluster = new TieredCluster({ "moldau.log.check.interval.ms": "-1", "replica.fetch.backoff.ms": "20", ...config });
  for (const id of brokers) await cluster.startBroker(id);
}

async function filled(replicas: number[], configs: Record<string, string> = small): Promise<Uuid> {
  const topic = cluster.createTopic("orders", 1, replicas, configs);
  await eventually(async () => expect(await cluster.offset(1, topic, -1)).toBe(0));
  await cluster.produce(1, topic, 0, 18);
  return topic;
}

const folderOf = (id: number) => join(cluster.directory(String(id)), "orders-0");
const fileOf = (id: number, baseOffset: number) => join(folderOf(id), segmentFileName(baseOffset, "log"));
const consumed = async (id: number, topic: Uuid) => (await consumeCommitted(cluster, id, topic)).values;

function segmentsOf(id: number): string[] {
  return readdirSync(folderOf(id))
    .sort()
    .flatMap((name) => (name.endsWith(".log") ? join(folderOf(id), name) : []));
}

const bytesOf = (id: number) => Buffer.concat(segmentsOf(id).map((path) => readFileSync(path))).toString("latin1");

function corrupt(path: string, ...offsets: number[]): void {
  const bytes = readFileSync(path);
  for (const { header, position } of batchesOf(bytes)) {
    if (offsets.includes(header.baseOffset)) bytes[position + header.sizeBytes - 2]! ^= 1;
  }
  writeFileSync(path, bytes);
}

async function whileStopped(id: number, change: () => void): Promise<void> {
  await cluster.stopBroker(id);
  change();
  await cluster.startBroker(id);
}

function assign(topicId: Uuid, replicas: number[]): void {
  cluster.apply([record("PartitionChangeRecord", { topicId, partitionId: 0, replicas, isr: [1], leader: 1 })]);
}

it("repairs running replicas that are all damaged, in overlapping ranges, without any reader", async () => {
  await start([1, 2, 3], { "moldau.log.check.interval.ms": "20" });
  await filled([1, 2, 3]);
  const whole = bytesOf(1);
  rmSync(fileOf(1, 5));
  corrupt(fileOf(2, 5), 5, 6, 9);
  corrupt(fileOf(3, 5), 7, 8);
  corrupt(fileOf(3, 15), 17);
  await eventually(() => expect([1, 2, 3].map(bytesOf)).toEqual([whole, whole, whole]));
});

it("checks the leader's log when a new follower receives a corrupt batch", async () => {
  await start([1, 2, 3]);
  const topic = await filled([1, 2]);
  await whileStopped(1, () => corrupt(fileOf(1, 5), 7));
  assign(topic, [1, 2, 3]);
  await eventually(() => expect(bytesOf(3)).toBe(bytesOf(2)));
});

it("keeps the log of a removed replica until the remaining one is intact", async () => {
  await start([1, 2]);
  const topic = await filled([1, 2]);
  const whole = bytesOf(1);
  corrupt(fileOf(1, 5), 7);
  assign(topic, [1]);
  await eventually(() => expect(existsSync(folderOf(2))).toBe(false));
  expect(bytesOf(1)).toBe(whole);
});

it("reports records of which no copy exists, and skips them when the loss is accepted", async () => {
  await start([1, 2]);
  const topic = await filled([1, 2]);
  await cluster.stopBroker(2);
  await whileStopped(1, () => rmSync(fileOf(1, 0)));
  const reported = (damage: object) =>
    eventually(async () => expect(await cluster.described(1, topic)).toMatchObject(damage));
  await reported({ damageState: "waiting", damagedFrom: 0, damagedTo: 5 });
  await expect(consumed(1, topic)).rejects.toThrow("NOT_LEADER_OR_FOLLOWER");
  corrupt(fileOf(2, 0), 3);
  await cluster.startBroker(2);
  await reported({ damageState: "lost", damagedFrom: 3, damagedTo: 4 });
  await expect(consumed(1, topic)).rejects.toThrow("CORRUPT_MESSAGE");
  cluster.configure("orders", "moldau.accept.lost.offsets", "0:0-4");
  await eventually(async () => expect(await consumed(1, topic)).toEqual([...values(0, 3), ...values(4, 18)]));
});

it("repairs a single replica from the bucket", async () => {
  await start([1]);
  const topic = await filled([1], { ...tiered, "local.retention.bytes": "-2" });
  await eventually(async () => expect((await cluster.manifest(topic))?.endOffset).toBe(15));
  await whileStopped(1, () => rmSync(fileOf(1, 5)));
  await eventually(async () => expect(await consumed(1, topic)).toEqual(values(0, 18)));
});

it("restores the outcome of a transaction whose marker was corrupt during a recovery", async () => {
  await start([1, 2]);
  const topic = await filled([1, 2], {});
  for (const [baseSequence, commit] of [false, true].entries()) {
    await appendTo(cluster, 1, topic, transactionalBatch(`commit=${commit}`, { producerId: 7, baseSequence }));
    await endTransaction(cluster, 1, topic, { producerId: 7, commit });
  }
  const killed = cluster.crashImage(1);
  await cluster.stopBroker(1);
  corrupt(join(killed[0]!, "orders-0", segmentFileName(0, "log")), 19);
  await cluster.startBroker(1, killed);
  await eventually(async () => expect(await consumed(1, topic)).toEqual([...values(0, 18), "commit=true"]));
});

it.each([1, 2])(
  "repairs an impossible epoch in the last batch of a killed broker, while broker %i leads",
  async (leader) => {
    await start([1, 2]);
    const topic = await filled([1, 2]);
    const killed = cluster.crashImage(2);
    await cluster.stopBroker(2);
    const path = join(killed[0]!, "orders-0", segmentFileName(15, "log"));
    const whole = readFileSync(path);
    const bytes = Buffer.from(whole);
    bytes.writeInt32BE(85, [...batchesOf(bytes)].at(-1)!.position + Layout.partitionLeaderEpoch);
    writeFileSync(path, bytes);
    cluster.elect(topic, 0, leader);
    await cluster.startBroker(2, killed);
    await eventually(() => expect(readFileSync(path)).toEqual(whole));
    await cluster.produce(leader, topic, 18, 20);
    expect((await consumed(leader, topic)).slice(0, 20)).toEqual(values(0, 20));
  },
);

it("serves committed reads before a lost marker, unless they contain transactional batches", async () => {
  await start([1]);
  const topic = await filled([1]);
  await appendTo(cluster, 1, topic, transactionalBatch("aborted", { producerId: 7, baseSequence: 0 }));
  await cluster.produce(1, topic, 19, 21);
  await endTransaction(cluster, 1, topic, { producerId: 7, commit: false });
  await cluster.produce(1, topic, 22, 23);
  const active = basename(segmentsOf(1).at(-1)!);
  const killed = cluster.crashImage(1);
  await cluster.stopBroker(1);
  corrupt(join(killed[0]!, "orders-0", active), 21);
  await cluster.startBroker(1, killed);
  await eventually(async () => expect(await cluster.described(1, topic)).toMatchObject({ damageState: "lost" }));
  const read = async (fetchOffset: number) =>
    (await cluster.broker(1).read(readOf(topic, { fetchOffset, isolationLevel: 1 }), noContext)).partitions[0]!;
  // A lone leader syncs the recovered records before it serves them.
  await eventually(async () => expect([...batchesOf(Buffer.concat((await read(0)).records))]).toHaveLength(5));
  expect((await read(18)).records).toEqual([]);

  // The broker could not find the transactional batches in a file range.
  const logRead = jest.spyOn(PartitionLog.prototype, "read");
  const call = { ...noContext, acceptsFileRanges: true, lend: (giveBack: () => void) => giveBack() };
  for (const isolationLevel of [0, 1]) await cluster.brokerInProcess(1).read(readOf(topic, { isolationLevel }), call);
  expect(logRead.mock.calls.flatMap(([{ acceptsFileRanges }]) => acceptsFileRanges ?? [])).toEqual([true, false]);
  logRead.mockRestore();
});

describe("a follower whose committed last batch has another epoch than the leader's", () => {
  /** Stops broker 2, and returns a log directory for it. `whole` is the leader's last segment, and `bytes` is its own. */
  async function diverged({ hasOtherRecords }: { hasOtherRecords: boolean }) {
    await start([1, 2]);
    const topic = await filled([1, 2]);
    const [killed] = cluster.crashImage(2) as [string];
    await cluster.stopBroker(2);
    const path = join(killed, "orders-0", segmentFileName(15, "log"));
    const whole = readFileSync(path);
    const { position } = [...batchesOf(whole)].at(-1)!;
    const other = buildBatch({ baseOffset: 17, records: [{ value: Buffer.from("other"), timestamp: 1 }] });
    const bytes = Buffer.concat([whole.subarray(0, position), hasOtherRecords ? other : whole.subarray(position)]);
    bytes.writeInt32BE(1, position + Layout.partitionLeaderEpoch);
    writeFileSync(path, bytes);
    writeFileSync(join(killed, "replication-offset-checkpoint"), "0\n1\norders 0 18\n");
    for (let epoch = 1; epoch <= 2; epoch++) cluster.elect(topic, 0, 1, [1]);
    return { topic, killed, path, whole, bytes };
  }

  it.each([
    ["replaces it if it has the same records", false],
    ["sets it aside if it has other records", true],
  ])("%s", async (_, hasOtherRecords) => {
    const { killed, path, whole } = await diverged({ hasOtherRecords });
    await cluster.startBroker(2, [killed]);
    await eventually(() => expect(readFileSync(path)).toEqual(whole));
    expect(readdirSync(killed).some((name) => name.includes("set-aside"))).toBe(hasOtherRecords);
  });

  it("keeps it if it is elected during the comparison", async () => {
    const { topic, killed, path, bytes } = await diverged({ hasOtherRecords: false });
    const leader = cluster.brokerInProcess(1);
    const readForRepair = leader.readForRepair.bind(leader);
    jest.spyOn(leader, "readForRepair").mockImplementationOnce(async (request, call) => {
      const response = await readForRepair(request, call);
      cluster.elect(topic, 0, 2, [2]);
      return response;
    });
    await cluster.startBroker(2, [killed]);
    await eventually(async () => expect(await consumed(2, topic)).toEqual(values(0, 18)));
    expect(readFileSync(path)).toEqual(bytes);
  });
});

describe("in a compacted topic", () => {
  const compacted = {
    ...small,
    "cleanup.policy": "compact",
    "delete.retention.ms": "0",
    "min.cleanable.dirty.ratio": "0",
  };
  let topic: Uuid;

  async function put(key: string, value: string | null): Promise<number> {
    const records = [
      { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: Date.now() },
    ];
    return Number(await appendTo(cluster, 1, topic, buildBatch({ records })));
  }

  /** Closes a segment, and waits until the running brokers have compacted it. */
  async function oneRound(): Promise<void> {
    const offset = await put("filler", "x".repeat(300));
    await eventually(() => {
      for (const { directories } of cluster.nodes.values())
        expect(readFileSync(join(directories[0]!, "cleaner-offset-checkpoint"), "utf8")).toContain(
          `orders 0 ${offset}\n`,
        );
    });
  }

  beforeEach(async () => {
    await start([1, 2], { "log.cleaner.backoff.ms": "10", "remote.log.storage.system.enable": "false" });
    topic = cluster.createTopic("orders", 1, [1, 2], compacted);
    await put("kept", "kept");
    await put("deleted", "old");
  });

  it("keeps a tombstone for an absent replica, and rebuilds one that returns with an old disk", async () => {
    const oldDisk = cluster.crashImage(2);
    await cluster.stopBroker(2);
    assign(topic, [1, 2]);
    await put("deleted", null);
    for (let i = 0; i < 3; i++) await oneRound();
    expect(bytesOf(1)).toContain("deleted");
    await cluster.startBroker(2);
    for (let i = 0; i < 3; i++) await oneRound();
    expect(bytesOf(1) + bytesOf(2)).not.toContain("deleted");

    await cluster.stopBroker(2);
    assign(topic, [1, 2]);
    await cluster.startBroker(2, oldDisk);
    await oneRound();
    cluster.elect(topic, 0, 2);
    await eventually(async () => expect(await consumed(2, topic)).toContain("kept"));
    expect(await consumed(2, topic)).not.toContain("old");
  });

  it("tells a missing segment from the gaps of compaction", async () => {
    await oneRound();
    await whileStopped(1, () => rmSync(fileOf(1, 0)));
    await eventually(async () => expect((await consumed(1, topic)).slice(0, 2)).toEqual(["kept", "old"]));
    await oneRound();
  });
});
