// Finds the extras: the settings, credentials, quotas and ACLs that a declared resource has in the cluster although no file
// declares them. `moldau apply` warns about them, and removes them with --exact.
import { COERCION_KEY, convertersOf, formerDefaultsOf, isCapture, RAW_ENCODINGS_KEY } from "@moldau/extensions";
import { aclOf, credentialOf, entityOf } from "./names";
import { type Difference, type Observed, type Resource, type ResourceName, STATE } from "./resource";
import { staysWhenUndeclared, isSame, wantedValue } from "./values";

/** Without differences, the whole resource is undeclared. */
export interface Extra extends ResourceName {
  readonly declared?: Resource;
  readonly differences: readonly Difference[];
}

/** The types of which a declared user can have further resources. */
export const ACCESS_TYPES = ["user", "quota", "acl"] as const;

/**
 * Returns the settings that the files do not declare. It skips `ownedKeys`, which the plan compares anyway, and a connector's
 * state, which is not a setting.
 */
export function extraSettings(declared: Resource, observed: Observed, ownedKeys: readonly string[]): Difference[] {
  const { type, implied, sharedKeys = [] } = declared;
  // The worker stores the format of a capture, and the keys with which a connector continues its topics, tables and folders.
  const captureFormat = isCapture(declared.fields) ? Object.keys(convertersOf("avro")) : [];
  const chosenByWorker = type === "connector" ? [...captureFormat, COERCION_KEY, RAW_ENCODINGS_KEY] : [];
  const formerDefaults = type === "connector" ? formerDefaultsOf(declared.fields) : {};
  const isFormerDefault = (key: string) => key in formerDefaults && formerDefaults[key] === observed.fields[key];
  return Object.keys({ ...observed.fields, ...implied })
    .filter((key) => !chosenByWorker.includes(key) && !isFormerDefault(key))
    .filter(
      (key) =>
        !ownedKeys.includes(key) && !sharedKeys.includes(key) && !staysWhenUndeclared(type, key) && key !== STATE,
    )
    .map((key) => ({ key, from: observed.fields[key], to: wantedValue(declared, key) }))
    .filter(({ key, from = observed.inherited?.[key], to }) => !isSame(type, { from, to }));
}

/**
 * Selects the credentials, quotas and ACLs of declared users, and the ACLs of the declared topics and groups on which
 * the files declare an ACL. Files that leave a topic's permissions to others are not compared with them.
 */
export function attachedTo(declared: readonly Resource[], candidates: readonly ResourceName[]): ResourceName[] {
  const managed = declared.filter(({ isUnmanaged }) => !isUnmanaged);
  const principals = new Set(managed.filter(({ document }) => document?.startsWith("KafkaUser ")).map(principalOf));
  // These have the format of `patternOf`, so that they can be compared with the resources of ACLs.
  const declaredPatterns = new Set(managed.map(({ type, name }) => `${type} literal ${name}`));
  const patternsWithDeclaredAcls = new Set(
    managed
      .filter(({ type }) => type === "acl")
      .map(patternOf)
      .filter((each) => declaredPatterns.has(each)),
  );
  return candidates.filter(
    (each) =>
      principals.has(principalOf(each)) || (each.type === "acl" && patternsWithDeclaredAcls.has(patternOf(each))),
  );
}

export function principalOf({ type, name }: ResourceName): string {
  if (type === "acl") return aclOf(name).principal;
  return `User:${(type === "user" ? credentialOf(name) : entityOf(name)).user ?? ""}`;
}

function patternOf({ name }: ResourceName): string {
  const { resourceType, patternType, resourceName } = aclOf(name);
  return `${resourceType} ${patternType} ${resourceName}`;
}
