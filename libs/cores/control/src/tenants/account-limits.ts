// A tenant's limits on users, ACLs, quotas and tokens. They do not bind the cluster's administrators, who must always be able to add a DENY.
import { KafkaError } from "@moldau/base";
import { type MetadataImage, QuotaEntityType } from "@moldau/metadata";
import { aclCountOf, limitMessage, tenantNamed, tenantOf, USER_TYPE, usersByTenant } from "@moldau/tenants";
import { type ApiError, apiError } from "../decision";

/** Takes the room for one further object, or returns why there is none. */
export type TakeRoom = () => ApiError | undefined;

/** `requestingTenant` is undefined for a user of the cluster. */
export function roomFor(limit: "users" | "acls", image: MetadataImage, requestingTenant: string | undefined): TakeRoom {
  const tenant = requestingTenant === undefined ? undefined : tenantNamed(image, requestingTenant);
  const max = tenant?.limits[limit];
  if (tenant === undefined || max === undefined) return () => undefined;
  let used = limit === "acls" ? aclCountOf(image, tenant.name) : (usersByTenant(image).get(tenant.name)?.length ?? 0);
  return () => (used++ < max ? undefined : apiError(KafkaError.POLICY_VIOLATION, limitMessage(limit, max)));
}

/** Every node keeps all quotas and tokens in memory, so the limit on users bounds those too. */
const PER_USER = 100;

/** `requestingTenant` is undefined for a user of the cluster. A quota is counted once for each entity. */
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
