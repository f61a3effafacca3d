import { KafkaError, kafkaErrorName } from "@moldau/base";
import { compress } from "@moldau/compression";
import { quietPeriod } from "@moldau/e2e-support";
import { batchesOf, buildBatch, compressionCodec, patchBatch } from "@moldau/record-batch";
import { record } from "@moldau/metadata";
import { appendOf, noContext, readOf, TestCluster } from "../testing/test-cluster";
import { batch, requestsTo, valuesOf } from "../testing/text-records";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.stop());
const { append, read } = requestsTo(() => cluster);

it("returns appended records, from memory and after a restart", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  expect(await append(1, topic, batch(["a", "b"]))).toBe(0);
  expect(await append(1, topic, batch(["c"]), { acks: 1 })).toBe(2);
  expect(await append(1, topic, batch(["d"]), { acks: 0 })).toBe(3);
  expect(await read(1, topic)).toEqual(["a", "b", "c", "d"]);
  expect(await read(1, topic, { fetchOffset: 1 })).toEqual(["a", "b", "c", "d"]);
  expect(await read(1, topic, { fetchOffset: 3 })).toEqual(["d"]);
  expect(await read(1, topic, { fetchOffset: 4 })).toEqual([]);
  expect(await read(1, topic, { fetchOffset: 5 })).toBe("OFFSET_OUT_OF_RANGE");
  await cluster.stopBroker(1);
  await cluster.startBroker(1);
  expect(await append(1, topic, batch(["e"]))).toBe(4);
  expect(await read(1, topic)).toEqual(["a", "b", "c", "d", "e"]);
});

it("refuses invalid requests", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1], { "max.message.bytes": "200" });
  const compacted = cluster.createTopic("latest", 1, [1], { "cleanup.policy": "compact" });
  const internal = cluster.createTopic("__consumer_offsets", 1, [1]);
  const damaged = batch(["a"]);
  damaged[65]! ^= 1;
  expect(await append(1, topic, damaged)).toMatch(/^CORRUPT_MESSAGE/);
  expect(await append(1, topic, batch(["x".repeat(200)]))).toMatch(/^MESSAGE_TOO_LARGE/);
  expect(await append(1, topic, batch(["a"]), { leaderEpoch: 1 })).toMatch(/^UNKNOWN_LEADER_EPOCH/);
  expect(await append(1, topic, batch(["a"]), { partition: 1 })).toMatch(/^UNKNOWN_TOPIC_OR_PARTITION/);
  expect(await append(1, topic, batch(["a"]), { acks: 2 })).toBe("INVALID_REQUIRED_ACKS");
  expect(await append(1, "AAAAAAAAAAAAAAAAAAAAAQ", batch(["a"]))).toMatch(/^UNKNOWN_TOPIC_ID/);
  expect(await append(1, internal, batch(["a"]))).toMatch(/^INVALID_TOPIC_EXCEPTION/);
  expect(await append(1, internal, batch(["a"]), { internal: true })).toBe(0);
  const keyless = buildBatch({ records: [{ value: Buffer.from("a"), timestamp: Date.now() }] });
  const reply = await cluster.broker(1).append(appendOf(compacted, keyless), noContext);
  expect(reply.partitions[0]).toMatchObject({
    errorCode: KafkaError.INVALID_RECORD,
    recordErrors: [{ batchIndex: 0 }],
  });
  expect(await read(1, topic)).toEqual([]);
});

