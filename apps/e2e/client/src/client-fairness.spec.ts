import { isApacheKafka, simulateDelay, until } from "@moldau/e2e-support";
import { type Consumer, type ConsumerOptions, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { readGroupLag } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Partitions with a backlog: each of them makes progress, and each of them counts for the lag.

const PARTITIONS = 6;
const BACKLOG = 600;
const all = Array.from({ length: PARTITIONS }, (_, partition) => partition);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ config: { "moldau.group.lag.interval.ms": "50" } });
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  // With several leaders, the shares would depend on which one responds first.
  const [leader] = (await admin.describeCluster()).nodes;
  await admin.createTopic({ name: "clicks", assignments: all.map(() => [leader!.nodeId]) });
  await using producer = createProducer({ bootstrap: cluster.bootstrap, batchBytesMax: 4000 });
  const value = "x".repeat(100);
  await producer.send(
    all.flatMap((partition) => Array.from({ length: BACKLOG }, () => ({ topic: "clicks", partition, value }))),
  );
});
afterAll(() => cluster.stop());

async function reader(more: Partial<ConsumerOptions> = {}): Promise<Consumer> {
  const consumer = createConsumer({ bootstrap: cluster.bootstrap, ...more });
  await consumer.assign(all.map((partition) => ({ topic: "clicks", partition, offset: 0 })));
  return consumer;
}

/** Each hands records to `seen` until that returns true. */
const ways: Record<string, (consumer: Consumer, seen: (partition: number) => boolean) => Promise<void>> = {
  async poll(consumer, seen) {
    for (;;) if ((await consumer.poll(1000, 50)).some(({ partition }) => seen(partition))) return;
  },
  async "for await"(consumer, seen) {
    for await (const { partition } of consumer) if (seen(partition)) return;
  },
  async each(consumer, seen) {
    const stop = new AbortController();
    const options = { concurrency: PARTITIONS, signal: stop.signal };
    await consumer.each(({ partition }) => (seen(partition) ? stop.abort() : simulateDelay(1)), options);
  },
};

describe.each(Object.entries(ways))("%s", (_name, read) => {
  it.each([
    ["the default buffer", undefined, 0.9],
    ["a buffer that is smaller than one partition's backlog", 30_000, 0.5],
    ["a buffer that is smaller than a batch", 1000, 0.5],
  ])("serves all partitions alike with %s", async (_buffer, fetchBytesMax, part) => {
    await using consumer = await reader({ fetchBytesMax });
    const counts = all.map(() => 0);
    await read(consumer, (partition) => ++counts[partition]! >= 300);
    expect(Math.min(...counts)).toBeGreaterThanOrEqual(300 * part);
  });
});

it.each(["partition", "key"] as const)(
  "a handler that hangs holds up no other partition, in %s order",
  async (orderBy) => {
    await using consumer = await reader();
    const stop = new AbortController();
    let others = 0;
    await consumer.each(
      async ({ partition, offset }, { signal }) => {
        if (partition === 0 && offset === 0) await new Promise((resolve) => signal.addEventListener("abort", resolve));
        else if (partition > 0 && ++others === (PARTITIONS - 1) * BACKLOG) stop.abort();
      },
      { concurrency: 2, orderBy, signal: stop.signal },
    );
    expect(others).toBe((PARTITIONS - 1) * BACKLOG);
  },
);

it("paused partitions do not keep the buffer from others, and lose no record", async () => {
  await using consumer = await reader({ fetchBytesMax: 1000 });
  const [first] = await consumer.poll(20_000, 1);
  consumer.pause([first!]);
  const [other] = await consumer.poll(20_000, 1);
  expect(other!.partition).not.toBe(first!.partition);
  consumer.pause();
  consumer.resume([first!]);
  expect(await consumer.poll(20_000, 1)).toMatchObject([{ partition: first!.partition, offset: 1 }]);
});

it.each(["classic", "consumer"] as const)(
  "the lag of a %s group includes partitions without a commit",
  async (groupProtocol) => {
    const groupId = `lag-${groupProtocol}`;
    await using consumer = createConsumer({
      bootstrap: cluster.bootstrap,
      groupId,
      groupProtocol,
      offsetReset: "earliest",
    });
    await consumer.subscribe(["clicks"]);
    while (consumer.assignment().length < PARTITIONS) await consumer.poll(50);
    await consumer.commit([{ topic: "clicks", partition: 0, offset: 100 }]);
    const lags = all.map((partition) => BACKLOG - (partition === 0 ? 100 : 0));

    await using admin = createAdmin({ bootstrap: cluster.bootstrap });
    const group = await readGroupLag(admin, groupId, Date.now());
    expect(group!.partitions.map(({ lag }) => lag)).toEqual(lags);
    expect(group!.lag).toBe(PARTITIONS * BACKLOG - 100);

    if (isApacheKafka) return;
    const series = async (name: string) =>
      [...(await cluster.metrics()).matchAll(new RegExp(`^${name}\\{group="${groupId}".* (\\S+)$`, "gm"))].map(
        ([, value]) => Number(value),
      );
    await until(async () => (await series("kafka_consumergroup_lag")).length >= PARTITIONS);
    expect(await series("kafka_consumergroup_lag")).toEqual(lags);
    expect(await series("kafka_consumergroup_current_offset")).toEqual([100]);
  },
);
