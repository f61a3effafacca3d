// The permissions that a new member of a tenant had through ACLs for all users. They do not stop an assignment: every new user
// has them too, and the cluster does not record whether an idle user has ever used them.
import { hasCode, KafkaError } from "@moldau/base";
import type { Acl, Admin } from "@moldau/client";
import { rulesOf } from "../access/describe-acl";

/** Returns lines such as `read on topic orders`. There are none without an authorizer, and for a caller who may not list ACLs. */
export async function lostPermissions(
  admin: Admin,
  { name, principal }: { name: string; principal: string },
): Promise<string[]> {
  const tenant = await admin.describeTenant(name);
  if (tenant === undefined) return [];
  const { prefix, users } = tenant;
  const isMember = principal.startsWith(`User:${prefix}`) || users.some((user) => user.principal === principal);
  if (isMember) return [];
  const isLost = ({ resourceType, resourceName, operation }: Acl) =>
    // Write on any topic includes the idempotent write.
    resourceType === "cluster" ? operation !== "idempotent-write" : !resourceName.startsWith(prefix);
  return rulesOf((await grantsToAll(admin)).filter(isLost)).map(
    ({ may, on, from }) => `${may} on ${on}${from === "anywhere" ? "" : ` from ${from}`}`,
  );
}

async function grantsToAll(admin: Admin): Promise<Acl[]> {
  try {
    return await admin.describeAcls({ principal: "User:*", permission: "allow" });
  } catch (error) {
    if (hasCode(error, KafkaError.SECURITY_DISABLED, KafkaError.CLUSTER_AUTHORIZATION_FAILED)) return [];
    throw error;
  }
}
