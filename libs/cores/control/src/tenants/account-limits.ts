// A tenant's limits on users, ACLs, quotas and tokens. They do not bind the cluster's administrators, who must always be able to add a DENY.
import { KafkaError } from "@moldau/base";
import { type MetadataImage, QuotaEntityType } from "@moldau/metadata";
import { aclCountOf, limitMessage, tenantNamed, tenantOf, USER_TYPE, usersByTenant } from "@moldau/tenants";
import { type ApiError, apiError } from "../decision";

/** Counts one further object against the limit. Returns an error if the limit has been reached. */
export type TakeRoom = () => ApiError | undefined;

/** Returns the check of a tenant's limit on users or ACLs. `requestingTenant` is undefined for a user outside all tenants. */
export function roomFor(limit: "users" | "acls", image: MetadataImage, requestingTenant: string | undefined): TakeRoom {
  const tenant = requestingTenant === undefined ? undefined : tenantNamed(image, requestingTenant);
  const max = tenant?.limits[limit];
  if (tenant === undefined || max === undefined) return () => undefined;
  let used = limit === "acls" ? aclCountOf(image, tenant.name) : (usersByTenant(image).get(tenant.name)?.length ?? 0);
  return () => (used++ < max ? undefined : apiError(KafkaError.POLICY_VIOLATION, limitMessage(limit, max)));
}

/** Every node keeps all quotas and tokens in memory, so the limit on users bounds those too. */
const PER_USER = 100;

/**
 * Returns the check of a tenant's limit on quotas or tokens. `requestingTenant` is undefined for a user outside all tenants.
 * Quotas are counted by entity.
 */
export function roomOfUsers(
  kind: "quotas" | "tokens",
  image: MetadataImage,
  requestingTenant: string | undefined,
): TakeRoom {
  const users = requestingTenant === undefined ? undefined : tenantNamed(image, requestingTenant)?.limits.users;
  if (users === undefined) return () => undefined;
  const principals =
    kind === "tokens"
      ? Array.from(image.delegationTokens.values(), ({ owner }) => owner)
      : Array.from(image.clientQuotas.values(), ({ entity }) => USER_TYPE + (entity.get(QuotaEntityType.USER) ?? ""));
  let used = principals.filter((principal) => tenantOf(image, principal)?.name === requestingTenant).length;
  const max = users * PER_USER;
  const message = `The tenant has reached its limit of ${max} ${kind}, which is ${PER_USER} times --max-users. Remove unused ones, or have the cluster's administrator raise the limit.`;
  return () => (used++ < max ? undefined : apiError(KafkaError.POLICY_VIOLATION, message));
}
