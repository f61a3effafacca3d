import { X509Certificate } from "node:crypto";
import { quietPeriod, until } from "@moldau/e2e-support";
import { DynamicConfig, loadConfig } from "@moldau/config";
import { createTestTelemetry } from "@moldau/telemetry";
import { systemClock } from "@moldau/timers";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { SecuredListeners } from "./secured-listeners";

let authority: Awaited<ReturnType<typeof createAuthority>>;
let server: Awaited<ReturnType<typeof issueCertificate>>;

beforeAll(async () => {
  authority = await createAuthority("spec");
  server = await issueCertificate(authority, { subject: "server", dnsNames: ["localhost"] });
});

function open(more: Record<string, string> = {}) {
  const overrides = new Map(
    Object.entries({
      listeners: "SSL://localhost:9093,SASL_SSL://localhost:9094,PLAINTEXT://localhost:9092",
      "ssl.keystore.key": server.key,
      "ssl.keystore.certificate.chain": server.certificate,
      "ssl.truststore.certificates": authority.certificate,
      "sasl.enabled.mechanisms": "PLAIN",
      ...more,
    }),
  );
  const config = new DynamicConfig(loadConfig({ overrides }));
  const clock = systemClock;
  const prepare = (listener: string) => (listener.startsWith("SASL") ? 1000 : undefined);
  return {
    config,
    securedListeners: new SecuredListeners({ config, clock, telemetry: createTestTelemetry() }, { prepare }),
  };
}

const from = (label: string, certificate?: string) => ({
  label,
  remoteAddress: "::1",
  peerCertificate: certificate === undefined ? undefined : new X509Certificate(certificate).raw,
});

it("a listener is encrypted, has logins, both or neither", async () => {
  const { securedListeners } = open();
  expect(await securedListeners.open("PLAINTEXT")).toEqual({ maxLoginBytes: undefined, tls: undefined });
  expect((await securedListeners.open("SSL")).tls!.context).toBeDefined();
  expect(await securedListeners.open("SASL_SSL")).toMatchObject({ maxLoginBytes: 1000, tls: { clientAuth: "none" } });
  securedListeners.stop();
});

it("a certificate names the user, unless there are logins", async () => {
  const { certificate } = await issueCertificate(authority, { subject: "carol" });
  const { securedListeners } = open({ "ssl.principal.mapping.rules": "RULE:^CN=(car.*)$/$1/U" });
  for (const listener of ["SSL", "SASL_SSL", "PLAINTEXT"]) await securedListeners.open(listener);
  expect(securedListeners.identify(from("SSL", certificate))).toEqual({
    requester: { principal: "User:CAROL", host: "0:0:0:0:0:0:0:1" },
    user: "CAROL",
    byDelegationToken: false,
  });
  for (const client of [from("SSL"), from("SASL_SSL", certificate), from("PLAINTEXT")]) {
    expect(securedListeners.identify(client)).toMatchObject({ user: "ANONYMOUS" });
  }
  expect(securedListeners.identify(from("SSL", server.certificate))).toBe(
    "no rule of ssl.principal.mapping.rules matches the certificate's name, CN=server; add DEFAULT as the last rule to accept all names",
  );
  securedListeners.stop();
});

it("changed settings hold for new connections; those that cannot be used do not", async () => {
  const { config, securedListeners } = open();
  const { tls } = await securedListeners.open("SSL");
  const before = tls!.context;
  const set = (key: string, chain: string) => {
    const own = new Map([
      ["listener.name.ssl.ssl.keystore.key", key],
      ["listener.name.ssl.ssl.keystore.certificate.chain", chain],
    ]);
    config.update({ own, clusterDefault: new Map() });
  };
  const other = await issueCertificate(authority, { subject: "server", dnsNames: ["localhost"] });
  set(other.key, server.certificate);
  await quietPeriod(50);
  expect(tls!.context).toBe(before);
  set(other.key, other.certificate);
  await until(() => tls!.context !== before);
  securedListeners.stop();
});

it("rules that cannot be read stop the start", async () => {
  const { securedListeners } = open({ "ssl.principal.mapping.rules": "RULE:(/" });
  await expect(securedListeners.open("SSL")).rejects.toThrow("listener SSL: ssl.principal.mapping.rules: ");
});
