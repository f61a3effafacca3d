// The settings of tenants that only nodes with `QUEUE_FEATURE` enforce. Other nodes would ignore them without an error.
import { KafkaError } from "@moldau/base";
import { type Tenant, TENANT_LIMIT_OPTIONS, TENANT_LIMITS, type TenantLimit } from "@moldau/extensions";
import { type MetadataImage, QUEUE_FEATURE } from "@moldau/metadata";
import { aliasesOf, allOffers, tenantsOf } from "@moldau/tenants";
import { type ApiError, apiError } from "../decision";

const ENFORCED_BY_ALL: readonly TenantLimit[] = ["partitions", "connections", "produceRate", "consumeRate"];

function optionsOf({ limits, isStrict, isDeleted }: Tenant): string[] {
  if (isDeleted) return [];
  const set = TENANT_LIMITS.filter((limit) => limits[limit] !== undefined && !ENFORCED_BY_ALL.includes(limit));
  return [...set.map((limit) => TENANT_LIMIT_OPTIONS[limit]), ...(isStrict ? ["--strict"] : [])];
}

/** Why the tenant cannot have its settings yet. */
export function settingsUnavailable(image: MetadataImage, tenant: Tenant): ApiError | undefined {
  const options = image.features.has(QUEUE_FEATURE) ? [] : optionsOf(tenant);
  if (options.length === 0) return undefined;
  const message = `${options.join(", ")} can be set only with the feature ${QUEUE_FEATURE} at level 1. Upgrade all nodes, then run moldau cluster finalize.`;
  return apiError(KafkaError.UNSUPPORTED_VERSION, message);
}

/** A clause that names one use of the feature by a tenant; undefined if there is none. */
export function finalizedTenantUse(image: MetadataImage): string | undefined {
  for (const tenant of tenantsOf(image).values()) {
    const [option] = optionsOf(tenant);
    if (option !== undefined) return `the tenant ${tenant.name} has ${option}`;
    if (aliasesOf(image, tenant.name).length > 0) return `the tenant ${tenant.name} has aliases of topics`;
  }
  const [offer] = allOffers(image);
  return offer && `a topic is offered to the tenant ${offer.reader}`;
}
