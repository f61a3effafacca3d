// Turns the options of kafka-acls into resources and their ACL entries.
import type { Acl, AclFilter, AclOperation, AclResourceType } from "@moldau/client";
import { CLUSTER, roles } from "@moldau/admin-kit";
import { operationsOn } from "@moldau/base";
import type { Options } from "../options";
import { ToolError, ToolUsageError } from "../tool-error";
import { javaName } from "./java-names";

/** A resource of the command line, and the permissions that are to be added there or removed. */
export interface ResourceAcls {
  resource: Required<Pick<AclFilter, "resourceType" | "resourceName" | "patternType">>;
  entries: Omit<Acl, "resourceType" | "resourceName" | "patternType">[];
}
type Resource = ResourceAcls["resource"];

const named: readonly (readonly [flag: string, type: AclResourceType])[] = [
  ["topic", "topic"],
  ["group", "group"],
  ["transactional-id", "transactional-id"],
  ["delegation-token", "delegation-token"],
  ["user-principal", "user"],
];
const patternTypes = ["any", "match", "literal", "prefixed"] as const;
const cluster: Resource = { resourceType: "cluster", resourceName: CLUSTER, patternType: "literal" };

export function patternTypeOf(options: Options): Resource["patternType"] {
  const text = options.value("resource-pattern-type")!;
  const type = patternTypes.find((each) => each === text.toLowerCase());
  if (type !== undefined) return type;
  throw new ToolUsageError(`Cannot parse argument '${text}' of option resource-pattern-type`);
}

export function resourcesOf(options: Options): Resource[] {
  const patternType = patternTypeOf(options);
  const resources = named.flatMap(([flag, resourceType]) =>
    options.values(flag).map((name) => ({ resourceType, resourceName: name.trim(), patternType })),
  );
  const isCluster = patternType === "literal" && (options.has("cluster") || options.has("idempotent"));
  return isCluster ? [...resources, cluster] : resources;
}

/** `User:alice` */
export function principalsOf(options: Options, flag: string): string[] {
  return options.values(flag).map((text) => {
    const principal = text.trim();
    if (principal.includes(":")) return principal;
    throw new ToolError(`expected a string in format principalType:principalName but got ${principal}`);
  });
}

export function aclsOfOptions(options: Options): ResourceAcls[] {
  const resources = resourcesOf(options);
  if (resources.length === 0) {
    throw new ToolUsageError(
      "You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>",
    );
  }
  const given = (["producer", "consumer"] as const).filter((role) => options.has(role));
  const rights = resources.flatMap((resource): ResourceAcls[] => {
    const { resourceType } = resource;
    if (given.length === 0) return [{ resource, entries: entriesOf(options, operationsOf(options)) }];
    const operations = given.flatMap(
      (role) => (roles[role] as Record<string, readonly AclOperation[]>)[resourceType] ?? [],
    );
    if (resourceType === "cluster" && options.has("idempotent")) operations.push("idempotent-write");
    return operations.length === 0 ? [] : [{ resource, entries: entriesOf(options, [...new Set(operations)]) }];
  });
  for (const { resource, entries } of rights) checkOperations(resource.resourceType, entries);
  return rights;
}

/** `DescribeConfigs`, in any case. */
function operationsOf(options: Options): Acl["operation"][] {
  const names = [...new Set(["all" as const, ...Object.values(operationsOn).flat()])];
  const texts = options.has("operation") ? options.values("operation") : [options.value("operation")!];
  return texts.map((text) => names.find((name) => name.replaceAll("-", "") === text.trim().toLowerCase()) ?? "unknown");
}

function entriesOf(options: Options, operations: readonly Acl["operation"][]): ResourceAcls["entries"] {
  return (["allow", "deny"] as const).flatMap((permission) => {
    const hosts = options.has(`${permission}-host`) ? options.values(`${permission}-host`) : ["*"];
    return principalsOf(options, `${permission}-principal`).flatMap((principal) =>
      operations.flatMap((operation) => hosts.map((host) => ({ principal, host: host.trim(), operation, permission }))),
    );
  });
}

function checkOperations(type: AclResourceType, entries: ResourceAcls["entries"]): void {
  const valid: readonly Acl["operation"][] = [...operationsOn[type], "all"];
  if (entries.every(({ operation }) => valid.includes(operation))) return;
  const list = valid.map(javaName).join(", ");
  throw new ToolUsageError(`ResourceType ${javaName(type)} only supports operations [${list}]`);
}
