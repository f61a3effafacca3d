// The copy equals the source, whatever its logs contain, and although Moldau's processes are killed.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Codec, compressionCodec, hasDeleteHorizon, isControl } from "@moldau/record-batch";
import { eventually, until } from "../../support/cluster";
import { isBrief } from "../../support/suites";
import { type Application, linesOf } from "./application";
import { assertAllRead, assertSameBatches, ISOLATIONS, type Log, logsOf } from "./compare";
import type { Clients, Site } from "./site";

const MIXED = "copy.mixed";
const COMPACTED = "copy.compacted";
const LATE = "copy.late";
const LARGE = "copy.large";
const LARGE_MB = isBrief ? 10 : 50;
const ELECTIONS = isBrief ? 12 : 30;

export async function checkCopy(site: Site, clients: Clients): Promise<string> {
  const { java } = clients;
  const all = Object.values(clients);
  const kafka = site.admin("kafka");
  await writeCompacted(site, java);
  await writeLarge(site);
  await kafka.createTopic({ name: MIXED, partitions: 3 });
  for (const codec of Object.keys(Codec)) await java.run("write", "kafka", MIXED, codec);
  for (let count = 0; count < ELECTIONS; count++) await changeLeader(site);
  await java.run("transact", "kafka", MIXED);
  for (const client of all) await client.run("produce", "kafka", MIXED);
  await deleteRecords(site, 15);

  await site.createMirror("copy");
  await kafka.createTopic({ name: LATE, partitions: 1, configs: { "message.timestamp.type": "LogAppendTime" } });
  await java.run("write", "kafka", LATE, "zstd");
  const killed = site.processes.filter((name) => !isBrief || name === "broker-1");
  for (const name of killed) {
    await untilCopying(site);
    await Promise.all([site.kill(name), changeLeader(site)]);
  }
  await untilCopying(site);
  await deleteRecords(site, 25);
  await kafka.createPartitions(LATE, 2);
  await java.run("write", "kafka", LATE, "gzip");
  await java.stop("transact", "kafka");
  await java.run("hold", "kafka", MIXED);
  for (const client of all) {
    await client.progresses("acknowledged", "kafka");
    await client.stop("produce", "kafka");
  }

  const mixed = await assertSameBatches(site, MIXED);
  const compacted = await assertSameBatches(site, COMPACTED);
  const late = await assertSameBatches(site, LATE);
  const large = await assertSameBatches(site, LARGE);
  assertCoverage(mixed[0]!, compacted[0]!);
  for (const topic of isBrief ? [MIXED] : [MIXED, COMPACTED, LATE]) {
    for (const isolation of ISOLATIONS) {
      await assertAllRead(clients, { topic, isolation }, linesOf(await java.readAll("kafka", topic, isolation)));
    }
  }
  await java.stop("hold", "kafka");
  await assertSameBatches(site, MIXED);
  await site.command("mirror delete copy --delete-topics --yes");

  const batches = [...mixed, ...compacted, ...late, ...large].flatMap((log) => log.batches);
  const epoch = Math.max(...batches.map(({ header }) => header.partitionLeaderEpoch));
  return `${batches.length} equal batches, leader epochs up to ${epoch}, after kill -9 of ${killed.join(", ")}`;
}

/** Has Kafka compact one segment. Neither side has anything to compact afterwards, so their bytes stay comparable. */
async function writeCompacted(site: Site, java: Application): Promise<void> {
  const kafka = site.admin("kafka");
  const configs = { "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "1" };
  await kafka.createTopic({ name: COMPACTED, partitions: 1, replicationFactor: 1, configs });
  await java.run("write", "kafka", COMPACTED, "lz4");
  await java.run("transact", "kafka", COMPACTED);
  await java.stop("transact", "kafka");
  const change = async (key: string, value: string) => {
    await kafka.alterConfigs({ type: "topic", name: COMPACTED }, { [key]: value });
    await until(async () => (await kafka.topicConfigValues([COMPACTED], key)).get(COMPACTED) === value);
  };
  await change("segment.ms", "1");
  await java.run("write", "kafka", COMPACTED, "none");
  await change("segment.ms", "86400000");
  await change("min.cleanable.dirty.ratio", "0.01");
  await until("Kafka has compacted the topic", async () => {
    const [log] = await logsOf(site.sides.kafka, COMPACTED);
    return log!.batches.some(({ header }) => hasDeleteHorizon(header.attributes));
  });
}

async function writeLarge(site: Site): Promise<void> {
  await site.admin("kafka").createTopic({ name: LARGE, partitions: 2 });
  await using producer = site.producer("kafka");
  for (let megabytes = 0; megabytes < LARGE_MB; megabytes++) {
    const recordOf = (index: number) => ({ topic: LARGE, partition: index % 2, value: randomBytes(10_000) });
    await producer.sendAll(Array.from({ length: 100 }, (_, index) => recordOf(index)));
  }
}

/** Raises the leader epoch of the first partition. */
async function changeLeader(site: Site): Promise<void> {
  const kafka = site.admin("kafka");
  const at = { topic: MIXED, partition: 0 };
  const leaderOf = async () => (await kafka.describeTopics([MIXED]))[0]!.partitions.find((p) => p.partition === 0)!;
  const { leader, replicas } = await leaderOf();
  const next = replicas.find((id) => id !== leader)!;
  await kafka.reassignPartitions([{ ...at, replicas: [next, leader] }]);
  await eventually(async () => {
    await kafka.electLeaders("preferred", [at]);
    assert.equal((await leaderOf()).leader, next);
  });
}

/** The offset lies within a batch. */
async function deleteRecords(site: Site, beforeOffset: number): Promise<void> {
  await eventually(async () => {
    const [result] = await site.admin("kafka").deleteRecords([{ topic: MIXED, partition: 0, beforeOffset }]);
    assert.equal(result!.lowWatermark, beforeOffset);
  });
}

/** Waits until Moldau has all that Kafka has now. */
async function untilCopying(site: Site): Promise<void> {
  const partitions = [0, 1, 2].map((partition) => ({ topic: MIXED, partition }));
  const ends = await site.admin("kafka").listOffsets(partitions, "latest");
  await eventually(
    async () => {
      const copied = await site.admin("moldau").listOffsets(partitions, "latest");
      for (const [name, end] of ends) assert(copied.get(name)! >= end, `${name} is not copied up to ${end}`);
    },
    { timeoutMs: 90_000 },
  );
}

/** The comparison proves something only if the source's logs have these properties. */
function assertCoverage(mixed: Log, compacted: Log): void {
  const headers = mixed.batches.map(({ header }) => header);
  assert.deepEqual(new Set(headers.map(({ attributes }) => compressionCodec(attributes))), new Set([0, 1, 2, 3, 4]));
  assert(headers[0]!.baseOffset < mixed.startOffset, "the log starts within a batch");
  assert(headers.at(-1)!.partitionLeaderEpoch >= ELECTIONS, "the leader epoch is high");
  assert(headers.filter(({ attributes }) => isControl(attributes)).length >= 2, "transactions have ended");
  assert(mixed.stableOffset < mixed.endOffset, "a transaction is open");
  const kept = compacted.batches.map(({ header }) => header);
  const offsets = kept.reduce((sum, { lastOffsetDelta }) => sum + lastOffsetDelta + 1, 0);
  assert(offsets < compacted.endOffset, "compaction has removed a batch");
  assert(
    kept.some(({ recordCount, lastOffsetDelta }) => recordCount <= lastOffsetDelta),
    "compaction has removed records from a batch",
  );
}
