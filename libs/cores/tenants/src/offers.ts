// Lets a tenant read a topic of another owner. The owner makes an offer, which permits the reading. The reader accepts it under
// an alias, which is the topic's name in the reader's own namespace. A full name includes its tenant's prefix.

import { addTo } from "@moldau/base";
import type {
  OwnedTopic,
  Tenant,
  TopicAlias,
  TopicAliasDescription,
  TopicOffer,
  TopicOfferDescription,
} from "@moldau/extensions";
import { type MetadataImage, type MetadataRecord, storedDocuments } from "@moldau/metadata";
import { tenantNamed, tenantOwning, tenantsOf } from "./membership";

type Configs = Pick<MetadataImage, "configs">;
type Topics = Pick<MetadataImage, "configs" | "topicsByName">;

const { tenant: storedTenant } = storedDocuments.tenants;
const { offer: storedOffer } = storedDocuments.topicOffers;
const { alias: storedAlias } = storedDocuments.topicAliases;

/** The aliases of one reader whose owners exist. */
export interface AliasTable {
  /** The full names of the topics, by alias. */
  readonly topics: ReadonlyMap<string, string>;
  /** The aliases, by the full name of the topic. */
  readonly aliases: ReadonlyMap<string, TopicAlias>;
}

export const NO_ALIASES: AliasTable = { topics: new Map(), aliases: new Map() };
const tables = new WeakMap<object, { tenants: object; table: AliasTable }>();

/** The result is the same object until the reader's aliases or the tenants change. */
export function aliasTableOf(image: Configs, reader: string): AliasTable {
  const stored = storedAlias.all(image, reader);
  if (stored.size === 0) return NO_ALIASES;
  const tenants = tenantsOf(image);
  const known = tables.get(stored);
  if (known?.tenants === tenants) return known.table;
  const table = { topics: new Map<string, string>(), aliases: new Map<string, TopicAlias>() };
  for (const alias of stored.values()) {
    const fullName = fullNameOf(image, alias);
    if (fullName === undefined) continue;
    table.topics.set(alias.name, fullName);
    table.aliases.set(fullName, alias);
  }
  tables.set(stored, { tenants, table });
  return table;
}

/** Undefined if the owner does not exist, or if the name belongs to another owner. */
export function fullNameOf(image: Configs, { owner, topic }: OwnedTopic): string | undefined {
  const fullName = (owner === undefined ? "" : (tenantNamed(image, owner)?.prefix ?? "")) + topic;
  return tenantOwning(image, fullName)?.name === owner ? fullName : undefined;
}

/** The inverse of `fullNameOf`. */
export function ownedTopicOf(image: Configs, fullName: string): OwnedTopic {
  const owner = tenantOwning(image, fullName);
  return owner === undefined ? { topic: fullName } : { owner: owner.name, topic: fullName.slice(owner.prefix.length) };
}

/** An offer holds only for the topic and the tenants that it was made for, and not for later ones with their names. */
export function isOffered(image: Topics, offer: TopicOffer): boolean {
  const stored = storedOffer.all(image, offer.owner ?? "").get(keyOf(offer));
  return stored !== undefined && stored.parties === partiesOf(image, offer);
}

/**
 * Identifies the topic, the owner and the reader of an offer. A tenant's incarnation distinguishes it from a later tenant with
 * the same name. It is assigned with the tenant's first offer, and `assigned` stands in for one that is not stored yet.
 */
function partiesOf(image: Topics, offer: TopicOffer, assigned?: number): string {
  const incarnationOf = (name: string | undefined) => {
    const tenant = name === undefined ? undefined : storedTenant.all(image).get(name);
    return tenant === undefined || tenant.isDeleted ? "" : (tenant.incarnation ?? assigned);
  };
  const topicId = image.topicsByName.get(fullNameOf(image, offer) ?? "")?.id;
  return `${topicId} ${incarnationOf(offer.owner)} ${incarnationOf(offer.reader)}`;
}

