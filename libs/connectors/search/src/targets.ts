// The index or data stream of a topic.
import { ConfigError, DataError } from "@moldau/connect";
import type { SearchConfig } from "./config";

export interface Target {
  readonly name: string;
  readonly isDataStream: boolean;
  /** The user creates the index or data stream, and the connector must not. */
  readonly isExternal: boolean;
}

const NAME_BYTES_MAX = 255;
/** Among these are the characters of wildcards, lists, date math and remote clusters. */
const FORBIDDEN = /[\\/*?"<>|,#: \p{Cc}\p{Cs}]/u;
const MAPPING_KEY = "topic.to.external.resource.mapping";

/**
 * Checks the settings, and returns a function that gives the target of a topic. That function throws a `DataError` if the
 * topic cannot name an index.
 * @throws ConfigError
 */
export function targetsOf(config: SearchConfig): (topic: string) => Target {
  const { "data.stream.type": type, "data.stream.dataset": dataset, "external.resource.usage": usage } = config;
  const hasType = type !== "" && type.toUpperCase() !== "NONE";
  if (hasType !== (dataset !== "")) {
    const key = hasType ? "data.stream.dataset" : "data.stream.type";
    throw new ConfigError("Set both data.stream.type and data.stream.dataset, or neither.", { key });
  }
  const isExternal = usage !== "DISABLED";
  const isDataStream = isExternal ? usage.endsWith("DATASTREAM") : hasType;
  if (isDataStream && (config["write.method"] === "UPSERT" || config["behavior.on.null.values"] === "DELETE")) {
    const key = config["write.method"] === "UPSERT" ? "write.method" : "behavior.on.null.values";
    throw new ConfigError(`A data stream can only be appended to. Change ${key}.`, { key });
  }
  const mapped = mappedNames(config);
  if (isExternal && mapped.size === 0) {
    throw new ConfigError(`external.resource.usage=${usage} needs ${MAPPING_KEY}.`, { key: MAPPING_KEY });
  }
  const derivedName = (topic: string): string => {
    const namespace = config["data.stream.namespace"].replaceAll("${topic}", () => topic);
    return (hasType ? `${type}-${dataset}-${namespace}` : topic.replace(/^[-_]/, "")).toLowerCase();
  };
  const problem = hasType && problemOf(derivedName("topic"));
  if (problem) throw new ConfigError(`The name of the data stream ${problem}.`, { key: "data.stream.dataset" });

  let last: { topic: string; target: Target } | undefined;
  return (topic) => {
    if (last?.topic === topic) return last.target;
    let name = mapped.get(topic);
    if (name === undefined) {
      if (isExternal) throw new ConfigError(`${MAPPING_KEY} has no name for the topic ${topic}.`, { key: MAPPING_KEY });
      name = derivedName(topic);
      // A transform can take the topic from a record's value, which must not reach the cluster's own indices.
      const problem = name.startsWith(".") ? "starts with a dot, as system indices do" : problemOf(name);
      if (problem) throw new DataError(`The topic ${JSON.stringify(topic)} cannot name an index: it ${problem}.`);
    }
    last = { topic, target: { name, isDataStream, isExternal } };
    return last.target;
  };
}

/** Returns the mapped names, by topic. @throws ConfigError */
export function mappedNames(config: SearchConfig): ReadonlyMap<string, string> {
  return new Map(
    config[MAPPING_KEY].map((pair) => {
      const [topic, name] = pair.split(":").map((part) => part.trim()) as [string, string];
      const problem = problemOf(name);
      if (problem) throw new ConfigError(`The name ${name} ${problem}.`, { key: MAPPING_KEY });
      return [topic, name];
    }),
  );
}

function problemOf(name: string): string | undefined {
  if (FORBIDDEN.test(name)) return `contains ${JSON.stringify(FORBIDDEN.exec(name)![0])}`;
  if (/^$|^[-_+]|^\.\.?$/.test(name)) return "is empty, or starts with -, _ or +";
  return Buffer.byteLength(name) > NAME_BYTES_MAX ? `has more than ${NAME_BYTES_MAX} bytes` : undefined;
}
