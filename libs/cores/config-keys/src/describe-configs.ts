/**
 * Builds the entries of DescribeConfigs responses. A key's *synonyms* are all values that apply to it, in order of precedence:
 * the resource's own, the broker's dynamic and static ones (possibly under another key, such as log.retention.hours), and the
 * default. The first synonym is the value in force.
 */
import { DEFAULT_REPLICAS, effectiveMinIsr } from "@moldau/base";
import { canonicalValue, type ConfigDefinition, type ConfigType, scaled, type Synonym } from "./definitions/definition";
import {
  brokerConfigDefinitions,
  clientMetricsConfigDefinitions,
  groupConfigDefinitions,
  topicConfigDefinitions,
} from "./definitions/definitions";
import { listenerKeyOf } from "./definitions/listener-keys";
import { modeOfUndefined, withoutListener } from "./definitions/undefined-keys";

/** The source of a value, with DescribeConfigs' numbers. Source: ConfigEntry.ConfigSource, KIP-226, KIP-1043. */
export const ConfigSource = {
  unknown: 0,
  topic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  brokerLogger: 6,
  clientMetrics: 7,
  group: 8,
} as const;
export type ConfigSourceCode = (typeof ConfigSource)[keyof typeof ConfigSource];

/** Types with the numbers of DescribeConfigs v3+. */
export const configTypeCodes: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};

const UNKNOWN_TYPE = 0;

export interface ConfigSynonym {
  name: string;
  value: string | null;
  source: ConfigSourceCode;
}

/** One entry of a DescribeConfigs answer; the handler selects the fields of its version. */
export interface ConfigEntry {
  name: string;
  /** Null without a value, and for secrets. */
  value: string | null;
  source: ConfigSourceCode;
  isDefault: boolean;
  readOnly: boolean;
  sensitive: boolean;
  /** One of `configTypeCodes`. */
  type: number;
  /** Null if the key has no documentation. */
  documentation: string | null;
  /** All values that are set for this key, the current one first. */
  synonyms: ConfigSynonym[];
}

type Values = ReadonlyMap<string, string>;

/** The layers from which a broker's value may come; each is empty if nothing was set. */
export interface BrokerLayers {
  /** Dynamic configuration of this broker. */
  dynamic: Values;
  /** Dynamic configuration of all brokers (empty resource name). */
  dynamicDefault: Values;
  /** The process's own configuration: `config.given()`. */
  static: Values;
}

/** Every key of a topic: its own value, or else what the broker's keys imply, or else the default. */
export function describeTopic(overrides: Values, broker: BrokerLayers, replicationFactor = 1): ConfigEntry[] {
  return [...topicConfigDefinitions.values()].flatMap((definition) => {
    const synonyms = own(definition.name, overrides, ConfigSource.topic);
    if (definition.onlyWhenSet && synonyms.length === 0) return [];
    if (definition.synonyms.length > 0) synonyms.push(...brokerSynonyms(definition.synonyms, broker));
    if (definition.name === "min.insync.replicas")
      replaceDefault(synonyms, effectiveMinIsr(undefined, replicationFactor));
    return [entry(definition, synonyms, { unset: definition.default })];
  });
}

/** Shows a default that depends on the size of the cluster or topic. */
function replaceDefault(synonyms: readonly ConfigSynonym[], value: number): void {
  for (const each of synonyms) if (each.source === ConfigSource.default) each.value = String(value);
}

/** Every key of a broker. `automaticFactor` is what a new topic gets by default, and what tools may therefore request. */
export function describeBroker(broker: BrokerLayers, automaticFactor = DEFAULT_REPLICAS): ConfigEntry[] {
  const known = [...brokerConfigDefinitions.values()].flatMap((definition) => {
    const itself: Synonym = { key: definition.name, scale: 1 };
    // Kafka lists synonyms in other units, but not, for example, log.dir for log.dirs.
    const others = definition.type === "int" || definition.type === "long" ? definition.synonyms : [];
    const synonyms = brokerSynonyms([itself, ...others], broker);
    if (definition.name === "default.replication.factor") replaceDefault(synonyms, automaticFactor);
    if (definition.onlyWhenSet) {
      const set = synonyms.filter(({ source }) => source !== ConfigSource.default);
      return set.length === 0 ? [] : [entry(definition, set)];
    }
    return [entry(definition, synonyms, { readOnly: definition.mode === "read-only" })];
  });
  return [...known, ...undefinedEntries(broker)];
}

/** Keys without a definition. Their values may be secret and are not shown, except where the key is one of a listener's. */
function undefinedEntries(broker: BrokerLayers): ConfigEntry[] {
  const names = new Set([...broker.dynamic.keys(), ...broker.dynamicDefault.keys(), ...broker.static.keys()]);
  return [...names]
    .filter((name) => !brokerConfigDefinitions.has(name))
    .map((name) => {
      const base = listenerKeyOf(name)?.key ?? withoutListener(name);
      const definition = brokerConfigDefinitions.get(base ?? "");
      const keys = base === undefined ? [name] : [name, base];
      const found = brokerSynonyms(
        keys.map((key) => ({ key, scale: 1 })),
        broker,
      );
      if (definition !== undefined) return { ...entry(definition, found, { readOnly: true }), name };
      return {
        name,
        value: null,
        source: found[0]!.source,
        isDefault: false,
        readOnly: modeOfUndefined(name) === undefined,
        sensitive: true,
        type: UNKNOWN_TYPE,
        documentation: null,
        synonyms: found.map(({ name: key, source }) => ({ name: key, value: null, source })),
      };
    });
}

