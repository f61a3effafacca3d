import { readFileSync } from "node:fs";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { connectionSettingsOf } from "./connection-settings";

const stores = join(__dirname, "../../../../drivers/tls/testdata");
const text = (name: string) => readFileSync(join(stores, name), "utf8");
const SECRET = "secret-7Qm3";
const SSL = { "security.protocol": "SSL" };
const PLAIN = { "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN" };
const OAUTH = { ...PLAIN, "sasl.mechanism": "OAUTHBEARER" };
const TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";

function settingsOf(properties: Record<string, string>, ...names: string[]) {
  const files = Object.fromEntries(names.map((name) => [name, readFileSync(join(stores, name), "base64")]));
  return connectionSettingsOf({ bootstrap: ["old:9092"], properties, files });
}

const withPem = {
  ca: expect.stringContaining("BEGIN CERTIFICATE") as string,
  cert: expect.stringContaining("BEGIN CERTIFICATE") as string,
  key: expect.stringContaining("BEGIN PRIVATE KEY") as string,
};

it.each([
  ["ec.jks", "trust.jks", { "ssl.key.password": "key-secret" }],
  ["java-ec.p12", "java-trust.p12", {}],
  ["encrypted.pem", "ca.pem", { "ssl.key.password": "key-secret" }],
])("opens %s and %s from the request", async (keyStore, trustStore, more) => {
  const passwords = { "ssl.keystore.password": "store-secret", "ssl.truststore.password": "store-secret", ...more };
  const locations = { "ssl.keystore.location": keyStore, "ssl.truststore.location": trustStore };
  const { tls } = await settingsOf({ ...SSL, ...passwords, ...locations }, keyStore, trustStore);
  expect(tls).toEqual(withPem);
});

it("takes PEM text, and librdkafka's separate files", async () => {
  const pem = { "ssl.keystore.key": text("plain.pem"), "ssl.keystore.certificate.chain": text("plain.pem") };
  expect((await settingsOf({ ...SSL, ...pem, "ssl.truststore.certificates": text("ca.pem") })).tls).toEqual(withPem);
  const files = {
    "ssl.ca.location": "ca.pem",
    "ssl.certificate.location": "plain.pem",
    "ssl.key.location": "encrypted.pem",
    "ssl.key.password": "key-secret",
  };
  expect((await settingsOf({ ...SSL, ...files }, "ca.pem", "plain.pem", "encrypted.pem")).tls).toEqual(withPem);
});

it("trusts the system's CAs if none is given, and takes no other settings", async () => {
  const login = { ...PLAIN, "security.protocol": "SASL_SSL", "sasl.username": "mirror", "sasl.password": SECRET };
  expect(await settingsOf({ ...login, "bootstrap.servers": "other:1", "client.id": "other" })).toEqual({
    tls: {},
    sasl: { mechanism: "PLAIN", username: "mirror", password: SECRET },
  });
});

it("replaces no reference to a variable of the node", async () => {
  const { sasl } = await settingsOf({ ...PLAIN, "sasl.username": "mirror", "sasl.password": "${env:PATH}" });
  expect(sasl).toMatchObject({ password: "${env:PATH}" });
});

it.each<[string, Record<string, string>, string]>([
  ["a file of the node", { ...SSL, "ssl.truststore.location": join(stores, "ca.pem") }, "reads none of its own files"],
  ["a token file", { ...OAUTH, [TOKEN_URL]: `file://${join(stores, "ca.pem")}` }, "reads no token file"],
  ["a provider", { ...PLAIN, "config.providers": "env" }, "runs no providers"],
  ["credentials in a URL", { ...OAUTH, [TOKEN_URL]: `https://id:${SECRET}@issuer.invalid/` }, "contains credentials"],
  ["a key without its header", { ...SSL, "ssl.keystore.key": SECRET }, "ssl.keystore.key: it is neither PEM"],
  ["a wrong password", { ...SSL, "ssl.keystore.location": "ec.jks", "ssl.keystore.password": SECRET }, "password"],
  ["an open quote", { ...PLAIN, "sasl.jaas.config": `PlainLoginModule required password="${SECRET};` }, "sasl.jaas"],
  ["a space", { ...PLAIN, "sasl.jaas.config": `PlainLoginModule required password=a ${SECRET};` }, "sasl.jaas"],
  ["a missing flag", { ...PLAIN, "sasl.jaas.config": `PlainLoginModule "${SECRET}";` }, "sasl.jaas"],
  ["Kerberos", { ...PLAIN, "sasl.mechanism": "GSSAPI", "sasl.password": SECRET }, "Kerberos is not supported"],
])("rejects %s, and shows no secret", async (_, properties, cause) => {
  const settings = settingsOf(properties, "ec.jks");
  await expect(settings).rejects.toMatchObject({ code: KafkaError.INVALID_CONFIG });
  await expect(settings).rejects.toThrow(cause);
  await expect(settings).rejects.not.toThrow(SECRET);
});

it("explains a source that a restore has omitted", async () => {
  await expect(connectionSettingsOf({ bootstrap: [] })).rejects.toThrow("moldau mirror update");
});
