// An ES module with the installed declarations: every codec works without a plug-in, and the process ends by itself.
import assert from "node:assert/strict";
import kafkajs, { CompressionTypes, type EachMessagePayload, Kafka, logLevel } from "kafkajs";

assert.equal(kafkajs.Kafka, Kafka);
const kafka = new Kafka({ brokers: process.argv[2]!.split(","), logLevel: logLevel.WARN });
const codecs = [CompressionTypes.GZIP, CompressionTypes.Snappy, CompressionTypes.LZ4, CompressionTypes.ZSTD];
const value = "tea".repeat(500_000);

const producer = kafka.producer();
await producer.connect();
// Without compression, the broker would reject a value of this size.
for (const compression of codecs) await producer.send({ topic: "codecs", compression, messages: [{ value }] });
await producer.disconnect();

const consumer = kafka.consumer({ groupId: "codecs" });
await consumer.subscribe({ topics: ["codecs"], fromBeginning: true });
const values: string[] = [];
await new Promise<void>((resolve) => {
  const eachMessage = async ({ message }: EachMessagePayload) => {
    if (values.push(String(message.value)) === codecs.length) resolve();
  };
  void consumer.run({ eachMessage });
});
await consumer.disconnect();
assert.ok(values.every((each) => each === value));
