/**
 * All configuration keys of topics, nodes, groups and client metrics, and the validation of single values. The keys are
 * declared by subject in the neighboring files, as objects that are named `…Rows`.
 */
import type { KeyName } from "@moldau/base";
import { accessRows } from "./access-definitions";
import { absentBrokerRows, absentGroupRows } from "./absent-feature-definitions";
import { balancerRows } from "./balancer-definitions";
import { mirrorRows } from "./mirror-definitions";
import { brokerClusterRows } from "./broker-cluster-definitions";
import { brokerGroupRows } from "./broker-group-definitions";
import { brokerLogRows } from "./broker-log-definitions";
import { brokerNetworkRows } from "./broker-network-definitions";
import { deploymentRows } from "./deployment-definitions";
import { restoreRows } from "./restore-definitions";
import { clusterSecurityRows } from "./cluster-security-definitions";
import { clientMetricsRows } from "./client-metrics-definitions";
import {
  type ConfigDefinition,
  type ConfigType,
  definitionOf,
  type KeyDeclarations,
  splitList,
  validateValue,
} from "./definition";
import { groupRows } from "./group-definitions";
import { listenerKeyOf } from "./listener-keys";
import { loginRows } from "./login-definitions";
import { moldauRows } from "./moldau-definitions";
import { requestRows } from "./request-definitions";
import { schemaBrokerRows, schemaTopicRows } from "./schema-definitions";
import { repairBrokerRows, repairTopicRows } from "./repair-definitions";
import { tieringBrokerRows, tieringTopicRows } from "./tiering-definitions";
import { shareBrokerRows, shareGroupRows, shareTopicRows } from "./share-definitions";
import { streamsBrokerRows, streamsGroupRows } from "./streams-definitions";
import { tlsRows } from "./tls-definitions";
import { topicRows } from "./topic-definitions";
import { brokerDefinitionsOf, type BrokerKeyName, topicDefinitionOf, type TopicKeyDefinition } from "./topic-key";

export type ConfigDefinitions = ReadonlyMap<string, ConfigDefinition>;

function byName<Definition extends ConfigDefinition>(definitions: Definition[]): ReadonlyMap<string, Definition> {
  return new Map(definitions.sort((a, b) => (a.name < b.name ? -1 : 1)).map((each) => [each.name, each]));
}

function table(declarations: KeyDeclarations, derived: readonly ConfigDefinition[] = []): ConfigDefinitions {
  return byName([...Object.entries(declarations).map((row) => definitionOf(...row)), ...derived]);
}

const topicKeys = { ...topicRows, ...schemaTopicRows, ...tieringTopicRows, ...repairTopicRows, ...shareTopicRows };

export type TopicKey<Type extends ConfigType = ConfigType> = KeyName<typeof topicKeys, Type>;

/** Keys of a topic, by name, in alphabetical order. */
export const topicConfigDefinitions: ReadonlyMap<string, TopicKeyDefinition> = byName(
  Object.entries(topicKeys).map((row) => topicDefinitionOf(...row)),
);

/** Whether a topic's key belongs to tiered storage. */
export function isTieringKey(name: string): boolean {
  return Object.hasOwn(tieringTopicRows, name);
}

const nodeKeys = {
  ...absentBrokerRows,
  ...accessRows,
  ...balancerRows,
  ...mirrorRows,
  ...brokerClusterRows,
  ...brokerGroupRows,
  ...brokerLogRows,
  ...brokerNetworkRows,
  ...loginRows,
  ...clusterSecurityRows,
  ...deploymentRows,
  ...restoreRows,
  ...moldauRows,
  ...requestRows,
  ...schemaBrokerRows,
  ...tieringBrokerRows,
  ...repairBrokerRows,
  ...shareBrokerRows,
  ...streamsBrokerRows,
  ...tlsRows,
};

export type NodeKey<Type extends ConfigType = ConfigType> =
  | KeyName<typeof nodeKeys, Type>
  | BrokerKeyName<typeof topicKeys, Type>;

/** Keys of a node (any role), by name, in alphabetical order. */
export const brokerConfigDefinitions: ConfigDefinitions = table(
  nodeKeys,
  Object.entries(topicKeys).flatMap((row) => brokerDefinitionsOf(...row)),
);

