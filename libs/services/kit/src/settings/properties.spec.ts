import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Properties } from "./properties";
import { clientOf } from "./service-settings";

const folder = mkdtempSync(join(tmpdir(), "moldau-service-"));
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ["SCHEMA_REGISTRY_", "SCHEMA_REGISTRY_OPTS"],
  ["KAFKA_REST_", "KAFKAREST_OPTS"],
])("%s reads the JAAS file in %s", async (prefix, variable) => {
  const file = join(folder, "a b.conf");
  writeFileSync(file, '\uFEFFKafkaClient { PlainLoginModule required username="ada" password="tea"; };');
  const env = { [variable]: `-Xmx1g -Djava.security.auth.login.config="${file}"` };
  const properties = new Properties(prefix, { text: "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN", env });
  const { sasl } = await clientOf(properties, { bootstrapKey: "servers", prefix: "", otherwise: undefined });
  expect(sasl).toMatchObject({ username: "ada", password: "tea" });
});

it("reads values of config providers", () => {
  const text = "config.providers=env\nconfig.providers.env.class=EnvVarConfigProvider\na=${env:A}\nb=${env:B}";
  const properties = new Properties("SCHEMA_REGISTRY_", { text, env: { A: "1" } });
  expect(properties.text("a")).toBe("1");
  expect(() => properties.text("b")).toThrow("the variable is not set");
});
