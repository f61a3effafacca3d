/**
 * Completes and checks the configuration of a capture, which is a source connector that keeps one compacted topic equal to
 * each table of a database. Those topics must stay readable from their beginning, so the format is chosen once, and stored.
 */
import type { ConfigProblem, Properties } from "@moldau/connect";
import { convertersOf, isCapture, isConverterKey } from "@moldau/extensions";
import type { Herder } from "../herder/herder";
import { resolveConfig } from "../security/resolve-config";

/**
 * Adds converters to a capture that names none: the stored ones, or else those for the records in its topics. A new capture
 * gets Avro if the worker has a registry, and JSON otherwise.
 */
export async function withCaptureFormat(herder: Herder, config: Properties): Promise<Properties> {
  if (!isCapture(config) || !config["topic.prefix"] || Object.keys(config).some(isConverterKey)) return config;
  const stored = herder.store.config.connectors.get(config.name ?? "")?.config;
  if (stored)
    return { ...config, ...Object.fromEntries(Object.entries(stored).filter(([key]) => key in convertersOf("avro"))) };
  if (herder.settings.defaultRegistry === undefined) return { ...config, ...convertersOf("json") };
  const { config: probe } = resolveConfig({ ...config, ...convertersOf("json") }, herder.settings);
  // The validation reports what is wrong with the configuration.
  const found = await herder.runtime.formatInTopics(probe).catch(() => undefined);
  return { ...config, ...convertersOf(found ?? "avro") };
}

/** Rejects a change of a capture's topics or format, and a topic prefix that another capture has. */
export function captureProblems({ store }: Herder, config: Properties): ConfigProblem[] {
  if (!isCapture(config) || !config["topic.prefix"]) return [];
  const stored = store.config.connectors.get(config.name ?? "")?.config;
  const withoutPackage = (value = "") => value.trim().replace(/^.*\.(?=\w+Converter$)/, "");
  const changed = ["topic.prefix", "key.converter", "value.converter"].filter(
    (key) => stored && isCapture(stored) && withoutPackage(stored[key]) !== withoutPackage(config[key]),
  );
  const withSamePrefix = [...store.config.connectors.values()].filter(
    (other) =>
      other.name !== config.name && isCapture(other.config) && other.config["topic.prefix"] === config["topic.prefix"],
  );
  return [
    ...changed.map((key) => ({ key, message: `A capture cannot change ${key}. Remove it, and create it again.` })),
    ...withSamePrefix.map(({ name }) => ({
      key: "topic.prefix",
      message: `The capture ${name} owns the topics with this prefix. Choose another one.`,
    })),
  ];
}
