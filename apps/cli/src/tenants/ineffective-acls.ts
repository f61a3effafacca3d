// Warns of ACLs that have less effect than their author expects, because of tenants. A tenant's users can use only the names
// with its prefix, and its administrators are not bound by a DENY for all users unless the tenant is strict.
import type { Acl, Admin, TenantDescription } from "@moldau/client";
import { resourceInWords } from "../access/describe-acl";
import { visibleTenants } from "./visible-tenants";

const NAMED_MAX = 5;

export async function tenantWarnings(admin: Admin, acls: readonly Acl[]): Promise<string[]> {
  const all = await visibleTenants(admin);
  const own = all.length > 0 && (await admin.ownTenant());
  // A tenant's user writes names without the prefix.
  const tenants = own ? all.map((each) => ({ ...each, prefix: "" })) : all;
  return [...new Set(acls.flatMap((acl) => warningOf(acl, tenants) ?? []))];
}

function warningOf(acl: Acl, tenants: readonly TenantDescription[]): string | undefined {
  const { principal, permission } = acl;
  if (principal === "User:*") {
    const unbound = tenants.filter((each) => permission === "deny" && !each.isStrict && reaches(acl, each));
    if (unbound.length === 0) return undefined;
    const names =
      unbound
        .slice(0, NAMED_MAX)
        .map(({ name }) => name)
        .join(", ") + (unbound.length > NAMED_MAX ? ", …" : "");
    return `a DENY for all users has no effect on the administrators of a tenant that is not strict (${names}); see moldau tenant alter --strict`;
  }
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
