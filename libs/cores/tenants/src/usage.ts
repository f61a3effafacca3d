// What tenants have: topics, partitions, users and ACLs.
import { addTo } from "@moldau/base";
import type { Tenant, TenantDescription, TenantUser } from "@moldau/extensions";
import { type MetadataImage, storedDocuments } from "@moldau/metadata";
import { tenantByUserName, tenantOwning, tenantsOf, tenantWithPrefixOf, USER_TYPE } from "./membership";
import { aliasesOf, offersByTenant } from "./offers";
import type { Amounts } from "./usage-ledger";

export interface TopicUsage {
  readonly topics: number;
  readonly partitions: number;
}

type Topics = Pick<MetadataImage, "configs" | "topicsByName">;

const NOTHING: TopicUsage = { topics: 0, partitions: 0 };
const counted = new WeakMap<object, { tenants: object; byName: ReadonlyMap<string, TopicUsage> }>();

/** One pass counts the topics of all tenants. Its result is kept until a topic or a tenant changes. */
export function topicUsageOf(image: Topics, name: string): TopicUsage {
  const tenants = tenantsOf(image);
  let known = counted.get(image.topicsByName);
  if (known?.tenants !== tenants) counted.set(image.topicsByName, (known = { tenants, byName: countTopics(image) }));
  return known.byName.get(name) ?? NOTHING;
}

function countTopics(image: Topics): Map<string, TopicUsage> {
  const byName = new Map<string, TopicUsage>();
  for (const topic of image.topicsByName.values()) {
    const name = tenantWithPrefixOf(image, topic.name)?.name;
    if (name === undefined) continue;
    const { topics, partitions } = byName.get(name) ?? NOTHING;
    byName.set(name, { topics: topics + 1, partitions: partitions + topic.partitions.length });
  }
  return byName;
}

type UsersByTenant = ReadonlyMap<string, readonly TenantUser[]>;

const listedUsers = new WeakMap<object, { tenants: object; members: object; byName: UsersByTenant }>();

/**
 * Returns each tenant's assigned principals, and the SCRAM users that belong to it by their names. The result is kept until a
 * user or a tenant changes, so that one tenant's requests do not each pass over the users of all.
 */
export function usersByTenant(image: MetadataImage): UsersByTenant {
  const [tenants, members] = [tenantsOf(image), storedDocuments.tenantMembers.values(image)];
  let known = listedUsers.get(image.scramCredentials);
  if (known?.tenants !== tenants || known.members !== members)
    listedUsers.set(image.scramCredentials, (known = { tenants, members, byName: listUsers(image) }));
  return known.byName;
}

function listUsers(image: MetadataImage): UsersByTenant {
  const byName = new Map<string, TenantUser[]>();
  const add = (name: string, user: TenantUser) => addTo(byName, name, user);
  const members = storedDocuments.tenantMembers.member.all(image);
  for (const [principal, { tenant, admin, isBlocked }] of members)
    add(tenant, { principal, admin, isAssigned: true, ...(isBlocked && { isBlocked }) });
  for (const user of image.scramCredentials.keys()) {
    const principal = USER_TYPE + user;
    const tenant = members.has(principal) ? undefined : tenantByUserName(image, principal);
    if (tenant !== undefined) add(tenant.name, { principal, admin: false, isAssigned: false });
  }
  return byName;
}

const countedAcls = new WeakMap<object, { tenants: object; byName: Amounts }>();

/** The ACLs on a tenant's names. Like `topicUsageOf`, it counts once for all tenants. */
export function aclCountOf(image: Pick<MetadataImage, "configs" | "acls">, name: string): number {
  const tenants = tenantsOf(image);
  let known = countedAcls.get(image.acls);
  if (known?.tenants !== tenants) {
    const byName = countByTenant(
      image,
      Array.from(image.acls.values(), ({ resourceName }) => resourceName),
    );
    countedAcls.set(image.acls, (known = { tenants, byName }));
  }
  return known.byName.get(name) ?? 0;
}

/** Counts how many of these full names each tenant owns. */
export function countByTenant(image: Pick<MetadataImage, "configs">, fullNames: Iterable<string>): Amounts {
  const counts = new Map<string, number>();
  for (const fullName of fullNames) {
    const name = tenantOwning(image, fullName)?.name;
    if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return counts;
}

/** The usage has only the amounts that the metadata shows. */
export function describeTenants(image: MetadataImage, tenants: readonly Tenant[]): TenantDescription[] {
  const byTenant = usersByTenant(image);
  const offers = offersByTenant(image);
  return tenants.map((tenant) => {
    const { topics, partitions } = topicUsageOf(image, tenant.name);
    const users = (byTenant.get(tenant.name) ?? []).toSorted((a, b) => (a.principal < b.principal ? -1 : 1));
    const usage = { partitions, users: users.length, acls: aclCountOf(image, tenant.name) };
    const aliases = aliasesOf(image, tenant.name);
    const { incarnation: _incarnation, ...settings }: Tenant & { incarnation?: unknown } = tenant;
    return { ...settings, topics, partitions, users, usage, offers: offers.get(tenant.name) ?? [], aliases };
  });
}
