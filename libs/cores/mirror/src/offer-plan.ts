// One tenant (the owner) can offer a topic to another (the reader), which accepts it under an alias in its own namespace. This
// file plans the changes that give this cluster the offers and aliases of a mirror's source. `copies` records which of them a
// mirror has created, because only those may be removed again.

import {
  aliasKeyOf,
  type OfferChange,
  offerText,
  ownedTopicText,
  type TenantDescription,
  type TopicAlias,
  type TopicOffer,
} from "@moldau/extensions";
import { type MetadataImage, type Mirror, mirroredTopicOf, storedDocuments } from "@moldau/metadata";
import { aliasesOf, aliasNamed, allOffers, fullNameOf, isOffered, tenantNamed } from "@moldau/tenants";
import { selectsPrefix } from "./acl-plan";

type Image = Pick<MetadataImage, "configs" | "topicsByName">;
type MirrorScope = Pick<Mirror, "name" | "options" | "isFailback">;

const copies = storedDocuments.mirroredTenancy;

/**
 * Plans the changes that copy the source's offers and aliases. An offer is copied if its topic is a copy, and the mirror may
 * select the reader's topics too. A failback also removes this cluster's own offers and aliases that the source has ended.
 * `conflicts` are the aliases that differ from this cluster's own.
 */
export function planOffers(
  image: Image,
  mirror: MirrorScope,
  atSource: readonly TenantDescription[],
): { changes: OfferChange[]; conflicts: TopicAlias[] } {
  const matchingTenants = atSource.filter(
    ({ name, prefix, aliases }) => aliases && tenantNamed(image, name)?.prefix === prefix,
  );
  const readers = matchingTenants.filter(({ prefix }) => selectsPrefix(mirror.options, prefix));
  const readerNames = new Set(readers.map(({ name }) => name));
  // An owner with another prefix is a different tenant.
  const hasSameOwner = ({ owner }: TopicOffer) =>
    atSource.every(({ name, prefix }) => name !== owner || (tenantNamed(image, name)?.prefix ?? prefix) === prefix);
  const hasCopiedTopic = (offer: TopicOffer) => {
    const topic = image.topicsByName.get(fullNameOf(image, offer) ?? "");
    return topic !== undefined && mirroredTopicOf(image, topic.id)?.mirror === mirror.name;
  };

  // Offers that the source has revoked are removed, and new ones are added.
  const offers = readers.flatMap(({ name, offers = [] }) => offers.filter(({ reader }) => reader === name));
  const offered = new Set(offers.map(offerText));
  const isCopiedOffer = (offer: TopicOffer) =>
    copies.offer.read(image, mirror.name, offerText(offer)) ??
    (mirror.isFailback && readerNames.has(offer.reader) && hasCopiedTopic(offer));
  const revoked = allOffers(image).filter((offer) => !offered.has(offerText(offer)) && isCopiedOffer(offer));
  const added = offers.filter((offer) => !isOffered(image, offer) && hasCopiedTopic(offer) && hasSameOwner(offer));

  // The same follows for aliases. An alias that this cluster has defined differently is a conflict, and stays.
  const aliases = readers.flatMap(({ aliases = [] }) => aliases.map(({ isOffered: _isOffered, ...alias }) => alias));
  const accepted = new Set(aliases.map(aliasText));
  const isCopiedAlias = (alias: TopicAlias) =>
    copies.alias.read(image, mirror.name, aliasKeyOf(alias)) ?? (mirror.isFailback && hasCopiedTopic(alias));
  const removed = readers
    .flatMap(({ name }) => aliasesOf(image, name))
    .filter((alias) => !accepted.has(aliasText(alias)) && isCopiedAlias(alias));
  const conflicts: TopicAlias[] = [];
  const missing = aliases.filter((alias) => {
    const local = aliasNamed(image, alias);
    if (local === undefined) return hasSameOwner(alias);
    if (aliasText(local) === aliasText(alias)) return false;
    if (isCopiedAlias(local)) return true;
    conflicts.push(alias);
    return false;
  });

  const changes: OfferChange[] = [
    ...revoked.map((offer) => ({ ...offer, action: "revoke" }) as const),
    ...removed.map(({ reader, name }) => ({ action: "remove-alias", reader, name }) as const),
    ...added.map((offer) => ({ ...offer, action: "offer" }) as const),
    ...missing.map((alias) => ({ ...alias, action: "accept", withoutOffer: true }) as const),
  ];
  return { changes, conflicts };
}

function aliasText(alias: TopicAlias): string {
  return `${aliasKeyOf(alias)} for ${ownedTopicText(alias)}`;
}
