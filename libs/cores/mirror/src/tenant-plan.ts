// Plans the changes that give this cluster the tenants, members and topic policies of a mirror's source. A tenant is an
// isolated part of a cluster: its members are users that are confined to names with its prefix. `copies` records what a mirror
// has created. The mirror overwrites only that, except in a failback, where the source's state also replaces this cluster's
// own.

import {
  type Tenant,
  TENANT_LIMITS,
  type TenantChange,
  type TenantDescription,
  type TopicPolicy,
} from "@moldau/extensions";
import { type MetadataImage, type Mirror, type MirrorAcl, storedDocuments } from "@moldau/metadata";
import { AclPermission } from "@moldau/security";
import { tenantNamed, tenantOf, tenantsOf, USER_TYPE } from "@moldau/tenants";
import { selectsPrefix } from "./acl-plan";

type Image = Pick<MetadataImage, "configs">;
type MirrorScope = Pick<Mirror, "name" | "options" | "isFailback">;

const { mirroredTenancy: copies, tenantMembers, topicPolicies } = storedDocuments;

/**
 * Plans the changes that copy the source's tenants. A tenant is copied if the mirror may select one of its topics. If the
 * changes are applied in order, no member becomes a user of the cluster unless the source has released it. `conflicts` are
 * the tenants that differ from this cluster's own.
 */
export function planTenants(
  image: Image,
  mirror: MirrorScope,
  atSource: readonly TenantDescription[],
): { changes: TenantChange[]; conflicts: string[] } {
  const copied = copies.tenant.all(image, mirror.name);
  const names = new Set(atSource.map(({ name }) => name));
  // A tenant that the source has forgotten stays deleted here, because this cluster may have issued other credentials.
  const changes: TenantChange[] = [...copied.keys()]
    .filter((name) => !names.has(name) && tenantNamed(image, name))
    .map((name) => ({ action: "delete", name, keepTopics: true }));
  const conflicts: string[] = [];
  const assignments: TenantChange[] = [];
  for (const tenant of atSource.filter(
    ({ name, prefix }) => copied.has(name) || selectsPrefix(mirror.options, prefix),
  )) {
    const local = tenantsOf(image).get(tenant.name);
    const follows = local === undefined || copied.has(tenant.name) || mirror.isFailback;
    if (local && isConflict(local, tenant, follows)) {
      conflicts.push(tenant.name);
      continue;
    }
    if (follows) changes.push(...tenantChanges(tenant, local));
    assignments.push(...memberChanges(image, tenant));
  }
  return { changes: [...changes, ...departures(image, mirror, atSource), ...assignments], conflicts };
}

/** A prefix can never change. A tenant that does not follow the source is also neither deleted nor recreated by the mirror. */
function isConflict(local: Tenant, atSource: Tenant, follows: boolean): boolean {
  if (local.prefix !== atSource.prefix) return true;
  return !follows && Boolean(local.isDeleted) !== Boolean(atSource.isDeleted);
}

function tenantChanges({ name, prefix, limits, isDeleted }: Tenant, local: Tenant | undefined): TenantChange[] {
  if (local === undefined || (local.isDeleted && !isDeleted))
    return [{ action: "create", name, prefix, limits, isDeleted, adoptUsers: true }];
  if (isDeleted) return local.isDeleted ? [] : [{ action: "delete", name, keepTopics: true }];
  const changed = TENANT_LIMITS.filter((limit) => limits[limit] !== local.limits[limit]);
  const values = Object.fromEntries(changed.map((limit) => [limit, limits[limit] ?? null]));
  return changed.length === 0 ? [] : [{ action: "alter", name, limits: values }];
}

function memberChanges(image: Image, { name, users }: TenantDescription): TenantChange[] {
  return users.flatMap(({ principal, admin, isAssigned, isBlocked }) => {
    const local = tenantMembers.member.read(image, principal);
    const isSame = local?.tenant === name && local.admin === admin && !local.isBlocked === !isBlocked;
    return isAssigned && !isSame ? [{ action: "assign", name, principal, admin, isBlocked, adoptUsers: true }] : [];
  });
}

/**
 * The changes for copied members that have left their tenant at the source. Releasing a member lifts its confinement. One that
 * has moved to another tenant is therefore blocked instead, until it is assigned there.
 */
function departures(image: Image, mirror: MirrorScope, atSource: readonly TenantDescription[]): TenantChange[] {
  const assigned = assignmentsOf(atSource);
  const names = new Set(atSource.map(({ name }) => name));
  return [...copies.member.all(image, mirror.name).keys()].flatMap((principal): TenantChange[] => {
    const local = tenantMembers.member.read(image, principal);
    const now = assigned.get(principal)?.name;
    if (local === undefined || local.tenant === now || !names.has(local.tenant)) return [];
    if (now === undefined) return [{ action: "release", name: local.tenant, principal }];
    return local.isBlocked ? [] : [{ action: "assign", name: local.tenant, principal, isBlocked: true }];
  });
}

function assignmentsOf(tenants: readonly TenantDescription[]): Map<string, TenantDescription> {
  return new Map(
    tenants.flatMap((tenant) => tenant.users.flatMap((user) => (user.isAssigned ? [[user.principal, tenant]] : []))),
  );
}

/** Omits the permissions of a tenant's users while this cluster would not confine them to the same tenant. */
export function withoutUnconfinedAcls(
  image: Image,
  acls: readonly MirrorAcl[],
  atSource: readonly TenantDescription[],
): readonly MirrorAcl[] {
  if (atSource.length === 0) return acls;
  const assigned = assignmentsOf(atSource);
  const absent = atSource.filter(({ name, prefix }) => tenantsOf(image).get(name)?.prefix !== prefix);
  return acls.filter(({ principal, resourceName, permissionType }) => {
    if (permissionType !== AclPermission.ALLOW) return true;
    if (principal === `${USER_TYPE}*`) return !absent.some(({ prefix }) => resourceName.startsWith(prefix));
    const tenant = assigned.get(principal);
    if (tenant) return tenantOf(image, principal)?.prefix === tenant.prefix;
    return !absent.some(({ prefix }) => principal.startsWith(USER_TYPE + prefix));
  });
}

/**
 * Copies the policies for what the mirror selects; one for the whole cluster only if it selects all topics. A change
 * without a policy deletes the copy. `conflicts` are the policies that differ from this cluster's own.
 */
export function planPolicies(
  image: Image,
  mirror: MirrorScope,
  atSource: readonly TopicPolicy[],
): { changes: { name: string; policy?: TopicPolicy }[]; conflicts: string[] } {
  const copied = copies.policy.all(image, mirror.name);
  const { options, isFailback } = mirror;
  const wanted = atSource.filter(({ prefix, tenant }) => {
    const start = tenant === undefined ? prefix : tenantNamed(image, tenant)?.prefix;
    return start === undefined ? tenant === undefined && options.topics.includes("*") : selectsPrefix(options, start);
  });
  const names = new Set(wanted.map(({ name }) => name));
  const local = topicPolicies.policy.all(image);
  const differing = wanted.filter((policy) => JSON.stringify(policy) !== JSON.stringify(local.get(policy.name)));
  const isOwn = ({ name }: TopicPolicy) => local.has(name) && !copied.has(name) && !isFailback;
  return {
    changes: [
      ...[...copied.keys()].filter((name) => !names.has(name)).map((name) => ({ name })),
      ...differing.filter((policy) => !isOwn(policy)).map((policy) => ({ name: policy.name, policy })),
    ],
    conflicts: differing.filter(isOwn).map(({ name }) => name),
  };
}
