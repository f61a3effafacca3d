// One workload with either library: program.cjs LIBRARY BROKERS WORKLOAD TOPIC RECORDS. It prints records per CPU second.
const [library, brokers, workload, topic, records] = process.argv.slice(2);
const { Kafka, logLevel } = require(library);

const MESSAGES_PER_SEND = 500;
const kafka = new Kafka({ brokers: brokers.split(","), logLevel: logLevel.ERROR });
const total = Number(records);

async function produce() {
  const producer = kafka.producer();
  await producer.connect();
  const value = Buffer.alloc(100, "x");
  for (let sent = 0; sent < total; sent += MESSAGES_PER_SEND) {
    const messages = Array.from({ length: MESSAGES_PER_SEND }, (_, index) => ({ key: `key-${index}`, value }));
    await producer.send({ topic, messages });
  }
  await producer.disconnect();
}

async function consume() {
  const consumer = kafka.consumer({ groupId: crypto.randomUUID(), maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise((resolve) => {
    let bytes = 0;
    const handle = ({ value }) => (bytes += value.length) === total * 100 && resolve();
    const handlers = {
      eachMessage: async ({ message }) => handle(message),
      eachBatch: async ({ batch }) => batch.messages.forEach(handle),
    };
    void consumer.run({ [workload]: handlers[workload] });
  });
  await consumer.disconnect();
}

const before = process.cpuUsage();
void (workload === "send" ? produce() : consume()).then(() => {
  const { user, system } = process.cpuUsage(before);
  console.log(total / ((user + system) / 1e6));
});
