import { TopicConfig } from "./topic-config";

const configOf = (values: Record<string, string>) => new TopicConfig((key) => values[key]);

it("returns the declared defaults", () => {
  const config = new TopicConfig();
  expect(config.number("segment.bytes")).toBe(2 ** 30);
  expect(config.number("flush.ms")).toBe(Infinity);
  expect(config.number("internal.segment.bytes")).toBeNaN();
  expect(config.string("compression.type")).toBe("producer");
  expect(config.boolean("remote.storage.enable")).toBe(false);
  expect(config.given("remote.storage.enable")).toBeUndefined();
  expect(config.cleanupPolicy).toMatchObject({ deletes: true, compacts: false });
});

it("reads values as Kafka does", () => {
  const config = configOf({ "segment.ms": " +07 ", "remote.storage.enable": " TRUE", "cleanup.policy": "" });
  expect(config.number("segment.ms")).toBe(7);
  expect(config.boolean("remote.storage.enable")).toBe(true);
  expect(config.cleanupPolicy).toMatchObject({ deletes: false, compacts: false });
});

it.each(["", "soon"])("takes the default in place of the number %j", (value) => {
  expect(configOf({ "retention.bytes": value }).number("retention.bytes")).toBe(-1);
});
