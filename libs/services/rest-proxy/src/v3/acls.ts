// Version 3: ACLs.
import type { Acl, AclFilter } from "@moldau/client";
import { HttpError, validateBody } from "@moldau/services-kit";
import { nullish, type Static, strictObject, stringEnum, Type } from "@moldau/validation";
import { type RequestContext, operation } from "../api/operation";
import { name, text } from "../api/fields";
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
  resource_type: stringEnum(resourceTypes),
  resource_name: name,
  pattern_type: stringEnum(patternTypes),
  principal: name,
  host: name,
  operation: stringEnum(operations),
  permission: stringEnum(permissions),
};
const newAcl = strictObject(fields);
/** Unknown parameters are rejected, because a misspelled one would delete more than was meant. */
const filter = strictObject({
  resource_type: nullish(stringEnum([...resourceTypes, "ANY"])),
  resource_name: nullish(text),
  pattern_type: nullish(stringEnum([...patternTypes, "MATCH", "ANY"])),
  principal: nullish(text),
  host: nullish(text),
  operation: nullish(stringEnum([...operations, "ANY"])),
  permission: nullish(stringEnum([...permissions, "ANY"])),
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
  acls.list({ path, summary: "Search ACLs", query }, (ctx) => ctx.clients.admin.describeAcls(filterOf(ctx))),
  operation({
    method: "POST",
    path,
    summary: "Create an ACL",
    body: newAcl,
    statuses: [201],
    handle: (ctx) => create(ctx, [ctx.body]),
  }),
  operation({
    method: "POST",
    path: `${path}:batch`,
    summary: "Create several ACLs",
    body: Type.Object({ data: Type.Array(newAcl, { minItems: 1 }) }),
    statuses: [201],
    handle: (ctx) => create(ctx, ctx.body.data),
  }),
  operation({
    method: "DELETE",
    path,
    summary: "Delete ACLs",
    query,
    responseBody: strictObject({ data: Type.Array(acls.schema) }),
    async handle(ctx) {
      const missing = constants.filter((key) => !ctx.query.has(key));
      if (missing.length > 0) throw new HttpError(400, `deleting needs ${missing.join(", ")}; ANY matches all`);
      const result = (await ctx.clients.admin.deleteAcls([filterOf(ctx)]))[0]!;
      for (const { error } of [result, ...result.matches]) if (error !== null) throw error;
      return { data: result.matches.map(({ acl }) => acls.show(ctx, acl)) };
    },
  }),
];

async function create({ clients }: RequestContext, given: readonly Static<typeof newAcl>[]): Promise<void> {
  for (const { error } of await clients.admin.createAcls(given.map(forClient) as Acl[]))
    if (error !== null) throw error;
}

function filterOf(ctx: RequestContext): AclFilter {
  const given = [...ctx.query].map(([key, value]) => [key, constants.includes(key) ? value.toUpperCase() : value]);
  return forClient(validateBody(filter, Object.fromEntries(given)));
}

function forClient(given: Static<typeof filter>): AclFilter {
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
