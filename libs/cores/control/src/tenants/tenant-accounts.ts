// The credentials, ACLs and quotas that end with a tenant or a membership.
import type { Tenant } from "@moldau/extensions";
import {
  type AclEntry,
  type MetadataImage,
  type MetadataRecord,
  quotaEntityParts,
  QuotaEntityType,
  record,
  storedDocuments,
} from "@moldau/metadata";
import {
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  tenantPrincipal,
  wordOfCode,
} from "@moldau/security";
import { tenantOf, USER_TYPE } from "@moldau/tenants";

/** Removes everything of the tenant's users, and its ACLs for all users. */
export function accountRemovals(image: MetadataImage, tenant: Tenant): MetadataRecord[] {
  const isMember = (principal: string) => tenantOf(image, principal)?.name === tenant.name;
  const isForAll = (acl: AclEntry) =>
    acl.principal === tenantPrincipal(tenant.name) || (acl.principal === "User:*" && isWithin(acl, tenant));
  const records = [
    ...aclRemovals(image, (acl) => isMember(acl.principal) || isForAll(acl)),
    ...credentialRemovals(image, isMember),
  ];
  for (const [id, quota] of image.clientQuotas) {
    const user = quota.entity.get(QuotaEntityType.USER);
    if (!user || !isMember(USER_TYPE + user)) continue;
    const entity = quotaEntityParts(quota.entity).map(([entityType, entityName]) => ({ entityType, entityName }));
    for (const key of quota.values.keys())
      records.push(record("ClientQuotaRecord", { entity, key, value: 0, remove: true }));
    records.push(...storedDocuments.tenantQuota.removal(image, id));
  }
  return records;
}

/** What a tenant has granted a user must not apply outside it. That includes passwords, which its administrators can set. */
export function grantRemovals(image: MetadataImage, tenant: Tenant, principal: string): MetadataRecord[] {
  return [
    ...aclRemovals(image, (acl) => acl.principal === principal && isWithin(acl, tenant)),
    ...credentialRemovals(image, (owner) => owner === principal),
  ];
}

/** The ACLs that allow a user of the cluster something which it cannot do as a member of the tenant. */
export function grantsOutside({ acls }: MetadataImage, tenant: Tenant, principal: string): AclEntry[] {
  return [...acls.values()].filter(
    (acl) =>
      acl.principal === principal &&
      acl.permissionType === AclPermission.ALLOW &&
      // Write on any topic includes this operation.
      acl.operation !== AclOperation.IDEMPOTENT_WRITE &&
      !isWithin(acl, tenant),
  );
}

/** The operation and the resources of an ACL, such as `Read on Topic fin-*`. */
export function aclText({ operation, resourceType, resourceName, patternType }: AclEntry): string {
  const pattern = patternType === AclPatternType.PREFIXED ? `${resourceName}*` : resourceName;
  return `${wordOfCode(AclOperation, operation)} on ${wordOfCode(AclResourceType, resourceType)} ${pattern}`;
}

function isWithin({ resourceType, resourceName }: AclEntry, { prefix }: Tenant): boolean {
  return resourceType !== AclResourceType.CLUSTER && resourceName.startsWith(prefix);
}

function aclRemovals({ acls }: MetadataImage, matches: (acl: AclEntry) => boolean): MetadataRecord[] {
  return [...acls.values()].filter(matches).map(({ id }) => record("RemoveAccessControlEntryRecord", { id }));
}

function credentialRemovals(image: MetadataImage, isOwner: (principal: string) => boolean): MetadataRecord[] {
  const passwords = [...image.scramCredentials].filter(([name]) => isOwner(USER_TYPE + name));
  const tokens = [...image.delegationTokens.values()].filter(({ owner }) => isOwner(owner));
  return [
    ...passwords.flatMap(([name, byMechanism]) =>
      [...byMechanism.keys()].map((mechanism) => record("RemoveUserScramCredentialRecord", { name, mechanism })),
    ),
    ...tokens.map(({ tokenId }) => record("RemoveDelegationTokenRecord", { tokenId })),
  ];
}
