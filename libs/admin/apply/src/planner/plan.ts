// The planner of `moldau apply`. It computes the changes from three inputs, without I/O: what the files declare, what was
// observed in the cluster, and the ownership records. Such a record says which owner has applied a resource, and which of its
// keys. Only owned keys are reset, and only owned resources are pruned, when the files no longer declare them.
//
// The cluster's `id`, `origin` and `revision` of a resource show whether it was recreated or changed since it was recorded. A
// `fingerprint` is the hash of a secret that the cluster does not return.
import { neededFirst } from "./dependencies";
import { type Extra, extraSettings } from "./extras";
import {
  type Change,
  type Difference,
  keyOf,
  type Observed,
  type Ownership,
  type Resource,
  RESOURCE_TYPES,
  type ResourceName,
  STATE,
} from "./resource";
import { type Hazards, hazardsOfConnector, obstacleOfTopic, risksOfDeletion, risksOfTopic, topicsInUse } from "./risks";
import { staysWhenUndeclared, isSame, wantedValue } from "./values";

export interface PlanInput {
  readonly declared: readonly Resource[];
  /** `observed` and `ownerships` are keyed by `keyOf`. */
  readonly observed: ReadonlyMap<string, Observed>;
  readonly ownerships: ReadonlyMap<string, Ownership>;
  readonly owner: string;
  /** Nothing that these documents have ever declared is pruned. */
  readonly paused?: readonly string[];
  /** The credentials, quotas and ACLs without an owner that belong to declared resources. */
  readonly attached?: readonly ResourceName[];
  /** Why each dead-letter topic of a declared queue or group cannot be deleted. */
  readonly deadLetterTopics?: ReadonlyMap<string, string> | undefined;
  /** Also removes the extras: settings and access that the files do not declare (see extras.ts). */
  readonly exact?: boolean | undefined;
  readonly prune?: boolean | undefined;
  /** No owner was named. Other sets of files may then have the same one, so pruning cannot tell their resources from its own. */
  readonly isOwnerShared?: boolean | undefined;
  /** Prunes a resource although its revision has changed. An operator does, because it reverts all changes by hand. */
  readonly prunesRewritten?: boolean | undefined;
  readonly takeOver?: boolean | undefined;
  /** Writes a user's password again if it has another revision than the one that was applied. */
  readonly restoresPasswords?: boolean | undefined;
}

export interface Plan {
  /** The changes, in the order of execution. */
  readonly changes: readonly Change[];
  /** The owner's resources that are no longer declared, but are kept because pruning is off. */
  readonly retained: readonly ResourceName[];
  /** What is not declared, but is kept because `exact` is off. */
  readonly extras: readonly Extra[];
}

/** The key of the difference that stands for a changed secret. It has no values. */
export const SECRET = "(secret)";

const SHARED_OWNER =
  "other files that were applied without --owner may declare it; pass --owner default if there are none, or else apply each set of files with --owner NAME --take-over";

export function plan(input: PlanInput): Plan {
  const { prune, exact, attached = [], observed } = input;
  const undeclared = undeclaredOf(input);
  const managed = input.declared.filter(({ isUnmanaged }) => !isUnmanaged);
  const writes = managed.flatMap((resource) => writeOf(resource, input) ?? []);
  const inUse = new Map([...topicsInUse(input.declared), ...(input.deadLetterTopics ?? [])]);
  // An attached resource is removed as if the owner had applied all of it.
  const unowned = attached.map((each) => ({
    ...each,
    owner: input.owner,
    keys: Object.keys(observed.get(keyOf(each))?.fields ?? {}),
  }));
  const pruned = (prune ? undeclared : []).map((each) => removalOf(each, input, inUse));
  const removals = [
    ...pruned.map((each) =>
      input.isOwnerShared && each.action === "delete" ? { ...each, obstacle: SHARED_OWNER } : each,
    ),
    ...(exact ? unowned : []).map((each) => removalOf(each, input, inUse)),
  ];
  const settings = managed
    .map((declared) => ({
      type: declared.type,
      name: declared.name,
      declared,
      differences: stateOf(declared, input).extras,
    }))
    .filter(({ differences }) => differences.length > 0);
  return {
    changes: [...inDependencyOrder(writes), ...inDependencyOrder(removals).reverse()],
    retained: prune ? [] : undeclared,
    extras: exact ? [] : [...settings, ...attached.map((each) => ({ ...each, differences: [] }))],
  };
}

export function undeclaredOf({ declared, ownerships, owner, paused = [] }: Omit<PlanInput, "observed">): Ownership[] {
  const keys = new Set(declared.map(keyOf));
  return [...ownerships.values()].filter(
    (each) => each.owner === owner && !keys.has(keyOf(each)) && !paused.includes(each.document ?? ""),
  );
}

/** Looks up a declared resource. `keys` are the keys that the files own now, and `allKeys` adds those that they owned before. */
function stateOf(declared: Resource, input: PlanInput) {
  const observed = input.observed.get(keyOf(declared));
  const stored = input.ownerships.get(keyOf(declared));
  // The record of a resource that has been deleted or recreated says nothing about this one.
  const record = observed && (stored?.isPending || stored?.id === observed.id) ? stored : undefined;
  const keys = Object.keys(declared.fields)
    .filter((key) => !staysWhenUndeclared(declared.type, key))
    .sort();
  const allKeys = [...new Set([...keys, ...(record?.keys ?? [])])];
  return { observed, record, keys, allKeys, extras: observed ? extraSettings(declared, observed, allKeys) : [] };
}

