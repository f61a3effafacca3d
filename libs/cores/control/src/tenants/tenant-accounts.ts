// The credentials, ACLs and quotas that end with a tenant or a membership.
import type { Tenant } from "@moldau/extensions";
import {
  type AclEntry,
  type MetadataImage,
  type MetadataRecord,
  quotaEntityParts,
  QuotaEntityType,
  record,
} from "@moldau/metadata";
import { AclResourceType } from "@moldau/security";
import { tenantOf, USER_TYPE } from "@moldau/tenants";

/** Removes everything of the tenant's users, and the ACLs for all users that its administrator could have created. */
export function accountRemovals(image: MetadataImage, tenant: Tenant): MetadataRecord[] {
  const isMember = (principal: string) => tenantOf(image, principal)?.name === tenant.name;
  const records = [
    ...aclRemovals(image, (acl) => isMember(acl.principal) || (acl.principal === "User:*" && isWithin(acl, tenant))),
    ...tokenRemovals(image, isMember),
  ];
  for (const [name, credentials] of image.scramCredentials) {
    if (!isMember(USER_TYPE + name)) continue;
    for (const mechanism of credentials.keys())
      records.push(record("RemoveUserScramCredentialRecord", { name, mechanism }));
  }
  for (const quota of image.clientQuotas.values()) {
    const user = quota.entity.get(QuotaEntityType.USER);
    if (!user || !isMember(USER_TYPE + user)) continue;
    const entity = quotaEntityParts(quota.entity).map(([entityType, entityName]) => ({ entityType, entityName }));
    for (const key of quota.values.keys())
      records.push(record("ClientQuotaRecord", { entity, key, value: 0, remove: true }));
  }
  return records;
}

/** What a tenant has granted a user must not apply outside it. The user keeps its password. */
export function grantRemovals(image: MetadataImage, tenant: Tenant, principal: string): MetadataRecord[] {
  return [
    ...aclRemovals(image, (acl) => acl.principal === principal && isWithin(acl, tenant)),
    ...tokenRemovals(image, (owner) => owner === principal),
  ];
}

function isWithin({ resourceType, resourceName }: AclEntry, { prefix }: Tenant): boolean {
  return resourceType !== AclResourceType.CLUSTER && resourceName.startsWith(prefix);
}

function aclRemovals({ acls }: MetadataImage, matches: (acl: AclEntry) => boolean): MetadataRecord[] {
  return [...acls.values()].filter(matches).map(({ id }) => record("RemoveAccessControlEntryRecord", { id }));
}

function tokenRemovals({ delegationTokens }: MetadataImage, isOwner: (principal: string) => boolean): MetadataRecord[] {
  return [...delegationTokens.values()]
    .filter(({ owner }) => isOwner(owner))
    .map(({ tokenId }) => record("RemoveDelegationTokenRecord", { tokenId }));
}
