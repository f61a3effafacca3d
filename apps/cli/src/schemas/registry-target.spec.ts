import { registryOptions } from "@moldau/admin-kit";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

const login = { username: "ada", password: "secret" };
const named = { "schema.registry.url": "https://schemas.test" };
const withOwn = { ...named, "basic.auth.user.info": "a:b" };

it.each<[string | undefined, Record<string, string>, object | undefined]>([
  ["https://kafka.test:8081", {}, login],
  [undefined, named, login],
  [undefined, withOwn, { header: `Basic ${btoa("a:b")}` }],
  [undefined, {}, undefined],
  ["kafka.test:8081", {}, undefined],
  ["https://schemas.test,https://other.test", named, undefined],
  ["https://other.test", withOwn, undefined],
])("--registry %s with %j logs in by %j", async (given, properties, auth) => {
  const cluster = { bootstrap: ["kafka.test:9093"], tls: true, sasl: { mechanism: "PLAIN" as const, ...login } };
  const target = { ...cluster, properties: new Map(Object.entries(properties)) };
  expect((await registryOptions(target, given, fakeTerminal(new FakeCluster()))).auth).toEqual(auth);
});
