/**
 * A tenant is a virtual cluster, which owns the topics, groups and users whose names begin with its prefix. An offer lets another
 * tenant read a topic.
 *
 * The life of a tenant: (new) -> existing -> deleted -> forgotten. A deleted tenant can be created again.
 * Its users are blocked while it is deleted, and are users of the cluster only after it is forgotten.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import {
  isOfferChange,
  type OfferChange,
  type Tenant,
  TENANT_LIMITS,
  type TenantChange,
  type TenantLimitChanges,
  type TenantLimits,
} from "@moldau/extensions";
import { clusterAclPolicy, hasRole, type MetadataImage, type MetadataRecord, storedDocuments } from "@moldau/metadata";
import { policiesOf } from "@moldau/policies";
import {
  collidesWithPrefix,
  defaultPrefix,
  offersBy,
  overlappingTenant,
  prefixProblem,
  tenantByUserName,
  tenantNamed,
  tenantNameProblem,
  tenantsOf,
  topicUsageOf,
  USER_TYPE,
} from "@moldau/tenants";
import { type ApiError, apiError, type Decision, noError } from "../decision";
import { changeOffer, offerRemovalsOfTenant } from "./change-offer";
import { accountRemovals, aclText, grantRemovals, grantsOutside } from "./tenant-accounts";
import { liftingQuotas, withdrawal } from "./tenant-quotas";

type Change<Action> = Extract<TenantChange, { action: Action }>;
type Outcome = MetadataRecord[] | ApiError;

const { tenant: storedTenant } = storedDocuments.tenants;
const { member: storedMember } = storedDocuments.tenantMembers;
const { INVALID_REQUEST, RESOURCE_NOT_FOUND, DUPLICATE_RESOURCE, POLICY_VIOLATION } = KafkaError;

/** Each change copies all tenants or all members, in every process. */
const TENANTS_MAX = 10_000;
const MEMBERS_MAX = 50_000;
const LISTED_MAX = 20;
const ANONYMOUS = "User:ANONYMOUS";

/**
 * Decides a change of a tenant or an offer. The gateway has authorized the change, and has checked its types. A change that
 * has no effect succeeds.
 */
export function changeTenant(image: MetadataImage, change: TenantChange | OfferChange): Decision<ApiError> {
  const outcome = isOfferChange(change) ? changeOffer(image, change) : outcomeOf(image, change);
  return Array.isArray(outcome) ? { records: outcome, reply: noError } : { records: [], reply: outcome };
}

function outcomeOf(image: MetadataImage, change: TenantChange): Outcome {
  if (change.action === "create") return create(image, change);
  const blocksUser = change.action === "assign" && change.isBlocked;
  const appliesToDeletedTenant = change.action === "forget" || change.action === "release" || blocksUser;
  const tenant = appliesToDeletedTenant ? tenantsOf(image).get(change.name) : tenantNamed(image, change.name);
  if (tenant === undefined) return apiError(RESOURCE_NOT_FOUND, `The tenant ${change.name} does not exist.`);
  switch (change.action) {
    case "alter":
      return [storedTenant.record({ ...tenant, limits: limitsAfter(tenant.limits, change.limits) }, tenant.name)];
    case "delete":
      return remove(image, tenant, change);
    case "forget":
      return forget(image, tenant);
    case "assign":
      return assign(image, tenant, change);
    case "release":
      return release(image, tenant, change.principal);
  }
}

function create(image: MetadataImage, change: Change<"create">): Outcome {
  const { name, prefix = defaultPrefix(name) } = change;
  const unavailable = whyUnavailable(image);
  if (unavailable !== undefined) return unavailable;
  const invalid = tenantNameProblem(name) ?? prefixProblem(prefix);
  if (invalid !== undefined) return apiError(INVALID_REQUEST, invalid);
  const former = tenantsOf(image).get(name);
  if (former && !former.isDeleted) return apiError(DUPLICATE_RESOURCE, `The tenant ${name} already exists.`);
  if (!former && tenantsOf(image).size >= TENANTS_MAX)
    return apiError(POLICY_VIOLATION, `A cluster has at most ${TENANTS_MAX} tenants, including the deleted ones.`);
  const conflict =
    (former && former.prefix !== prefix ? stillRemembered(former) : undefined) ??
    nameConflict(image, { name, prefix }) ??
    userConflict(image, { ...change, prefix });
  if (conflict !== undefined) return apiError(INVALID_REQUEST, conflict);
  const limits = limitsAfter({}, change.limits ?? {});
  return [
    storedTenant.record({ name, prefix, limits, isStrict: true, isDeleted: change.isDeleted || undefined }, name),
  ];
}

