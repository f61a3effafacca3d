/**
 * A tenant's ACLs are stored with full names. Every resource name gets the prefix, `*` becomes the prefix as a pattern, and `User:*`
 * becomes `Tenant:NAME`. Filters are applied to the ACLs as the tenant sees them.
 *
 * An adapter changes the request in place before its handler runs, and returns a function that changes the response. Entries
 * that the tenant may not send are removed from the request, and get their errors in the response.
 */
import { KafkaError } from "@moldau/base";
import type {
  CreateAclsRequest,
  CreateAclsResponse,
  DeleteAclsRequest,
  DeleteAclsResponse,
  DescribeAclsRequest,
  DescribeAclsResponse,
} from "@moldau/protocol";
import {
  type AclBinding,
  type AclFilter,
  AclPatternType,
  AclPermission,
  aclProblem,
  filterProblem,
  matchesFilter,
  tenantPrincipal,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from "@moldau/security";
import { tenantOf } from "@moldau/tenants";
import { type Adapter, notAMember, outsideTenant, type Scope } from "./api-rule";

const { LITERAL, PREFIXED, ANY } = AclPatternType;
/** Bounds the time for which one request occupies the gateway. */
const COMPARISONS_MAX = 1_000_000;

const RESERVED = outsideTenant(
  "Only the cluster's administrators add and remove a DENY for one of the tenant's administrators.",
);

type WireFilter = DeleteAclsRequest["filters"][number];

export const createAcls: Adapter<CreateAclsRequest, CreateAclsResponse> = (request, scope) => {
  const kept: CreateAclsRequest["creations"] = [];
  const errors = request.creations.map((creation) => {
    const acl = { patternType: creation.resourcePatternType, ...creation };
    // The handler closes the connection for the code 0.
    const isMalformed = [acl.resourceType, acl.patternType, acl.operation, acl.permissionType].includes(0);
    const problem = isMalformed ? undefined : aclProblem(acl, { ofTenants: false });
    if (problem !== undefined) return { errorCode: KafkaError.INVALID_REQUEST, errorMessage: problem };
    if (acl.principal !== WILDCARD_PRINCIPAL && !scope.isMember(acl.principal)) return notAMember(scope, acl.principal);
    if (isReserved(acl, scope)) return RESERVED;
    const { resourceName, patternType, principal } = fullAcl(acl, scope);
    kept.push(Object.assign(creation, { resourceName, resourcePatternType: patternType, principal }));
    return undefined;
  });
  request.creations = kept;
  return (response) => {
    let next = 0;
    response.results = errors.map((error) => error ?? response.results[next++]!);
  };
};

/** The handler gets a filter without names, and its result is filtered here, as the tenant sees the ACLs. */
export const describeAcls: Adapter<DescribeAclsRequest, DescribeAclsResponse> = (request, scope) => {
  const filter = filterOf(request);
  request.resourceNameFilter = request.principalFilter = null;
  if (filterProblem(filter) === undefined) request.patternTypeFilter = ANY;
  return (response) => {
    response.resources = response.resources.flatMap(({ acls, ...resource }) => {
      const found = acls
        .flatMap((acl) => localAcl({ ...resource, ...acl }, scope) ?? [])
        .filter((acl) => matchesFilter(filter, acl));
      if (found.length === 0) return [];
      const { resourceType, resourceName, patternType } = found[0]!;
      return { resourceType, resourceName, patternType, acls: found };
    });
  };
};

/** The controller gets one exact filter for each ACL that matches. */
export const deleteAcls: Adapter<DeleteAclsRequest, DeleteAclsResponse> = (request, scope) => {
  const own = [...scope.image.acls.values()].flatMap((full) => {
    const local = localAcl(full, scope);
    return local === undefined ? [] : [{ full, local }];
  });
  if (request.filters.length > 1 && request.filters.length * own.length > COMPARISONS_MAX) {
    const errorMessage = `Send at most ${Math.ceil(COMPARISONS_MAX / own.length) - 1} filters in one request.`;
    const error = { errorCode: KafkaError.POLICY_VIOLATION, errorMessage };
    scope.respond({ filterResults: request.filters.map(() => error) });
    return undefined;
  }
  const rejected = new Set<number>();
  const expanded = request.filters.map((asked, position): WireFilter[] => {
    const filter = filterOf(asked);
    const matching = filterProblem(filter) === undefined ? own.filter(({ local }) => matchesFilter(filter, local)) : [];
    if (matching.some(({ local }) => isReserved(local, scope))) rejected.add(position);
    const deleted = rejected.has(position) ? [] : matching;
    // No ACL has an empty principal. This filter only gets the errors of the original one.
    return [Object.assign({}, asked, { principalFilter: "" }), ...deleted.map(({ full }) => exactFilter(full))];
  });
  request.filters = expanded.flat();
  return (response) => {
    let next = 0;
    response.filterResults = expanded.map(({ length }, position) => {
      const results = response.filterResults.slice(next, (next += length));
      const { errorCode, errorMessage } =
        results.find((each) => each.errorCode !== 0) ?? (rejected.has(position) ? RESERVED : results[0]!);
      const deleted = results.flatMap(({ matchingAcls }) => matchingAcls);
      return { errorCode, errorMessage, matchingAcls: deleted.flatMap((acl) => localAcl(acl, scope) ?? []) };
    });
  };
};

/** Whether an ACL denies something to a tenant's administrator, who must not be able to lift such a DENY. */
function isReserved({ permissionType, principal }: AclBinding, { image }: Scope): boolean {
  if (permissionType !== AclPermission.DENY) return false;
  return tenantOf(image, principal)?.admin === true;
}

function fullAcl(acl: AclBinding, { names, tenant }: Scope): AclBinding {
  const isWildcard = acl.patternType === LITERAL && acl.resourceName === WILDCARD;
  return Object.assign({}, acl, {
    resourceName: names.full(isWildcard ? "" : acl.resourceName),
    patternType: isWildcard ? PREFIXED : acl.patternType,
    principal: acl.principal === WILDCARD_PRINCIPAL ? tenantPrincipal(tenant) : acl.principal,
  });
}

/** Returns undefined for an ACL that the tenant could not have created, such as one that lets an outsider read its topics. */
function localAcl<Acl extends AclBinding>(acl: Acl, scope: Scope): Acl | undefined {
  const name = scope.names.local(acl.resourceName);
  if (name === undefined) return undefined;
  // A tenant's wildcard is stored as a prefix, never as one of these literals.
  if (acl.patternType === LITERAL && (name === "" || name === WILDCARD)) return undefined;
  const isForAll = acl.principal === tenantPrincipal(scope.tenant);
  if (!isForAll && !scope.isMember(acl.principal)) return undefined;
  return Object.assign({}, acl, {
    resourceName: name || WILDCARD,
    patternType: name === "" ? LITERAL : acl.patternType,
    principal: isForAll ? WILDCARD_PRINCIPAL : acl.principal,
  });
}

function filterOf(wire: WireFilter): AclFilter {
  const { resourceTypeFilter: resourceType, resourceNameFilter: resourceName, patternTypeFilter: patternType } = wire;
  const { principalFilter: principal, hostFilter: host, operation, permissionType } = wire;
  return { resourceType, resourceName, patternType, principal, host, operation, permissionType };
}

function exactFilter(acl: AclBinding): WireFilter {
  const { resourceType: resourceTypeFilter, resourceName: resourceNameFilter, patternType: patternTypeFilter } = acl;
  const { principal: principalFilter, host: hostFilter, operation, permissionType } = acl;
  return {
    resourceTypeFilter,
    resourceNameFilter,
    patternTypeFilter,
    principalFilter,
    hostFilter,
    operation,
    permissionType,
  };
}
