import { buildBatch } from "@moldau/record-batch";
import { appendOf, noContext, readOf, TestCluster } from "../testing/test-cluster";

const MB = 1024 * 1024;

it("limits the memory of many slow consumers that ask for 50 MB each, and each gets a batch", async () => {
  const cluster = new TestCluster();
  try {
    const broker = await cluster.startBroker(1).then(() => cluster.broker(1));
    const topic = cluster.createTopic("large", 1, [1], { "max.message.bytes": String(2 * MB) });
    const value = new Uint8Array(MB - 1000);
    const batch = buildBatch({ records: [{ key: null, value, timestamp: Date.now() }] });
    for (let i = 0; i < 30; i++) await broker.append(appendOf(topic, batch), noContext);
    const lent: (() => void)[] = [];
    const call = { ...noContext, lend: (giveBack: () => void) => void lent.push(giveBack) };
    const partitions = readOf(topic).partitions.map((each) => ({ ...each, maxBytes: 50 * MB }));
    const asked = readOf(topic, { minBytes: 50 * MB, partitions });
    const fetch = async () => {
      const { records } = (await broker.read(asked, call)).partitions[0]!;
      return records.reduce((sum, { length }) => sum + length, 0);
    };
    const sizes: number[] = [];
    for (let i = 0; i < 60; i++) sizes.push(await fetch());
    expect(Math.max(...sizes)).toBeLessThanOrEqual(12 * MB);
    // One batch is returned whole, and no second one.
    expect(sizes.slice(-10)).toEqual(Array.from({ length: 10 }, () => batch.length));
    for (const giveBack of lent.splice(0)) giveBack();
    expect(await fetch()).toBe(sizes[0]);
  } finally {
    await cluster.stop();
  }
}, 30_000);
