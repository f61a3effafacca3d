// Uses the testkit and the client under any runtime. The argument is the cluster's options, as JSON.
import { createConsumer, createProducer } from "moldau/client";
import { startCluster } from "moldau/testkit";

const cluster = await startCluster({ readyMs: 120_000, ...JSON.parse(process.argv[2]) });
try {
  await cluster.createTopics({ orders: {} });
  const fault = await cluster.failRequests({ api: "Produce", error: "NOT_ENOUGH_REPLICAS" });
  const producer = createProducer(cluster.client);
  await producer.send({ topic: "orders", value: "x".repeat(900_000) });
  await producer.close();

  const consumer = createConsumer({ ...cluster.client, groupId: "shipping", offsetReset: "earliest" });
  await consumer.subscribe(["orders"]);
  const lengths = [];
  const loop = consumer.each(({ value }) => void lengths.push(value.length));
  await cluster.waitForGroup("shipping", { timeoutMs: 120_000 });
  await consumer.close();
  await loop;
  // A reset calls the registry, the SQL server and the Connect worker.
  await cluster.reset();
  if (cluster.restUrl) lengths.push((await fetch(`${cluster.restUrl}/topics`)).status);
  console.log(`${fault.hits()} ${lengths.join(" ")}`);
} finally {
  await cluster.stop();
}
