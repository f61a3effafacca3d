// Finds the topic policies that apply to a topic. A policy covers all topics, those with a prefix, or those of one tenant,
// apart from its exceptions. A tenant's users see their topics without the tenant's prefix.

import { isServiceTopic, isUsedByService, type Tenant, type TopicPolicy } from "@moldau/extensions";
import { isInternalTopic, matchesPattern, type MetadataImage, storedDocuments } from "@moldau/metadata";
import { tenantOwning } from "@moldau/tenants";

/** Returns the policies, by name. The result is the same object until a policy changes. */
export function policiesOf(image: Pick<MetadataImage, "configs">): ReadonlyMap<string, TopicPolicy> {
  return storedDocuments.topicPolicies.policy.all(image);
}

export interface AppliedPolicy {
  readonly policy: TopicPolicy;
  /** What the policy's patterns are matched with: the name that the topic's users see, or the full name for a prefix. */
  readonly name: string;
}

export function policiesFor(
  image: Pick<MetadataImage, "configs">,
  policies: readonly TopicPolicy[],
  topic: string,
): AppliedPolicy[] {
  if (policies.length === 0) return [];
  const tenant = tenantOwning(image, topic);
  const ownName = topic.slice(tenant?.prefix.length ?? 0);
  // The topics of services such as the schema registry are exempt. Outside tenants, all names reserved for them count, because
  // ACLs protect those. A tenant's administrator may create any name, so there only the names that services really use count.
  const isExempt = tenant === undefined ? isServiceTopic : isUsedByService;
  if (isInternalTopic(topic) || isExempt(ownName)) return [];
  return policies
    .filter((policy) =>
      policy.tenant === undefined ? topic.startsWith(policy.prefix ?? "") : policy.tenant === tenant?.name,
    )
    .map((policy) => ({ policy, name: policy.prefix === undefined ? ownName : topic }))
    .filter(({ policy, name }) => !policy.except?.some((pattern) => matchesPattern(pattern, name)));
}

/** The policies that can apply to a tenant's topics, without the exceptions that name other tenants' topics. */
export function policiesOfTenant(
  image: Pick<MetadataImage, "configs">,
  tenant: Pick<Tenant, "name" | "prefix">,
): TopicPolicy[] {
  const overlaps = (start: string) => start.startsWith(tenant.prefix) || tenant.prefix.startsWith(start);
  return [...policiesOf(image).values()].flatMap((policy) => {
    if (policy.tenant !== undefined) return policy.tenant === tenant.name ? policy : [];
    if (policy.prefix === undefined) return policy;
    if (!overlaps(policy.prefix)) return [];
    return { ...policy, except: policy.except?.filter((pattern) => overlaps(pattern.split("*")[0]!)) };
  });
}