/** The dynamic configuration of all brokers. DescribeConfigs lists nothing else for the empty resource name. */
export function describeBrokerDefaults(dynamicDefault: Values): ConfigEntry[] {
  const known = [...dynamicDefault.keys()].flatMap((name) => {
    const definition = brokerConfigDefinitions.get(name);
    return definition ? [entry(definition, own(name, dynamicDefault, ConfigSource.dynamicDefaultBroker))] : [];
  });
  const others = undefinedEntries({ dynamic: new Map(), dynamicDefault, static: new Map() });
  return [...known, ...others.map((each) => ({ ...each, synonyms: each.synonyms.slice(0, 1) }))];
}

/** Every key of a group: its own value, or else the broker's, or else the default. */
export function describeGroup(overrides: Values, broker: BrokerLayers): ConfigEntry[] {
  return [...groupConfigDefinitions.values()].map((definition) => {
    const { name, synonyms } = definition;
    const inherited = brokerSynonyms(synonyms, broker);
    if (inherited.length === 0) {
      inherited.push({ name: synonyms[0]?.key ?? name, value: definition.default, source: ConfigSource.default });
    }
    return entry(definition, [...own(name, overrides, ConfigSource.group), ...inherited]);
  });
}

/** Every key of a client metrics subscription. As in Kafka, one that does not exist has the defaults. */
export function describeClientMetrics(set: Values): ConfigEntry[] {
  return [...clientMetricsConfigDefinitions.values()].map((definition) =>
    entry(definition, own(definition.name, set, ConfigSource.clientMetrics), { unset: definition.default }),
  );
}

/** The loggers of a process with their levels. They are not configuration keys, so there is nothing else to return (KIP-412). */
export function describeLoggers(levels: Iterable<readonly [name: string, level: string]>): ConfigEntry[] {
  const source = ConfigSource.brokerLogger;
  return Array.from(levels, ([name, value]) => ({
    name,
    value,
    source,
    isDefault: false,
    readOnly: false,
    sensitive: false,
    type: UNKNOWN_TYPE,
    documentation: null,
    synonyms: [],
  }));
}

function own(name: string, values: Values, source: ConfigSourceCode): ConfigSynonym[] {
  const value = values.get(name);
  return value === undefined ? [] : [{ name, value, source }];
}

/** A value, and the factor that converts it to the unit of the key for which it is a synonym. */
interface ScaledSynonym extends ConfigSynonym {
  scale?: number;
}

/**
 * All values that a broker has for a key and its synonyms, the current one first. As in Kafka, a default under another name is
 * not listed on its own (log.retention.hours for log.retention.ms).
 */
function brokerSynonyms(synonyms: readonly Synonym[], broker: BrokerLayers): ScaledSynonym[] {
  const found: ScaledSynonym[] = [];
  const layers = [
    [broker.dynamic, ConfigSource.dynamicBroker],
    [broker.dynamicDefault, ConfigSource.dynamicDefaultBroker],
    [broker.static, ConfigSource.staticBroker],
  ] as const;
  for (const [values, source] of layers) {
    for (const { key, scale } of synonyms) found.push(...own(key, values, source).map((each) => ({ ...each, scale })));
  }
  for (const { key, scale } of synonyms) {
    const value = brokerConfigDefinitions.get(key)?.default ?? null;
    if (value === null || (found.length === 0 && key !== synonyms[0]?.key)) continue;
    found.push({ name: key, value, source: ConfigSource.default, scale });
  }
  return found;
}

/** Builds the entry for a key from its synonyms. `unset` is the value if there are none. */
function entry(
  definition: ConfigDefinition,
  found: readonly ScaledSynonym[],
  { readOnly = false, unset = null }: { readOnly?: boolean; unset?: string | null } = {},
): ConfigEntry {
  const sensitive = definition.type === "password";
  const first = found[0];
  const value = first === undefined ? unset : canonicalValueOf(definition, first);
  return {
    name: definition.name,
    value: sensitive ? null : value,
    source: first?.source ?? ConfigSource.default,
    isDefault: (first?.source ?? ConfigSource.default) === ConfigSource.default,
    readOnly,
    sensitive,
    type: configTypeCodes[definition.type],
    documentation: definition.documentation,
    synonyms: found.map(({ name, value: given, source }) => {
      // Kafka shows the resource's own value as parsed, the broker's as it was written.
      const shown = source === ConfigSource.topic || source === ConfigSource.group ? value : given;
      return { name, value: sensitive ? null : shown, source };
    }),
  };
}

function canonicalValueOf({ type }: ConfigDefinition, { value, scale = 1 }: ScaledSynonym): string | null {
  return value === null ? null : canonicalValue(type, scaled(value.trim(), scale));
}
