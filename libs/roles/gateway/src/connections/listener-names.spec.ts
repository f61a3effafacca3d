import { loadConfig } from "@moldau/config";
import { checkListenerNames } from "./listener-names";

function warningsOf(values: Record<string, string>): string[] {
  const warnings: string[] = [];
  const base = { listeners: "SSL://:9093,RPC://:19092", "ssl.keystore.location": "a", "ssl.truststore.location": "b" };
  const config = loadConfig({ overrides: new Map(Object.entries({ ...base, ...values })) });
  checkListenerNames(config, (message) => warnings.push(message));
  return warnings;
}

const stray = { "listener.name.sls.ssl.client.auth": "required" };

it.each(["sls", "sasl_ssl"])("a key of listener %s prevents the start if a listener would run without it", (name) => {
  expect(() => warningsOf({ [`listener.name.${name}.ssl.client.auth`]: "required" })).toThrow(
    "did you mean listener.name.ssl.ssl.client.auth?",
  );
});

it("a key that no listener of this node lacks is reported", () => {
  const warning = "listener.name.sls.ssl.client.auth: there is no listener SLS, so the key has no effect";
  expect(warningsOf({ ...stray, listeners: "PLAINTEXT://:9092" })).toEqual([warning]);
  expect(warningsOf({ ...stray, "listener.name.ssl.ssl.client.auth": "none" })).toEqual([warning]);
});

it("nodes can share a file whose protocol map names all listeners", () => {
  expect(warningsOf({ ...stray, "listener.security.protocol.map": "SSL:SSL,SLS:SSL" })).toEqual([]);
});
