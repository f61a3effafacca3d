// The topics that tenants read from other owners. An alias decides what a name means, and an offer whether it may be read.
import { addTo, KafkaError } from "@moldau/base";
import type { OwnedTopic, Tenant, TopicAlias, TopicAliasDescription, TopicOffer } from "@moldau/extensions";
import { type MetadataImage, type MetadataRecord, QUEUE_FEATURE, storedDocuments } from "@moldau/metadata";
import { tenantNamed, tenantOwning, tenantsOf } from "./membership";

type Configs = Pick<MetadataImage, "configs">;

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

/** The error for a change of offers or aliases while a node may ignore them. */
export function offersUnavailable({ features }: Pick<MetadataImage, "features">) {
  if (features.has(QUEUE_FEATURE)) return undefined;
  const errorMessage = `Offers of topics need the feature ${QUEUE_FEATURE} at level 1. Upgrade all nodes, then run moldau cluster finalize.`;
  return { errorCode: KafkaError.UNSUPPORTED_VERSION, errorMessage };
}

export function isOffered(image: Configs, offer: TopicOffer): boolean {
  return storedDocuments.topicOffers.values(image, offer.owner ?? "").has(keyOf(offer));
}

/** The alias under which a tenant may read a topic now. */
export function offeredAlias(image: Configs, reader: string, fullName: string): TopicAlias | undefined {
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

export function aliasesOf(image: Configs, reader: string): TopicAliasDescription[] {
  return Array.from(storedAlias.all(image, reader).values(), (alias) => ({
    ...alias,
    isOffered: isOffered(image, alias),
  }));
}

/** `owner` is undefined for the topics that belong to no tenant. */
export function offersBy(image: Configs, owner: string | undefined): TopicOffer[] {
  return [...storedOffer.all(image, owner ?? "").values()];
}

export function allOffers(image: Configs): TopicOffer[] {
  return [undefined, ...tenantsOf(image).keys()].flatMap((owner) => offersBy(image, owner));
}

/** By tenant: the offers that it has made, and those that were made to it. */
export function offersByTenant(image: Configs): Map<string, TopicOffer[]> {
  const byTenant = new Map<string, TopicOffer[]>();
  for (const offer of allOffers(image)) {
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

export function offerRecord({ owner, topic, reader }: TopicOffer): MetadataRecord {
  const offer = { owner, topic, reader };
  return storedOffer.record(offer, owner ?? "", keyOf(offer));
}

export function offerRemoval(offer: TopicOffer): MetadataRecord {
  return storedOffer.record(undefined, offer.owner ?? "", keyOf(offer));
}

/** A later topic with the same name may have other contents, so the offers end with their topic. */
export function offerRemovalsOf(image: Configs, fullName: string): MetadataRecord[] {
  const { owner, topic } = ownedTopicOf(image, fullName);
  return offersBy(image, owner).flatMap((offer) => (offer.topic === topic ? offerRemoval(offer) : []));
}

function keyOf({ topic, reader }: TopicOffer): string {
  return `${topic}/${reader}`;
}
