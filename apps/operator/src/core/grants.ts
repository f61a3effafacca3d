// Decides which Kubernetes namespaces the operator serves, and which Kafka names their resources may use. A namespace's grant
// lists its name prefixes, and says whether it may use SQL and connectors. A namespace is either listed in the settings with
// its grant, or matched by a label selector, and then gets the prefix `<namespace>.`.
import type { UsedName } from "@moldau/apply";
import { isTerminating, type KubeObject } from "./objects";
import type { Grant, LabelSelector, OperatorSettings } from "./release";

/** A queue's dead letters are in a topic with this prefix before the queue's name. */
const DEAD_LETTERS = /^dlq\./;

/** A namespace has no dot in its name, so these prefixes never overlap. */
export const prefixOf = (namespace: string): string => `${namespace}.`;

/** How the operator treats a namespace. A deleted namespace keeps its grant, under which its resources are removed. */
export type Standing =
  | { readonly state: "served" | "deleted"; readonly grant: Grant }
  | { readonly state: "ignored"; readonly reason: string };

type Settings = Pick<OperatorSettings, "namespaces" | "namespaceSelector" | "selected">;

/** `object` is undefined if the namespace does not exist. */
export function standingOf(name: string, object: KubeObject | undefined, settings: Settings): Standing {
  const { namespaces, namespaceSelector, selected } = settings;
  const state = object === undefined || isTerminating(object) ? "deleted" : "served";
  if (Object.hasOwn(namespaces, name)) return { state, grant: namespaces[name]! };
  if (!namespaceSelector || (object && !selects(namespaceSelector, object.metadata.labels ?? {}))) {
    const remedy = namespaceSelector
      ? "give it the labels of operator.namespaceSelector"
      : "add it to operator.namespaces";
    return { state: "ignored", reason: `the operator does not watch this namespace; ${remedy}` };
  }
  const prefix = prefixOf(name);
  // In the names of topics, dots and underscores collide.
  const overlaps = (other: string) => {
    const plain = other.replaceAll("_", ".");
    return plain !== "" && (plain.startsWith(prefix) || prefix.startsWith(plain));
  };
  const taken = ["dlq.", ...Object.values(namespaces).flatMap(({ prefixes }) => prefixes)].find(overlaps);
  if (taken) return { state: "ignored", reason: `this namespace's prefix ${prefix} overlaps the prefix ${taken}` };
  return { state, grant: { ...selected, prefixes: [prefix] } };
}

/** Evaluates a Kubernetes label selector. The operators NotIn and DoesNotExist are the negations of In and Exists. */
function selects(
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  labels: Readonly<Record<string, string>>,
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values }) => {
      const isMatch =
        Object.hasOwn(labels, key) && (!operator.endsWith("In") || values?.includes(labels[key]!) === true);
      return isMatch === (operator === "In" || operator === "Exists");
    })
  );
}

/** Returns why the namespace must not use the name, or undefined if it may. */
export function objectionTo({ type, name }: UsedName, grant: Grant, superUsers: readonly string[]): string | undefined {
  const { prefixes } = grant;
  if (type === "user" && superUsers.includes(`User:${name}`)) return `${name} is a super user; choose another name`;
  if (grant.tenant) {
    // The gateways confine all other names.
    const isService = type === "sql" || type === "connector" || type === "subject";
    return isService ? "the cluster's schema registry, SQL and Connect do not serve tenants" : undefined;
  }
  // Connectors and queries run with the permissions of their service, whatever their names are.
  if (type === "sql") return grant.sql ? undefined : "this namespace needs sql: true in operator.namespaces";
  if (type === "connector" && !grant.connectors) return "this namespace needs connectors: true in operator.namespaces";
  if (prefixes.includes("")) return undefined;
  if (type === "cluster") return `${name} concerns the whole cluster, but this namespace has only prefixes`;
  let checkedName = name;
  if (type === "user") checkedName = name.replace(/^CN=/, "");
  if (type === "topic") checkedName = name.replace(DEAD_LETTERS, "");
  if (prefixes.some((prefix) => checkedName.startsWith(prefix))) return undefined;
  return `the ${type} ${name} is outside this namespace's prefixes (${prefixes.join(", ")})`;
}
