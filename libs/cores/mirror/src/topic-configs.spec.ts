import { selectConfigs } from "./topic-configs";

it("copies a topic's own settings, its retention, and what the source's brokers set for applications", () => {
  const [TOPIC, BROKER, DEFAULT] = [1, 4, 5];
  const configs = Object.entries({
    "segment.bytes": TOPIC,
    "segment.ms": BROKER,
    "retention.ms": DEFAULT,
    "max.message.bytes": BROKER,
    "compression.type": DEFAULT,
    "remote.storage.enable": TOPIC,
    "confluent.placement.constraints": TOPIC,
    "confluent.value.schema.validation": TOPIC,
    unknown: TOPIC,
  }).map(([name, configSource]) => ({ name, value: "1", configSource }));
  const { copied, skipped } = selectConfigs(configs, (name) => name !== "unknown");
  expect(Object.keys(copied)).toEqual([
    "confluent.value.schema.validation",
    "max.message.bytes",
    "retention.ms",
    "segment.bytes",
  ]);
  expect(skipped).toEqual(["confluent.placement.constraints", "remote.storage.enable", "unknown"]);
});
