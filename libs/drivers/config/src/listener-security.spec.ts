import { securityProblems } from "@moldau/config-keys";
import { DynamicConfig, listenerSecurity, loadConfig } from "./index";
import { configOf } from "./load-config";

const PROTOCOLS = "listener.security.protocol.map";

/** A configuration with these values, without the checks of a start. */
const config = (values: Record<string, string>) => configOf(new Map(Object.entries(values)));

it("a listener's key for a mechanism wins over its key for all, that over everybody's, that over the default", () => {
  const reauth = "connections.max.reauth.ms";
  const values: Record<string, string> = {};
  const read = () => listenerSecurity(config(values), "OUT").read(reauth, "SCRAM-SHA-256");
  expect(read()).toBe("0");
  values[reauth] = "1";
  expect(read()).toBe("1");
  values[`listener.name.out.${reauth}`] = "2";
  expect(read()).toBe("2");
  values[`listener.name.out.scram-sha-256.${reauth}`] = "3";
  expect(read()).toBe("3");
  expect(listenerSecurity(config(values), "OUT").read(reauth, "PLAIN")).toBe("2");
  expect(listenerSecurity(config(values), "OTHER").read(reauth)).toBe("1");
});

it("an empty value counts, a missing one is undefined", () => {
  const check = "ssl.endpoint.identification.algorithm";
  const { read } = listenerSecurity(config({ [`listener.name.a.${check}`]: "" }), "A");
  expect([read(check), read("ssl.keystore.location")]).toEqual(["", undefined]);
  expect(listenerSecurity(config({}), "A").read(check)).toBe("https");
});

it("the protocol decides about encryption and logins; without an entry a controller's listener has neither", () => {
  const values = { [PROTOCOLS]: "A:SASL_SSL,B:SASL_PLAINTEXT,c:ssl,D:PLAINTEXT" };
  const seen = ["A", "b", "C", "D"].map((name) => listenerSecurity(config(values), name));
  expect(seen.map(({ protocol, isEncrypted, hasLogins }) => [protocol, isEncrypted, hasLogins])).toEqual([
    ["SASL_SSL", true, true],
    ["SASL_PLAINTEXT", false, true],
    ["SSL", true, false],
    ["PLAINTEXT", false, false],
  ]);
  expect(listenerSecurity(config({ "controller.listener.names": "CTL" }), "CTL").protocol).toBe("PLAINTEXT");
});

it("client certificates for everybody do not hold where clients log in, as in Kafka", () => {
  const values = { [PROTOCOLS]: "A:SASL_SSL,B:SSL", "ssl.client.auth": "required" };
  expect(listenerSecurity(config(values), "A").read("ssl.client.auth")).toBe("none");
  expect(listenerSecurity(config(values), "B").read("ssl.client.auth")).toBe("required");
  const own = { ...values, "listener.name.a.ssl.client.auth": "requested" };
  expect(listenerSecurity(config(own), "A").read("ssl.client.auth")).toBe("requested");
});

it("a login module holds only for its mechanism", () => {
  const jaas = "sasl.jaas.config";
  const values = { [jaas]: "a", [`listener.name.out.${jaas}`]: "b", [`listener.name.out.plain.${jaas}`]: "c" };
  const { read } = listenerSecurity(config(values), "OUT");
  expect([read(jaas), read(jaas, "PLAIN"), read(jaas, "SCRAM-SHA-256")]).toEqual([undefined, "c", undefined]);
});

it.each([
  ["KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG"],
  ["MOLDAU_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG"],
])("%s is a key of the listener SASL_SSL", (variable) => {
  const loaded = loadConfig({ env: { [variable]: "x", KAFKA_NODE_ID: "1" } });
  expect(listenerSecurity(loaded, "SASL_SSL").read("sasl.jaas.config", "SCRAM-SHA-256")).toBe("x");
});

it("a running broker gets new certificates for a listener", () => {
  const dynamic = new DynamicConfig(loadConfig({ overrides: new Map([["ssl.keystore.location", "/old"]]) }));
  const key = "listener.name.out.ssl.keystore.location";
  const heard: (string | undefined)[] = [];
  const location = () => listenerSecurity(dynamic, "OUT").read("ssl.keystore.location");
  dynamic.onChange([key], () => heard.push(location()));
  dynamic.update({ own: new Map([[key, "/new"]]), clusterDefault: new Map() });
  // The same file again: its content may be new.
  dynamic.update({ own: new Map([[key, "/new"]]), clusterDefault: new Map() });
  dynamic.update({ own: new Map(), clusterDefault: new Map([[key, "/everywhere"]]) });
  expect(heard).toEqual(["/new", "/new", "/old"]);
});

/** What a start with these options says, refused or not. */
function said(keys: readonly string[], value: string): string {
  try {
    return loadConfig({ overrides: new Map(keys.map((key) => [key, value])) })
      .warnings()
      .join("\n");
  } catch (error) {
    return (error as Error).message;
  }
}

it("says what Kafka ignores in silence", () => {
  expect(said(["listener.name.OUT.ssl.keystore.location"], "x")).toContain(
    "write the listener's name in lower case: listener.name.out.ssl.keystore.location",
  );
  expect(said(["sasl.jaas.config"], "x")).toContain("listener.name.NAME.plain.sasl.jaas.config");
});

it("no problem shows a secret", () => {
  const keys = ["ssl.keystore.password", "listener.name.a.plain.sasl.jaas.config", "listener.name.A.ssl.key.password"];
  const text = said(keys, '"s3cret"');
  for (const key of keys) expect(text).toContain(key);
  expect(text).not.toContain("s3cret");
});

describe("what a listener lacks", () => {
  const problems = (values: Record<string, string>) => securityProblems(config(values));
  const keystore = { "ssl.keystore.location": "/a.p12" };

  it("a certificate", () => {
    expect(problems({ listeners: "SSL://:9093" })).toEqual([
      expect.stringContaining("listener SSL: SSL needs ssl.keystore.location, or ssl.keystore.key with"),
    ]);
    expect(problems({ listeners: "SSL://:9093", ...keystore })).toEqual([]);
    expect(problems({ listeners: "SSL://:9093", "listener.name.ssl.ssl.keystore.key": "PEM" })).toEqual([]);
  });

  it("the authorities of its clients", () => {
    const values = { listeners: "SSL://:9093", "ssl.client.auth": "required", ...keystore };
    expect(problems(values)).toEqual([
      expect.stringContaining("ssl.client.auth=required needs ssl.truststore.location"),
    ]);
    expect(problems({ ...values, "ssl.truststore.location": "/t" })).toEqual([]);
  });

  it("a way to log in; Kafka's default is Kerberos", () => {
    const listeners = "SASL_PLAINTEXT://:9092";
    const mechanisms = (value: string) => problems({ listeners, "sasl.enabled.mechanisms": value });
    expect(problems({ listeners })).toEqual([expect.stringContaining("GSSAPI (Kerberos) is not supported: set")]);
    expect(mechanisms("PLAIN,GSSAPI,CRAM-MD5")).toEqual([]);
    expect(mechanisms("")).toEqual([expect.stringContaining("SASL needs sasl.enabled.mechanisms")]);
    expect(mechanisms("CRAM-MD5")).toEqual([expect.stringContaining("CRAM-MD5 is not supported")]);
    expect(mechanisms("PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER")).toEqual([]);
  });
});
