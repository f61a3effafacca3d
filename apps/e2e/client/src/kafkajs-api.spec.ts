// What moldau/kafkajs promises beyond the comparison with kafkajs in tools/verify/kafkajs.
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { connect } from "node:tls";
import { eventually, simulateDelay, until } from "@moldau/e2e-support";
import {
  type ConsumerConfig,
  type ConsumerRunConfig,
  Kafka,
  type KafkaConfig,
  type ProducerConfig,
} from "@moldau/kafkajs";
import { startCluster, type TestCluster } from "@moldau/testkit";
import * as original from "kafkajs";

jest.setTimeout(60_000);

const issuer = generateKeyPairSync("ec", { namedCurve: "P-256" });
const keys = [{ kid: "k", ...issuer.publicKey.export({ format: "jwk" }) }];
const keyServer = createServer((_request, response) => response.end(JSON.stringify({ keys })));
let cluster: TestCluster;
let config: KafkaConfig;
let topic: string;
const clients: { disconnect(): Promise<void> }[] = [];

beforeAll(async () => {
  await once(keyServer.listen(0, "localhost"), "listening");
  cluster = await startCluster({
    config: {
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-512,OAUTHBEARER",
      "sasl.oauthbearer.jwks.endpoint.url": `http://localhost:${(keyServer.address() as AddressInfo).port}/`,
      "sasl.oauthbearer.expected.issuer": "issuer",
      "sasl.oauthbearer.expected.audience": "kafka",
    },
    tls: true,
    sasl: { users: { ada: "secret" } },
  });
  config = {
    brokers: [...cluster.bootstrap],
    ssl: cluster.client.tls,
    sasl: { mechanism: "plain", username: "ada", password: "secret" },
    connectionTimeout: 30_000,
    logLevel: 0,
  };
});
beforeEach(() => cluster.createTopics({ [(topic = crypto.randomUUID())]: { partitions: 2 } }));
afterEach(() => Promise.all(clients.splice(0).map((client) => client.disconnect())));
afterAll(() => cluster.stop());
afterAll(() => void keyServer.close());

async function producerOf(options?: ProducerConfig, common?: Partial<KafkaConfig>) {
  const producer = new Kafka({ ...config, ...common }).producer(options);
  clients.push(producer);
  await producer.connect();
  return producer;
}

function consumerOf(options?: Partial<ConsumerConfig>, kafka: Kafka = new Kafka(config)) {
  const consumer = kafka.consumer({ groupId: topic, heartbeatInterval: 50, maxWaitTimeInMs: 20, ...options });
  clients.push(consumer);
  const seen = { values: [] as string[], partitions: [] as number[], restarts: [] as boolean[], fetches: 0 };
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => (seen.partitions = payload.memberAssignment[topic] ?? []));
  consumer.on(consumer.events.CRASH, ({ payload }) => seen.restarts.push(payload.restart));
  consumer.on(consumer.events.FETCH, () => seen.fetches++);
  const record: ConsumerRunConfig = {
    eachMessage: async ({ message }) => void seen.values.push(String(message.value)),
  };
  const run = async (handlers = record, fromBeginning = true) => {
    await consumer.subscribe({ topic, fromBeginning });
    await consumer.run(handlers);
  };
  return { consumer, seen, run };
}

const recordOf = (...values: string[]) => ({ topic, messages: values.map((value) => ({ partition: 0, value })) });
const stored = async (count: number) => (await cluster.waitForRecords(topic, count)).map(({ value }) => String(value));

