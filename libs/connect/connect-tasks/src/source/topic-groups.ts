// The settings of the topics that a source creates (KIP-158).
import { checkPattern, JavaPattern } from "@moldau/base";
import { type ConfigDefinition, type Properties, withPrefix } from "@moldau/connect";
import type { Findings } from "../connector/findings";

export interface TopicGroup {
  matches(topic: string): boolean;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Properties;
}

const PREFIX = "topic.creation.";
const count = {
  type: "int",
  min: -1,
  check: (value: number) => (value === 0 ? "The value must be positive, or -1 for the cluster's default." : undefined),
} as const;
const patterns = { type: "list", check: (list: string[]) => list.map(checkPattern).find(Boolean) } as const;
const groupKeys = {
  partitions: count,
  "replication.factor": count,
  include: patterns,
  exclude: patterns,
} as const satisfies ConfigDefinition;

/**
 * Reads the `topic.creation.*` keys. The first group that matches a topic applies, and the last one, `default`, matches all.
 * The list is empty if the connector has no such keys.
 */
export function readTopicGroups(names: readonly string[], properties: Properties, findings: Findings): TopicGroup[] {
  const keys = Object.keys(properties).filter((key) => key.startsWith(PREFIX) && key !== `${PREFIX}groups`);
  const all = [...names.filter((name) => name !== "default"), "default"];
  for (const key of keys.filter((each) => !all.some((name) => each.startsWith(`${PREFIX}${name}.`)))) {
    const cause =
      key === `${PREFIX}enable` ? "it is not a key of connectors" : `${PREFIX}groups does not list its group`;
    findings.unused.push({ key, message: `${key} has no effect, because ${cause}.` });
  }
  if (!keys.some((key) => all.some((name) => key.startsWith(`${PREFIX}${name}.`)))) return [];

  const groups = all.map((name) => {
    const prefix = `${PREFIX}${name}.`;
    const config = findings.parse({ config: groupKeys }, properties, {
      prefix,
      isListed: false,
      isForeign: () => true,
    });
    const configs = Object.entries(withPrefix(properties, prefix)).filter(([key]) => !Object.hasOwn(groupKeys, key));
    return { name, config, configs: Object.fromEntries(configs) };
  });
  const defaults = groups.at(-1)!.config;
  return groups.map(({ name, config, configs }) => {
    const isIn = (list: readonly string[] = [], topic: string) =>
      list.some((each) => new JavaPattern(each).matches(topic));
    return {
      matches: (topic) => name === "default" || (isIn(config?.include, topic) && !isIn(config?.exclude, topic)),
      partitions: config?.partitions ?? defaults?.partitions ?? -1,
      replicationFactor: config?.["replication.factor"] ?? defaults?.["replication.factor"] ?? -1,
      configs,
    };
  });
}
