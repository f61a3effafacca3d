// Permissions for sharing topics between tenants. The owner of a topic *offers* it to another tenant, the reader. The reader *accepts* the
// offer, which gives the topic an *alias* among the reader's own names.
import type { OfferChange, TenantDescription } from "@moldau/extensions";
import { AclOperation, CLUSTER_NAME, type Requester } from "@moldau/security";
import { fullNameOf, type Membership } from "@moldau/tenants";
import type { Gateway } from "../gateway";
import { CLUSTER, TOPIC } from "../requests/authorization";

const { ALTER, CREATE, DESCRIBE, READ } = AclOperation;

/** A user, with its membership in a tenant (`own`). That is undefined for a user of the cluster. */
interface Caller {
  readonly requester: Requester;
  readonly own: Membership | undefined;
}

/** Why the change is denied. It does not depend on what exists outside the caller's tenant. */
export function offerDenial({ access }: Gateway, { requester, own }: Caller, change: OfferChange): string | undefined {
  const who = confined({ requester, own });
  if (!access.allows(who, ALTER, CLUSTER, CLUSTER_NAME)) return "This needs the Alter permission on the cluster.";
  if (own === undefined) return undefined;
  switch (change.action) {
    case "offer":
    case "revoke":
      if (change.owner !== own.name) return "A tenant can offer and revoke only its own topics.";
      // An administrator could otherwise get around a DENY by reading the topic in another tenant.
      return change.action === "revoke" || access.allows(who, READ, TOPIC, own.prefix + change.topic)
        ? undefined
        : "Offering a topic needs the Read permission on it. Only the owner can offer the topic of an alias.";
    case "accept":
    case "remove-alias":
      if (change.reader !== own.name) return "A tenant can add and remove only its own aliases.";
      if (change.action === "remove-alias") return undefined;
      if (change.withoutOffer) return "Only the cluster's administrators can add an alias without an offer.";
      return access.allows(who, CREATE, CLUSTER, CLUSTER_NAME, { quiet: true }) ||
        access.allows(who, CREATE, TOPIC, own.prefix + change.name)
        ? undefined
        : "Accepting an offer needs the Create permission on the alias.";
  }
}

/** A user who may not describe the tenant sees no offers, and only the aliases that its ACLs let it describe. */
export function withVisibleOffers(
  { access, image }: Gateway,
  caller: Caller,
  tenant: TenantDescription,
): TenantDescription {
  const who = confined(caller);
  if (access.allows(who, DESCRIBE, CLUSTER, CLUSTER_NAME, { quiet: true })) return tenant;
  const aliases = tenant.aliases?.filter((alias) => {
    const fullName = fullNameOf(image, alias);
    return fullName !== undefined && access.allows(who, DESCRIBE, TOPIC, fullName, { quiet: true });
  });
  return Object.assign({}, tenant, { offers: [], aliases });
}

/** Returns the requester as a user of its tenant, whose permissions on the cluster apply only within that tenant. */
function confined({ requester: { principal, host }, own }: Caller): Requester {
  return { principal, host, tenant: own?.name };
}