describe("a producer", () => {
  it("writes concurrent sends once and in order, despite a lost response and an immediate disconnect", async () => {
    const producer = await producerOf();
    const fault = await cluster.failRequests({ api: "Produce", error: "REQUEST_TIMED_OUT", applied: true });
    const values = Array.from({ length: 50 }, (_, index) => String(index));
    const sends = values.map((value) => producer.send(recordOf(value)));
    await producer.disconnect();
    expect((await Promise.all(sends)).map(([result]) => result!.baseOffset)).toEqual(values);
    expect([await stored(50), await fault.hits()]).toEqual([values, 1]);
  });

  it("does not retry with retries: 0", async () => {
    const producer = await producerOf({ retry: { retries: 0 }, idempotent: false });
    await cluster.failRequests({ api: "Produce", error: "NOT_ENOUGH_REPLICAS" });
    await expect(producer.send(recordOf("a"))).rejects.toMatchObject({
      name: "KafkaJSNumberOfRetriesExceeded",
      cause: { type: "NOT_ENOUGH_REPLICAS" },
    });
  });

  it("rejects an unknown partition and an object, which kafkajs drops or mangles", async () => {
    const { send } = await producerOf();
    await expect(send({ topic, messages: [{ partition: 9, value: "a" }] })).rejects.toHaveProperty(
      "cause.message",
      expect.stringContaining("has no partition 9"),
    );
    await expect(send(recordOf("b", {} as string))).rejects.toThrow("is an object");
    await expect(send(recordOf("b", new Date() as never))).rejects.toThrow("is a Date");
    expect(await send({ acks: 0, ...recordOf("c") })).toEqual([]);
    expect(await stored(1)).toEqual(["c"]);
  });

  it.each([0, 1])(
    "fails only the send with a wrong timestamp, with all of its messages (codec %i)",
    async (compression) => {
      const { send } = await producerOf();
      const late = { partition: 0, value: "late", timestamp: String(Date.now() + 7_200_000) };
      const calls = [
        recordOf("a"),
        recordOf("b"),
        { topic, messages: [...recordOf("c").messages, late] },
        recordOf("d"),
      ];
      const outcomes = calls.map((call) =>
        send({ ...call, compression }).then(String, ({ type }: { type: string }) => type),
      );
      expect((await Promise.all(outcomes)).map((each) => each === "INVALID_TIMESTAMP")).toEqual([
        false,
        false,
        true,
        false,
      ]);
      expect(await stored(3)).toEqual(["a", "b", "d"]);
    },
  );

  it("keeps the compression of each concurrent send", async () => {
    const { send } = await producerOf();
    const large = "tea".repeat(500_000);
    await Promise.all([send(recordOf("a")), send({ ...recordOf(large), compression: 1 }), send(recordOf("b"))]);
    expect((await stored(3)).map(({ length }) => length)).toEqual([1, large.length, 1]);
  });

  it("commits sends that were not awaited, and no transaction with a failed send", async () => {
    const producer = await producerOf({ transactionalId: topic });
    const first = await producer.transaction();
    void first.send(recordOf("a"));
    await first.commit();
    const second = await producer.transaction();
    await second.send(recordOf("b"));
    await expect(second.send({ ...recordOf("c"), topic: "no spaces" })).rejects.toThrow("invalid topic");
    await expect(second.commit()).rejects.toThrow("invalid topic");
    await second.abort();
    await producer.send(recordOf("d"));
    expect(await stored(2)).toEqual(["a", "d"]);
  });

  it("completes a failed abort before the next transaction", async () => {
    const producer = await producerOf({ transactionalId: topic, retry: { retries: 3 } });
    const first = await producer.transaction();
    await first.send(recordOf("a"));
    const fault = await cluster.failRequests({ api: "EndTxn", error: "COORDINATOR_NOT_AVAILABLE", count: Infinity });
    await expect(first.abort()).rejects.toThrow("outcome unknown");
    await fault.clear();
    const second = await producer.transaction();
    await second.send(recordOf("b"));
    await second.commit();
    expect(await stored(1)).toEqual(["b"]);
  });
});

