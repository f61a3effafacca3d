import { MISSING_SECRET as GONE, SECRET_KEYS_FIELD } from "@moldau/extensions";
import { removeSecrets } from "./connector-secrets";

const recordOf = (properties: object, more = {}, key = "connector-a") => ({
  key,
  value: JSON.stringify({ properties: { "connector.class": "Any", ...properties }, ...more }),
});

it.each([
  ["database.password", "hunter2", GONE],
  ["headers", "X-Key: hunter2", GONE],
  ["snowflake.private.key", "hunter2", GONE],
  ["pin", "hunter2", GONE],
  [
    "connection.url",
    "jdbc:postgresql://db/shop?password=hunter2&ssl=true",
    `jdbc:postgresql://db/shop?password=${GONE}&ssl=true`,
  ],
  ["uri", "mongodb://app:hunter2@db/shop", `mongodb://app:${GONE}@db/shop`],
  ["connection", "Server=db;Pwd=hunter2", GONE],
  ["producer.override.sasl.jaas.config", 'Module required password="hunter2";', GONE],
])("removes the secret in %s", (key, value, rest) => {
  const declared = { [SECRET_KEYS_FIELD]: ["pin"] };
  const removed = removeSecrets(recordOf({ [key]: value, topics: "orders", unset: null }, declared))!;
  expect(removed).toEqual({
    keys: [key],
    value: recordOf({ [key]: rest, topics: "orders", unset: null }, declared).value,
  });
  expect(removeSecrets({ key: "connector-a", value: removed.value })).toBeUndefined();
});

it("keeps references, empty values and ordinary keys", () => {
  const properties = {
    "database.password": "${env:DB}",
    "connection.password": "",
    "connection.url": "jdbc:mysql://db?password=${file:/run/db:password}",
    "admin.override.sasl.jaas.config": 'Module required password="${env:KAFKA}";',
    "message.key.columns": "id",
  };
  expect(removeSecrets(recordOf(properties))).toBeUndefined();
});

it("changes only the records of connectors and tasks", () => {
  const ofKafka = { key: "task-a-0", value: '{"properties":{"task.class":"Any","password":"hunter2"}}' };
  expect(removeSecrets(ofKafka)?.keys).toEqual(["password"]);
  expect(removeSecrets(recordOf({ password: "hunter2" }, {}, "customer-a"))).toBeUndefined();
  for (const value of ['{"properties":{"password":"hunter2"}}', "{", null])
    expect(removeSecrets({ key: "task-1", value })).toBeUndefined();
});
