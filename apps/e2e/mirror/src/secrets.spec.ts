// The credentials of a source are in no response, log, audit log, trace, metric or file, not even at the lowest log level.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { MirrorRequest, MirrorSource } from "@moldau/extensions";
import { createAdmin } from "@moldau/client";
import { loadConfig } from "@moldau/config";
import { until } from "@moldau/e2e-support";
import { createTelemetry } from "@moldau/telemetry";
import { startCluster } from "@moldau/testkit";

const passwords = { first: "first-7Qm3", second: "second-9Xk1", wrong: "wrong-4Hz8" };
const directory = mkdtempSync(join(tmpdir(), "moldau-mirror-secrets-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it("shows no credentials while they are set, rejected, revoked and replaced", async () => {
  const [file, auditFile] = [join(directory, "log"), join(directory, "audit")];
  const overrides = new Map(Object.entries({ "moldau.log.level": "trace", "moldau.trace.sample.ratio": "1" }));
  const telemetry = createTelemetry({ config: loadConfig({ overrides }), service: "spec", nodeId: 1, file });
  const users = { mirror: passwords.first };
  await using source = await startCluster({ tls: true, sasl: { users }, offsetsTopic: false });
  const config = {
    "moldau.mirror.sync.interval.ms": "100",
    "moldau.audit.log.file": auditFile,
    "moldau.mirror.encryption.key": "0123456789abcdef",
  };
  await using target = await startCluster({ telemetry, config, offsetsTopic: false });
  await using there = createAdmin(source.client);
  await using here = createAdmin(target.client);
  await source.createTopics({ orders: { records: ["tea"] } });

  const { ca, cert, key } = source.client.tls!;
  const sourceOf = (password: string): MirrorSource => ({
    bootstrap: [...source.bootstrap],
    properties: {
      "security.protocol": "SASL_SSL",
      "sasl.mechanism": "SCRAM-SHA-256",
      "sasl.username": "mirror",
      "sasl.password": password,
      "ssl.ca.pem": ca,
      "ssl.keystore.location": "client.pem",
    },
    files: { "client.pem": btoa(key + cert) },
  });
  const shown: unknown[] = [];
  const send = async (request: MirrorRequest) => {
    const outcome = await here.mirror(request).catch((error: Error) => error.message);
    shown.push(outcome);
    return JSON.stringify(outcome);
  };

  const name = "old";
  expect(await send({ action: "create", name, source: sourceOf(passwords.wrong) })).toContain("cannot connect");
  for (const malformed of [{ properties: passwords.wrong }, { properties: { "sasl.password": [passwords.wrong] } }]) {
    const request = { action: "create", name, source: { ...sourceOf(passwords.wrong), ...malformed } };
    expect(await send(request as never)).toContain("properties");
  }
  await send({ action: "preview", name, source: sourceOf(passwords.first) });
  await send({ action: "create", name, source: sourceOf(passwords.first) });
  await target.waitForRecords("orders", 1);

  await there.alterUserScramCredentials([{ user: "mirror", mechanism: "SCRAM-SHA-256", password: passwords.second }]);
  await until(async () => {
    await source.cutConnections({ clientId: "moldau-mirror" });
    return /password|authenticat/i.test(await send({ action: "describe", includesPartitions: true }));
  });
  await send({ action: "update", name, source: sourceOf(passwords.second) });
  await source.createTopics({ payments: { records: ["1"] } });
  await target.waitForRecords("payments", 1);
  await send({ action: "describe", includesPartitions: true });

  shown.push(telemetry.tracing.recent(), await target.metrics());
  const stored = readdirSync(target.dataDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.parentPath.includes("metadata"))
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), "latin1"));
  expect(stored.join()).toContain("source:old");
  shown.push(stored);
  await target.stop();
  await telemetry.shutdown();
  const log = readFileSync(file, "utf8") + readFileSync(auditFile, "utf8");
  for (const line of ["mirror changed", "create old", "update old"]) expect(log).toContain(line);
  const secrets = [...Object.values(passwords), key.split("\n")[2]!, btoa(key + cert).slice(100, 160)];
  expect(secrets.filter((secret) => (JSON.stringify(shown) + log).includes(secret))).toEqual([]);
});
