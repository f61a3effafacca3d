// Calls the NestJS example with Nest's own Kafka client.
const assert = require("node:assert/strict");
const { ClientKafka } = require("@nestjs/microservices");
const { createConsumer } = require("moldau/client");
const { lastValueFrom } = require("rxjs");

async function main() {
  const brokers = process.argv[2].split(",");
  const client = new ClientKafka({
    client: { brokers, logLevel: 0 },
    consumer: { maxWaitTimeInMs: 100 },
    subscribe: { fromBeginning: true },
  });
  client.subscribeToResponseOf("postage");
  await client.connect();
  await assert.rejects(lastValueFrom(client.send("postage", { grams: 5000 })), { message: "the parcel is too heavy" });
  assert.deepEqual(await lastValueFrom(client.send("postage", { grams: 20 })), { cents: 120 });
  await client.close();

  const consumer = createConsumer({ bootstrap: brokers, groupId: "check", offsetReset: "earliest" });
  await consumer.subscribe(["orders.dead-letters"]);
  for await (const { headers } of consumer) {
    assert.match(
      Buffer.from(headers.find(({ name }) => name === "dead-letter.error").value).toString(),
      /the order is empty/,
    );
    break;
  }
  await consumer.close();
}

void main();
