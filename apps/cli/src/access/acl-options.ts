// The options of `moldau acl`, and their translation into ACLs and ACL filters.
import { operationsOn, patternOf, principalOf } from "@moldau/base";
import type { Acl, AclFilter, AclOperation, AclResourceType } from "@moldau/client";
import type { Command } from "commander";
import { CLUSTER, collect, roles, usageError } from "@moldau/admin-kit";

export interface AclOptions {
  user?: string[];
  topic?: string[];
  group?: string[];
  transactionalId?: string[];
  cluster?: boolean;
  producer?: boolean;
  consumer?: boolean;
  allow?: string[];
  deny?: string[];
  host?: string[];
}

const operationNames = [...new Set(["all", ...Object.values(operationsOn).flat()])];

export function declareResources(command: Command): Command {
  return command
    .option("--user <name>", "a user, or '*' for all users; this and the resource options may be repeated", collect)
    .option("--topic <topic>", "a topic; 'orders-*' matches a prefix, '*' matches all topics", collect)
    .option("--group <group>", "a consumer group; * works as for topics", collect)
    .option("--transactional-id <id>", "a transactional id; * works as for topics", collect)
    .option("--cluster", "the cluster itself");
}

export function declareRights(command: Command): Command {
  return declareResources(command)
    .option("--producer", "producer permissions: write, describe and create on topics, and write on transactional ids")
    .option("--consumer", "consumer permissions: read on topics and groups")
    .option("--allow <operation>", operationNames.join(", "), collect)
    .option("--deny <operation>", "operations to deny; a denial takes precedence over any allow", collect)
    .option("--host <address>", "apply only to clients at this address", collect);
}

type Resource = Required<Pick<Acl, "resourceType" | "resourceName" | "patternType">> & {
  resourceType: AclResourceType;
};

export function resourcesOf({ topic, group, transactionalId, cluster }: AclOptions): Resource[] {
  const named = { topic, group, "transactional-id": transactionalId } as const;
  const resources = (Object.keys(named) as (keyof typeof named)[]).flatMap((resourceType) =>
    (named[resourceType] ?? []).map((name): Resource => ({ resourceType, ...patternOf(name) })),
  );
  return cluster
    ? [...resources, { resourceType: "cluster", resourceName: CLUSTER, patternType: "literal" }]
    : resources;
}

/** The permissions that the options describe; none if they name no operation. */
export function aclsOf(options: AclOptions): Acl[] {
  const { user = [], host = ["*"], producer, consumer } = options;
  const acls = resourcesOf(options).flatMap((resource) => {
    const { resourceType } = resource;
    const ofRoles = [...(producer ? ["producer" as const] : []), ...(consumer ? ["consumer" as const] : [])].flatMap(
      (role) => (roles[role] as Record<string, readonly AclOperation[]>)[resourceType] ?? [],
    );
    const entries = [
      ...ofRoles.map((operation) => ({ operation, permission: "allow" }) as const),
      ...operationsIn(options.allow, resourceType).map((operation) => ({ operation, permission: "allow" }) as const),
      ...operationsIn(options.deny, resourceType).map((operation) => ({ operation, permission: "deny" }) as const),
    ];
    return user.flatMap((name) =>
      host.flatMap((from) =>
        entries.map((entry): Acl => ({ ...resource, ...entry, principal: principalOf(name), host: from })),
      ),
    );
  });
  return [...new Map(acls.map((acl) => [JSON.stringify(acl), acl])).values()];
}

function operationsIn(texts: readonly string[] = [], type: AclResourceType): AclOperation[] {
  return texts
    .flatMap((text) => text.split(","))
    .map((text) => {
      const operation = text.trim().toLowerCase() as AclOperation;
      if (operation === "all" || operationsOn[type].includes(operation)) return operation;
      throw usageError(`${text} is not an operation on a ${type}; choose from all, ${operationsOn[type].join(", ")}`);
    });
}

/**
 * Returns filters for the resources, users and hosts that the options name, whatever the operations. With `match`, a resource's
 * name also finds the prefixed and wildcard ACLs that apply to it.
 */
export function filtersOf(options: AclOptions, match: boolean): AclFilter[] {
  const resources: AclFilter[] = resourcesOf(options).map((resource) =>
    match && resource.patternType === "literal" ? { ...resource, patternType: "match" } : resource,
  ) as AclFilter[];
  const principals = options.user?.map((name) => ({ principal: principalOf(name) })) ?? [{}];
  const hosts = options.host?.map((host) => ({ host })) ?? [{}];
  return (resources.length === 0 ? [{}] : resources).flatMap((resource) =>
    principals.flatMap((principal) => hosts.map((host) => ({ ...resource, ...principal, ...host }))),
  );
}
