// What the client's own end-to-end tests leave out.
const { expect, test } = require("@jest/globals");
const { FieldEncryptionExecutor } = require("@confluentinc/schemaregistry/dist/rules/encryption/encrypt-executor");
const { LocalKmsDriver } = require("@confluentinc/schemaregistry/dist/rules/encryption/localkms/local-driver");
const { SchemaRegistryClient } = require("@confluentinc/schemaregistry/dist/schemaregistry-client");
const { AvroDeserializer, AvroSerializer } = require("@confluentinc/schemaregistry/dist/serde/avro");
const { SerdeType } = require("@confluentinc/schemaregistry/dist/serde/serde");

test("a topic's associated subject encrypts a field, with keys in the registry", async () => {
  LocalKmsDriver.register();
  // Each client gets an executor with an empty cache of keys.
  const connect = () => {
    FieldEncryptionExecutor.register();
    return new SchemaRegistryClient({ baseURLs: [process.env.REGISTRY_URL] });
  };
  const client = connect();
  const fields = [{ name: "card", type: "string", "confluent:tags": ["PII"] }];
  const params = { "encrypt.kek.name": "cards", "encrypt.kms.type": "local-kms", "encrypt.kms.key.id": "key" };
  await client.register("payment", {
    schema: JSON.stringify({ type: "record", name: "Payment", fields }),
    ruleSet: { domainRules: [{ name: "hide", type: "ENCRYPT", tags: ["PII"], params }] },
  });
  const resource = { resourceName: "payments", resourceNamespace: "shop", resourceId: "1" };
  await client.createAssociation({ ...resource, associations: [{ subject: "payment" }] });

  const ruleConfig = { secret: "local" };
  const serializer = new AvroSerializer(client, SerdeType.VALUE, { useLatestVersion: true, ruleConfig });
  const bytes = await serializer.serialize("payments", { card: "1234-5678" });
  expect(bytes.includes("1234-5678")).toBe(false);
  const deserializer = new AvroDeserializer(connect(), SerdeType.VALUE, { ruleConfig });
  expect(await deserializer.deserialize("payments", bytes)).toEqual({ card: "1234-5678" });
});
