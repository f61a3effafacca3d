// Permissions in short words, the users that have them, and which combinations a request is tried with.
import { ApiKey } from "@moldau/protocol";
import { plainLogin } from "../login";
import type { Answer, Stage } from "../stage";

const operations = [
  "",
  "Any",
  "All",
  "Read",
  "Write",
  "Create",
  "Delete",
  "Alter",
  "Describe",
  "ClusterAction",
  "DescribeConfigs",
  "AlterConfigs",
  "IdempotentWrite",
  "CreateTokens",
  "DescribeTokens",
  "TwoPhaseCommit",
];
const resources = ["", "Any", "Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"];
const [literal, prefixed] = [3, 4];
const [deny, allow] = [2, 3];

/**
 * `Read Topic orders`, `Read Topic ord*` (a prefix), `Read Topic *` (all), `Alter Cluster`. `Deny` in front denies it; `from ADDRESS`
 * at the end is for one address only.
 */
export type Right = string;

export function aclOf(right: Right, principal: string): Record<string, unknown> {
  const words = right.split(" ");
  const permissionType = words[0] === "Deny" ? (words.shift(), deny) : allow;
  const host = words.at(-2) === "from" ? words.splice(-2)[1]! : "*";
  const [operation, type, name = "kafka-cluster"] = words as [string, string, string?];
  const isPrefix = name.length > 1 && name.endsWith("*");
  const [operationCode, resourceType] = [operations.indexOf(operation), resources.indexOf(type)];
  if (operationCode < 0 || resourceType < 0) throw new Error(`${right}: no such right`);
  return {
    resourceType,
    resourceName: isPrefix ? name.slice(0, -1) : name,
    resourcePatternType: isPrefix ? prefixed : literal,
    principal,
    host,
    operation: operationCode,
    permissionType,
  };
}

/** Types of which Describe says whether a resource exists. */
const describable = /^\w+ (Topic|Group|TransactionalId) /;

/** None of the permissions, all but one, one denied, one reduced to Describe, and all: last, since a request may succeed only once. */
export function combinations(needs: readonly Right[]): { label: string; rights: readonly Right[] }[] {
  const others = (i: number) => needs.filter((_, j) => j !== i);
  const each = needs.flatMap((need, i) => [
    ...(needs.length > 1 ? [{ label: `without ${need}`, rights: others(i) }] : []),
    { label: `denied ${need}`, rights: [...needs, `Deny ${need}`] },
    ...(describable.test(need) && !need.startsWith("Describe ")
      ? [{ label: `only Describe for ${need}`, rights: [...others(i), need.replace(/^\w+/, "Describe")] }]
      : []),
  ]);
  return [{ label: "without rights", rights: [] }, ...each, { label: "with all rights", rights: needs }];
}

/** As many accounts as there are combinations of permissions; both clusters know them from the start. */
export const userCount = 600;
export const administrator = { user: "root", password: "root-secret" };
export const passwordOf = (user: string) => `${user}-secret`;

const users = new Map<string, string>();

/** The user with exactly these permissions. */
export function userWith(rights: readonly Right[]): string {
  const key = [...new Set(rights)].sort().join("\n");
  let user = users.get(key);
  if (user === undefined) {
    user = `u${users.size}`;
    if (users.size >= userCount) throw new Error("more combinations of rights than users; raise userCount");
    users.set(key, user);
  }
  return user;
}

const granted = new WeakMap<object, Set<string>>();

/** Creates the ACLs of these users, and waits until the cluster lists them. */
export async function grant(stage: Stage, wanted: readonly (readonly Right[])[]): Promise<void> {
  const done = granted.get(stage.exchanges) ?? new Set<string>();
  granted.set(stage.exchanges, done);
  const creations = wanted.flatMap((rights) => {
    const user = userWith(rights);
    if (done.has(user)) return [];
    done.add(user);
    return [...new Set(rights)].map((right) => aclOf(right, `User:${user}`));
  });
  if (creations.length === 0) return;
  await createAcls(stage, creations);
}

/** Outside of the comparison. */
export async function createAcls(stage: Stage, creations: readonly Record<string, unknown>[]): Promise<void> {
  await stage.until(ApiKey.CreateAcls, 3, { creations }, ({ results }) =>
    results.every(({ errorCode }: Answer) => errorCode === 0),
  );
  const last = creations.at(-1)!;
  const any = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, hostFilter: null, operation: 1 };
  await stage.until(
    ApiKey.DescribeAcls,
    3,
    { ...any, principalFilter: last["principal"], permissionType: 1 },
    ({ resources: found }) =>
      found.flatMap(({ acls }: Answer) => acls).length >=
      creations.filter(({ principal }) => principal === last["principal"]).length,
  );
  // Every role has its own copy.
  await new Promise((resolve) => setTimeout(resolve, 300));
}

/**
 * Waits until every role knows the changes so far. The metadata log has an order, so they are known once a later change is: an ACL
 * for nobody.
 */
export async function settled(stage: Stage): Promise<void> {
  await createAcls(stage, [aclOf("Describe Group nobody", `User:nobody-${stage.exchanges.length}`)]);
}

/** The cluster as a user with exactly these permissions sees it; `grant` comes first. */
export function stageWith(stage: Stage, rights: readonly Right[], localAddress?: string): Stage {
  const user = userWith(rights);
  return stage.as({ ...plainLogin(user, passwordOf(user)), ...(localAddress ? { localAddress } : {}) });
}