function whyUnavailable(image: MetadataImage): ApiError | undefined {
  const rejected = (code: KafkaErrorCode, needed: string) => apiError(code, `Tenants need ${needed}.`);
  const identifiesClients = [...image.brokers.values()].some(
    (node) =>
      hasRole(node, "gateway") &&
      [...node.endpoints].some(([name, each]) => name !== "RPC" && each.securityProtocol > 0),
  );
  if (!identifiesClients)
    return rejected(KafkaError.SECURITY_DISABLED, "authentication, but no gateway has a listener with SASL or TLS");
  if (clusterAclPolicy(image) === undefined)
    return rejected(KafkaError.SECURITY_DISABLED, "ACLs, but the cluster has no authorizer. Set authorizer.class.name");
  return undefined;
}

function stillRemembered({ name, prefix }: Tenant): string {
  return `The deleted tenant ${name} still has the prefix ${prefix}, so that its users stay blocked. Revoke their certificates and tokens, then run moldau tenant forget ${name}.`;
}

function nameConflict(image: MetadataImage, tenant: Pick<Tenant, "name" | "prefix">): string | undefined {
  const { prefix } = tenant;
  const other = overlappingTenant(image, tenant);
  if (other?.isDeleted) return stillRemembered(other);
  if (other)
    return `The prefix ${prefix} overlaps the prefix ${other.prefix} of the tenant ${other.name}; '.' and '_' count as the same character. Choose another prefix.`;
  const offered = offersBy(image, undefined).find(({ topic }) => topic.startsWith(prefix));
  if (offered)
    return `The topic ${offered.topic} is offered to the tenant ${offered.reader}, and would get another owner. Revoke the offer first.`;
  for (const topic of image.topicsByName.keys()) {
    if (collidesWithPrefix(topic, prefix))
      return `The topic ${topic} could collide with the tenant's topics, because '.' and '_' count as the same character. Choose another prefix than ${prefix}`;
  }
  return undefined;
}

/** A prefix also claims user names. */
function userConflict(image: MetadataImage, change: Change<"create"> & { prefix: string }): string | undefined {
  const { name, prefix, adoptUsers } = change;
  const isCovered = (principal: string) => principal.startsWith(USER_TYPE + prefix);
  const superUser = clusterAclPolicy(image)?.superUsers.find(isCovered);
  if (superUser) return `The super user ${superUser} would belong to the tenant by its name. Choose another prefix.`;
  for (const [principal, { tenant }] of storedMember.all(image)) {
    if (tenant !== name && isCovered(principal))
      return `${principal} belongs to the tenant ${tenant}, but its name begins with ${prefix} Choose another prefix.`;
  }
  if (adoptUsers) return undefined;
  const known = [
    ...[...image.scramCredentials.keys()].map((user) => USER_TYPE + user),
    ...[...image.acls.values()].map(({ principal }) => principal),
  ].find(isCovered);
  return (
    known &&
    `${known} would belong to the tenant by its name, and its clients would have to omit the prefix. Confirm that with --adopt-users, or choose another prefix.`
  );
}

function limitsAfter(before: TenantLimits, changes: TenantLimitChanges): TenantLimits {
  const changed = TENANT_LIMITS.filter((limit) => changes[limit] !== undefined);
  const after = Object.entries({ ...before, ...Object.fromEntries(changed.map((limit) => [limit, changes[limit]])) });
  return Object.fromEntries(after.filter(([, value]) => value !== null));
}

function membersOf(image: MetadataImage, { name }: Tenant): string[] {
  return [...storedMember.all(image)].flatMap(([principal, { tenant }]) => (tenant === name ? principal : []));
}

