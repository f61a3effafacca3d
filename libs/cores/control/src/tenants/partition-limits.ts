import { KafkaError } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import { aliasReserving, collidesWithPrefix, tenantOwning, tenantsOf, topicUsageOf } from "@moldau/tenants";
import { type ApiError, apiError } from "../decision";

/** The tenants' limits on partitions, for one decision. They apply to every user, including administrators. */
export class PartitionLimits {
  /** The number of partitions that this decision has added, by tenant. */
  private readonly added = new Map<string, number>();

  constructor(private readonly image: MetadataImage) {}

  /** Why the topic cannot get this many further partitions. */
  exceeded(topic: string, partitions: number): ApiError | undefined {
    const tenant = tenantOwning(this.image, topic);
    const limit = tenant?.limits.partitions;
    if (tenant === undefined || limit === undefined) return undefined;
    const used = topicUsageOf(this.image, tenant.name).partitions + (this.added.get(tenant.name) ?? 0);
    if (used + partitions <= limit) return undefined;
    const message = `The tenant has ${used} of at most ${limit} partitions, so it cannot get ${partitions} more. Delete a topic, or have the cluster's administrator raise the limit (--max-partitions).`;
    return apiError(KafkaError.POLICY_VIOLATION, message);
  }

  count(topic: string, partitions: number): void {
    const name = tenantOwning(this.image, topic)?.name;
    if (name !== undefined) this.added.set(name, (this.added.get(name) ?? 0) + partitions);
  }
}

/** Rejects a topic with the name of an alias, and one outside a tenant that would take one of the tenant's names. */
export function tenantCollision(image: MetadataImage, topic: string): ApiError | undefined {
  if (aliasReserving(image, topic) !== undefined)
    return apiError(
      KafkaError.TOPIC_ALREADY_EXISTS,
      `Topic '${topic}' already exists as the alias of an offered topic.`,
    );
  if (tenantOwning(image, topic) !== undefined) return undefined;
  for (const { name, prefix, isDeleted } of tenantsOf(image).values()) {
    if (isDeleted || topic[0] !== prefix[0] || !collidesWithPrefix(topic, prefix)) continue;
    const message = `Topic '${topic}' collides with the prefix ${prefix} of the tenant ${name}.`;
    return apiError(KafkaError.INVALID_TOPIC_EXCEPTION, message);
  }
  return undefined;
}
