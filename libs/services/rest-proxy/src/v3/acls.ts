// Version 3: ACLs.
import type { Acl, AclFilter } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";
import { type Asked, operation } from "../api/operation";
import { checked, list, name, object, oneOf, optional, text, type ValueOf } from "../api/shape";
import { CLUSTER, constantOf, resource } from "./resource";

const resourceTypes = ["TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"];
const patternTypes = ["LITERAL", "PREFIXED"];
const permissions = ["ALLOW", "DENY"];
const operations = [
  "ALL",
  "READ",
  "WRITE",
  "CREATE",
  "DELETE",
  "ALTER",
  "DESCRIBE",
  "CLUSTER_ACTION",
  "DESCRIBE_CONFIGS",
  "ALTER_CONFIGS",
  "IDEMPOTENT_WRITE",
  "CREATE_TOKENS",
  "DESCRIBE_TOKENS",
  "TWO_PHASE_COMMIT",
];

const fields = {
  resource_type: oneOf(resourceTypes),
  resource_name: name,
  pattern_type: oneOf(patternTypes),
  principal: name,
  host: name,
  operation: oneOf(operations),
  permission: oneOf(permissions),
};
const newAcl = object(fields);
/** Not open: a misspelt parameter would delete more than was meant. */
const filter = object({
  resource_type: optional(oneOf([...resourceTypes, "ANY"])),
  resource_name: optional(text),
  pattern_type: optional(oneOf([...patternTypes, "MATCH", "ANY"])),
  principal: optional(text),
  host: optional(text),
  operation: optional(oneOf([...operations, "ANY"])),
  permission: optional(oneOf([...permissions, "ANY"])),
});
const constants = ["resource_type", "pattern_type", "operation", "permission"];
const query = Object.fromEntries(Object.keys(fields).map((key) => [key, `Only ACLs with this ${key}.`]));

const acls = resource("KafkaAcl", fields, (acl: Acl, cluster) => {
  const shown = {
    resource_type: constantOf(acl.resourceType),
    resource_name: acl.resourceName,
    pattern_type: constantOf(acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: constantOf(acl.operation),
    permission: constantOf(acl.permission),
  };
  return { at: cluster.search("acls", shown), ...shown };
});

const path = `${CLUSTER}/acls`;

export const aclOperations = [
  acls.list({ path, summary: "Search ACLs", query }, (asked) => asked.clients.admin.describeAcls(filterOf(asked))),
  operation({
    method: "POST",
    path,
    summary: "Create an ACL",
    body: newAcl,
    statuses: [201],
    handle: (asked) => create(asked, [asked.body]),
  }),
  operation({
    method: "POST",
    path: `${path}:batch`,
    summary: "Create several ACLs",
    body: object({ data: list(newAcl, { minItems: 1 }) }, { isOpen: true }),
    statuses: [201],
    handle: (asked) => create(asked, asked.body.data),
  }),
  operation({
    method: "DELETE",
    path,
    summary: "Delete ACLs",
    query,
    answers: object({ data: list(acls.shape) }),
    async handle(asked) {
      const missing = constants.filter((key) => !asked.query.has(key));
      if (missing.length > 0) throw new HttpError(400, `deleting needs ${missing.join(", ")}; ANY matches all`);
      const result = (await asked.clients.admin.deleteAcls([filterOf(asked)]))[0]!;
      for (const { error } of [result, ...result.matches]) if (error !== null) throw error;
      return { data: result.matches.map(({ acl }) => acls.show(asked, acl)) };
    },
  }),
];

async function create({ clients }: Asked, given: readonly ValueOf<typeof newAcl>[]): Promise<void> {
  for (const { error } of await clients.admin.createAcls(given.map(forClient) as Acl[]))
    if (error !== null) throw error;
}

function filterOf(asked: Asked): AclFilter {
  const given = [...asked.query].map(([key, value]) => [key, constants.includes(key) ? value.toUpperCase() : value]);
  return forClient(checked(filter, Object.fromEntries(given)));
}

function forClient(given: ValueOf<typeof filter>): AclFilter {
  const word = (constant?: string | null) =>
    constant === "ANY" ? undefined : constant?.toLowerCase().replaceAll("_", "-");
  return {
    resourceType: word(given.resource_type),
    resourceName: given.resource_name || undefined,
    patternType: word(given.pattern_type),
    principal: given.principal || undefined,
    host: given.host || undefined,
    operation: word(given.operation),
    permission: word(given.permission),
  } as AclFilter;
}
