// Nodes that authenticate each other with the listeners of an Apache Kafka configuration, without node certificates.
import { createAdmin, createProducer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { createPeers, noContext, type Peers } from "@moldau/rpc";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { type KafkaNode, KafkaNodes, type Settings } from "./testing/kafka-nodes";

const COMBINED = ["broker,controller", "broker,controller", "broker,controller"];
const SEPARATE = ["controller", "broker", "broker"];
const ACLS = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };

let cluster: KafkaNodes;
let stores: Record<"node" | "client" | "foreign", Settings>;
const cleanUps: (() => unknown)[] = [];

beforeAll(async () => {
  const [authority, other] = [await createAuthority("kafka"), await createAuthority("other")];
  const storesOf = async (issuer: typeof authority, subject: string, addresses: string[]) => {
    const { key, certificate } = await issueCertificate(issuer, { subject, addresses });
    return {
      "ssl.keystore.key": key,
      "ssl.keystore.certificate.chain": certificate,
      "ssl.truststore.certificates": authority.certificate,
    };
  };
  stores = {
    node: await storesOf(authority, "CN=node", ["127.0.0.1"]),
    client: await storesOf(authority, "CN=alice", []),
    foreign: await storesOf(other, "CN=node", ["127.0.0.1"]),
  };
});
beforeEach(() => (cluster = new KafkaNodes()));
afterEach(async () => {
  await Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp()));
  await cluster.stop();
});

function protocols(controller: string, broker: string): Settings {
  return { "listener.security.protocol.map": `CLIENT:PLAINTEXT,BROKER:${broker},CONTROLLER:${controller}` };
}

/** The SASL settings of both listeners. Each user's password is its name. */
function sasl(mechanism: string, username = "node", password = username): Settings {
  const module = `Module required username="${username}" password="${password}" user_node="node" user_alice="alice";`;
  return {
    "sasl.enabled.mechanisms": mechanism,
    "sasl.mechanism.inter.broker.protocol": mechanism,
    "sasl.mechanism.controller.protocol": mechanism,
    [`listener.name.broker.${mechanism.toLowerCase()}.sasl.jaas.config`]: module,
    [`listener.name.controller.${mechanism.toLowerCase()}.sasl.jaas.config`]: module,
    "moldau.controller.initial.users": JSON.stringify({ node: "node", alice: "alice" }),
  };
}

function adminOf({ ports }: KafkaNode) {
  const admin = createAdmin({ bootstrap: [`127.0.0.1:${ports.client}`] });
  cleanUps.push(() => admin.close());
  return admin;
}

const read = (peers: Peers, nodeId: number, topicId?: string) => {
  const position = {
    fetchOffset: 0,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    highWatermark: -1,
  };
  const partitions = topicId === undefined ? [] : [{ topicId, partition: 0, maxBytes: 2 ** 20, ...position }];
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 2 ** 20, isolationLevel: 0 };
  const request = { replicaId: -1, replicaEpoch: -1, rackId: "", partitions, ...limits };
  return peers.broker(nodeId).read(request as Parameters<ReturnType<Peers["broker"]>["read"]>[0], noContext);
};

/** Replicates a large record to all brokers, and reads it from another node until that uses a bulk lane. */
async function expectRecordsToFlow(brokers: readonly KafkaNode[]): Promise<void> {
  const admin = adminOf(brokers[0]!);
  const configs = { "min.insync.replicas": String(brokers.length) };
  await admin.createTopic({ name: "orders", partitions: 1, replicationFactor: brokers.length, configs });
  const producer = createProducer({ bootstrap: [`127.0.0.1:${brokers[0]!.ports.client}`], compression: "none" });
  cleanUps.push(() => producer.close());
  await producer.send({ topic: "orders", value: "x".repeat(100_000) });
  const { topicId, partitions } = (await admin.describeTopics(["orders"]))[0]!;
  const leader = brokers.find(({ id }) => id === partitions[0]!.leader)!;
  const { peers } = brokers.find((each) => each !== leader)!;
  await eventually(async () => {
    expect(await read(peers, leader.id, topicId)).toMatchObject({ partitions: [{ errorCode: 0, highWatermark: 1 }] });
    expect(await leader.metrics()).toMatch(/^moldau_rpc_bulk_lanes\S* [1-9]/m);
  });
  expect(await read(peers, leader.id, topicId)).toMatchObject({ partitions: [{ errorCode: 0 }] });
}

/** What a process without any credential gets at a port. */
async function servedAt(port: number): Promise<string[]> {
  const address = { host: "127.0.0.1", port };
  const peers = createPeers({ nodeId: 9, localNode: () => undefined, addressOf: () => address, controllers: [] });
  cleanUps.push(() => peers.close());
  const calls = { records: read(peers, 1), quorum: peers.quorum(1).inspectVoter({}, noContext) };
  const outcomes = await Promise.allSettled(Object.values(calls));
  return Object.keys(calls).filter((_, i) => outcomes[i]!.status === "fulfilled");
}

const rejections = (nodes = cluster.nodes) =>
  nodes.flatMap(({ warnings }) => warnings.filter((each) => /rejected/.test(each)));

async function expectRejected(settings: Settings, reason: RegExp): Promise<KafkaNode> {
  const node = await cluster.add(10 + cluster.nodes.length, "broker", settings);
  await eventually(() => expect(rejections([node])).toContainEqual(expect.stringMatching(reason)));
  expect(node.host.notReady()).not.toEqual([]);
  return node;
}

