// Checks the name and the prefix of a new tenant. Gateways put the prefix before all names of the tenant's topics, groups and
// transactional ids, so it must not overlap with another tenant's or with the names of services.

import type { Tenant } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { tenantOf, tenantsOf } from "./membership";

const NAME = /^[A-Za-z0-9][\w-]{0,62}$/;
/** Internal topics begin with an underscore. The separator keeps a prefix from covering unrelated names, as `ad` would `admin`. */
const PREFIX = /^[A-Za-z0-9][\w.-]{0,62}[._-]$/;
/** The default names of what Moldau's services and Connect keep in a cluster, apart from those with an underscore. */
const RESERVED = ["moldau-", "moldau.", "connect-", "schema-registry"];

export function defaultPrefix(name: string): string {
  return `${name}.`;
}

/** Topic names collide if they differ only in `.` and `_`. */
export function flattened(name: string): string {
  return name.replaceAll(".", "_");
}

export function tenantNameProblem(name: string): string | undefined {
  if (NAME.test(name)) return undefined;
  return "A tenant's name has 1 to 63 letters, digits, hyphens and underscores, and begins with a letter or a digit.";
}

export function prefixProblem(prefix: string): string | undefined {
  if (!PREFIX.test(prefix))
    return "A prefix has up to 64 characters of a topic name. It begins with a letter or a digit, and ends with '.', '_' or '-'.";
  if (RESERVED.some((each) => each.startsWith(prefix)))
    return `The prefix ${prefix} would cover topics or groups of the cluster's services. Choose another prefix.`;
  return undefined;
}

/** Another tenant, even a deleted one, whose names could equal or collide with those of this one. */
export function overlappingTenant(
  image: Pick<MetadataImage, "configs">,
  { name, prefix }: Pick<Tenant, "name" | "prefix">,
): Tenant | undefined {
  const flat = flattened(prefix);
  for (const other of tenantsOf(image).values()) {
    const otherFlat = flattened(other.prefix);
    if (other.name !== name && (flat.startsWith(otherFlat) || otherFlat.startsWith(flat))) return other;
  }
  return undefined;
}

/** Whether a topic outside the prefix would keep the tenant from using a name, as `shop_a` does for the prefix `shop.`. */
export function collidesWithPrefix(topic: string, prefix: string): boolean {
  return !topic.startsWith(prefix) && flattened(topic.slice(0, prefix.length)) === flattened(prefix);
}

/**
 * Why a topic is not created automatically for a principal. A client that still uses full names after its assignment to a
 * tenant would otherwise write to a new topic, which none of the team's readers knows.
 */
export function doubledPrefixProblem(
  image: Pick<MetadataImage, "configs">,
  { principal, topic }: { principal: string; topic: string },
): string | undefined {
  const membership = tenantOf(image, principal);
  if (membership === undefined) return undefined;
  const { name, prefix } = membership;
  const requestedName = topic.slice(prefix.length);
  if (!requestedName.startsWith(prefix)) return undefined;
  return `${principal} belongs to the tenant ${name}, so its clients must write ${requestedName.slice(prefix.length)} instead of ${requestedName}.`;
}
