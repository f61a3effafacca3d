import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import {
  brokerConfigDefinitions,
  type ConfigDefinition,
  DynamicConfig,
  ineffectiveKey,
  listenerKeyOf,
  listenerSecurity,
  loadConfig,
} from "@moldau/config";
import type { RoleContext } from "@moldau/host";
import { createTestTelemetry } from "@moldau/telemetry";
import { createAuthority, issueCertificate } from "@moldau/tls";
import * as fc from "fast-check";
import { Logins, type LoginsOptions } from "../logins/logins";
import { clientListeners } from "./client-listeners";
import { checkListenerChange } from "./listener-changes";
import { SecuredListeners } from "./secured-listeners";

type Values = Record<string, string>;

const directory = mkdtempSync(join(tmpdir(), "moldau-changes-"));
const file = (name: string) => join(directory, name);
const LISTENERS = "SSL://127.0.0.1:0,SASL_SSL://127.0.0.1:0";
const plain = (options: string) => `org.apache.kafka.common.security.plain.PlainLoginModule required ${options}`;
const base: Values = {
  listeners: LISTENERS,
  "ssl.keystore.location": file("server.pem"),
  "ssl.truststore.location": file("ca.pem"),
  "sasl.enabled.mechanisms": "PLAIN",
};

beforeAll(async () => {
  const authority = await createAuthority("spec");
  writeFileSync(file("ca.pem"), authority.certificate);
  for (const [name, subject] of Object.entries({ server: "server", renewed: "server", other: "other" })) {
    const { key, certificate } = await issueCertificate(authority, {
      subject,
      dnsNames: ["localhost"],
      days: name.length,
    });
    writeFileSync(file(`${name}.pem`), key + certificate);
  }
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Does what a gateway's start does with its configuration, except listening. */
async function start(values: Values = {}) {
  const config = new DynamicConfig(loadConfig({ overrides: new Map(Object.entries({ ...base, ...values })) }));
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const context = { config, clock, telemetry: createTestTelemetry() } as unknown as RoleContext<"gateway">;
  const logins = new Logins({ context } as LoginsOptions);
  const securedListeners = new SecuredListeners(context, logins);
  config.onProposal((next) => checkListenerChange(config, next));
  for (const { name } of clientListeners(config)) await securedListeners.open(name);
  return {
    config,
    securedListeners,
    [Symbol.dispose]: () => (securedListeners.stop(), logins.stop()),
    /** Returns why the change is rejected, or else applies it. */
    async alter(change: Values): Promise<string | undefined> {
      const own = new Map(Object.entries(change));
      const problem =
        [...own.keys()].map(ineffectiveKey).find(Boolean) ??
        (await config.problemWith({ layer: "own", values: own, changed: new Set(own.keys()) }));
      if (problem === undefined) config.update({ own, clusterDefault: new Map() });
      return problem;
    },
    /** What new connections get at each listener. */
    async state() {
      const states = [];
      for (const { name } of clientListeners(config)) {
        const { maxLoginBytes } = await securedListeners.open(name);
        const certificates = securedListeners.certificatesOf(name);
        await until(() => certificates?.watchHandshake(true) === undefined);
        const mechanisms = listenerSecurity(config, name).read("sasl.enabled.mechanisms");
        states.push({ name, maxLoginBytes, mechanisms, tls: certificates?.settings });
      }
      return states;
    },
  };
}

/** Values that a start accepts, and values that pass the key's type and fail later. */
const samples: Record<string, string[]> = {
  listeners: [`${LISTENERS},PLAINTEXT://127.0.0.1:0`, "SASL_PLAINTEXT://127.0.0.1:0", "NEW://127.0.0.1:0"],
  "listener.security.protocol.map": ["SSL:PLAINTEXT,SASL_SSL:SASL_SSL", "SSL:SSL", "SSL:SSL,SASL_SSL:SASL_SSL,NEW:SSL"],
  "moldau.election.witnesses": ["2", "1"],
  "sasl.enabled.mechanisms": ["SCRAM-SHA-512", "SCRAM-SHA512", "OAUTHBEARER", "GSSAPI"],
  "sasl.jaas.config": [plain('user_a="b";'), plain('user_a="b')],
  "ssl.keystore.location": ["renewed.pem", "other.pem", "ca.pem", "missing"].map(file),
  "ssl.truststore.location": ["server.pem", "missing"].map(file),
  "ssl.enabled.protocols": ["TLSv1.3", "TLSv1.4"],
  "ssl.cipher.suites": ["TLS_AES_128_GCM_SHA256", "TLS_NO_SUCH_SUITE"],
};

function settingsOf({ name, allowed, default: usual }: ConfigDefinition): [string, string][] {
  const values = samples[name] ?? allowed ?? [usual ?? "", "1", "nonsense"];
  const prefixes = /^(ssl|sasl)\./.test(name)
    ? ["", "ssl.", "sasl_ssl.", "sasl_ssl.plain.", "absent."].map((each) => each && `listener.name.${each}`)
    : [""];
  return prefixes.flatMap((prefix) => values.map((value): [string, string] => [prefix + name, value]));
}

const dynamic = [...brokerConfigDefinitions.values()].filter(({ mode }) => mode !== "read-only");

/** The property: a change is rejected, or the node has what a start with these values would give it. */
async function isApplied(node: Awaited<ReturnType<typeof start>>, change: Values): Promise<boolean> {
  if ((await node.alter(change)) !== undefined) return false;
  for (const [key, value] of Object.entries(change)) expect([key, node.config.text(key)]).toEqual([key, value]);
  using restarted = await start(change);
  expect([change, await node.state()]).toEqual([change, await restarted.state()]);
  node.config.update({ own: new Map(), clusterDefault: new Map() });
  await node.state();
  return true;
}

it("a stored ssl.client.auth=required admits no anonymous client while its trust store is missing", async () => {
  using node = await start();
  const anonymous = () =>
    node.securedListeners.identify({ label: "SSL", remoteAddress: "127.0.0.1", peerCertificate: undefined });
  expect(anonymous()).toMatchObject({ requester: { principal: "User:ANONYMOUS" } });
  const stored = {
    "listener.name.ssl.ssl.client.auth": "required",
    "listener.name.ssl.ssl.truststore.location": file("late.pem"),
  };
  // Stored values arrive in this way after a restart, when their files may be gone.
  node.config.update({ own: new Map(Object.entries(stored)), clusterDefault: new Map() });
  await node.state();
  expect(anonymous()).toMatch("moldau.dynamic.config.ignore");

  copyFileSync(file("ca.pem"), file("late.pem"));
  await until(() => node.securedListeners.certificatesOf("SSL")!.clientAuth === "required");
});

it("each dynamic key is either rejected, or applied as a start would apply it", async () => {
  const applied = new Set<string>();
  using node = await start();
  for (const definition of dynamic) {
    const settings = settingsOf(definition);
    // Such keys are documented to have no effect, whatever their value is.
    for (const [key, value] of definition.inert === undefined ? settings : settings.slice(0, 1)) {
      if (await isApplied(node, { [key]: value })) applied.add(listenerKeyOf(key)?.key ?? key);
    }
  }
  const neverApplied = dynamic.filter(({ name, inert }) => inert === undefined && !applied.has(name));
  expect(neverApplied.map(({ name }) => name)).toEqual(["config.providers"]);
});

it("so is each combination of them", async () => {
  const effective = dynamic.filter(({ inert }) => inert === undefined);
  const ofListeners = effective.filter(({ mode }) => mode === "per-broker");
  const anyOf = (definitions: ConfigDefinition[]) => fc.constantFrom(...definitions.flatMap(settingsOf));
  const changes = fc.array(fc.oneof(anyOf(effective), anyOf(ofListeners)), { minLength: 2, maxLength: 3 });
  using node = await start();
  const property = fc.property(changes, async (change) => void (await isApplied(node, Object.fromEntries(change))));
  await fc.assert(property, { seed: 226, numRuns: 100 });
});

it.each<[Values, string]>([
  [{ "listener.name.sasl_ssl.sasl.enabled.mechanisms": "SCRAM-SHA512" }, "SCRAM-SHA512 is not supported"],
  [{ "sasl.enabled.mechanisms": "OAUTHBEARER" }, "sasl.oauthbearer.expected.audience"],
  [{ "listener.name.sasl_ssl.plain.sasl.jaas.config": plain('user_a="b') }, "plain.sasl.jaas.config: "],
  [{ "listener.name.sasl_ssl.plian.sasl.jaas.config": plain(";") }, "needs a listener and a mechanism"],
  [{ "listener.name.ssl.ssl.keystore.location": file("missing") }, "missing"],
  [{ "listener.name.ssl.ssl.keystore.location": file("other.pem") }, "ssl.allow.dn.changes"],
  [{ "listener.name.sls.ssl.client.auth": "required" }, "there is no listener SLS, only SSL, SASL_SSL"],
  [{ "listener.name.ssl.client.auth": "required" }, "there is no such key"],
  [{ "listener.name.ssl.sasl.enabled.mechanisms": "PLAIN" }, "would have no effect"],
  [{ listeners: "SASL_SSL://127.0.0.1:0", "ssl.client.auth": "required" }, "set listener.name.NAME.ssl.client.auth"],
  [{ "listener.name.sasl_ssl.connections.max.reauth.ms": "1000" }, "read only at startup"],
  [{ "listener.name.ssl.max.connections": "1" }, "all listeners share max.connections"],
  [{ "allow.everyone.if.no.acl.found": "false" }, "read only at startup"],
  [{ "listener.security.protocol.map": "SSL:SASL_SSL,SASL_SSL:SASL_SSL" }, "Security protocol cannot be updated"],
  [{ listeners: `${LISTENERS},RPC://127.0.0.1:1` }, "listener RPC can be changed only by a restart"],
  [{ "max.connections.per.ip": "0" }, "allows at least one address to connect"],
])("%j is rejected", async (change, reason) => {
  using node = await start();
  expect(await node.alter(change)).toContain(reason);
});

it("a new listener needs a free port", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  const listeners = `${LISTENERS},PLAINTEXT://127.0.0.1:${(other.address() as AddressInfo).port}`;
  using node = await start();
  expect(await node.alter({ listeners }).finally(() => other.close())).toContain("EADDRINUSE");
});

it("a handshake from before the stored settings were known does not count if they differ", async () => {
  using node = await start();
  const isOutdated = node.securedListeners.certificatesOf("SSL")!.watchHandshake(false)!;
  await node.alter({ "message.max.bytes": "1000" });
  expect(isOutdated()).toBe(false);
  await node.alter({ "ssl.client.auth": "required" });
  expect(isOutdated()).toBe(true);
});
