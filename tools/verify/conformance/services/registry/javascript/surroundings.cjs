// Loaded into the tests of Confluent's client, which run without a compiler; see ../confluent-javascript.ts.
const { randomUUID } = require("node:crypto");
const { clientConfig } = require("@confluentinc/schemaregistry/dist/test/test-constants");
const kafkajs = require("kafkajs");

clientConfig.baseURLs = [process.env.REGISTRY_URL];

class Kafka {
  #kafka = new kafkajs.Kafka({ brokers: [process.env.BOOTSTRAP], logLevel: kafkajs.logLevel.NOTHING });

  producer() {
    return this.#kafka.producer();
  }

  consumer({ kafkaJS: { fromBeginning } }) {
    // In KafkaJS the members of a group must have the same topics.
    const consumer = this.#kafka.consumer({ groupId: randomUUID(), maxWaitTimeInMs: 100 });
    return { ...consumer, subscribe: (topics) => consumer.subscribe({ fromBeginning, ...topics }) };
  }
}

exports.KafkaJS = { ...kafkajs, Kafka };
