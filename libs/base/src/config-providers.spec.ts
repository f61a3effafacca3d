import { posix } from "node:path";
import { provideSettings } from "./config-providers";

const files: Record<string, string> = {
  "/secrets/a.properties": "user=ada\na\\:b=colon\n",
  "/secrets/password": "tea\n",
  "/secrets-old/password": "old",
  "/C:/a": "user=bob",
};
const providers = {
  "config.providers": "env, file,dir,vault",
  "config.providers.env.class": "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
  "config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
  "config.providers.dir.class": "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
  "config.providers.vault.class": "example.VaultProvider",
};

const provide = (value: string, more: Record<string, string> = {}) =>
  provideSettings(new Map(Object.entries({ ...providers, ...more, key: value })), {
    env: { APP_NAME: "$& shop", HOME: "/home" },
    resolvePath: (...parts) => posix.resolve("/", ...parts),
    readFile(path) {
      if (files[path] === undefined) throw new Error("no such file");
      return files[path];
    },
  });

it.each([
  ["${env:APP_NAME}", "$& shop"],
  ["${file:/secrets/a.properties:user}/${dir:/secrets:password}", "ada/tea"],
  ["${file:/secrets/a.properties:a:b}", "colon"],
  ["${file:C:/a:user}", "bob"],
  ["${other:x} ${user}", "${other:x} ${user}"],
])("%s is %s", (value, provided) => {
  const { values, problems } = provide(value);
  expect([[...values], problems.size]).toEqual([[["key", provided]], 0]);
});

const limits = {
  "config.providers.env.param.allowlist.pattern": "APP_.*",
  "config.providers.dir.param.allowed.paths": "/secrets",
};

it.each([
  ["${env:APP_NONE}", "the variable is not set"],
  ["${env:HOME}", "allowlist.pattern"],
  ["${file:/secrets/a.properties:none}", "no such key"],
  ["${dir:/secrets-old:password}", "allowed.paths"],
  ["${dir:/secrets:../secrets-old/password}", "allowed.paths"],
  ["${vault:a:b}", "config.providers.vault.class: expected one of"],
])("%s is reported", (value, cause) => {
  expect(provide(value, limits).problems.get("key")).toContain(cause);
});

it("provides what the limits allow", () => {
  expect(provide("${env:APP_NAME}:${dir:/secrets/:password}", limits).values.get("key")).toBe("$& shop:tea");
});
