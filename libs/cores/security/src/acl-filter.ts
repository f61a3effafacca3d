import type { AclEntry } from "@moldau/metadata";
import { WILDCARD } from "./acl-index";
import { isRange, readRange } from "./host-range";
import { nameOfCode } from "./code-names";
import { AclOperation, AclPatternType, AclPermission, AclResourceType, CLUSTER_NAME } from "./acl-codes";

/** An ACL without its id, as clients send it. */
export type AclBinding = Omit<AclEntry, "id">;

/** What DescribeAcls and DeleteAcls look for. Null, and the code ANY, match everything. */
export interface AclFilter {
  readonly resourceType: number;
  readonly resourceName: string | null;
  /** MATCH finds all patterns that a resource of this name falls under. */
  readonly patternType: number;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

const known = (codes: Readonly<Record<string, number>>): ReadonlySet<number> => new Set(Object.values(codes));
const resourceTypes = known(AclResourceType);
const patternTypes = known(AclPatternType);
const operations = known(AclOperation);
const permissions = known(AclPermission);

/** Why Kafka rejects a filter, with INVALID_REQUEST; undefined if it does not. Source: AclControlManager.validateFilter. */
export function filterProblem(filter: AclFilter): string | undefined {
  const { resourceType, patternType, operation, permissionType } = filter;
  if (!resourceTypes.has(resourceType) || !patternTypes.has(patternType)) return "Unknown patternFilter.";
  if (!operations.has(operation) || !permissions.has(permissionType)) return "Unknown entryFilter.";
  return undefined;
}

/** Source: ResourcePatternFilter, AccessControlEntryFilter. */
export function matchesFilter(filter: AclFilter, acl: AclBinding): boolean {
  const { principal, host, operation, permissionType } = filter;
  if (principal !== null && principal !== acl.principal) return false;
  if (host !== null && host !== acl.host) return false;
  if (operation !== AclOperation.ANY && operation !== acl.operation) return false;
  if (permissionType !== AclPermission.ANY && permissionType !== acl.permissionType) return false;
  return matchesPattern(filter, acl);
}

function matchesPattern({ resourceType, resourceName: name, patternType }: AclFilter, acl: AclBinding): boolean {
  if (resourceType !== AclResourceType.ANY && resourceType !== acl.resourceType) return false;
  const isMatch = patternType === AclPatternType.MATCH;
  if (!isMatch && patternType !== AclPatternType.ANY && patternType !== acl.patternType) return false;
  if (name === null || name === acl.resourceName) return true;
  if (!isMatch) return false;
  return acl.patternType === AclPatternType.PREFIXED
    ? name.startsWith(acl.resourceName)
    : acl.resourceName === WILDCARD;
}

/**
 * Why Kafka does not create an ACL, with INVALID_REQUEST; undefined if it does. It accepts operations that do not exist for the type of
 * resource. Source: AclControlManager.validateNewAcl, AclApis.
 * @param ofTenants accepts the name of the cluster after a prefix, which is how the ACLs of a tenant refer to that tenant
 */
export function aclProblem(acl: AclBinding, { ofTenants } = { ofTenants: true }): string | undefined {
  const { resourceType, resourceName, patternType, operation, permissionType, principal, host } = acl;
  const isCluster = ofTenants ? resourceName.endsWith(CLUSTER_NAME) : resourceName === CLUSTER_NAME;
  if (resourceType === AclResourceType.CLUSTER && !isCluster) {
    return `The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`;
  }
  if (resourceName === "") return "Resource name should not be empty";
  if (resourceType === AclResourceType.ANY || !resourceTypes.has(resourceType)) {
    return `Invalid resourceType ${nameOfCode(AclResourceType, resourceType)}`;
  }
  if (patternType !== AclPatternType.LITERAL && patternType !== AclPatternType.PREFIXED) {
    return `Invalid patternType ${nameOfCode(AclPatternType, patternType)}`;
  }
  if (operation === AclOperation.ANY || !operations.has(operation)) {
    return `Invalid operation ${nameOfCode(AclOperation, operation)}`;
  }
  if (permissionType !== AclPermission.DENY && permissionType !== AclPermission.ALLOW) {
    return `Invalid permissionType ${nameOfCode(AclPermission, permissionType)}`;
  }
  if (host === "") return "Host pattern cannot be null or empty";
  if (isRange(host) && readRange(host) === undefined) return `Invalid host pattern: ${host} is not an address range`;
  if (!principal.includes(":")) return `expected a string in format principalType:principalName but got ${principal}`;
  return undefined;
}