it("a PLAINTEXT controller port serves no records, although the inter-broker listener does", async () => {
  await cluster.start(COMBINED, () => protocols("PLAINTEXT", "PLAINTEXT"));
  await expectRecordsToFlow(cluster.nodes);
  const { ports } = cluster.nodes[0]!;
  await eventually(async () => expect(await servedAt(ports.controller)).toEqual(["quorum"]));
  await eventually(async () => expect(await servedAt(ports.broker)).toEqual(["records"]));
});

it("combined nodes use client certificates between brokers, beside a PLAINTEXT controller listener", async () => {
  await cluster.start(COMBINED, () => ({
    ...protocols("PLAINTEXT", "SSL"),
    ...stores.node,
    "ssl.client.auth": "required",
  }));
  await expectRecordsToFlow(cluster.nodes);
  expect(rejections()).toEqual([]);
  const { ports } = cluster.nodes[0]!;
  await eventually(async () => expect(await servedAt(ports.controller)).toEqual(["quorum"]));
  expect(await servedAt(ports.broker)).toEqual([]);
});

it("with ACLs, a certificate's principal needs ClusterAction, and loses its connections with it", async () => {
  const settings = {
    ...protocols("SSL", "SSL"),
    ...ACLS,
    "ssl.client.auth": "required",
    "ssl.principal.mapping.rules": "RULE:^CN=(.*)$/$1/",
    "super.users": "User:node;User:ANONYMOUS",
  };
  await cluster.start(COMBINED, () => ({ ...settings, ...stores.node }));
  await expectRecordsToFlow(cluster.nodes);
  expect(rejections()).toEqual([]);
  await expectRejected({ ...settings, ...stores.foreign }, /truststore does not accept/);
  const alice = await expectRejected({ ...settings, ...stores.client }, /User:alice lacks ClusterAction/);
  const admin = adminOf(cluster.nodes[0]!);
  const resource = { resourceType: "cluster", resourceName: "kafka-cluster", patternType: "literal" } as const;
  const acl = {
    ...resource,
    principal: "User:alice",
    host: "*",
    operation: "cluster-action",
    permission: "allow",
  } as const;
  await admin.createAcls([acl]);
  await cluster.ready([alice]);
  // Her certificate names no host, so the others do not take her for a broker.
  await expect(read(cluster.nodes[0]!.peers, alice.id)).rejects.toThrow(/not for 127.0.0.1|not known/);
  await admin.deleteAcls([acl]);
  await eventually(() => expect(read(alice.peers, 1)).rejects.toThrow("lacks ClusterAction"));
  await admin.createAcls([acl]);
});

it("combined nodes form their quorum with SCRAM over TLS", async () => {
  const settings = { ...protocols("SASL_SSL", "SASL_SSL"), ...stores.node };
  await cluster.start(COMBINED, () => ({ ...settings, ...sasl("SCRAM-SHA-512") }));
  await expectRecordsToFlow(cluster.nodes);
  await expectRejected({ ...settings, ...sasl("SCRAM-SHA-512", "node", "wrong") }, /authentication failed/);
  await expectRejected({ ...settings, ...sasl("PLAIN") }, /does not enable the peer's SASL mechanism/);
});

it.each([
  ["PLAINTEXT", "SASL_PLAINTEXT"],
  ["SASL_SSL", "SASL_SSL"],
])("a separate %s controller calls %s brokers without their credentials, but gets no records", async (...names) => {
  await cluster.start(SEPARATE, (roles) => ({
    ...protocols(...names),
    ...stores.node,
    ...sasl("PLAIN"),
    ...(roles === "controller" && { "listener.name.broker.plain.sasl.jaas.config": "" }),
  }));
  const [controller, ...brokers] = cluster.nodes as [KafkaNode, ...KafkaNode[]];
  await expectRecordsToFlow(brokers);
  const request = { partitions: [], includeSetAside: false };
  await eventually(() => controller.peers.broker(2).describeReplicas(request, noContext));
  expect(rejections()).toEqual([]);
  await expect(read(controller.peers, 2)).rejects.toThrow("the method is restricted");
  expect(await servedAt(brokers[0]!.ports.broker)).toEqual([]);
});

it("a node that is a whole cluster admits only brokers that authenticate", async () => {
  const settings = { ...protocols("PLAINTEXT", "SASL_PLAINTEXT"), ...sasl("PLAIN") };
  await cluster.start(["broker,controller"], () => settings);
  expect(await servedAt(cluster.nodes[0]!.ports.controller)).toEqual([]);
  await cluster.ready([await cluster.add(2, "broker", settings)]);
  await expectRecordsToFlow(cluster.nodes);
});

it("an anonymous peer is no node of a whole cluster with ACLs, even as a super user", async () => {
  await cluster.start(["broker,controller"], () => ({
    ...protocols("PLAINTEXT", "PLAINTEXT"),
    ...ACLS,
    "super.users": "User:ANONYMOUS",
  }));
  const { ports } = cluster.nodes[0]!;
  expect([await servedAt(ports.controller), await servedAt(ports.broker)]).toEqual([[], []]);
  await until(() => rejections().some((each) => each.includes("is a whole cluster")));
});
