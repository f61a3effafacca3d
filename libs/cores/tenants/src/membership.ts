// Finds the tenant that a principal or a name belongs to. A tenant is an isolated part of the cluster, which owns all topics,
// groups and transactional ids that begin with its prefix. A full name includes that prefix. The lookups are cached until the
// tenants change.

import type { Tenant } from "@moldau/extensions";
import { type MetadataImage, storedDocuments } from "@moldau/metadata";

type Configs = Pick<MetadataImage, "configs">;

const { tenants, tenantMembers } = storedDocuments;

export const USER_TYPE = "User:";

export interface Membership {
  readonly name: string;
  readonly prefix: string;
  /** Whether the principal administers the tenant. */
  readonly admin: boolean;
  /** The tenant was deleted, so the principal may do nothing. Gateways close its connections. */
  readonly isBlocked?: true;
}

interface Index {
  readonly byPrefix: ReadonlyMap<string, Tenant>;
  /** The distinct lengths of the prefixes. */
  readonly lengths: readonly number[];
  readonly memberships: Map<string, Membership>;
}

const indexes = new WeakMap<object, Index>();

function indexOf(image: Configs): Index {
  const all = tenantsOf(image);
  let index = indexes.get(all);
  if (index === undefined) {
    const byPrefix = new Map([...all.values()].map((tenant) => [tenant.prefix, tenant]));
    const lengths = [...new Set([...byPrefix.keys()].map(({ length }) => length))];
    indexes.set(all, (index = { byPrefix, lengths, memberships: new Map() }));
  }
  return index;
}

/** Returns the tenants by name, including the deleted ones. The result is the same object until a tenant changes. */
export function tenantsOf(image: Configs): ReadonlyMap<string, Tenant> {
  return tenants.tenant.all(image);
}

/** Undefined if it does not exist, or was deleted. */
export function tenantNamed(image: Configs, name: string): Tenant | undefined {
  const tenant = tenantsOf(image).get(name);
  return tenant?.isDeleted ? undefined : tenant;
}

/** The tenant whose prefix begins a full name, even if it was deleted. */
export function tenantWithPrefixOf(image: Configs, fullName: string): Tenant | undefined {
  const { byPrefix, lengths } = indexOf(image);
  for (const length of lengths) {
    const tenant = byPrefix.get(fullName.slice(0, length));
    if (tenant !== undefined) return tenant;
  }
  return undefined;
}

/** The tenant that owns a topic, group or transactional id. */
export function tenantOwning(image: Configs, fullName: string): Tenant | undefined {
  const tenant = tenantWithPrefixOf(image, fullName);
  return tenant?.isDeleted ? undefined : tenant;
}

/**
 * The tenant of a principal such as `User:ada`: the one that it is assigned to, or else the one whose prefix begins its
 * name. Undefined for a user of the cluster. Equal results are the same object until a tenant changes.
 */
export function tenantOf(image: Configs, principal: string): Membership | undefined {
  const all = tenantsOf(image);
  if (all.size === 0) return undefined;
  const member = tenantMembers.member.read(image, principal);
  const tenant = member ? all.get(member.tenant) : tenantByUserName(image, principal);
  if (tenant === undefined) return undefined;
  const { name, prefix } = tenant;
  const isBlocked = tenant.isDeleted === true || member?.isBlocked === true;
  const admin = !isBlocked && member?.admin === true;
  const role = admin ? "admin" : "user";
  const key = `${isBlocked ? "blocked" : role} ${name}`;
  const { memberships } = indexOf(image);
  if (!memberships.has(key)) memberships.set(key, { name, prefix, admin, ...(isBlocked && { isBlocked }) });
  return memberships.get(key);
}

/** The tenant that a principal belongs to by its name alone, even if it was deleted. */
export function tenantByUserName(image: Configs, principal: string): Tenant | undefined {
  return principal.startsWith(USER_TYPE) ? tenantWithPrefixOf(image, principal.slice(USER_TYPE.length)) : undefined;
}

export function isSameMembership(a: Membership | undefined, b: Membership | undefined): boolean {
  return a?.name === b?.name && a?.prefix === b?.prefix && a?.admin === b?.admin && a?.isBlocked === b?.isBlocked;
}

/** The name that a topic or group has for the tenant that owns it. Other names are unchanged. */
export function localName(image: Configs, fullName: string): string {
  return fullName.slice(tenantOwning(image, fullName)?.prefix.length ?? 0);
}
