import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { resolveConfig } from "./resolve-config";

const folder = mkdtempSync(join(tmpdir(), "moldau-providers-"));
const [allowed, other] = [join(folder, "allowed"), join(folder, "other")];
const providers = {
  "config.providers": "file,env",
  "config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
  "config.providers.env.class": "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
};
const allowLists = {
  "config.providers.file.param.allowed.paths": allowed,
  "config.providers.env.param.allowlist.pattern": "DB_.*",
};
const resolve = (value: string, keys: object = { ...providers, ...allowLists }) =>
  resolveConfig(
    { key: value },
    { providerKeys: new Map(Object.entries(keys)), env: { DB_USER: "ann", OTHER: "s3cret" } },
  );

beforeAll(() => {
  for (const each of [allowed, other]) {
    mkdirSync(each);
    writeFileSync(join(each, "db"), "\uFEFFpassword=s3cret\r\n");
  }
  symlinkSync(other, join(allowed, "link"), "junction");
});
afterAll(() => rmSync(folder, { recursive: true }));

it("replaces references, and lists their values as secrets", () => {
  expect(resolve(`\${env:DB_USER}:\${file:${join(allowed, "db")}:password} \${topic:x}`)).toEqual({
    config: { properties: { key: "ann:s3cret ${topic:x}" }, secrets: ["ann", "s3cret"] },
    problems: [],
  });
});

it.each([
  ["another variable", "${env:OTHER}"],
  ["another folder", `\${file:${join(other, "db")}:password}`],
  ["a parent folder", `\${file:${allowed}/../other/db:password}`],
  ["a link to another folder", `\${file:${join(allowed, "link", "db")}:password}`],
])("does not read %s", (_, reference) => {
  const result = resolve(reference);
  expect(result.problems).toHaveLength(1);
  expect(JSON.stringify(result)).not.toContain("s3cret");
});

it("names the key with which the operator allows a reference", () => {
  expect(resolve("${env:DB_USER}", providers).problems[0]?.message).toContain(
    "config.providers.env.param.allowlist.pattern",
  );
  expect(resolve("${env:DB_USER}", {}).problems[0]?.message).toContain("config.providers does not list env");
});

it("gives the worker's registry credentials only to a connector that has neither its own registry nor credentials", () => {
  const defaultRegistry = { "schema.registry.url": "https://registry", "basic.auth.user.info": "worker:s3cret" };
  const added = (keys: object) => {
    const given = { "value.converter": "AvroConverter", ...keys };
    const { properties } = resolveConfig(given, { providerKeys: new Map(), env: {}, defaultRegistry }).config;
    return Object.keys(properties).filter((key) => !(key in given));
  };
  expect(added({})).toEqual(["value.converter.schema.registry.url", "value.converter.basic.auth.user.info"]);
  expect(added({ "value.converter.schema.registry.url": "https://other" })).toEqual([]);
  expect(added({ "producer.override.sasl.jaas.config": "…" })).toEqual(["value.converter.schema.registry.url"]);
});