/** Returns the change that creates, updates or adopts a resource, or undefined if it and its ownership record are current. */
function writeOf(declared: Resource, input: PlanInput): Change | undefined {
  const { type, name, fingerprint, document } = declared;
  const { owner } = input;
  const { observed, record, keys, allKeys, extras } = stateOf(declared, input);
  const differences: Difference[] = [...new Set([...Object.keys(declared.fields), ...allKeys])]
    .map((key) => ({ key, from: observed?.fields[key], to: wantedValue(declared, key) }))
    .filter((each) => !isSame(type, each));
  if (input.exact) differences.push(...extras);
  const isReplaced = input.restoresPasswords && type === "user" && record && differs("revision", record, observed!);
  const isNewSecret = fingerprint !== undefined && (fingerprint !== record?.fingerprint || isReplaced);
  // Any other change of a configuration writes the secret too.
  if (observed?.hidesSecret && isNewSecret && differences.every(({ key }) => key === STATE)) {
    differences.push({ key: SECRET, from: undefined, to: undefined });
  }
  const isOwned = record !== undefined && record.owner === owner && record.document === document && !record.isPending;
  const isRecorded =
    isOwned && !isNewSecret && describesSameResource(record, observed!, input) && record.keys.join() === keys.join();
  if (isRecorded && differences.length === 0) return undefined;
  const isForeign = record !== undefined && record.owner !== owner && !input.takeOver;
  const { risks, obstacle, warning } = hazardsOf(declared, observed, differences, input);
  const common = { type, name, owner, document, id: observed?.id, origin: observed?.origin };
  const actionIfExists = differences.length > 0 ? "update" : "adopt";
  return {
    ...{ type, name, declared, observed, differences },
    action: observed === undefined ? "create" : actionIfExists,
    risks,
    warning,
    obstacle: isForeign
      ? `it belongs to the owner ${record.owner}; pass --owner ${record.owner}, or --take-over`
      : obstacle,
    claim: { ...common, keys: allKeys, isPending: observed === undefined },
    result: { ...common, keys, fingerprint },
  };
}

/** Whether the record still identifies the observed resource. The revision counts unless `prunesRewritten` is set. */
function describesSameResource(record: Ownership, observed: Observed, { prunesRewritten }: PlanInput): boolean {
  if (differs("origin", record, observed)) return false;
  return prunesRewritten === true || record.revision === observed.revision;
}

function hazardsOf(
  declared: Resource,
  observed: Observed | undefined,
  differences: readonly Difference[],
  input: PlanInput,
): Hazards {
  if (observed === undefined) return { risks: [] };
  if (declared.type === "topic")
    return { risks: risksOfTopic(differences, observed), obstacle: obstacleOfTopic(differences) };
  if (declared.type === "connector") return hazardsOfConnector(declared, observed, input.declared);
  return { risks: [], obstacle: observed.obstacle };
}

/**
 * Whether both values are known and differ. Apache Kafka lacks them, and so do the ownership records that earlier releases
 * stored.
 */
function differs(key: "origin" | "revision", record: Ownership, observed: Observed): boolean {
  return record[key] !== undefined && observed[key] !== undefined && record[key] !== observed[key];
}

/** Returns the change for a resource that is no longer declared. `forget` removes only its ownership record. */
function removalOf(record: Ownership, input: PlanInput, inUse: ReadonlyMap<string, string>): Change {
  const { type, name } = record;
  const observed = input.observed.get(keyOf(record));
  const forget: Change = { type, name, observed, action: "forget", differences: [], risks: [] };
  if (observed === undefined) return forget;
  if (record.isPending || record.id !== observed.id || differs("origin", record, observed))
    return {
      ...forget,
      warning: "not deleted, because it was recreated or its creation was never confirmed; delete it by hand",
    };
  if (differs("revision", record, observed) && !input.prunesRewritten)
    return { ...forget, warning: "not deleted, because it was recreated or changed by hand; delete it by hand" };
  if (type !== "quota" && type !== "group")
    return {
      ...forget,
      action: "delete",
      risks: risksOfDeletion(record, observed),
      obstacle: type === "topic" ? inUse.get(name) : undefined,
    };
  // A quota or a group's configuration is only a set of keys. Only the owned keys are removed, because others may have set the rest.
  const differences = record.keys
    .map((key) => ({ key, from: observed.fields[key], to: undefined }))
    .filter(({ from }) => from !== undefined);
  return differences.length > 0 ? { ...forget, action: "delete", differences } : { ...forget, observed: undefined };
}

/**
 * The rank of a resource in the order of execution. Each type has two ranks, because a denial precedes the permissions that it
 * limits, so that an interrupted run never grants more than the files do.
 */
export function stageOf({ type, name }: ResourceName): number {
  return 2 * RESOURCE_TYPES.indexOf(type) + Number(type === "acl" && name.startsWith("allow"));
}

function inDependencyOrder(changes: readonly Change[]): Change[] {
  const staged = changes.toSorted((a, b) => stageOf(a) - stageOf(b));
  return neededFirst(staged, ({ declared, observed }) => [
    ...((declared ?? observed)?.needs ?? []),
    ...(declared?.awaits ? [declared.awaits] : []),
  ]);
}
