import type { PluginInfo } from "./api";
import { Catalog } from "./catalog";
import { redactJson, redactor, secretKeysOf, secretsOf } from "./secrets";

const keys = [
  { name: "pin", type: "password", aliases: ["old.pin"] },
  { name: "page.token", type: "string" },
] as const;
const catalog = new Catalog<PluginInfo>([
  { name: "x.BankConnector", aliases: [], kind: "sink", version: "1", documentation: "", keys },
]);

test("definitions decide which keys are secret, and names decide for the rest", () => {
  const names = ["pin", "old.pin", "page.token", "databse.password", "producer.override.sasl.jaas.config", "topics"];
  const properties = { "connector.class": "Bank", ...Object.fromEntries(names.map((name) => [name, "v"])) };
  expect([...secretKeysOf(properties, catalog)]).toEqual([
    "pin",
    "old.pin",
    "databse.password",
    "producer.override.sasl.jaas.config",
  ]);
});

test("passwords within URLs and JAAS configurations are removed, also when they are escaped", () => {
  const properties = {
    a: "pg://me:s3cret@db/x?ssl=1",
    b: "jdbc:x?password=other&y=1",
    "sasl.jaas.config": 'M required password="p w/d";',
  };
  const redact = redactor(secretsOf(properties, catalog));
  expect(redact("s3cret, other, p w/d, p%20w%2Fd, another")).toBe("[hidden], [hidden], [hidden], [hidden], another");
});

test("JSON stays valid", () => {
  expect(redactJson('{"a":1234,"b":"x \\" 1234"}', redactor(["1234"]))).toBe('{"a":1234,"b":"x \\" [hidden]"}');
});
