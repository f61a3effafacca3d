// Keys that take effect when a process starts, as a client sees them.
import { once } from "node:events";
import { connect } from "node:net";
import { createAdmin, createProducer, createTransactionalProducer } from "@moldau/client";
import { chooseFreePorts } from "@moldau/host";
import {
  ApiKey,
  Reader,
  readFetchResponse,
  readResponseHeader,
  writeFetchRequest,
  Writer,
  writeRequestHeader,
} from "@moldau/protocol";
import { startCluster } from "@moldau/testkit";

/** The bytes of records in the answer to one fetch from the start of partition 0, for which the client sets no limit. */
async function fetchedBytes(bootstrap: string, topic: string): Promise<number> {
  const version = 11;
  const writer = new Writer();
  writeRequestHeader(writer, { apiKey: ApiKey.Fetch, apiVersion: version, correlationId: 1, clientId: "raw" });
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 ** 30 }];
  writeFetchRequest(writer, { maxBytes: 2 ** 30, topics: [{ topic, partitions }] }, version);
  const body = writer.toBytes();
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  const [host, port] = bootstrap.split(":");
  const socket = connect({ host: host!, port: Number(port) });
  socket.write(Buffer.concat([length, body]));
  let answer = Buffer.alloc(0);
  while (answer.length < 4 || answer.length < 4 + answer.readInt32BE(0)) {
    const [chunk] = (await once(socket, "data")) as [Buffer];
    answer = Buffer.concat([answer, chunk]);
  }
  socket.destroy();
  const reader = new Reader(answer.subarray(4));
  readResponseHeader(reader, ApiKey.Fetch, version);
  return readFetchResponse(reader, version).responses[0]!.partitions[0]!.records!.length;
}

it("fetch.max.bytes bounds the answer to a fetch, whatever the client asks for", async () => {
  const cluster = await startCluster({ config: { "fetch.max.bytes": "5000" } });
  const producer = createProducer({ bootstrap: cluster.bootstrap });
  try {
    for (let i = 0; i < 20; i++) await producer.send({ topic: "t", partition: 0, value: "x".repeat(1000) });
    const bytes = await fetchedBytes(cluster.bootstrap[0]!, "t");
    expect(bytes).toBeGreaterThan(2000);
    expect(bytes).toBeLessThanOrEqual(5000);
  } finally {
    await producer.close();
    await cluster.stop();
  }
});

it("moldau.gateway.bootstrap.port moves the ports that stand for nodes", async () => {
  const { port } = await chooseFreePorts({
    port: 0,
    split: false,
    controllers: 1,
    brokers: 1,
    coordinators: 1,
    gateways: 1,
    advertise: "ports",
    dataDir: "",
    overrides: new Map(),
  });
  const config = { "moldau.gateway.bootstrap.port": String(port) };
  const cluster = await startCluster({ advertise: "ports", config });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  const producer = createProducer({ bootstrap: cluster.bootstrap });
  try {
    expect(cluster.bootstrap.map((address) => address.endsWith(`:${port}`))).toEqual([false]);
    const { nodes } = await admin.describeCluster();
    expect(nodes.length).toBeGreaterThan(0);
    expect(nodes.map(({ nodeId, port: own }) => own - nodeId)).toEqual(nodes.map(() => port));
    await admin.createTopic({ name: "t" });
    expect(await producer.send({ topic: "t", value: "x" })).toMatchObject({ offset: 0 });
  } finally {
    await producer.close();
    await admin.close();
    await cluster.stop();
  }
});

it("the topics of the coordinators have the settings of their keys", async () => {
  const config = {
    "transaction.state.log.num.partitions": "3",
    "transaction.state.log.min.isr": "1",
    "transaction.state.log.segment.bytes": "20000",
  };
  const cluster = await startCluster({ config });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  const producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId: "t" });
  try {
    await admin.createTopic({ name: "t" });
    await producer.beginTransaction();
    await producer.send({ topic: "t", value: "x" });
    await producer.commitTransaction();
    const entries = await admin.describeConfigs({ type: "topic", name: "__transaction_state" });
    const own = entries.filter(({ source }) => source === 1).map(({ name, value }) => [name, value]);
    expect(Object.fromEntries(own)).toEqual({
      "cleanup.policy": "compact",
      "compression.type": "uncompressed",
      "internal.segment.bytes": "20000",
      "min.insync.replicas": "1",
      "unclean.leader.election.enable": "false",
    });
  } finally {
    await producer.close();
    await admin.close();
    await cluster.stop();
  }
});
