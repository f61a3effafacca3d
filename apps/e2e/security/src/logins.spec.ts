import { generateKeyPairSync, sign } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createAdmin } from "@moldau/client";
import { freePort } from "@moldau/e2e-support";
import { Kafka, logLevel, type SASLOptions } from "kafkajs";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Logins as an independent client does them.

const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const keysFile = join(tmpdir(), `moldau-keys-${process.pid}.json`);
const provider = "https://issuer.example";
/** Without retries, each connection attempt must succeed, and kafkajs gives it only a second by default. */
const singleAttempt = { retry: { retries: 0 }, connectionTimeout: 30_000 };

let cluster: TestCluster;
let port: number;
/** A listener whose sessions are short. */
let shortPort: number;

beforeAll(async () => {
  writeFileSync(keysFile, JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1" }] }));
  port = await freePort();
  shortPort = await freePort();
  const own = (key: string) => `listener.name.clients.${key}`;
  cluster = await startCluster({
    offsetsTopic: true,
    config: {
      listeners: `PLAINTEXT://127.0.0.1:${await freePort()},CLIENTS://127.0.0.1:${port},SHORT://127.0.0.1:${shortPort}`,
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,SHORT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
      "listener.name.short.sasl.enabled.mechanisms": "SCRAM-SHA-256",
      "listener.name.short.connections.max.reauth.ms": "10000",
      [own("plain.sasl.jaas.config")]:
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="x" password="y" user_alice="secret";',
      [own("oauthbearer.sasl.oauthbearer.jwks.endpoint.url")]: pathToFileURL(keysFile).href,
      [own("oauthbearer.sasl.oauthbearer.expected.audience")]: "kafka",
      [own("oauthbearer.sasl.oauthbearer.expected.issuer")]: provider,
    },
  });
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  const [user, password] = ["jürgen,=", "päss,word="];
  await admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-256", password }]);
  const more = { user, mechanism: "SCRAM-SHA-512", password, iterations: 8192 } as const;
  expect(await admin.alterUserScramCredentials([more])).toEqual([{ user, error: null }]);
  await admin.close();
});
afterAll(async () => {
  await cluster.stop();
  rmSync(keysFile);
});

/** The topics that a client with this login sees. */
async function topicsFor(sasl: SASLOptions): Promise<string[]> {
  const brokers = [`127.0.0.1:${port}`];
  const kafka = new Kafka({ clientId: "spec", brokers, logLevel: logLevel.NOTHING, sasl, ...singleAttempt });
  const admin = kafka.admin();
  try {
    await admin.connect();
    return await admin.listTopics();
  } finally {
    await admin.disconnect();
  }
}

const metric = async (name: string, listener = "CLIENTS") =>
  Number(
    new RegExp(`^kafka_server_socket_server_metrics_${name}\\{listener="${listener}"\\} (\\d+)`, "m").exec(
      await cluster.metrics(),
    )?.[1] ?? 0,
  );

it.each(["plain", "scram-sha-256", "scram-sha-512"] as const)(
  "%s, with an account of the cluster",
  async (mechanism) => {
    const account = { username: "jürgen,=", password: "päss,word=" };
    expect(await topicsFor({ mechanism, ...account })).toContain("__consumer_offsets");
    const refusal = /name or password is wrong/;
    await expect(topicsFor({ mechanism, ...account, password: "wrong" })).rejects.toThrow(refusal);
    await expect(topicsFor({ mechanism, ...account, username: "nobody" })).rejects.toThrow(refusal);
  },
);

it("PLAIN, with an account of the configuration", async () => {
  const [succeeded, failed] = [
    await metric("successful_authentication_total"),
    await metric("failed_authentication_total"),
  ];
  expect(await topicsFor({ mechanism: "plain", username: "alice", password: "secret" })).toContain(
    "__consumer_offsets",
  );
  await expect(topicsFor({ mechanism: "plain", username: "alice", password: "wrong" })).rejects.toThrow(/wrong/);
  await expect(topicsFor({ mechanism: "scram-sha-256", username: "alice", password: "secret" })).rejects.toThrow(
    /wrong/,
  );
  expect(await metric("successful_authentication_total")).toBeGreaterThan(succeeded);
  expect(await metric("failed_authentication_total")).toBe(failed + 2);
});

describe("OAUTHBEARER", () => {
  const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const login = (claims: object): SASLOptions => {
    const nowS = Math.floor(Date.now() / 1000);
    const all = { sub: "carol", aud: "kafka", iss: provider, iat: nowS, exp: nowS + 300, ...claims };
    const signed = `${encode({ alg: "ES256", kid: "1" })}.${encode(all)}`;
    const signature = sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" });
    const value = `${signed}.${signature.toString("base64url")}`;
    return { mechanism: "oauthbearer", oauthBearerProvider: () => Promise.resolve({ value }) };
  };

  it("with a token of the configured issuer", async () => {
    expect(await topicsFor(login({}))).toContain("__consumer_offsets");
  });

  // kafkajs takes a refusal for a success, and notices with its next request that it is not in.
  it("not with a token for another service", async () => {
    await expect(topicsFor(login({ aud: "mail" }))).rejects.toThrow();
  });
});

it("a producer renews its login while it sends", async () => {
  const kafka = new Kafka({
    clientId: "spec",
    brokers: [`127.0.0.1:${shortPort}`],
    logLevel: logLevel.NOTHING,
    sasl: { mechanism: "scram-sha-256", username: "jürgen,=", password: "päss,word=" },
    // It renews its login after a little more than a second, and has the rest of the session for that.
    reauthenticationThreshold: 8_800,
    ...singleAttempt,
  });
  const producer = kafka.producer();
  await producer.connect();
  const send = (i: number) => producer.send({ topic: "__renewed", messages: [{ value: String(i) }] });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: "__renewed" }], waitForLeaders: true });
  await admin.disconnect();
  for (let i = 0; (await metric("successful_reauthentication_total", "SHORT")) < 2; i++) {
    await send(i);
  }
  await producer.disconnect();
  expect(await metric("expired_connections_killed_count", "SHORT")).toBe(0);
});