describe("a consumer", () => {
  it.each([0, 1])("shares a group with kafkajs, and takes over (leader: library %i)", async (leader) => {
    const members = [consumerOf(), consumerOf({}, new original.Kafka(config))];
    const [first, second] = [members[leader]!, members[1 - leader]!];
    const producer = await producerOf();
    const sendToBoth = async (value: string) => {
      await producer.send({ topic, messages: [{ value }, { value }] });
      await cluster.waitForGroup(topic);
    };
    await first.run();
    await sendToBoth("before");
    await second.run();
    await until(() => members.every(({ seen }) => seen.partitions.length === 1));
    await sendToBoth("during");
    await first.consumer.disconnect();
    await sendToBoth("after");
    expect([first.seen.values, second.seen.values]).toEqual([
      ["before", "before", "during"],
      ["during", "after", "after"],
    ]);
  });

  it("delivers a failed first message again after a restart, and stops at a TypeError", async () => {
    const { seen, run } = consumerOf({ retry: { retries: 8, initialRetryTime: 1, multiplier: 1 } });
    let attempts = 0;
    await run({ eachMessage: () => Promise.reject(++attempts <= 9 ? new Error("busy") : new TypeError("bug")) }, false);
    await until(() => seen.fetches > 0);
    await (await producerOf()).send(recordOf("a"));
    await eventually(() => expect([attempts, seen.restarts]).toEqual([10, [true, false]]));
  });

  it("starts no two fetches in a row before the end of the topic", async () => {
    const { send } = await producerOf();
    for (const value of "abcd") await send(recordOf(value));
    const { consumer, seen, run } = consumerOf({ maxBytesPerPartition: 1 });
    const handledAtFetch: number[] = [];
    consumer.on(consumer.events.FETCH_START, () => handledAtFetch.push(seen.values.length));
    const slowly = async () => void (await simulateDelay(60), seen.values.push(""));
    await run({ eachMessage: slowly });
    await until(() => new Set(handledAtFetch).size < handledAtFetch.length);
    expect(handledAtFetch.find((count, index) => count === handledAtFetch[index - 1])).toBe(4);
  });

  it("delivers a long batch in order, and repeats only the messages that failed", async () => {
    const values = Array.from({ length: 1024 }, (_, index) => String(index));
    await (await producerOf()).send(recordOf(...values));
    const failing = ["127", "128", "384", "1023"];
    const { seen, run } = consumerOf({ retry: { retries: 1, initialRetryTime: 1 } });
    await run({
      async eachMessage({ message: { offset } }) {
        const isFirstAttempt = !seen.values.includes(offset);
        seen.values.push(offset);
        if (isFirstAttempt && failing.includes(offset)) throw new Error("busy");
      },
    });
    await cluster.waitForGroup(topic);
    expect(seen.values).toEqual(values.flatMap((value) => (failing.includes(value) ? [value, value] : value)));
    expect(seen.restarts).toEqual([]);
  });

  it("interrupts a long batch at a rebalance, and commits what was resolved", async () => {
    await (await producerOf()).send(recordOf("a", "b"));
    const [slow, other] = [consumerOf(), consumerOf()];
    let isHandling = false;
    await slow.run({
      async eachBatch({ resolveOffset, heartbeat, pause }) {
        resolveOffset("0");
        pause();
        isHandling = true;
        for (;;) await heartbeat();
      },
    });
    await until(() => isHandling);
    await other.run();
    await slow.consumer.stop();
    await eventually(() => expect([other.seen.values, slow.seen.restarts]).toEqual([["b"], []]));
  });

  it.each(["stop", "crash"])("does not skip the rest of a batch that its handler leaves at a %s", async (cause) => {
    const producer = await producerOf();
    await producer.send(recordOf("a", "b"));
    const [first, next] = [consumerOf(), consumerOf()];
    let isHandling = false;
    await first.run({
      partitionsConsumedConcurrently: 2,
      async eachBatch({ batch, resolveOffset, isRunning }) {
        resolveOffset("0");
        if (batch.partition === 1) throw new TypeError("bug");
        isHandling = true;
        await until(() => !isRunning());
      },
    });
    await until(() => isHandling);
    if (cause === "crash") {
      await producer.send({ topic, messages: [{ partition: 1, value: "fatal" }] });
      await until(() => first.seen.restarts.length > 0);
    }
    await first.consumer.stop();
    await next.run();
    await cluster.waitForGroup(topic);
    expect(next.seen.values).toEqual(["b"]);
  });

  it.each(["eachMessage", "eachBatch"])("keeps a seek that %s makes just before a stop", async (kind) => {
    await (await producerOf()).send(recordOf("a", "b"));
    const [first, next] = [consumerOf(), consumerOf()];
    let stopped: Promise<void> | undefined;
    await first.run({
      [kind]: async () => {
        first.consumer.seek({ topic, partition: 0, offset: "0" });
        stopped = first.consumer.stop();
      },
    });
    await until(() => stopped !== undefined);
    await stopped;
    await next.run();
    await cluster.waitForGroup(topic);
    expect(next.seen.values).toEqual(["a", "b"]);
  });

  it("delivers the original bytes again after a failed handler has changed them", async () => {
    await (await producerOf()).send(recordOf("a"));
    const { seen, run } = consumerOf({ retry: { retries: 8, initialRetryTime: 10 } });
    await run({
      async eachMessage({ message: { value } }) {
        seen.values.push(String(value));
        value!.fill("x");
        if (seen.values.length === 1) throw new Error("busy");
      },
    });
    await cluster.waitForGroup(topic);
    expect(seen.values).toEqual(["a", "a"]);
  });

  it("joins again after its session has expired, and reads a new partition from its start", async () => {
    const { seen, run } = consumerOf({ metadataMaxAge: 1 });
    await run(undefined, false);
    await cluster.expireMember(topic, { clientId: "kafkajs" });
    const admin = new Kafka(config).admin();
    clients.push(admin);
    await admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] });
    await (await producerOf()).send({ topic, messages: [{ partition: 2, value: "new" }] });
    await eventually(() => expect([seen.values, seen.restarts]).toEqual([["new"], []]));
  });
});

