// Handles orders, ten at a time and in order for each customer. What fails three times ends up among the dead letters. SIGTERM or Ctrl-C ends it
// when the orders in hand are done.
import {
  createAdmin,
  createConsumer,
  createProducer,
  json,
  type KafkaClientError,
  retryTopics,
  terminationSignal,
  text,
  typed,
} from "moldau/client";

const TOPIC_ALREADY_EXISTS = 36;

interface Order {
  item: string;
  count: number;
}

const bootstrap = (process.env.KAFKA ?? "127.0.0.1:9092").split(",");
const producer = createProducer({ bootstrap });
const retries = retryTopics({ producer, topic: "orders", delaysMs: [1_000, 10_000] });

const handle = typed({ key: text, value: json<Order>() }, async ({ key, value }) => {
  if (!(value.count > 0)) throw new Error(`an order of ${value.count} ${value.item}`);
  console.log(`${key} gets ${value.count} ${value.item}`);
});

async function main(): Promise<void> {
  const admin = createAdmin({ bootstrap });
  for (const name of ["orders", ...retries.topics, "orders.dead-letters"]) {
    await admin.createTopic({ name, partitions: 3 }).catch((error: KafkaClientError) => {
      if (error.code !== TOPIC_ALREADY_EXISTS) throw error;
    });
  }
  await admin.close();

  const now = createConsumer({ bootstrap, groupId: "shipping" });
  const later = createConsumer({ bootstrap, groupId: "shipping-again" });
  await now.subscribe(["orders"]);
  await later.subscribe(retries.topics);
  const options = {
    concurrency: 10,
    orderBy: "key",
    onFailure: retries.onFailure,
    signal: terminationSignal(),
  } as const;
  await Promise.all([now.each(handle, options), later.each(retries.whenDue(handle), options)]);
  await Promise.all([now.close(), later.close()]);
  await producer.close();
}

main().catch((error: unknown) => {
  console.error(error);
  process.exit(1);
});
