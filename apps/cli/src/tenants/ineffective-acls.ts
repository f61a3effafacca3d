// Warns of ACLs that have less effect than their author expects, because of tenants. A tenant's users can use only the names
// with its prefix.
import type { Acl, Admin, TenantDescription } from "@moldau/client";
import { resourceInWords } from "../access/describe-acl";
import { visibleTenants } from "./visible-tenants";

export async function tenantWarnings(admin: Admin, acls: readonly Acl[]): Promise<string[]> {
  const all = await visibleTenants(admin);
  const own = all.length > 0 && (await admin.ownTenant());
  // A tenant's user writes names without the prefix.
  const tenants = own ? all.map((each) => ({ ...each, prefix: "" })) : all;
  return [...new Set(acls.flatMap((acl) => warningOf(acl, tenants) ?? []))];
}

function warningOf(acl: Acl, tenants: readonly TenantDescription[]): string | undefined {
  const { principal } = acl;
  if (principal === "User:*") return undefined;
  const tenant = tenants.find(
    ({ users, prefix }) => principal.startsWith(`User:${prefix}`) || users.some((user) => user.principal === principal),
  );
  if (tenant === undefined || reaches(acl, tenant)) return undefined;
  return `the ACL on ${resourceInWords(acl)} has no effect, because ${principal} belongs to the tenant ${tenant.name}, whose names begin with ${tenant.prefix}`;
}

/** Whether the ACL's pattern matches any of the tenant's names. */
function reaches({ resourceName, patternType }: Acl, { prefix }: TenantDescription): boolean {
  if (resourceName.startsWith(prefix)) return true;
  return patternType === "prefixed" ? prefix.startsWith(resourceName) : resourceName === "*";
}
