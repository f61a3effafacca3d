// A tenant has to repair its own services and applications. The cluster's administrators can only see their problems.
import type { HealthFinding } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { tenantOwning } from "@moldau/tenants";

/** Marks a finding about a group, or about what that group guards, with the group's tenant. */
export function ownedBy(found: HealthFinding, image: Pick<MetadataImage, "configs">, groupId: string): HealthFinding {
  const tenant = tenantOwning(image, groupId)?.name;
  return tenant === undefined ? found : { ...found, tenant };
}

/** Outside its tenant, a finding names that tenant, and changes neither the cluster's status nor its alerts. */
export function seenFromOutside(found: HealthFinding): HealthFinding {
  const { tenant, level, message } = found;
  if (tenant === undefined) return found;
  return { ...found, level: level === "unsupported" ? level : "warning", message: `tenant ${tenant}: ${message}` };
}
