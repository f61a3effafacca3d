// Settings that are valid, but have no effect on the node that has them.
import { canonicalValue, scaled, splitList } from "./definitions/definition";
import { brokerDefinitionOf, isSecretKey, topicConfigDefinitions } from "./definitions/definitions";
import { readersOf } from "./definitions/key-readers";
import { acceptable, type DynamicLayers, IGNORE } from "./dynamic-layers";
import { sharedSettingsOf } from "./shared-settings";

type Settings = ReadonlyMap<string, string>;

/** One warning for each setting that none of the node's roles reads. A setting with the default value causes no warning. */
export function settingsForOtherRoles(given: Settings, roles: readonly string[]): string[] {
  const passedOn = (roles.includes("controller") && sharedSettingsOf(given)) || {};
  return [...given]
    .filter(([key]) => !Object.hasOwn(passedOn, key))
    .filter(([key, value]) => !isSame(key, value, brokerDefinitionOf(key)?.default ?? ""))
    .flatMap(([key]) => otherRolesWarning(key, roles) ?? []);
}

function otherRolesWarning(key: string, roles: readonly string[]): string | undefined {
  const readers = readersOf(key);
  if (readers.roles.length === 0 || isRead(key, roles)) return undefined;
  const effectHere = readers.partly?.roles.some((role) => roles.includes(role))
    ? `only ${readers.partly.effect}`
    : "has no effect";
  return `${key} ${effectHere} on this node: set it on the nodes with the role ${readers.roles.join(" or ")}`;
}

/**
 * One warning for each setting of the node that a value in the cluster's metadata overrides (KIP-226), and for each
 * value that is stored for this node although only other roles read it.
 */
export function settingsAgainstStored(
  node: { nodeId: number; roles: readonly string[]; given: Settings },
  layers: DynamicLayers,
): string[] {
  const { nodeId, roles, given } = node;
  const own = new Map(acceptable(layers.own));
  const storedValues = new Map([...acceptable(layers.clusterDefault, "cluster-wide"), ...own]);
  // The node's configuration can list keys whose stored values it ignores.
  for (const key of splitList(given.get(IGNORE) ?? "")) storedValues.delete(key);
  const warnings = [...own.keys()].flatMap((key) => {
    const warning = otherRolesWarning(key, roles);
    return warning === undefined ? [] : `the dynamic configuration of node ${nodeId}: ${warning}`;
  });
  for (const [key, value] of storedValues) {
    const overridden = isRead(key, roles) ? overriddenBy(key, value, given) : undefined;
    if (overridden === undefined) continue;
    const [scope, resource] = own.has(key) ? [`node ${nodeId}`, nodeId] : ["the whole cluster", "all"];
    warnings.push(
      `${shown(overridden, given.get(overridden)!)} in the node's configuration has no effect: ` +
        `${shown(key, value)} is stored for ${scope}; ` +
        `change that with moldau config set broker ${resource} ${key}=VALUE`,
    );
  }
  return warnings;
}

/** The given key whose value would apply without the stored one, if the two differ: log.retention.hours, for example. */
function overriddenBy(key: string, value: string, given: Settings): string | undefined {
  if (given.has(key)) return isSame(key, value, given.get(key)!) ? undefined : key;
  const { synonyms = [] } = [...topicConfigDefinitions.values()].find((each) => each.synonyms[0]?.key === key) ?? {};
  const synonym = synonyms.find((each) => given.has(each.key));
  return synonym && !isSame(key, value, scaled(given.get(synonym.key)!, synonym.scale)) ? synonym.key : undefined;
}

function isRead(key: string, roles: readonly string[]): boolean {
  return readersOf(key).roles.some((role) => roles.includes(role));
}

function isSame(key: string, a: string, b: string): boolean {
  const type = brokerDefinitionOf(key)?.type ?? "string";
  return canonicalValue(type, a) === canonicalValue(type, b);
}

function shown(key: string, value: string): string {
  return isSecretKey(key) ? key : `${key}=${value}`;
}
