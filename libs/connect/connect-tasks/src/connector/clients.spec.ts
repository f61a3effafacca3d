import type { Properties } from "@moldau/connect";
import { readRuntimeConfig } from "../keys/runtime-keys";
import { createAccess } from "../thread/access";
import type { ThreadServices } from "../thread/scope";
import { resolveClients } from "./clients";
import { Findings } from "./findings";

const sasl = { mechanism: "SCRAM-SHA-256", username: "worker", password: "w" } as const;
const client = { bootstrap: ["kafka:9092"], tls: { ca: "ca.pem", cert: "worker.pem" }, sasl };
const jaas = 'ScramLoginModule required username="alice" password="a";';

async function resolve(overrides: Properties, properties: Properties = {}) {
  const { config } = readRuntimeConfig(properties);
  const worker = { client, config, properties, access: createAccess(config) } as unknown as ThreadServices;
  const findings = new Findings();
  const given = Object.entries(overrides).map(([key, value]) => [`producer.override.${key}`, value] as const);
  const clients = await resolveClients({ name: "c", ...Object.fromEntries(given) }, worker, findings);
  return {
    producer: clients?.producer,
    consumer: clients?.consumer,
    errors: findings.errors.map(({ message }) => message),
  };
}

test("a connector's keys take precedence over the worker's", async () => {
  const { producer } = await resolve(
    { "linger.ms": "7" },
    { "producer.linger.ms": "1", "producer.compression.type": "lz4" },
  );
  expect(producer).toMatchObject({ ...client, lingerMs: 7, compression: "lz4" });
});

test("a connector's credentials replace the worker's, for that client", async () => {
  const { producer, consumer } = await resolve({ "sasl.jaas.config": jaas });
  expect(producer).toMatchObject({ tls: client.tls, sasl: { mechanism: "SCRAM-SHA-256", username: "alice" } });
  expect(consumer?.sasl).toEqual(sasl);
});

test.each<Properties>([
  { "bootstrap.servers": "other:9092" },
  { "security.protocol": "SSL", "sasl.jaas.config": jaas },
  { "security.protocol": "SASL_PLAINTEXT" },
  { "ssl.endpoint.identification.algorithm": "" },
  { "sasl.jaas.config": "" },
])("with %j, no client has the worker's credentials", async (overrides) => {
  expect(JSON.stringify((await resolve(overrides)).producer ?? {})).not.toContain("worker");
});

test.each<[Properties, Properties, string]>([
  [{ "ssl.truststore.location": "other.pem" }, {}, "connector.allowed.paths"],
  [{ "ssl.keystore.key": "other.pem" }, {}, "must be PEM text"],
  [{ "sasl.oauthbearer.token.endpoint.url": "file:token" }, {}, "cannot override"],
  [{ "partitioner.class": "x.Mine" }, {}, "would change the data"],
  [{ acks: "1" }, { "connector.client.config.override.policy": "Principal" }, "does not allow producer.override.acks"],
])("%j is rejected", async (overrides, worker, message) => {
  expect(await resolve(overrides, worker)).toMatchObject({
    producer: undefined,
    errors: [expect.stringContaining(message)],
  });
});

test("a connector with its own credentials does not get the token in the worker's file", async () => {
  const login = { "sasl.mechanism": "OAUTHBEARER", "sasl.jaas.config": "OAuthBearerLoginModule required;" };
  const worker = {
    "producer.sasl.mechanism": "OAUTHBEARER",
    "producer.sasl.oauthbearer.token.endpoint.url": "file:///token",
  };
  expect(await resolve(login, worker)).toMatchObject({
    producer: undefined,
    errors: [expect.stringContaining("token.endpoint.url")],
  });
});
