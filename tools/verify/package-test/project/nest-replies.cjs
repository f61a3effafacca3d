// The transport of the NestJS example: replies that have a key, several values, or fail, as Nest's own Kafka client receives them.
require("reflect-metadata");
const assert = require("node:assert/strict");
const { Controller, Module } = require("@nestjs/common");
const { NestFactory } = require("@nestjs/core");
const { ClientKafka, MessagePattern, RpcException } = require("@nestjs/microservices");
const { createConsumer } = require("moldau/client");
const { concat, lastValueFrom, of, throwError, toArray } = require("rxjs");
const { MoldauTransport } = require("./examples/out/nest-transport.js");

const results = {
  keyed: () => ({ key: "ada", value: { cents: 5 }, headers: { currency: "EUR" } }),
  "like a record": () => ({ key: "ada", name: "Ada" }),
  several: () => of(1, 2, 3),
  throws: () => Promise.reject(new Error("a secret")),
  "fails later": () =>
    concat(
      of({ step: 1 }),
      throwError(() => new RpcException("the second step has failed")),
    ),
  "too large": () => "x".repeat(2_000_000),
  "not JSON": () => ({ cents: 5n }),
};

class Replies {
  reply({ kind }) {
    return results[kind]();
  }
}
MessagePattern("replies")(Replies.prototype, "reply", Object.getOwnPropertyDescriptor(Replies.prototype, "reply"));
Controller()(Replies);
class App {}
Module({ controllers: [Replies] })(App);

async function main() {
  const bootstrap = process.argv[2].split(",");
  const strategy = new MoldauTransport({ bootstrap, groupId: "replies", offsetReset: "earliest" });
  const client = new ClientKafka({
    client: { brokers: bootstrap, logLevel: 0 },
    consumer: { groupId: "requests", maxWaitTimeInMs: 100 },
    subscribe: { fromBeginning: true },
  });
  client.subscribeToResponseOf("replies");
  await client.connect();
  await lastValueFrom(client.emit("replies", { kind: "several" }));
  const app = await NestFactory.createMicroservice(App, { strategy, logger: false });
  await app.listen();

  const send = (kind) => client.send("replies", { key: "request", value: { kind } });
  const all = (kind) => lastValueFrom(send(kind).pipe(toArray()));
  assert.deepEqual(await all("keyed"), [{ cents: 5 }]);
  await assert.rejects(all("throws"), { message: "Internal server error" });
  await assert.rejects(all("too large"), (error) => /MESSAGE_TOO_LARGE/.test(error));
  await assert.rejects(all("not JSON"), (error) => /BigInt/.test(error));
  const before = [];
  await assert.rejects(
    send("fails later").forEach((value) => before.push(value)),
    { message: "the second step has failed" },
  );
  assert.deepEqual(before, [{ step: 1 }]);
  assert.deepEqual(await all("several"), ["1", "2", "3"]);
  assert.deepEqual(await all("like a record"), [{ key: "ada", name: "Ada" }]);
  await Promise.all([client.close(), app.close()]);

  const consumer = createConsumer({ bootstrap, groupId: "check-replies", offsetReset: "earliest" });
  await consumer.subscribe(["replies.reply"]);
  for await (const { key, headers } of consumer) {
    if (key === null) continue;
    assert.equal(Buffer.from(key).toString(), "ada");
    assert.equal(Buffer.from(headers.find(({ name }) => name === "currency").value).toString(), "EUR");
    break;
  }
  await consumer.close();
}

void main();
