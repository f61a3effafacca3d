// A CommonJS program: writes a record, and prints it as a consumer gets it.
const { createAdmin, createConsumer, createProducer, KafkaClientError } = require("moldau/client");

const bootstrap = [process.argv[2]];
const topic = "from-commonjs";

async function main() {
  const admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: topic, partitions: 1 });
  const refused = await admin.createTopic({ name: topic, partitions: 1 }).catch((error) => error);
  if (!(refused instanceof KafkaClientError)) throw new Error(`not a KafkaClientError: ${refused}`);
  const producer = createProducer({ bootstrap, compression: "lz4" });
  await producer.send({ topic, key: "7", value: "paid" });
  const consumer = createConsumer({ bootstrap, groupId: topic, offsetReset: "earliest" });
  await consumer.subscribe([topic]);
  let records = [];
  while (records.length === 0) records = await consumer.poll(1000);
  console.log(`${records[0].key} ${records[0].value}`);
  await Promise.all([consumer.close(), producer.close(), admin.close()]);
}

void main();