describe("a connection", () => {
  it("uses a socket factory, a custom mechanism and a function for the brokers", async () => {
    const socketFactory = jest.fn<ReturnType<original.ISocketFactory>, Parameters<original.ISocketFactory>>(
      ({ host, port, ssl, onConnect }) => connect({ host, port, ...ssl }, onConnect),
    );
    const request = { encode: () => Buffer.from("\0\0\0\x0b\0ada\0secret") };
    const custom: KafkaConfig = {
      ...config,
      socketFactory,
      brokers: async () => [...cluster.bootstrap],
      sasl: {
        mechanism: "plain",
        authenticationProvider: ({ saslAuthenticate }) => ({ authenticate: () => saslAuthenticate<void>({ request }) }),
      },
    };
    const value = "x".repeat(500_000);
    await (await producerOf({}, custom)).send(recordOf(value));
    const { seen, run } = consumerOf({}, new Kafka(custom));
    await run();
    await until(() => seen.values[0] === value);
    expect(socketFactory).toHaveBeenCalled();
  });

  it("authenticates with a token, and asks a failed provider again", async () => {
    const part = (json: object) => Buffer.from(JSON.stringify(json)).toString("base64url");
    const claims = { sub: "ada", iss: "issuer", aud: "kafka", iat: 1, exp: Math.floor(Date.now() / 1000) + 3600 };
    const signed = `${part({ alg: "ES256", kid: "k" })}.${part(claims)}`;
    const signature = sign("sha256", Buffer.from(signed), { key: issuer.privateKey, dsaEncoding: "ieee-p1363" });
    const oauthBearerProvider = jest
      .fn()
      .mockRejectedValueOnce(new Error("away"))
      .mockResolvedValue({ value: `${signed}.${signature.toString("base64url")}` });
    const sasl = { mechanism: "oauthbearer", oauthBearerProvider } as const;
    expect(await (await producerOf({}, { sasl })).send(recordOf("a"))).toHaveLength(1);
    oauthBearerProvider.mockResolvedValue({ value: `${signed}.AAAA` });
    await expect(producerOf({}, { sasl })).rejects.toMatchObject({ name: "KafkaJSSASLAuthenticationError" });
  });

  it("rejects a wrong password and an unknown certificate authority", async () => {
    const sasl = { mechanism: "scram-sha-512", username: "ada", password: "wrong" } as const;
    await expect(producerOf({}, { sasl })).rejects.toMatchObject({ name: "KafkaJSSASLAuthenticationError" });
    await expect(producerOf({}, { ssl: true, retry: { retries: 0 } })).rejects.toThrow(/certificate/);
  });
});
