import { KafkaError } from "@moldau/base";
import { createProducer, createTransactionalProducer } from "@moldau/client";
import { eventually, until, useStallFreeTime } from "@moldau/e2e-support";
import { buildBatch } from "@moldau/record-batch";
import { type Site, startTwoClusters } from "./two-clusters";

// A promotion after a cut-over is declined if its drain takes more than 1.6 s.
useStallFreeTime();
jest.setTimeout(90_000);

let source: Site, target: Site;

beforeAll(async () => {
  [source, target] = await startTwoClusters({ brokers: 2, config: { "default.replication.factor": "2" } });
});
afterAll(() => Promise.all([source?.stop(), target?.stop()]));

function batchOf(value: string, producer: { producerId?: number; producerEpoch?: number; baseSequence?: number } = {}) {
  return buildBatch({ records: [{ key: null, value: Buffer.from(value), timestamp: Date.now() }], ...producer });
}

/** Sends numbers until `stop`, which resolves with `offset:value` of each. */
function keepWriting(site: Site, topic: string, options: { idempotent?: boolean } = {}) {
  const producer = createProducer({ ...site.cluster.client, ...options });
  const acknowledged: string[] = [];
  let isStopped = false;
  const writing = (async () => {
    for (let i = 0; !isStopped; i++)
      acknowledged.push(`${(await producer.send({ topic, value: `${i}` })).offset}:${i}`);
  })().finally(() => producer.close());
  return {
    untilMore: (count = acknowledged.length) => until(() => acknowledged.length > count + 10),
    async stop() {
      isStopped = true;
      await writing;
      return acknowledged;
    },
  };
}

test("forwards writes, and promotes without losing or repeating one", async () => {
  await source.cluster.createTopics({ moves: {}, "moves-plain": {} });
  await target.mirror("moves", source);
  await target.untilCopied("moves", source, 2);
  await target.admin.mirror({ action: "cutover", name: "moves" });
  const writers = [keepWriting(target, "moves"), keepWriting(target, "moves-plain", { idempotent: false })];
  await Promise.all(writers.map((writer) => writer.untilMore()));
  expect((await source.read("moves"))[0]).toBe("0:0");
  const foreign = await target.produce("moves", batchOf("x", { producerId: 5, producerEpoch: 0, baseSequence: 0 }));
  expect(foreign).toMatchObject({
    errorCode: KafkaError.POLICY_VIOLATION,
    errorMessage: expect.stringMatching(/Restart/),
  });

  const { phase, promotion } = await target.promote("moves", 300);
  expect({ phase, reasons: promotion!.reasons }).toEqual({ phase: "promoted", reasons: [] });
  await Promise.all(writers.map((writer) => writer.untilMore()));
  const [numbered, plain] = await Promise.all(writers.map((writer) => writer.stop()));
  expect(await target.read("moves")).toEqual(numbered);
  expect(await target.read("moves-plain")).toEqual(expect.arrayContaining(plain!));

  await source.cluster.createTopics({ "moves-new": { records: ["forgotten"] } });
  await target.untilStatus("moves", (status) => status.notes.some(({ subject }) => subject === "moves-new"));
  await source.produce("moves", batchOf("forgotten"));
  const { notes } = await target.untilStatus("moves", (status) =>
    status.notes.some(({ subject }) => subject === "moves"),
  );
  expect(notes).toContainEqual(expect.objectContaining({ kind: "write", subject: "moves" }));
});

test("declines a promotion while a producer writes to the source", async () => {
  await source.cluster.createTopics({ busy: {} });
  await target.mirror("busy", source);
  await target.untilCopied("busy", source);
  const writer = keepWriting(source, "busy");
  await writer.untilMore();
  const { phase, promotion } = await target.promote("busy", 2_000);
  await writer.stop();
  expect(phase).toBe("mirroring");
  expect(promotion!.reasons).toEqual([expect.stringMatching(/^Producer \d+ still writes to the source: to busy-0/)]);
  expect((await target.promote("busy", 100)).phase).toBe("promoted");
});

test("a failover aborts open transactions and forgets the source's producers, in all replicas", async () => {
  await source.cluster.createTopics({ fails: {} });
  const same = { producerId: 7_000, producerEpoch: 0, baseSequence: 0 };
  await source.produce("fails", batchOf("mirrored", same));
  await using open = createTransactionalProducer({ ...source.cluster.client, transactionalId: "fails" });
  await open.initTransactions();
  await open.beginTransaction();
  await open.send({ topic: "fails", value: "undecided" });
  await target.mirror("fails", source);
  await target.untilCopied("fails", source);

  const { topics } = await target.failOver("fails");
  expect(topics[0]!.partitions[0]!.handover).toMatchObject({
    endOffset: 2,
    stableOffset: 1,
    abortedProducerIds: [expect.any(Number)],
  });
  await target.cluster.moveLeader("fails");
  await eventually(async () => expect((await target.produce("fails", batchOf("local", same))).errorCode).toBe(0));
  expect(await target.read("fails")).toEqual(["0:mirrored", "5:local"]);
});

test("a failback saves what only the former source has, and continues the other topics in place", async () => {
  await source.cluster.createTopics({ back: { records: ["both"] }, "back-clean": { records: ["both"] } });
  await target.mirror("back", source);
  await target.untilCopied("back", source, 2);
  await target.failOver("back");
  await source.produce("back", batchOf("only at the source"));
  for (const topic of ["back", "back-clean"]) await target.produce(topic, batchOf("after the failover"));

  await source.mirror("back", target, { isFailback: true });
  await source.untilStatus("back", ({ topics }) => topics.map(({ state }) => state).join() === "copying,copying,owned");
  await source.untilCopied("back", target);
  expect(await source.read("back.unmirrored-1")).toEqual(["1:only at the source"]);
  expect((await source.promote("back")).phase).toBe("promoted");
  for (const topic of ["back", "back-clean"]) {
    await source.produce(topic, batchOf("home"));
    expect(await source.read(topic)).toEqual(["0:both", "2:after the failover", "4:home"]);
  }
  await target.untilStatus("back", ({ notes }) => notes.length === 0);
});
