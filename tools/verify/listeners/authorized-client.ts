// An administrator creates a topic with a replica on every broker, writes it, and reads it in a group.
import assert from "node:assert/strict";
import { createSecureContext } from "node:tls";
import type { Uuid } from "@moldau/base";
import { type ClientOptions, createConsumer, createProducer } from "@moldau/client";
import { ApiKey, type CreateAclsResponse, type CreateTopicsResponse } from "@moldau/protocol";
import { eventually, until } from "../../support/cluster";
import type { Credentials } from "./callers";
import { clientListenerOf, type Configuration, hasTls, idsOf } from "./configurations";
import { type Endpoint, HOST } from "./files";
import { KafkaCaller } from "./kafka-probes";
import { aclOf, SECRET, TOPIC } from "./probe";

/** Large batches take other connections between Moldau's nodes than small ones. */
const VALUE_BYTES = [100, 50_000, 100, 50_000];
const LIMIT = { timeoutMs: 60_000 };

/** Returns the topic's id, and the bytes that replication must have carried. */
export async function writeAndRead(
  configuration: Configuration,
  endpoints: readonly Endpoint[],
  { tls, account }: Credentials,
): Promise<{ topicId: Uuid; replicatedBytes: number }> {
  const listener = clientListenerOf(configuration);
  const security = configuration.listeners[listener]!;
  const { port } = endpoints.find((each) => each.listener === listener)!;
  const login = security.mechanism && { mechanism: security.mechanism, ...account! };
  const secureContext = hasTls(security) ? createSecureContext(tls) : undefined;
  const caller = new KafkaCaller({ port, route: { secureContext, login } });
  const topicId = await createTopic(caller, configuration).finally(() => caller.close());

  const options = { bootstrap: [`${HOST}:${port}`], tls: secureContext && tls, sasl: login };
  const brokers = idsOf(configuration, "broker").length;
  const written = await write(options, brokers);
  await read(options, written);
  return { topicId, replicatedBytes: written.join("").length * (brokers - 1) };
}

async function createTopic(caller: KafkaCaller, configuration: Configuration): Promise<Uuid> {
  const ids = idsOf(configuration, "broker");
  const topic = {
    name: TOPIC,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: ids.map((_, i) => ({ partitionIndex: i, brokerIds: [...ids.slice(i), ...ids.slice(0, i)] })),
    // An acknowledged write has then reached every broker.
    configs: [{ name: "min.insync.replicas", value: String(ids.length) }],
  };
  if (configuration.authorizer) {
    const acls = await caller.request<CreateAclsResponse>(ApiKey.CreateAcls, 3, { creations: [aclOf(TOPIC)] });
    assert.equal(acls?.results[0]?.errorCode, 0, "the administrator cannot create an ACL");
  }
  return eventually(async () => {
    const created = await caller.request<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics: [topic] });
    assert.equal(created?.topics[0]?.errorCode, 0, `the administrator gets ${JSON.stringify(created)}`);
    return created.topics[0].topicId;
  }, LIMIT);
}

async function write(options: ClientOptions, partitions: number): Promise<string[]> {
  const producer = createProducer({ ...options, acks: -1, compression: "none" });
  const written: string[] = [];
  try {
    for (const bytes of VALUE_BYTES) {
      for (let partition = 0; partition < partitions; partition++) {
        const value = `${SECRET} ${written.length}`.padEnd(bytes);
        await producer.send({ topic: TOPIC, partition, value });
        written.push(value);
      }
    }
  } finally {
    await producer.close();
  }
  return written;
}

async function read(options: ClientOptions, written: readonly string[]): Promise<void> {
  const consumer = createConsumer({ ...options, groupId: "accounting", offsetReset: "earliest" });
  const values: string[] = [];
  try {
    await consumer.subscribe([TOPIC]);
    const hasAll = async () => {
      for (const { value } of await consumer.poll(1000)) values.push(Buffer.from(value!).toString());
      return values.length >= written.length;
    };
    await until("the administrator has read the topic", hasAll, LIMIT);
  } finally {
    await consumer.close();
  }
  assert.deepEqual(values.toSorted(), written.toSorted());
}