function remove(image: MetadataImage, tenant: Tenant, { keepTopics }: Change<"delete">): Outcome {
  const { name } = tenant;
  const { topics } = topicUsageOf(image, name);
  if (topics > 0 && !keepTopics) {
    const message = `The tenant ${name} has ${topics} ${topics === 1 ? "topic" : "topics"}. Use --delete-topics, or --keep-topics to keep the full names.`;
    return apiError(INVALID_REQUEST, message);
  }
  return [
    storedTenant.record({ ...tenant, isDeleted: true }, name),
    ...membersOf(image, tenant).map((each) =>
      storedMember.record({ tenant: name, admin: false, isBlocked: true }, each),
    ),
    ...accountRemovals(image, tenant),
    ...offerRemovalsOfTenant(image, tenant),
    ...[...policiesOf(image).values()]
      .filter((policy) => policy.tenant === name)
      .map((policy) => storedDocuments.topicPolicies.policy.record(undefined, policy.name)),
  ];
}

function forget(image: MetadataImage, tenant: Tenant): Outcome {
  const { name, isDeleted } = tenant;
  if (!isDeleted)
    return apiError(INVALID_REQUEST, `The tenant ${name} is not deleted. Run moldau tenant delete first.`);
  return [
    storedTenant.record(undefined, name),
    ...membersOf(image, tenant).map((principal) => storedMember.record(undefined, principal)),
    ...accountRemovals(image, tenant),
  ];
}

function assign(
  image: MetadataImage,
  tenant: Tenant,
  { principal, admin = false, isBlocked, adoptUsers }: Change<"assign">,
): Outcome {
  const rejected = (message: string) => apiError(INVALID_REQUEST, message);
  if (!principal.startsWith(USER_TYPE) || principal === USER_TYPE || principal === "User:*")
    return rejected(`${principal} is not the principal of one user, such as User:ada.`);
  if (principal === ANONYMOUS) return rejected("Clients that do not authenticate cannot belong to a tenant.");
  if (clusterAclPolicy(image)?.superUsers.includes(principal))
    return rejected(`${principal} is a super user, and cannot belong to a tenant.`);
  const byName = tenantByUserName(image, principal);
  if (byName && byName.name !== tenant.name)
    return rejected(`${principal} belongs to the tenant ${byName.name} by its name.`);
  const before = storedMember.read(image, principal);
  if (before && before.tenant !== tenant.name && !before.isBlocked)
    return rejected(`${principal} belongs to the tenant ${before.tenant}. A user has at most one tenant.`);
  if (!before && storedDocuments.tenantMembers.values(image).size >= MEMBERS_MAX)
    return apiError(POLICY_VIOLATION, `At most ${MEMBERS_MAX} principals can be assigned to tenants.`);
  const lost = before || byName || isBlocked || adoptUsers ? [] : grantsOutside(image, tenant, principal);
  if (lost.length > 0) {
    const listed = lost.slice(0, LISTED_MAX).map(aclText).join(", ");
    const more = lost.length > LISTED_MAX ? `, and ${lost.length - LISTED_MAX} more` : "";
    return rejected(
      `${principal} would lose these permissions for names that do not begin with "${tenant.prefix}": ${listed}${more}. ` +
        "Offer the tenant the topics that the user still reads (moldau offer create). Then remove these ACLs, or confirm the loss with --adopt-users.",
    );
  }
  // A user that a tenant has only blocked still has its password, which that tenant's administrator may know.
  const former = before && before.tenant !== tenant.name ? tenantNamed(image, before.tenant) : undefined;
  return [
    ...(former ? grantRemovals(image, former, principal) : []),
    ...liftingQuotas(image, (each) => each === principal).flatMap((quota) => withdrawal(image, quota)),
    storedMember.record({ tenant: tenant.name, admin, ...(isBlocked && { isBlocked }) }, principal),
  ];
}

function release(image: MetadataImage, tenant: Tenant, principal: string): Outcome {
  const isByName = tenantByUserName(image, principal)?.name === tenant.name;
  if (storedMember.read(image, principal)?.tenant === tenant.name)
    return [storedMember.record(undefined, principal), ...(isByName ? [] : grantRemovals(image, tenant, principal))];
  return isByName
    ? apiError(INVALID_REQUEST, `${principal} belongs to the tenant by its name, so it can only be deleted.`)
    : apiError(RESOURCE_NOT_FOUND, `${principal} does not belong to the tenant ${tenant.name}.`);
}
