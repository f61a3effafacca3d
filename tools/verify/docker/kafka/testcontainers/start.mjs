import { readFileSync } from "node:fs";
import { KafkaContainer } from "@testcontainers/kafka";
import { KafkaContainer as KafkaContainer11 } from "kafka-11";

const PLAINTEXT_PORT = 9093;
const secure = {
  port: 9096,
  sasl: { mechanism: "SCRAM-SHA-512", user: { name: "alice", password: "alice-secret" } },
  keystore: { content: readFileSync("keystore.pfx"), passphrase: "secret" },
};
const kafka = () => new KafkaContainer(process.argv[2]);
const variants = {
  zookeeper: kafka(),
  kraft: kafka().withKraft(),
  "zookeeper-sasl": kafka().withSaslSslListener(secure),
  "kraft-sasl": kafka().withKraft().withSaslSslListener(secure),
  // This version waits for the ports, including that of ZooKeeper.
  "version-11": new KafkaContainer11(process.argv[2]),
};
for (const [variant, definition] of Object.entries(variants)) {
  const container = await definition.start();
  const port = container.getMappedPort(variant.endsWith("-sasl") ? secure.port : PLAINTEXT_PORT);
  console.log("started", variant, container.getId(), `${container.getHost()}:${port}`);
}
process.exit(0);
