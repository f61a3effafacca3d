// The tenants, members, offers and topic policies that a mirror copies. Each copy is recorded under the mirror's name, so that
// the mirror changes only its own copies.
import { KafkaError } from "@moldau/base";
import { aliasKeyOf, type OfferChange, offerText, type TenantChange, type TopicPolicy } from "@moldau/extensions";
import { type MetadataImage, type Mirror, storedDocuments } from "@moldau/metadata";
import { policiesOf } from "@moldau/policies";
import { tenantOwning } from "@moldau/tenants";
import { changePolicy } from "../policies/change-policy";
import { changeTenant } from "../tenants/change-tenant";
import type { MirrorContext, MirrorOutcome } from "./mirror-decision";

/** These documents mark what each mirror has copied. `record(true, ...)` sets a mark, and `record(undefined, ...)` removes it. */
const copies = storedDocuments.mirroredTenancy;

export function copyTenant({ image }: MirrorContext, mirror: string, change: TenantChange): MirrorOutcome {
  const { records, reply } = changeTenant(image, change);
  if (reply.errorCode !== KafkaError.NONE) return reply;
  if (change.action === "create") return [...records, copies.tenant.record(true, mirror, change.name)];
  if (change.action !== "assign" && change.action !== "release") return [...records];
  return [...records, copies.member.record(change.action === "assign" || undefined, mirror, change.principal)];
}

export function copyOffer({ image }: MirrorContext, mirror: string, change: OfferChange): MirrorOutcome {
  const { records, reply } = changeTenant(image, change);
  if (reply.errorCode !== KafkaError.NONE) return reply;
  const mark =
    change.action === "accept" || change.action === "remove-alias"
      ? copies.alias.record(change.action === "accept" || undefined, mirror, aliasKeyOf(change))
      : copies.offer.record(change.action === "offer" || undefined, mirror, offerText(change));
  return [...records, mark];
}

export function copyPolicy(
  { image, compileNamePattern }: MirrorContext,
  mirror: string,
  { name, policy }: { name: string; policy?: TopicPolicy },
): MirrorOutcome {
  const mark = copies.policy.record(policy && true, mirror, name);
  if (policy === undefined) return [storedDocuments.topicPolicies.policy.record(undefined, name), mark];
  const { records, reply } = changePolicy(image, { action: "set", policy }, compileNamePattern);
  return reply.errorCode === KafkaError.NONE ? [...records, mark] : reply;
}

/**
 * Returns the policies that apply to a mirror's topics, which excludes the policies that it has copied. The source has
 * already enforced those, and may have topics that predate them.
 */
export function policiesForMirror(image: MetadataImage, mirror: string): TopicPolicy[] {
  return [...policiesOf(image).values()].filter(({ name }) => !copies.policy.read(image, mirror, name));
}

/**
 * Whether a topic belongs to a tenant that the mirror follows. The source has already enforced that tenant's limit on
 * partitions.
 */
export function isOfCopiedTenant(image: MetadataImage, mirror: Mirror, topic: string): boolean {
  const tenant = tenantOwning(image, topic);
  return tenant !== undefined && (mirror.isFailback || copies.tenant.read(image, mirror.name, tenant.name) === true);
}
