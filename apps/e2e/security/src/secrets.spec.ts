import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { createAdmin, createProducer } from "@moldau/client";
import { loadConfig } from "@moldau/config";
import { createTelemetry } from "@moldau/telemetry";
import { startCluster } from "@moldau/testkit";

// Whatever leaves a cluster by its logs, traces, metrics and answers about configurations has no passwords, not even at the lowest log level.

const own = (key: string) => `listener.name.plaintext.${key}`;
const secrets = {
  configured: "configured-7Qm3",
  created: "created-9Xk1",
  wrong: "wrong-4Hz8",
  tokens: "tokens-2Vb6",
  store: "store-5Nc0",
};

it("logs, traces, metrics and configurations keep secrets", async () => {
  const directory = mkdtempSync(join(tmpdir(), "moldau-secrets-"));
  const file = join(directory, "log");
  const config = loadConfig({
    overrides: new Map([
      ["moldau.log.level", "trace"],
      ["moldau.trace.sample.ratio", "1"],
    ]),
  });
  const telemetry = createTelemetry({ config, service: "spec", nodeId: 1, file });
  const cluster = await startCluster({
    telemetry,
    offsetsTopic: false,
    config: {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
      [own("plain.sasl.jaas.config")]:
        `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="${secrets.configured}";`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
      "delegation.token.secret.key": secrets.tokens,
    },
  });
  const client = (username: string, password: string, mechanism: "PLAIN" | "SCRAM-SHA-256") => {
    return { bootstrap: cluster.bootstrap, sasl: { username, password, mechanism } };
  };
  try {
    await using admin = createAdmin(client("admin", secrets.configured, "PLAIN"));
    await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-256", password: secrets.created }]);
    await admin.alterConfigs({ type: "broker", name: "1" }, { [own("ssl.keystore.password")]: secrets.store });
    await admin.createTopic({ name: "orders" });
    for (const mechanism of ["PLAIN", "SCRAM-SHA-256"] as const) {
      await using alice = createProducer(client("alice", secrets.created, mechanism));
      await expect(alice.send({ topic: "orders", value: "1" })).rejects.toMatchObject({ retriable: false });
      await using eve = createProducer(client("alice", secrets.wrong, mechanism));
      await expect(eve.send({ topic: "orders", value: "1" })).rejects.toThrow(/^((?!wrong-4Hz8).)*$/);
    }
    const configs = await admin.describeConfigs({ type: "broker", name: "1" });
    expect(configs.find(({ name }) => name === own("ssl.keystore.password"))).toMatchObject({ value: null });
    const told = JSON.stringify([configs, telemetry.tracing.recent(), await cluster.metrics()]);
    await cluster.stop();
    await telemetry.shutdown();
    const log = readFileSync(file, "utf8");
    expect(log).toContain("wrong password");
    for (const secret of Object.values(secrets)) {
      expect(told).not.toContain(secret);
      expect(log).not.toContain(secret);
    }
  } finally {
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
});

it("a change of the configuration looks at no value before the right, and resolves none after it", async () => {
  const cluster = await startCluster({
    offsetsTopic: false,
    config: {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      [own("plain.sasl.jaas.config")]:
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="pw" user_eve="pw";',
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  const directory = mkdtempSync(join(tmpdir(), "moldau-secrets-"));
  const file = join(directory, "secret.properties");
  writeFileSync(file, `key=${secrets.store}\n`);
  const reference = `\${file:${file}:key}`;
  const provider = {
    "config.providers": "file",
    "config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
  };
  const broker = { type: "broker", name: "1" } as const;
  const changes: Record<string, string>[] = [
    { ...provider, "log.retention.ms": reference },
    { "log.retention.ms": reference },
    { [own("ssl.keystore.location")]: file },
    { [own("ssl.keystore.location")]: join(directory, "missing") },
  ];
  const adminOf = (username: string) =>
    createAdmin({ bootstrap: cluster.bootstrap, sasl: { username, password: "pw", mechanism: "PLAIN" } });
  try {
    await using eve = adminOf("eve");
    for (const change of changes)
      await expect(eve.alterConfigs(broker, change)).rejects.toMatchObject({
        code: KafkaError.CLUSTER_AUTHORIZATION_FAILED,
      });
    await using admin = adminOf("admin");
    for (const change of changes.slice(0, 2))
      await expect(admin.alterConfigs(broker, change)).rejects.toThrow(/^((?!store-5Nc0).)*$/);
    await admin.alterConfigs(broker, { [own("ssl.keystore.location")]: reference });
    const configs = await admin.describeConfigs(broker);
    expect(configs.find(({ name }) => name === own("ssl.keystore.location"))).toMatchObject({ value: reference });
  } finally {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  }
});
