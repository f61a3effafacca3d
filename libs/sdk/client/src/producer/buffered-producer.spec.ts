import type { Cluster } from "../cluster";
import { BufferedProducer } from "./buffered-producer";

it("packs small records again after a batch of single ones, although none has been sent", async () => {
  const info = { name: "t", partitions: [{ partition: 0, leader: 1 }] };
  const cluster = { timeoutMs: 30_000, hooks: {}, topic: () => info, retry: () => Promise.resolve(info) };
  const producer = new BufferedProducer(cluster as unknown as Cluster, { bootstrap: [], batchBytesMax: 4096 });
  producer.guard(() => new Error("not sent"));
  const listener = { onAcknowledged: () => undefined, onFailed: () => undefined };
  const enqueue = () => producer.enqueue({ topic: "t", value: "v" }, listener);
  // This record waits for the topic's metadata as an object.
  enqueue();
  const objectBytes = producer.pendingBytes;
  await producer.partitionCount("t");
  for (let i = 0; i < 2000; i++) enqueue();
  expect(producer.pendingBytes).toBeLessThan((2000 * objectBytes) / 4);
  await expect(producer.detach()).rejects.toThrow("not sent");
});
