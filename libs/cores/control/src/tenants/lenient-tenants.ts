/**
 * Migrates the tenants that an earlier release has stored as lenient, whose administrators could raise the cluster's quotas
 * and ignore a DENY for all users. This release reads no such flag, but the nodes of 0.7 obey it.
 */
import { type MetadataImage, type MetadataRecord, storedDocuments } from "@moldau/metadata";
import { AclPatternType, AclPermission, tenantPrincipal, WILDCARD, WILDCARD_PRINCIPAL } from "@moldau/security";
import { tenantOf } from "@moldau/tenants";
import type { Decision } from "../decision";
import { aclText } from "./tenant-accounts";
import { liftingQuotas, quotaText, withdrawal } from "./tenant-quotas";

const { tenant: storedTenant } = storedDocuments.tenants;

/** A decision ends after this many records, which keeps the entries of the metadata log small. */
const RECORDS_MAX = 1_000;

/** What the migration has taken from one tenant. */
export interface TenantRestriction {
  readonly tenant: string;
  /** The quotas that were above the cluster's, with their values. */
  readonly removedQuotas: readonly string[];
  /** The DENY ACLs for all users, which now apply to the tenant's administrators too. */
  readonly bindingAcls: readonly string[];
}

/** Migrates some of the lenient tenants. The caller repeats this until the reply is empty. */
export function restrictLenientTenants(image: MetadataImage): Decision<TenantRestriction[]> {
  const records: MetadataRecord[] = [];
  const reply: TenantRestriction[] = [];
  for (const tenant of storedTenant.all(image).values()) {
    if (tenant.isStrict || tenant.isDeleted) continue;
    if (records.length >= RECORDS_MAX) break;
    const { name } = tenant;
    const lifting = liftingQuotas(image, (principal) => tenantOf(image, principal)?.name === name);
    const removed = lifting.slice(0, RECORDS_MAX);
    const isFinished = removed.length === lifting.length;
    records.push(...removed.flatMap((quota) => withdrawal(image, quota)));
    if (isFinished) records.push(storedTenant.record({ ...tenant, isStrict: true }, name));
    reply.push({
      tenant: name,
      removedQuotas: removed.map((quota) => `${quotaText(quota)}: ${quota.value}`),
      bindingAcls: isFinished ? denialsForAll(image, tenant) : [],
    });
  }
  return { records, reply };
}

function denialsForAll({ acls }: MetadataImage, { name, prefix }: { name: string; prefix: string }): string[] {
  return [...acls.values()]
    .filter(({ permissionType, principal, patternType, resourceName }) => {
      if (permissionType !== AclPermission.DENY) return false;
      if (principal !== WILDCARD_PRINCIPAL && principal !== tenantPrincipal(name)) return false;
      if (resourceName.startsWith(prefix)) return true;
      return patternType === AclPatternType.PREFIXED ? prefix.startsWith(resourceName) : resourceName === WILDCARD;
    })
    .map(aclText);
}
