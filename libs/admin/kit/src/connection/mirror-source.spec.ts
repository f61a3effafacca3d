import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { optionsFromProperties } from "@moldau/client";
import { readMirrorSource } from "./mirror-source";

const dir = mkdtempSync(join(tmpdir(), "moldau-mirror-source-"));
afterAll(() => rmSync(dir, { recursive: true }));

function file(name: string, ...lines: string[]): string {
  writeFileSync(join(dir, name), lines.join("\n"));
  return join(dir, name);
}

const read = (lines: string[], env: Record<string, string> = {}) =>
  readMirrorSource({ configFile: file("client.properties", "bootstrap.servers=old:9092", ...lines), env });
const PLAIN = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN"];

it("takes the address from the flag before the file, and needs one", async () => {
  expect(await readMirrorSource({ bootstrap: ["a:1", "b:2"], env: {} })).toEqual({ bootstrap: ["a:1", "b:2"] });
  const configFile = file("address.properties", "bootstrap.servers=old:9092");
  expect((await readMirrorSource({ bootstrap: ["a:1"], configFile, env: {} })).bootstrap).toEqual(["a:1"]);
  await expect(readMirrorSource({ env: {} })).rejects.toThrow("pass --source HOST:PORT");
});

it("sends only the connection's settings, with the files that they name", async () => {
  file("trust.pem", "certificates");
  expect(await read(["security.protocol=SSL", "ssl.ca.location=trust.pem", "basic.auth.user.info=a:b"])).toEqual({
    bootstrap: ["old:9092"],
    properties: { "security.protocol": "SSL", "ssl.ca.location": "trust.pem" },
    files: { "trust.pem": btoa("certificates") },
  });
});

it("sends the certificates of a directory, but not its other files", async () => {
  mkdirSync(join(dir, "certs"));
  file("certs/0a1b2c3d.0", "certificate");
  file("certs/server.key", "key");
  const { files } = await read(["security.protocol=SSL", "ssl.ca.location=certs"]);
  expect(files).toEqual({ certs: btoa("certificate") });
});

it("replaces the references to providers", async () => {
  const lines = [
    ...PLAIN,
    "config.providers=env",
    "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
    "sasl.username=mirror",
    "sasl.password=${env:PASSWORD}",
  ];
  const { properties } = await read(lines, { PASSWORD: "secret" });
  expect(properties).toMatchObject({ "sasl.password": "secret" });
  expect(Object.keys(properties!)).not.toContain("config.providers");
  await expect(read(lines)).rejects.toThrow("sasl.password");
});

it("sends the client's section of a JAAS file, and not the broker's", async () => {
  const module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
  const jaas = file(
    "jaas.conf",
    `KafkaServer { ${module} user_admin="of the broker"; };`,
    String.raw`KafkaClient { ${module} username="mirror" password="a\"b\\c"; };`,
  );
  const { properties } = await read(PLAIN, { KAFKA_OPTS: `-Djava.security.auth.login.config=${jaas}` });
  expect(JSON.stringify(properties)).not.toContain("of the broker");
  const { sasl } = await optionsFromProperties(new Map(Object.entries(properties!)));
  expect(sasl).toMatchObject({ username: "mirror", password: String.raw`a"b\c` });
});

it("explains a file that it cannot send, and shows no key", async () => {
  const ssl = (line: string) => read(["security.protocol=SSL", line]);
  await expect(ssl("ssl.truststore.location=missing.jks")).rejects.toThrow("missing.jks: there is no such file");
  await expect(ssl(`ssl.ca.location=${file("large", "x".repeat(600_000))}`)).rejects.toThrow("more than 512 KiB");
  await expect(ssl("ssl.key.location=-----BEGIN PRIVATE KEY-----secret")).rejects.toThrow(/^((?!secret).)*$/);
});
