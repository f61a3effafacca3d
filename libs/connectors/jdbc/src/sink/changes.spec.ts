import { literalHeader, requireConfig } from "@moldau/connect";
import { Placeholder } from "@moldau/connectors-kit";
import { changeOf } from "./changes";
import { sinkKeys } from "./config";

it.each([
  ["__debezium_unavailable_value", {}],
  ["unchanged", { "unavailable.value.placeholder": "unchanged" }],
])("does not overwrite a column with the placeholder %s", (placeholder, keys) => {
  const settings = {
    ...requireConfig({ config: sinkKeys }, { "connection.url": "unused", ...keys }),
    isDebezium: false,
  };
  const value = {
    title: "new",
    real: placeholder,
    text: placeholder,
    bytes: Buffer.from(placeholder),
    list: [placeholder],
    numbers: [...Buffer.from(placeholder)],
    map: new Map([[placeholder, placeholder]]),
    base64: btoa(placeholder),
  };
  const change = changeOf(
    { topic: "t", originalTopic: "t", partition: 0, offset: 0, key: null, value, headers: [literalHeader("real")] },
    settings,
    new Placeholder(placeholder),
  );
  expect(change).toMatchObject({ others: [{ name: "title" }, { name: "real" }], presumedUnavailable: "text" });
});

it.each([
  ["r", "postgresql", 1],
  ["u", "mysql", 1],
  ["u", "postgresql", 0],
])("without headers, an event %s of %s writes %i values that equal the placeholder", (op, connector, count) => {
  const settings = { ...requireConfig({ config: sinkKeys }, { "connection.url": "unused" }), isDebezium: true };
  const value = { op, source: { connector }, after: { text: "?" } };
  const record = { topic: "t", originalTopic: "t", partition: 0, offset: 0, key: null, value };
  expect(changeOf(record, settings, new Placeholder("?"))).toHaveProperty("others.length", count);
});
