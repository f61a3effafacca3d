// Sends a message and consumes it, with the kafkajs that a library of the project gets.
const assert = require("node:assert");
const { Kafka } = require("bus");

const [brokers, topic] = process.argv.slice(2);
assert.equal(Kafka, require("kafkajs").Kafka);
assert.ok(require("kafkajs/package.json").moldau);

async function main() {
  const kafka = new Kafka({ brokers: brokers.split(","), logLevel: 1 });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: topic })];
  await producer.connect();
  await producer.send({ topic, messages: [{ value: "tea" }] });
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise((resolve) => void consumer.run({ eachMessage: async () => resolve() }));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
}
void main();
