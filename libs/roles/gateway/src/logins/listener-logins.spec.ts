import { DynamicConfig, loadConfig } from "@moldau/config";
import type { Accounts } from "@moldau/host";
import { ListenerLogins } from "./listener-logins";
import type { TokenKeys } from "./token-keys";

const KEYS = { "sasl.oauthbearer.jwks.endpoint.url": "file:///keys.json" };
const AUDIENCE = { "sasl.oauthbearer.expected.audience": "kafka" };
const ISSUER = { "sasl.oauthbearer.expected.issuer": "ours" };
const ANY_AUDIENCE = { "sasl.oauthbearer.allow.unverified.audience": "true" };
const ANY_ISSUER = { "sasl.oauthbearer.allow.unverified.issuer": "true" };

/** `changed`: what an administrator has set at run time. Keys from another address than that of `KEYS` cannot be had. */
function open(settings: Record<string, string>, changed: Record<string, string> = {}): ListenerLogins {
  const all = { listeners: "SASL_PLAINTEXT://localhost:9092", "sasl.enabled.mechanisms": "OAUTHBEARER", ...settings };
  const config = new DynamicConfig(loadConfig({ env: {}, overrides: new Map(Object.entries(all)) }));
  config.update({ own: new Map(Object.entries(changed)), clusterDefault: new Map() });
  return new ListenerLogins({
    config,
    listener: "SASL_PLAINTEXT",
    // Every password is that of a SCRAM account, and none is in the configuration.
    accounts: { checkPassword: () => undefined, checkConfigured: () => "no such user" } as unknown as Accounts,
    loginFile: () => new Map(),
    keysAt(url) {
      expect(url).toBe(KEYS["sasl.oauthbearer.jwks.endpoint.url"]);
      return { hasSigned: () => Promise.resolve(true) } as unknown as TokenKeys;
    },
    nowMs: () => 1_000,
  });
}

/** Whether a token that the keys have signed logs in. */
async function accepts(logins: ListenerLogins, claims: object, alg = "ES256"): Promise<boolean> {
  const parts = [{ alg }, { sub: "ann", iat: 0, exp: 100, ...claims }, "signature"];
  const token = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  const step = await logins.begin("OAUTHBEARER", "127.0.0.1").next(Buffer.from(`n,,\x01auth=Bearer ${token}\x01\x01`));
  return step.state === "accepted";
}

it.each([
  ["sasl.oauthbearer.jwks.endpoint.url", { ...AUDIENCE, ...ISSUER }],
  ["sasl.oauthbearer.expected.audience", { ...KEYS, ...ISSUER, ...ANY_ISSUER }],
  ["sasl.oauthbearer.expected.issuer", { ...KEYS, ...AUDIENCE, ...ANY_AUDIENCE }],
])("a listener takes no tokens without %s", (key, settings) => {
  expect(() => open(settings)).toThrow(key);
});

it.each([
  ["a listener for clients", {}, "accepted"],
  ["the inter-broker listener", { "inter.broker.listener.name": "SASL_PLAINTEXT" }, "refused"],
  ["the controller listener", { "controller.listener.names": "SASL_PLAINTEXT" }, "refused"],
  [
    "one that also has SCRAM",
    { "controller.listener.names": "SASL_PLAINTEXT", "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-512" },
    "accepted",
  ],
])("PLAIN with the password of a SCRAM account at %s", async (_, settings, state) => {
  const logins = open({
    listeners: "SASL_PLAINTEXT://localhost:9092,PLAINTEXT://localhost:9093",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": 'PlainLoginModule required user_node="secret";',
    ...settings,
  });
  expect(await logins.begin("PLAIN", "127.0.0.1").next(Buffer.from("\0ann\0tea"))).toMatchObject({ state });
});

it("refuses unsigned tokens, those of other issuers and those for others", async () => {
  const logins = open({ ...KEYS, ...AUDIENCE, ...ISSUER });
  expect(await accepts(logins, { aud: "kafka", iss: "ours" })).toBe(true);
  expect(await accepts(logins, { aud: "kafka", iss: "ours" }, "none")).toBe(false);
  expect(await accepts(logins, { aud: "kafka", iss: "theirs" })).toBe(false);
  expect(await accepts(logins, { aud: "mail", iss: "ours" })).toBe(false);
});

it("Kafka's keys waive audience and issuer, each by itself, and never one that is given", async () => {
  const ofListener = { "listener.name.sasl_plaintext.oauthbearer.sasl.oauthbearer.allow.unverified.issuer": "true" };
  const anyIssuer = open({ ...KEYS, ...AUDIENCE, ...ofListener });
  expect([await accepts(anyIssuer, { aud: "kafka" }), await accepts(anyIssuer, {})]).toEqual([true, false]);
  const anyAudience = open({ ...KEYS, ...ISSUER, ...ANY_AUDIENCE, ...ANY_ISSUER });
  expect([await accepts(anyAudience, { iss: "ours" }), await accepts(anyAudience, {})]).toEqual([true, false]);
});

it.each(["", "listener.name.sasl_plaintext.", "listener.name.sasl_plaintext.oauthbearer."])(
  "no change at run time with the prefix %j names other keys, or another issuer",
  async (prefix) => {
    const logins = open(
      { ...KEYS, ...AUDIENCE, ...ISSUER },
      {
        [`${prefix}sasl.oauthbearer.jwks.endpoint.url`]: "file:///other.json",
        [`${prefix}sasl.oauthbearer.expected.issuer`]: "theirs",
      },
    );
    expect(await accepts(logins, { aud: "kafka", iss: "theirs" })).toBe(false);
  },
);

it("a mechanism that cannot be served leaves the others on its listener", async () => {
  const logins = open({ "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER,GSSAPI", ...AUDIENCE, ...ISSUER });
  expect([...logins.unserved.keys()]).toEqual(["OAUTHBEARER", "GSSAPI"]);
  expect(["PLAIN", "OAUTHBEARER", "GSSAPI", "SCRAM-SHA-256"].map((name) => logins.rejectionOf(name))).toEqual([
    undefined,
    expect.stringContaining("OAUTHBEARER needs sasl.oauthbearer.jwks.endpoint.url"),
    expect.stringContaining("GSSAPI is not supported"),
    undefined,
  ]);
  expect(await logins.begin("PLAIN", "127.0.0.1").next(Buffer.from("\0ann\0tea"))).toMatchObject({ state: "accepted" });
});

it("offers each mechanism that the check of the configuration has accepted", () => {
  expect(open({ "sasl.enabled.mechanisms": "PLAIN,scram-sha-512" }).mechanisms).toEqual(["PLAIN", "SCRAM-SHA-512"]);
});
