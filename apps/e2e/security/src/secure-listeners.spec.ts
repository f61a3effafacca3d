import type { ConnectionOptions } from "node:tls";
import { createAdmin } from "@moldau/client";
import { freePort } from "@moldau/e2e-support";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { Kafka, logLevel, type SASLOptions } from "kafkajs";
import { startCluster, type TestCluster } from "@moldau/testkit";

// All four protocols at once, as an independent client uses them.

let cluster: TestCluster;
let ca: string;
/** The key and certificate of the servers. */
let server: { readonly key: string; readonly certificate: string };
let clientTls: ConnectionOptions;
const ports = { PLAINTEXT: 0, SSL: 0, SASL_PLAINTEXT: 0, SASL_SSL: 0 };
type Protocol = keyof typeof ports;

beforeAll(async () => {
  const authority = await createAuthority("spec");
  ca = authority.certificate;
  server = await issueCertificate(authority, {
    subject: "server",
    dnsNames: ["localhost"],
    addresses: ["127.0.0.1"],
  });
  const client = await issueCertificate(authority, { subject: "carol" });
  clientTls = { ca, key: client.key, cert: client.certificate };
  for (const name of Object.keys(ports) as Protocol[]) ports[name] = await freePort();
  cluster = await startCluster({
    config: {
      listeners: Object.entries(ports)
        .map(([name, port]) => `${name}://localhost:${port}`)
        .join(","),
      "ssl.keystore.key": server.key,
      "ssl.keystore.certificate.chain": server.certificate,
      "ssl.truststore.certificates": ca,
      "listener.name.ssl.ssl.client.auth": "required",
      "ssl.principal.mapping.rules": "RULE:^CN=([a-z]+)$/$1/,RULE:^CN=([a-z]+),.*$/$1/",
      "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    },
  });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: "secret" }]);
  await admin.close();
});
afterAll(() => cluster.stop());

// Made anew for each client: kafkajs keeps the state of a login in this object.
const alice = (password = "secret"): SASLOptions => ({ mechanism: "scram-sha-512", username: "alice", password });

async function roundTrip(
  protocol: Protocol,
  options: { ssl?: ConnectionOptions; sasl?: SASLOptions },
  port = ports[protocol],
): Promise<string> {
  const brokers = [`localhost:${port}`];
  const kafka = new Kafka({
    clientId: "spec",
    brokers,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 2 },
    ...options,
  });
  const topic = `t-${protocol}`;
  const admin = kafka.admin();
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: `g-${protocol}`, maxWaitTimeInMs: 100 });
  try {
    await admin.connect();
    await admin.createTopics({ topics: [{ topic, numPartitions: 2 }], waitForLeaders: true });
    await producer.connect();
    await producer.send({ topic, messages: [{ value: protocol }] });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    return await new Promise((resolve, reject) => {
      const eachMessage = ({ message }: { message: { value: Buffer | null } }) =>
        Promise.resolve(resolve(String(message.value)));
      consumer.run({ eachMessage }).catch(reject);
    });
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
  }
}

it.each<[Protocol, Parameters<typeof roundTrip>[1]]>([
  ["PLAINTEXT", {}],
  ["SASL_PLAINTEXT", { sasl: alice() }],
])("%s", async (protocol, options) => {
  expect(await roundTrip(protocol, options)).toBe(protocol);
});

it("SSL, with the certificate as the account", async () => {
  expect(await roundTrip("SSL", { ssl: clientTls })).toBe("SSL");
  await expect(roundTrip("SSL", { ssl: { ca } })).rejects.toThrow();
});

it("SASL_SSL, without a certificate", async () => {
  expect(await roundTrip("SASL_SSL", { ssl: { ca }, sasl: alice() })).toBe("SASL_SSL");
  await expect(roundTrip("SASL_SSL", { ssl: { ca }, sasl: alice("x") })).rejects.toThrow(/is wrong/);
});

it("gateways apart have a port for each node with the same security", async () => {
  // Node n is at this port plus n.
  const port = await freePort([1, 2, 3, 4]);
  const apart = await startCluster({
    advertise: "ports",
    brokers: 2,
    offsetsTopic: false,
    config: {
      listeners: `SASL_SSL://localhost:${port}`,
      "ssl.keystore.key": server.key,
      "ssl.keystore.certificate.chain": server.certificate,
      "sasl.enabled.mechanisms": "PLAIN",
      "listener.name.sasl_ssl.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";',
    },
  });
  try {
    const sasl: SASLOptions = { mechanism: "plain", username: "alice", password: "secret" };
    expect(await roundTrip("SASL_SSL", { ssl: { ca }, sasl }, port)).toBe("SASL_SSL");
  } finally {
    await apart.stop();
  }
});