it("answers a repeated batch with its first offset, also after a kill", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  const first = () => batch(["a", "b"], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
  const second = () => batch(["c"], { producerId: 7, producerEpoch: 0, baseSequence: 2 });
  expect(await append(1, topic, first())).toBe(0);
  expect(await append(1, topic, second())).toBe(2);
  expect(await append(1, topic, first())).toBe(0);
  const directories = cluster.crashImage(1);
  await cluster.stopBroker(1);
  await cluster.startBroker(1, directories);
  expect(await append(1, topic, second())).toBe(2);
  expect(await append(1, topic, first())).toBe(0);
  expect(await append(1, topic, batch(["x"], { producerId: 7, producerEpoch: 0, baseSequence: 9 }))).toMatch(
    /^OUT_OF_ORDER_SEQUENCE_NUMBER/,
  );
  expect(await append(1, topic, batch(["d"], { producerId: 7, producerEpoch: 0, baseSequence: 3 }))).toBe(3);
  expect(await read(1, topic)).toEqual(["a", "b", "c", "d"]);
  const { partitions } = await cluster
    .broker(1)
    .describeProducers({ partitions: [{ topicId: topic, partition: 0 }] }, noContext);
  expect(partitions[0]!.producers).toMatchObject([{ producerId: 7, producerEpoch: 0, lastSequence: 3 }]);
});

it("applies LogAppendTime and the topic's codec", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1], {
    "message.timestamp.type": "LogAppendTime",
    "compression.type": "gzip",
  });
  const before = Date.now();
  const reply = await cluster.broker(1).append(appendOf(topic, batch(["a".repeat(1000)], { codec: 3 })), noContext);
  expect(reply.partitions[0]!.logAppendTimeMs).toBeGreaterThanOrEqual(before);
  const { records } = (await cluster.broker(1).read(readOf(topic), noContext)).partitions[0]!;
  const bytes = Buffer.concat(records);
  const [{ header } = { header: undefined }] = [...batchesOf(bytes)];
  expect(compressionCodec(header!.attributes)).toBe(1);
  expect(header!.maxTimestamp).toBe(reply.partitions[0]!.logAppendTimeMs);
  expect(valuesOf(records)).toEqual(["a".repeat(1000)]);
});

it.each([
  ["gzip", "1", "9"],
  ["lz4", "1", "12"],
  ["zstd", "1", "19"],
])("packs with the topic's level of %s", async (codec, low, high) => {
  await cluster.startBroker(1);
  let seed = 1;
  const text = Array.from({ length: 4_000 }, () => {
    seed = (seed * 16807) % 2147483647;
    return `${["moldau", "vltava", "elbe", "labe"][seed % 4]}-${seed % 97} `;
  }).join("");
  const sizeAt = async (level: string): Promise<number> => {
    const configs = { "compression.type": codec, [`compression.${codec}.level`]: level };
    const topic = cluster.createTopic(`packed-${level}`, 1, [1], configs);
    expect(await append(1, topic, batch([text], { codec: 2 }))).toBe(0);
    const { records } = (await cluster.broker(1).read(readOf(topic), noContext)).partitions[0]!;
    expect(valuesOf(records)).toEqual([text]);
    return Buffer.concat(records).length;
  };
  expect(await sizeAt(high)).toBeLessThan(await sizeAt(low));
});

it("decompresses batches for compression.type=uncompressed, and refuses what exceeds max.message.bytes or a segment then", async () => {
  await cluster.startBroker(1);
  const plain = cluster.createTopic("plain", 1, [1], {
    "compression.type": "uncompressed",
    "max.message.bytes": "5000",
  });
  expect(await append(1, plain, batch(["a".repeat(2_000)], { codec: 1 }))).toBe(0);
  const { records } = (await cluster.broker(1).read(readOf(plain), noContext)).partitions[0]!;
  expect(compressionCodec([...batchesOf(Buffer.concat(records))][0]!.header.attributes)).toBe(0);
  expect(await append(1, plain, batch(["a".repeat(6_000)], { codec: 1 }))).toContain("MESSAGE_TOO_LARGE");
  const small = cluster.createTopic("small", 1, [1], { "segment.bytes": "1000" });
  expect(await append(1, small, batch(["a".repeat(2_000)]))).toContain("RECORD_LIST_TOO_LARGE");
  expect(await append(1, small, batch(["a".repeat(500)]))).toBe(0);
});