/** The definition of a node's key, also of one that holds for a single listener (`listener.name.NAME.KEY`). */
export function brokerDefinitionOf(key: string): ConfigDefinition | undefined {
  return brokerConfigDefinitions.get(key) ?? brokerConfigDefinitions.get(listenerKeyOf(key)?.key ?? "");
}

/** Whether the value of a node's key must be hidden. That includes unknown keys, because Kafka's plug-ins may have passwords. */
export function isSecretKey(key: string): boolean {
  return (brokerDefinitionOf(key)?.type ?? "password") === "password";
}

const groupKeys = { ...groupRows, ...shareGroupRows, ...streamsGroupRows, ...absentGroupRows };

export type GroupKey<Type extends ConfigType = ConfigType> = KeyName<typeof groupKeys, Type>;

/** Keys of a group, by name, in alphabetical order. */
export const groupConfigDefinitions: ConfigDefinitions = table(groupKeys);

export type ClientMetricsKey<Type extends ConfigType = ConfigType> = KeyName<typeof clientMetricsRows, Type>;

/** Keys of a client metrics subscription, by name, in alphabetical order. */
export const clientMetricsConfigDefinitions: ConfigDefinitions = table(clientMetricsRows);

/** What is wrong with a topic's key or value, as one sentence; undefined if it may be set. */
export function validateTopicConfig(name: string, value: string): string | undefined {
  return validateFrom(topicConfigDefinitions, "topic", name, value);
}

/** What is wrong with a group's key or value, as one sentence; undefined if it may be set. */
export function validateGroupConfig(name: string, value: string): string | undefined {
  return validateFrom(groupConfigDefinitions, "group", name, value);
}

/** Checks the patterns in `match`. The caller provides it, because the engine for them is loaded on demand. */
export type MatchProblem = (value: string) => string | undefined;

/** What is wrong with a key or value of a subscription, as one sentence; undefined if it may be set. */
export function validateSubscriptionConfig(
  name: string,
  value: string,
  matchProblem: MatchProblem,
): string | undefined {
  const definition = clientMetricsConfigDefinitions.get(name);
  if (!definition) return `Unknown client metrics configuration: ${name}`;
  if (name === "match") return matchProblem(value);
  const wrong = validateFrom(clientMetricsConfigDefinitions, "client metrics", name, value);
  if (!wrong || !/^\d+$/.test(value)) return wrong;
  const { min, max } = definition;
  return `Invalid value ${value} for ${name}, interval must be between ${min} and ${max} (1 hour)`;
}

/** What is wrong with a broker's key or value, as one sentence; undefined if it may be set. */
export function validateBrokerConfig(name: string, value: string): string | undefined {
  return validateFrom(brokerConfigDefinitions, "broker", name, value);
}

function validateFrom(definitions: ConfigDefinitions, kind: string, name: string, value: string): string | undefined {
  const definition = definitions.get(name);
  if (!definition) return `Unknown ${kind} config name: ${name}`;
  const wrong = validateValue(definition, value);
  if (wrong === undefined) return undefined;
  return `Invalid value ${wrongPart(definition, value)} for configuration ${name}: ${kafkaProblemText(definition, value) ?? wrong}`;
}

/** Returns the part that Kafka names: the first invalid item of a list, or else the value. */
function wrongPart({ type, allowed }: ConfigDefinition, value: string): string {
  const item = type === "list" && allowed && splitList(value).find((each) => !allowed.includes(each));
  return item || value;
}

/** Kafka's own messages for a value of the wrong type or out of range, since programs may parse them. Source: ConfigDef. */
function kafkaProblemText({ type, min, max, allowed }: ConfigDefinition, value: string): string | undefined {
  const text = value.trim();
  switch (type) {
    case "boolean":
      return /^(true|false)$/i.test(text) ? undefined : "Expected value to be either true or false";
    case "short":
    case "int":
    case "long":
    case "double":
      if (type === "double" ? Number.isNaN(Number(text || NaN)) : !/^[+-]?\d+$/.test(text))
        return `Not a number of type ${type.toUpperCase()}`;
      if (min !== undefined && Number(text) < min) return `Value must be at least ${min}`;
      return max !== undefined && Number(text) > max ? `Value must be no more than ${max}` : undefined;
    default: {
      const items = type === "list" ? splitList(text) : [text];
      if (allowed === undefined || items.every((item) => allowed.includes(item))) return undefined;
      return `String must be one of: ${allowed.join(", ")}`;
    }
  }
}
