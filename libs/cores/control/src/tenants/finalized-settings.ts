/**
 * Some settings of tenants are enforced only by releases that know `QUEUE_FEATURE`: most limits, strictness, offers and
 * aliases. Earlier releases would ignore them without an error. So they can be set only after the feature is finalized, and
 * the feature cannot be lowered while they are in use.
 */
import { KafkaError } from "@moldau/base";
import { type Tenant, TENANT_LIMIT_OPTIONS, TENANT_LIMITS, type TenantLimit } from "@moldau/extensions";
import { type MetadataImage, QUEUE_FEATURE } from "@moldau/metadata";
import { aliasesOf, allOffers, tenantsOf } from "@moldau/tenants";
import { type ApiError, apiError } from "../decision";

/** Every release with tenants enforces these limits. */
const ENFORCED_BY_ALL: readonly TenantLimit[] = ["partitions", "connections", "produceRate", "consumeRate"];

/** Returns the command-line options of the tenant's settings that need the feature. */
function optionsNeedingFeature({ limits, isStrict, isDeleted }: Tenant): string[] {
  if (isDeleted) return [];
  const set = TENANT_LIMITS.filter((limit) => limits[limit] !== undefined && !ENFORCED_BY_ALL.includes(limit));
  return [...set.map((limit) => TENANT_LIMIT_OPTIONS[limit]), ...(isStrict ? ["--strict"] : [])];
}

/** Why the tenant cannot have its settings yet. */
export function settingsUnavailable(image: MetadataImage, tenant: Tenant): ApiError | undefined {
  const options = image.features.has(QUEUE_FEATURE) ? [] : optionsNeedingFeature(tenant);
  if (options.length === 0) return undefined;
  const message = `${options.join(", ")} can be set only with the feature ${QUEUE_FEATURE} at level 1. Upgrade all nodes, then run moldau cluster finalize.`;
  return apiError(KafkaError.UNSUPPORTED_VERSION, message);
}

/** A clause that names one use of the feature by a tenant; undefined if there is none. */
export function finalizedTenantUse(image: MetadataImage): string | undefined {
  for (const tenant of tenantsOf(image).values()) {
    const [option] = optionsNeedingFeature(tenant);
    if (option !== undefined) return `the tenant ${tenant.name} has ${option}`;
    if (aliasesOf(image, tenant.name).length > 0) return `the tenant ${tenant.name} has aliases of topics`;
  }
  const [offer] = allOffers(image);
  return offer && `a topic is offered to the tenant ${offer.reader}`;
}
