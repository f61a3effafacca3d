// What a project's first test does, for Jest and for Vitest.
const { Kafka, logLevel } = require("kafkajs");

/** Writes a record and reads it in a group. Returns its value, and all errors that the client logged. */
exports.firstConsumer = async function firstConsumer(startCluster) {
  const cluster = await startCluster({ brokers: 3 });
  const errors = [];
  const kafka = new Kafka({
    brokers: [...cluster.bootstrap],
    logLevel: logLevel.ERROR,
    logCreator: () => (entry) => errors.push(`${entry.log.message} ${entry.log.error ?? ""}`),
  });
  const [admin, producer, consumer] = [kafka.admin(), kafka.producer(), kafka.consumer({ groupId: "billing" })];
  await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);
  await admin.createTopics({ topics: [{ topic: "orders", numPartitions: 3 }] });
  await producer.send({ topic: "orders", messages: [{ key: "7", value: "paid" }] });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const value = await new Promise((resolve) => {
    void consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) });
  });
  await Promise.all([consumer.disconnect(), producer.disconnect(), admin.disconnect()]);
  await cluster.stop();
  return { value, errors };
};