it("keeps the order of appends while a large batch is recompressed, and refuses one that decompresses to too much", async () => {
  cluster = new TestCluster({ "moldau.max.decompressed.batch.bytes": "2000000" });
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1], { "compression.type": "lz4" });
  const large = batch(["a".repeat(1_900_000)], { codec: 1 });
  const tooLarge = batch(["a".repeat(2_000_000)], { codec: 1 });
  const batches = [large, batch(["b"]), tooLarge, batch(["c"]), large, batch(["d"])];
  const offsets = await Promise.all(batches.map((records) => append(1, topic, records)));
  expect(offsets).toEqual([0, 1, expect.stringContaining("MESSAGE_TOO_LARGE"), 2, 3, 4]);
  expect(((await read(1, topic, { maxBytes: 1e8 })) as string[]).map((value) => value[0])).toEqual([..."abcad"]);
});

it("lets a reader wait for records, at most max_wait_ms", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 2, [1]);
  await append(1, topic, batch(["a"]));
  // Longer than the test may take, so only the append can end the wait.
  const waiting = read(1, topic, { fetchOffset: 1, maxWaitMs: 600_000 });
  await append(1, topic, batch(["b"]));
  expect(await waiting).toEqual(["b"]);
  expect(await read(1, topic, { fetchOffset: 2, maxWaitMs: 30 })).toEqual([]);

  // Several batches together reach min_bytes.
  const more = read(1, topic, { fetchOffset: 2, maxWaitMs: 600_000, minBytes: 250 });
  let over = false;
  void more.then(() => (over = true));
  await append(1, topic, batch(["c".repeat(100)]));
  await quietPeriod(20);
  expect(over).toBe(false);
  await append(1, topic, batch(["d".repeat(100)]));
  expect(await more).toEqual(["c".repeat(100), "d".repeat(100)]);
});

it("divides max_bytes among partitions and always returns one batch", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 2, [1]);
  await append(1, topic, batch(["a".repeat(500)]));
  await append(1, topic, batch(["b".repeat(500)]), { partition: 1 });
  const { partitions } = readOf(topic);
  const both = [partitions[0]!, { ...partitions[0]!, partition: 1 }];
  const lengths = async (maxBytes: number) =>
    (await cluster.broker(1).read(readOf(topic, { partitions: both, maxBytes }), noContext)).partitions.map(
      ({ records }) => valuesOf(records).length,
    );
  expect(await lengths(10)).toEqual([1, 0]);
  expect(await lengths(10_000)).toEqual([1, 1]);
});

it("lists offsets by special and normal timestamps, and deletes records", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  const now = Date.now();
  for (const [i, value] of ["a", "b", "c"].entries()) {
    await append(1, topic, buildBatch({ records: [{ value: Buffer.from(value), timestamp: now - 3000 + i * 1000 }] }));
  }
  const offset = async (timestamp: number) => {
    const partitions = [{ topicId: topic, partition: 0, currentLeaderEpoch: -1, timestamp }];
    const request = { replicaId: -1, isolationLevel: 0, partitions, timeoutMs: 60_000 };
    const { errorCode, offset } = (await cluster.broker(1).listOffsets(request, noContext)).partitions[0]!;
    return errorCode === 0 ? offset : kafkaErrorName(errorCode);
  };
  const all = async () => [await offset(-1), await offset(-2), await offset(-3), await offset(-4), await offset(-5)];
  expect(await all()).toEqual([3, 0, 2, 0, -1]);
  expect(await offset(now - 2500)).toBe(1);
  expect(await offset(now)).toBe(-1);
  const remove = async (at: number) => {
    const request = { timeoutMs: 60_000, partitions: [{ topicId: topic, partition: 0, offset: at }] };
    const { errorCode, lowWatermark } = (await cluster.broker(1).deleteRecords(request, noContext)).partitions[0]!;
    return errorCode === 0 ? lowWatermark : kafkaErrorName(errorCode);
  };
  expect([await remove(2), await remove(4), await offset(-2)]).toEqual([2, "OFFSET_OUT_OF_RANGE", 2]);
  expect(await read(1, topic, { fetchOffset: 1 })).toBe("OFFSET_OUT_OF_RANGE");
  expect([await remove(-1), await offset(-2)]).toEqual([3, 3]);
  const dirs = await cluster.broker(1).describeLogDirs({ topicIds: [] }, noContext);
  expect(dirs.dirs).toHaveLength(1);
  expect(dirs.dirs[0]!.replicas).toMatchObject([{ topicName: "orders", partition: 0 }]);
});

