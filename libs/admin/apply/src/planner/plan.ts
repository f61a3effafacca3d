// The planner: a function of the files, the cluster and the ownership records, without I/O.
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
import { obstacleOfTopic, risksOfDeletion, risksOfTopic, topicsInUse } from "./risks";
import { DEFAULTS, isKept, isSame } from "./values";

export interface PlanInput {
  readonly declared: readonly Resource[];
  /** This and the next map are by `keyOf`. */
  readonly observed: ReadonlyMap<string, Observed>;
  readonly ownerships: ReadonlyMap<string, Ownership>;
  readonly owner: string;
  /** Nothing that these documents have ever declared is pruned. */
  readonly paused?: readonly string[];
  readonly prune?: boolean | undefined;
  readonly takeOver?: boolean | undefined;
}

export interface Plan {
  /** In the order of execution. */
  readonly changes: readonly Change[];
  /** Owned, no longer declared, and kept because pruning is off. */
  readonly retained: readonly ResourceName[];
}

/** The key of the difference that stands for a changed secret. It has no values. */
export const SECRET = "(secret)";

export function plan(input: PlanInput): Plan {
  const undeclared = undeclaredOf(input);
  const writes = input.declared.flatMap((resource) => (resource.isUnmanaged ? [] : (writeOf(resource, input) ?? [])));
  const inUse = topicsInUse(input.declared);
  const removals = input.prune ? undeclared.map((each) => removalOf(each, input.observed.get(keyOf(each)), inUse)) : [];
  return {
    changes: [...inDependencyOrder(writes), ...inDependencyOrder(removals).reverse()],
    retained: input.prune ? [] : undeclared,
  };
}

export function undeclaredOf({ declared, ownerships, owner, paused = [] }: Omit<PlanInput, "observed">): Ownership[] {
  const keys = new Set(declared.map(keyOf));
  return [...ownerships.values()].filter(
    (each) => each.owner === owner && !keys.has(keyOf(each)) && !paused.includes(each.document ?? ""),
  );
}

function writeOf(declared: Resource, input: PlanInput): Change | undefined {
  const { type, name, fingerprint, document } = declared;
  const { owner } = input;
  const observed = input.observed.get(keyOf(declared));
  const stored = input.ownerships.get(keyOf(declared));
  // The record of a resource that has been deleted or recreated says nothing about this one.
  const record = observed && (stored?.isPending || stored?.id === observed.id) ? stored : undefined;
  const keys = Object.keys(declared.fields)
    .filter((key) => !isKept(type, key))
    .sort();
  const allKeys = [...new Set([...keys, ...(record?.keys ?? [])])];
  const differences: Difference[] = [...new Set([...Object.keys(declared.fields), ...allKeys])]
    .map((key) => ({ key, from: observed?.fields[key], to: declared.fields[key] ?? DEFAULTS[type]?.[key] }))
    .filter((each) => !isSame(type, each));
  const isNewSecret = fingerprint !== undefined && fingerprint !== record?.fingerprint;
  // Any other change of a configuration writes the secret too.
  if (observed?.hidesSecret && isNewSecret && differences.every(({ key }) => key === STATE)) {
    differences.push({ key: SECRET, from: undefined, to: undefined });
  }
  const isRecorded =
    record?.owner === owner &&
    record.document === document &&
    !record.isPending &&
    !isNewSecret &&
    record.keys.join() === keys.join();
  if (isRecorded && differences.length === 0) return undefined;
  const isForeign = record !== undefined && record.owner !== owner && !input.takeOver;
  const common = { type, name, owner, document, id: observed?.id };
  return {
    ...{ type, name, declared, observed, differences },
    action: observed === undefined ? "create" : differences.length > 0 ? "update" : "adopt",
    risks: type === "topic" && observed ? risksOfTopic(differences, observed) : [],
    obstacle: isForeign
      ? `it belongs to the owner ${record.owner}; pass --owner ${record.owner}, or --take-over`
      : type === "topic"
        ? obstacleOfTopic(differences)
        : observed?.obstacle,
    claim: { ...common, keys: allKeys, isPending: observed === undefined },
    result: { ...common, keys, fingerprint },
  };
}

function removalOf(record: Ownership, observed: Observed | undefined, inUse: ReadonlyMap<string, string>): Change {
  const { type, name } = record;
  const forget: Change = { type, name, observed, action: "forget", differences: [], risks: [] };
  if (observed === undefined || record.isPending || record.id !== observed.id) return forget;
  if (type !== "quota" && type !== "group")
    return {
      ...forget,
      action: "delete",
      risks: risksOfDeletion(record, observed),
      obstacle: type === "topic" ? inUse.get(name) : undefined,
    };
  // These are only sets of keys, some of which others may have set.
  const differences = record.keys
    .map((key) => ({ key, from: observed.fields[key], to: undefined }))
    .filter(({ from }) => from !== undefined);
  return differences.length > 0 ? { ...forget, action: "delete", differences } : { ...forget, observed: undefined };
}

/** A denial precedes the permissions that it limits, so that an interrupted run never grants more than the files do. */
export function stageOf({ type, name }: ResourceName): number {
  return 2 * RESOURCE_TYPES.indexOf(type) + Number(type === "acl" && name.startsWith("allow"));
}

function inDependencyOrder(changes: readonly Change[]): Change[] {
  const waiting = new Map(changes.map((change) => [keyOf(change), change]));
  const ordered: Change[] = [];
  const visit = (change: Change | undefined): void => {
    if (change === undefined || !waiting.delete(keyOf(change))) return;
    for (const name of (change.declared ?? change.observed)?.needs ?? [])
      visit(waiting.get(keyOf({ type: change.type, name })));
    ordered.push(change);
  };
  changes.toSorted((a, b) => stageOf(a) - stageOf(b)).forEach(visit);
  return ordered;
}
