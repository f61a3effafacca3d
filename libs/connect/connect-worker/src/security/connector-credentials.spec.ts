import { CREDENTIAL_KEYS, shareCredentials } from "./connector-credentials";
import { resolveConfig } from "./resolve-config";

const [producer, consumer, admin] = CREDENTIAL_KEYS as [string, string, string];
const login = (user: string, password = "old") =>
  `ScramLoginModule required username="${user}" password="${password}";`;

it("gives one client's credentials and mechanism to the others", () => {
  expect(shareCredentials({ [consumer]: login("ann"), "consumer.override.sasl.mechanism": "PLAIN" }, [])).toMatchObject(
    {
      [producer]: login("ann"),
      [admin]: login("ann"),
      "admin.override.sasl.mechanism": "PLAIN",
    },
  );
});

it("gives a new password to the clients of the same user", () => {
  const config = { [producer]: login("ann"), [consumer]: login("ann", "new"), [admin]: login("bob") };
  expect(shareCredentials(config, [producer, admin])).toEqual({ ...config, [producer]: login("ann", "new") });
});

it.each([
  [{}, "ann:old"],
  [{ "value.converter.basic.auth.user.info": "bob:own" }, "bob:own"],
  [{ "value.converter.schema.registry.url": "https://other" }, undefined],
  [{ "producer.override.bootstrap.servers": "other:9092" }, undefined],
  [
    {
      "value.converter.schema.registry.url": "https://other",
      "value.converter.basic.auth.credentials.source": "SASL_INHERIT",
    },
    "ann:old",
  ],
])("with %j, the registry gets the credentials %s", (keys, expected) => {
  const defaultRegistry = { "schema.registry.url": "https://registry", "basic.auth.user.info": "worker:s3cret" };
  const given = { "value.converter": "AvroConverter", [producer]: login("ann"), ...keys };
  const { properties } = resolveConfig(given, { providerKeys: new Map(), env: {}, defaultRegistry }).config;
  expect(properties["value.converter.basic.auth.user.info"]).toBe(expected);
});
