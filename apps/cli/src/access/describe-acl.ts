import type { Acl } from "@moldau/client";

const plurals: Readonly<Record<string, string>> = {
  topic: "topics",
  group: "groups",
  "transactional-id": "transactional ids",
  "delegation-token": "delegation tokens",
  user: "users",
};

/** `topic orders`, `topics orders-*`, `all topics`, `the cluster`. */
export function resourceInWords({ resourceType, resourceName, patternType }: Acl): string {
  if (resourceType === "cluster") return "the cluster";
  const many = plurals[resourceType] ?? resourceType;
  if (patternType === "prefixed") return `${many} ${resourceName}*`;
  return resourceName === "*" ? `all ${many}` : `${resourceType.replace("-", " ")} ${resourceName}`;
}

export interface Rule {
  who: string;
  may: string;
  on: string;
  from: string;
}

/** Merges the ACLs that differ only in their operation into one row: `alice  read, describe  topic orders  anywhere`. */
export function rulesOf(acls: readonly Acl[]): Rule[] {
  const groups = new Map<string, { acl: Acl; operations: string[] }>();
  for (const acl of acls) {
    const { principal, permission, host } = acl;
    const key = JSON.stringify([resourceInWords(acl), principal, permission, host]);
    const group = groups.get(key) ?? { acl, operations: [] };
    group.operations.push(acl.operation === "all" ? "everything" : acl.operation);
    groups.set(key, group);
  }
  return [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, { acl, operations }]) => ({
      who: acl.principal === "User:*" ? "everybody" : acl.principal.replace(/^User:/, ""),
      may: `${acl.permission === "deny" ? "not " : ""}${operations.sort().join(", ")}`,
      on: resourceInWords(acl),
      from: acl.host === "*" ? "anywhere" : acl.host,
    }));
}
