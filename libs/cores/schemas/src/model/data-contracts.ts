// A data contract is the metadata and the rules that accompany a schema. The registry stores, merges and checks them, and
// serializers run the rules. In the merge functions, `over` takes precedence over `base`. Source: Metadata.java, RuleSet.java.

import { decoded, type StaticDecode } from "@moldau/validation";
import { Code, RegistryError } from "../registry-error";
import { flag, list, object, oneOf, sortedMap, sortedSet, text, read } from "./json";

export const metadataJson = object({
  tags: sortedMap(decoded(sortedSet, (tags) => tags ?? [])),
  properties: sortedMap(text),
  sensitive: sortedSet,
});
export type Metadata = StaticDecode<typeof metadataJson>;

/** The last mode of each list combines both directions. Only such a rule may have two actions, one for each direction. */
const migrationModes = ["UPGRADE", "DOWNGRADE", "UPDOWN"];
const recordModes = ["WRITE", "READ", "WRITEREAD"];
const ruleJson = object({
  name: text,
  doc: text,
  kind: oneOf(["TRANSFORM", "CONDITION"], Code.invalidRuleSet),
  mode: oneOf([...migrationModes, ...recordModes], Code.invalidRuleSet),
  type: text,
  tags: sortedSet,
  params: sortedMap(text),
  expr: text,
  onSuccess: text,
  onFailure: text,
  disabled: flag,
});
export type Rule = StaticDecode<typeof ruleJson>;

const ruleDefaults = { kind: "TRANSFORM", mode: "WRITEREAD", disabled: false };
// Reading the rule again puts the defaults into their place in the field order.
const rules = list(decoded(ruleJson, (rule) => read(ruleJson, { ...ruleDefaults, ...rule })));
export const ruleSetJson = object({ migrationRules: rules, domainRules: rules, encodingRules: rules, enableAt: text });
export type RuleSet = StaticDecode<typeof ruleSetJson>;
const phases = ["migrationRules", "domainRules", "encodingRules"] as const;

/** The property by which two versions with the same text get different ids. */
export const VERSION_PROPERTY = "confluent:version";

export const rulesIn = (ruleSet: RuleSet | undefined): Rule[] => phases.flatMap((phase) => ruleSet?.[phase] ?? []);

export function mergeMetadata(base: Metadata | undefined, over: Metadata | undefined): Metadata | undefined {
  if (base === undefined || over === undefined) return base ?? over;
  const merged = {
    tags: { ...base.tags, ...over.tags },
    properties: { ...base.properties, ...over.properties },
    sensitive: [...(base.sensitive ?? []), ...(over.sensitive ?? [])],
  };
  return read(metadataJson, merged);
}

export function withVersion(metadata: Metadata | undefined, version: number | string): Metadata | undefined {
  return mergeMetadata(metadata, { properties: { [VERSION_PROPERTY]: `${version}` } });
}

/** A rule replaces the one with its name. */
export function mergeRuleSets(base: RuleSet | undefined, over: RuleSet | undefined): RuleSet | undefined {
  if (base === undefined || over === undefined) return base ?? over;
  const merged = { ...base, ...over };
  for (const phase of phases) {
    const newer = over[phase] ?? [];
    const replaced = new Set(newer.map(({ name }) => name));
    merged[phase] = [...(base[phase] ?? []).filter(({ name }) => !replaced.has(name)), ...newer];
  }
  return read(ruleSetJson, merged);
}

export function withoutRules(ruleSet: RuleSet, names: ReadonlySet<string | undefined>): RuleSet {
  const rest = { ...ruleSet };
  for (const phase of phases) rest[phase] = ruleSet[phase]?.filter(({ name }) => !names.has(name));
  return read(ruleSetJson, rest);
}

export function checkRuleSet(ruleSet: RuleSet | undefined): void {
  const names = new Set<string | undefined>();
  for (const phase of phases) {
    for (const [i, rule] of (ruleSet?.[phase] ?? []).entries()) {
      const problem = names.has(rule.name)
        ? `has the name ${rule.name}, like another rule`
        : problemOf(rule, phase === "migrationRules" ? migrationModes : recordModes);
      if (problem !== undefined) throw new RegistryError(Code.invalidRuleSet, `${phase}[${i}] ${problem}`);
      names.add(rule.name);
    }
  }
}

function problemOf({ name = "", type, mode = "", onSuccess, onFailure }: Rule, modes: string[]): string | undefined {
  if (!/^[\p{L}_][\p{L}\p{Nd}_-]{0,63}$/u.test(name)) {
    return "needs a name of at most 64 letters, digits, _ and -, beginning with a letter or _";
  }
  if (type === undefined) return "needs a type";
  if (!modes.includes(mode)) return `needs one of the modes ${modes.join(", ")}`;
  const hasTwoActions = [onSuccess, onFailure].some((action) => action?.includes(","));
  return hasTwoActions && mode !== modes.at(-1) ? `has two actions, which needs the mode ${modes.at(-1)}` : undefined;
}