/** The alias under which a tenant may read a topic now. */
export function offeredAlias(image: Topics, reader: string, fullName: string): TopicAlias | undefined {
  const alias = aliasTableOf(image, reader).aliases.get(fullName);
  return alias && isOffered(image, alias) ? alias : undefined;
}

export function aliasNamed(image: Configs, { reader, name }: Pick<TopicAlias, "reader" | "name">) {
  return storedAlias.all(image, reader).get(name);
}

/** The alias that reserves a full name, such as `billing.shop-orders`. No topic can have that name. */
export function aliasReserving(image: Configs, fullName: string): TopicAlias | undefined {
  const reader = tenantOwning(image, fullName);
  return reader && aliasNamed(image, { reader: reader.name, name: fullName.slice(reader.prefix.length) });
}

export function aliasesOf(image: Topics, reader: string): TopicAliasDescription[] {
  return Array.from(storedAlias.all(image, reader).values(), (alias) => ({
    ...alias,
    isOffered: isOffered(image, alias),
  }));
}

/** `owner` is undefined for the topics that belong to no tenant. */
export function offersBy(image: Topics, owner: string | undefined): TopicOffer[] {
  const stored = Array.from(storedOffer.all(image, owner ?? "").values(), ({ parties: _parties, ...offer }) => offer);
  return stored.filter((offer) => isOffered(image, offer));
}

export function allOffers(image: Topics): TopicOffer[] {
  return [undefined, ...tenantsOf(image).keys()].flatMap((owner) => offersBy(image, owner));
}

/** Returns for each tenant the offers that it has made, and those that were made to it. */
export function offersByTenant(image: Topics): Map<string, TopicOfferDescription[]> {
  const byTenant = new Map<string, TopicOfferDescription[]>();
  for (const made of allOffers(image)) {
    const isAccepted = aliasTableOf(image, made.reader).aliases.has(fullNameOf(image, made)!);
    const offer = isAccepted ? { ...made, isAccepted } : made;
    addTo(byTenant, offer.reader, offer);
    if (offer.owner !== undefined) addTo(byTenant, offer.owner, offer);
  }
  return byTenant;
}

/**
 * Whether a name in a member's subscription no longer means what the reader's client means by it, because an alias was added or
 * removed after the gateway had mapped it.
 */
export function isOutdatedName(image: Configs, reader: Pick<Tenant, "name" | "prefix">, fullName: string): boolean {
  const { topics, aliases } = aliasTableOf(image, reader.name);
  if (!fullName.startsWith(reader.prefix)) return !aliases.has(fullName);
  return topics.size > 0 && topics.has(fullName.slice(reader.prefix.length));
}

/**
 * Returns the records that store an offer, and that give its tenants an incarnation if they have none. The topic and the
 * tenants must exist.
 */
export function offerRecords(image: MetadataImage, { owner, topic, reader }: TopicOffer): MetadataRecord[] {
  const offer = { owner, topic, reader };
  const tenants = (owner === undefined ? [reader] : [owner, reader]).map((name) => storedTenant.all(image).get(name)!);
  return [
    ...tenants.flatMap((tenant) =>
      tenant.incarnation === undefined
        ? storedTenant.record({ ...tenant, incarnation: image.offset }, tenant.name)
        : [],
    ),
    storedOffer.record({ ...offer, parties: partiesOf(image, offer, image.offset) }, owner ?? "", keyOf(offer)),
  ];
}

export function offerRemoval(offer: TopicOffer): MetadataRecord {
  return storedOffer.record(undefined, offer.owner ?? "", keyOf(offer));
}

/** A later topic with the same name may have other contents, so the offers end with their topic. */
export function offerRemovalsOf(image: Topics, fullName: string): MetadataRecord[] {
  const { owner, topic } = ownedTopicOf(image, fullName);
  return offersBy(image, owner).flatMap((offer) => (offer.topic === topic ? offerRemoval(offer) : []));
}

function keyOf({ topic, reader }: TopicOffer): string {
  return `${topic}/${reader}`;
}
