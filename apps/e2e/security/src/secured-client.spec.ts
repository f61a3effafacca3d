import { type Admin, type ClientOptions, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { startCluster, type TestCluster } from "@moldau/testkit";

useStallFreeTime();

// The project's own client with all logins, over TLS; gateways in the brokers' processes, and apart.

const own = (key: string) => `listener.name.plaintext.${key}`;
const [username, password] = ["jürgen,=", 'pä"ss,word='];

describe.each(["self", "ports"] as const)("advertised addresses: %s", (advertise) => {
  let cluster: TestCluster;
  let secured: Pick<ClientOptions, "bootstrap" | "tls">;
  let admin: Admin;

  beforeAll(async () => {
    const authority = await createAuthority("CN=spec");
    const server = await issueCertificate(authority, { subject: "CN=node", addresses: ["127.0.0.1"] });
    cluster = await startCluster({
      advertise,
      brokers: 2,
      // Nobody gets in without a login, not even the one that would prepare it.
      offsetsTopic: false,
      config: {
        "listener.security.protocol.map": "PLAINTEXT:SASL_SSL",
        "ssl.keystore.key": server.key,
        "ssl.keystore.certificate.chain": server.certificate,
        "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
        [own("plain.sasl.jaas.config")]:
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="first";',
        "connections.max.reauth.ms": "1500",
        "delegation.token.secret.key": "spec",
      },
    });
    secured = { bootstrap: cluster.bootstrap, tls: { ca: authority.certificate } };
    admin = createAdmin({ ...secured, sasl: { mechanism: "PLAIN", username: "admin", password: "first" } });
    for (const mechanism of ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const) {
      const changes = await admin.alterUserScramCredentials([{ user: username, mechanism, password }]);
      expect(changes).toEqual([{ user: username, error: null }]);
    }
    await admin.createTopic({ name: "orders", partitions: 2 });
  });
  afterAll(async () => {
    await admin.close();
    await cluster.stop();
  });

  async function roundTrip(sasl: ClientOptions["sasl"], value: string): Promise<string[]> {
    const producer = createProducer({ ...secured, sasl });
    const consumer = createConsumer({ ...secured, sasl, groupId: value, offsetReset: "earliest" });
    try {
      await producer.send({ topic: "orders", value });
      await consumer.subscribe(["orders"]);
      const read: string[] = [];
      while (!read.includes(value)) read.push(...(await consumer.poll(1000)).map((record) => String(record.value)));
      return read;
    } finally {
      await producer.close();
      await consumer.close({ commit: true });
    }
  }

  it.each(["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const)("%s", async (mechanism) => {
    const login = mechanism === "PLAIN" ? { username: "admin", password: "first" } : { username, password };
    expect(await roundTrip({ mechanism, ...login }, mechanism)).toContain(mechanism);
    await expect(roundTrip({ mechanism, ...login, password: "wrong" }, "never")).rejects.toMatchObject({
      retriable: false,
      message: expect.stringMatching(/rejected the credentials of .*; check the username and password$/) as string,
    });
  });

  it("a delegation token", async () => {
    const { tokenId, hmac } = await admin.createDelegationToken();
    const sasl = { mechanism: "SCRAM-SHA-256", username: tokenId, password: hmac, delegationToken: true } as const;
    expect(await roundTrip(sasl, "token")).toContain("token");
  });

  it("keeps its connections through the ends of sessions", async () => {
    const sasl = { mechanism: "SCRAM-SHA-512", username, password } as const;
    const producer = createProducer({ ...secured, sasl });
    const consumer = createConsumer({ ...secured, sasl });
    const metric = (name: string) => producer.metrics().find((each) => each.name === name)!.value;
    await consumer.assign([{ topic: "orders", partition: 0, offset: "latest" }]);
    const renewals = async () =>
      Number(/successful_reauthentication_total\S* (\d+)/.exec(await cluster.metrics())?.[1] ?? 0);
    const startMs = performance.now();
    // Several sessions long. Each request is answered, on the connections that the first ones have opened.
    await until(
      "several sessions are renewed",
      async () => {
        const { offset } = await producer.send({ topic: "orders", partition: 0, value: "v" });
        while ((await consumer.poll(1_000)).every((record) => record.offset !== offset)) continue;
        return performance.now() - startMs >= 5_000 && (await renewals()) > 3;
      },
      { intervalMs: 0 },
    );
    expect(metric("connection-close-total")).toBe(0);
    await producer.close();
    await consumer.close();
  });
});
