// Runs one instance of the orders application until SIGTERM or Ctrl-C. Each instance on a machine needs its own STATE_DIR.
import { createAdmin, type KafkaClientError, KafkaError, terminationSignal } from "moldau/client";
import { KafkaStreams } from "moldau/streams";
import { buildTopology, DEAD_LETTER_TOPIC } from "./topology.js";

const bootstrap = (process.env.BOOTSTRAP ?? "127.0.0.1:9092").split(",");
const topics = ["orders", "payments", "customers", "paid-orders", "unpaid-orders", "fraud-alerts", DEAD_LETTER_TOPIC];

/** `orders` and `payments` are joined, so they need the same number of partitions. */
async function createTopics(): Promise<void> {
  const admin = createAdmin({ bootstrap });
  for (const name of topics) {
    const configs = { "cleanup.policy": name === "customers" ? "compact" : "delete" };
    await admin.createTopic({ name, partitions: 3, configs }).catch((error: KafkaClientError) => {
      if (error.code !== KafkaError.TOPIC_ALREADY_EXISTS) throw error;
    });
  }
  await admin.close();
}

async function main(): Promise<void> {
  await createTopics();
  const streams = new KafkaStreams(buildTopology(), {
    applicationId: "shop",
    bootstrap,
    stateDir: process.env.STATE_DIR,
    standbyReplicas: 1,
    deadLetterTopic: DEAD_LETTER_TOPIC,
    onStateChange: (state) => console.log(state),
  });
  terminationSignal().addEventListener("abort", () => void streams.close());
  await Promise.all([streams.start(), streams.stopped]);
}

main().catch((error: unknown) => {
  console.error(error);
  process.exit(1);
});
