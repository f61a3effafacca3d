// What the fields for configuration keys offer and accept, from the keys' definitions.
import {
  brokerConfigDefinitions,
  brokerDefinitionOf,
  type ConfigDefinition,
  groupConfigDefinitions,
  topicConfigDefinitions,
  unitOf,
} from "@moldau/config";
import { type ConfigKey, type ConfigResource, parseQuantity, type Unit } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";

type ResourceType = ConfigResource["type"];

const LONG_MAX = "9223372036854775807";
const definitions = { topic: topicConfigDefinitions, broker: brokerConfigDefinitions, group: groupConfigDefinitions };

/** A key that this release does not define gets a plain text field. */
export function configKeyOf(type: ResourceType, key: string): ConfigKey {
  const definition = type === "broker" ? brokerDefinitionOf(key) : definitions[type].get(key);
  const isInteger = ["short", "int", "long"].includes(definition?.type ?? "");
  const unit = isInteger ? unitOf(key) : undefined;
  return {
    key,
    unit: unit === undefined || unit === "ratio" ? null : (unit as Unit),
    unlimited: unlimitedOf(definition),
    allowed: definition?.type === "boolean" ? ["true", "false"] : [...(definition?.allowed ?? [])],
    isList: definition?.type === "list",
    min: definition?.min ?? null,
    max: definition?.max ?? null,
    isSecret: definition?.type === "password",
    documentation: definition?.documentation ?? "",
  };
}

/** The keys that have an effect, and that can be set on a resource, or for all brokers. */
export function settableKeys(type: ResourceType): ConfigKey[] {
  return [...definitions[type].values()]
    .filter(({ mode, inert }) => inert === undefined && (type !== "broker" || mode === "cluster-wide"))
    .map(({ name }) => name)
    .sort()
    .map((key) => configKeyOf(type, key));
}

/** Converts a duration or a size to the plain number that the cluster expects. @throws HttpError */
export function plainValue(type: ResourceType, { key, value }: { key: string; value: string }): string {
  const parsed = parseQuantity(value, configKeyOf(type, key));
  if ("problem" in parsed) throw new HttpError(400, `invalid value for ${key}: ${parsed.problem}`);
  return parsed.value;
}

/** The value that means "no limit" for a key, or null if it has none. */
function unlimitedOf(definition: ConfigDefinition | undefined): string | null {
  if (/^(log\.)?(local\.)?retention\./.test(definition?.name ?? "") && !definition!.name.includes("check")) return "-1";
  return definition?.default === LONG_MAX ? LONG_MAX : null;
}
