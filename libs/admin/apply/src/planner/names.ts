// ACLs and quotas have no names in Kafka. These names are readable, and are stored in ownership records.
import type { Acl, QuotaEntity, ScramMechanism, TopicOffer } from "@moldau/client";
import { ownedTopicText, parseOwnedTopic } from "@moldau/extensions";

const ACL_PARTS = [
  "permission",
  "principal",
  "operation",
  "resourceType",
  "patternType",
  "resourceName",
  "host",
] as const;
const ENTITY_PARTS = ["user", "clientId", "ip"] as const;
export const DEFAULT_ENTITY = "<default>";

const quoted = (word: string): string => (/^[^\s"]+$/.test(word) ? word : JSON.stringify(word));

function wordsOf(name: string): string[] {
  return name
    .match(/"(?:[^"\\]|\\[^])*"|\S+/g)!
    .map((word) => (word.startsWith('"') ? (JSON.parse(word) as string) : word));
}

/** Returns an ACL's name, such as `allow User:alice read topic literal orders *`. */
export function aclName(acl: Acl): string {
  return ACL_PARTS.map((part) => quoted(acl[part])).join(" ");
}

export function aclOf(name: string): Acl {
  return Object.fromEntries(wordsOf(name).map((word, index) => [ACL_PARTS[index], word])) as Acl;
}

/** Returns a quota entity's name, such as `user alice clientId <default>`. */
export function entityName(entity: QuotaEntity): string {
  return ENTITY_PARTS.flatMap((part) =>
    entity[part] === undefined ? [] : [part, quoted(entity[part] ?? DEFAULT_ENTITY)],
  ).join(" ");
}

export function entityOf(name: string): QuotaEntity {
  const words = wordsOf(name);
  return Object.fromEntries(
    words.flatMap((word, index) =>
      index % 2 === 0 ? [] : [[words[index - 1]!, word === DEFAULT_ENTITY ? null : word]],
    ),
  );
}

/** Splits the name of a user's resource. A user has a resource for each mechanism, such as `alice (SCRAM-SHA-512)`. */
export function credentialOf(name: string): { user: string; mechanism: ScramMechanism } {
  const at = name.lastIndexOf(" (");
  return { user: name.slice(0, at), mechanism: name.slice(at + 2, -1) as ScramMechanism };
}

/** Returns the name of a tenant's member, such as `shop User:ada`. */
export function memberName({ tenant, principal }: { tenant: string; principal: string }): string {
  return [tenant, principal].map(quoted).join(" ");
}

export function memberOf(name: string): { tenant: string; principal: string } {
  const [tenant = "", principal = ""] = wordsOf(name);
  return { tenant, principal };
}

/** The inverse of `offerText`. */
export function offerOf(name: string): TopicOffer {
  const [topic = "", reader = ""] = name.split(" to ");
  return { ...parseOwnedTopic(topic), reader };
}

/** Returns an alias's name, such as `billing/shop-orders`, or `shop-orders` within that tenant. */
export function aliasName({ reader, name }: { reader?: string | undefined; name: string }): string {
  return ownedTopicText({ owner: reader, topic: name });
}

export function aliasOf(resource: string): { reader?: string | undefined; name: string } {
  const { owner, topic } = parseOwnedTopic(resource);
  return { reader: owner, name: topic };
}
