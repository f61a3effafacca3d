// Calls the NestJS example with Nest's own client, whose replies need its custom assigner.
const assert = require("node:assert/strict");
const { ClientKafka } = require("@nestjs/microservices");
const { trace } = require("@opentelemetry/api");
const { lastValueFrom } = require("rxjs");

const traced = (name, call) =>
  trace.getTracer("shop").startActiveSpan(name, (span) => lastValueFrom(call()).finally(() => span.end()));

async function main() {
  const client = new ClientKafka({ client: { brokers: process.argv[2].split(",") } });
  client.subscribeToResponseOf("postage");
  await client.connect();
  assert.deepEqual(await traced("request", () => client.send("postage", { grams: 20 })), { cents: 120 });
  await assert.rejects(
    traced("rejected request", () => client.send("postage", { grams: 5000 })),
    { message: "the parcel is too heavy" },
  );
  await traced("event", () => client.emit("orders", { item: "tea", count: 2 }));
  await client.close();
}

void main();
