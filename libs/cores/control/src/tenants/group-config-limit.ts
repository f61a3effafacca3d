import { KafkaError } from "@moldau/base";
import { ConfigResourceType, type MetadataImage } from "@moldau/metadata";
import { tenantNamed } from "@moldau/tenants";
import type { ResourceAuthorizer } from "../configuration/alter-configs";
import { apiError } from "../decision";

const { GROUP } = ConfigResourceType;

/**
 * Wraps an authorizer so that it limits the number of groups that a tenant configures. A group's configuration needs no
 * group, and every node keeps it in memory. A tenant's users can therefore configure only as many groups as the tenant may
 * have. `requestingTenant` is undefined for a user of the cluster.
 */
export function withGroupConfigLimit(
  image: MetadataImage,
  requestingTenant: string | undefined,
  refusalOf: ResourceAuthorizer,
): ResourceAuthorizer {
  const tenant = requestingTenant === undefined ? undefined : tenantNamed(image, requestingTenant);
  const max = tenant?.limits.groups;
  if (tenant === undefined || max === undefined) return refusalOf;
  let used: number | undefined;
  return (resource) => {
    const denial = refusalOf(resource);
    if (denial || resource.resourceType !== GROUP || image.configs(GROUP, resource.resourceName).size > 0)
      return denial;
    used ??= [...image.configuredResources()].filter(
      ({ type, name }) => type === GROUP && name.startsWith(tenant.prefix),
    ).length;
    const message = `The tenant has configured its limit of ${max} groups (--max-groups). Remove the configurations of unused groups, or have the cluster's administrator raise the limit.`;
    return used++ < max ? undefined : apiError(KafkaError.POLICY_VIOLATION, message);
  };
}