it("deletes no records of the coordinators' topics", async () => {
  cluster = new TestCluster();
  await cluster.startBroker(1);
  const topic = cluster.createTopic("__consumer_offsets", 1, [1]);
  const request = { timeoutMs: 60_000, partitions: [{ topicId: topic, partition: 0, offset: 0 }] };
  const { partitions } = await cluster.broker(1).deleteRecords(request, noContext);
  expect(partitions[0]!.errorCode).toBe(KafkaError.INVALID_TOPIC_EXCEPTION);
});

it("finds timestamps in large batches and in those of Sarama, and returns an error above the topic's limit", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  const now = Date.now();
  const sized = (timestamp: number, bytes: number) =>
    buildBatch({ records: [{ timestamp, value: new Uint8Array(bytes) }], codec: 4, compress });
  const batches = [sized(now - 9, 10), sized(now - 5, 1_900_000), sized(now, 10)];
  patchBatch(batches[2]!, 0, { baseOffset: 0, partitionLeaderEpoch: -1, maxTimestamp: -1 });
  for (const batch of batches) await append(1, topic, batch);
  const offset = async (timestamp: number) => {
    const partitions = [{ topicId: topic, partition: 0, currentLeaderEpoch: -1, timestamp }];
    const request = { replicaId: -1, isolationLevel: 0, partitions, timeoutMs: 60_000 };
    const { errorCode, offset } = (await cluster.broker(1).listOffsets(request, noContext)).partitions[0]!;
    return errorCode === 0 ? offset : kafkaErrorName(errorCode);
  };
  expect([await offset(now - 7), await offset(now - 1), await offset(-3)]).toEqual([1, 2, 2]);
  cluster.configure("orders", "max.decompressed.message.bytes", "1000000");
  expect(await offset(now - 7)).toBe("INVALID_RECORD");
});

it("fences earlier owners of a coordinator shard", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("__consumer_offsets", 1, [1]);
  const claim = async (ownerEpoch: number) => {
    const reply = await cluster.broker(1).claim({ topicId: topic, partition: 0, ownerId: 5, ownerEpoch }, noContext);
    return reply.errorCode === 0 ? reply.markerOffset : kafkaErrorName(reply.errorCode);
  };
  const write = (ownerEpoch: number, claimOffset: number) =>
    append(1, topic, batch(["a"]), { internal: true, ownerEpoch, claimOffset });
  expect(await claim(3)).toBe(0);
  expect(await write(3, 0)).toBe(1);
  expect(await claim(4)).toBe(2);
  expect(await write(3, 0)).toMatch(/^NOT_COORDINATOR/);
  expect(await claim(3)).toBe("NOT_COORDINATOR");
  cluster.apply([record("ShardOwnerRecord", { topicId: topic, partition: 0, ownerId: 6, ownerEpoch: 9 })]);
  expect(await write(4, 2)).toMatch(/^NOT_COORDINATOR/);
  expect(await claim(9)).toBe(3);
  expect(await write(9, 3)).toBe(4);
  expect(await claim(9)).toBe(5);
  expect(await write(9, 3)).toMatch(/^NOT_COORDINATOR .*the claim at offset 3 is fenced by the one at 5/);
  await cluster.stopBroker(1);
  await cluster.startBroker(1);
  expect(await write(9, 3)).toMatch(/^NOT_COORDINATOR/);
  expect(await write(9, 5)).toBe(6);
});
