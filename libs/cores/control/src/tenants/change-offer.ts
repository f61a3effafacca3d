/**
 * The two consents that let a tenant read a topic of another owner, which is a tenant or, if undefined, the cluster itself. The
 * owner makes an offer. The reader accepts it under an alias, which is the topic's name for the reader's clients. Each side adds
 * and removes its own consent.
 *
 * - Offer: (none) -> offered by `offer`; offered -> (none) by `revoke`, or with the topic, the owner or the reader.
 * - Alias: (none) -> accepted by `accept`, which needs an offer; accepted -> (none) by `remove-alias`, or with the reader.
 */
import { KafkaError, TOPIC_NAME_LENGTH_MAX, topicNameProblem } from "@moldau/base";
import { type OfferChange, ownedTopicText, type Tenant, type TopicAlias, type TopicOffer } from "@moldau/extensions";
import { isInternalTopic, type MetadataImage, type MetadataRecord, storedDocuments } from "@moldau/metadata";
import {
  aliasesOf,
  aliasNamed,
  allOffers,
  fullNameOf,
  isOffered,
  offerRecords,
  offerRemoval,
  offersBy,
  ownedTopicOf,
  tenantNamed,
  tenantNameProblem,
} from "@moldau/tenants";
import { type ApiError, apiError } from "../decision";

type Outcome = MetadataRecord[] | ApiError;

const { INVALID_REQUEST, INVALID_TOPIC_EXCEPTION, POLICY_VIOLATION, RESOURCE_NOT_FOUND } = KafkaError;
const { alias: storedAlias } = storedDocuments.topicAliases;

/** Each change copies all offers of one owner, or all aliases of one reader, in every process. */
const OFFERS_MAX = 2_000;
const ALIASES_MAX = 2_000;

/**
 * Decides a change of an offer or an alias. The gateway has authorized the change for the side that it concerns. Adding what
 * exists already succeeds.
 */
export function changeOffer(image: MetadataImage, change: OfferChange): Outcome {
  const reader = tenantNamed(image, change.reader);
  if (reader === undefined) return apiError(RESOURCE_NOT_FOUND, `The tenant ${change.reader} does not exist.`);
  switch (change.action) {
    case "offer":
      return offer(image, change);
    case "revoke":
      return isOffered(image, change) ? [offerRemoval(change)] : notOffered(change);
    case "accept":
      return change.withoutOffer || isOffered(image, change) ? accept(image, reader, change) : notOffered(change);
    case "remove-alias":
      return aliasNamed(image, change) === undefined
        ? apiError(RESOURCE_NOT_FOUND, `The tenant ${reader.name} has no alias ${change.name}.`)
        : [storedAlias.record(undefined, reader.name, change.name)];
  }
}

/**
 * Removes a tenant's aliases, and the offers by it and to it. The aliases of other tenants stay, so that their clients are
 * denied.
 */
export function offerRemovalsOfTenant(image: MetadataImage, { name }: Tenant): MetadataRecord[] {
  const offers = allOffers(image).filter(({ owner, reader }) => owner === name || reader === name);
  return [...offers.map(offerRemoval), ...storedDocuments.topicAliases.removal(image, name)];
}

/** A reader gets this whether or not the owner and the topic exist. */
function notOffered(wanted: TopicOffer): ApiError {
  const message = `The topic ${ownedTopicText(wanted)} is not offered to the tenant ${wanted.reader}. moldau offer list shows the offers.`;
  return apiError(RESOURCE_NOT_FOUND, message);
}

function offer(image: MetadataImage, wanted: TopicOffer): Outcome {
  const { owner, topic, reader } = wanted;
  if (owner === reader) return apiError(INVALID_REQUEST, "A tenant cannot offer a topic to itself.");
  if (owner !== undefined && tenantNamed(image, owner) === undefined)
    return apiError(RESOURCE_NOT_FOUND, `The tenant ${owner} does not exist.`);
  const fullName = fullNameOf(image, wanted);
  if (fullName === undefined) {
    const message = `The topic ${topic} belongs to a tenant. Name it as ${ownedTopicText(ownedTopicOf(image, topic))}.`;
    return apiError(INVALID_REQUEST, message);
  }
  if (owner !== undefined && aliasNamed(image, { reader: owner, name: topic }) !== undefined)
    return apiError(INVALID_REQUEST, `${topic} is an alias. Only the owner of its topic can offer that.`);
  // Clients would repeat the request after UNKNOWN_TOPIC_OR_PARTITION.
  if (!image.topicsByName.has(fullName))
    return apiError(RESOURCE_NOT_FOUND, `The topic ${ownedTopicText(wanted)} does not exist.`);
  if (isInternalTopic(fullName))
    return apiError(INVALID_REQUEST, `The internal topic ${topic} has the data of all tenants, and cannot be offered.`);
  if (isOffered(image, wanted)) return [];
  if (offersBy(image, owner).length >= OFFERS_MAX)
    return apiError(POLICY_VIOLATION, `An owner can make at most ${OFFERS_MAX} offers. Revoke unused ones.`);
  return offerRecords(image, wanted);
}

function accept(image: MetadataImage, { prefix }: Tenant, { reader, name, owner, topic }: TopicAlias): Outcome {
  const alias = { reader, name, owner, topic };
  if (owner === reader) return apiError(INVALID_REQUEST, "A tenant cannot have an alias for its own topic.");
  const invalid =
    aliasProblem(name, prefix) ??
    topicNameProblem(topic) ??
    (owner === undefined ? undefined : tenantNameProblem(owner));
  if (invalid !== undefined) return apiError(INVALID_TOPIC_EXCEPTION, invalid);
  const existing = aliasesOf(image, reader);
  const forTopic = existing.find((each) => each.owner === owner && each.topic === topic);
  if (forTopic?.name === name) return [];
  const other = forTopic ?? existing.find((each) => each.name === name);
  if (other !== undefined) {
    const message = `The tenant already has the alias ${other.name} for ${ownedTopicText(other)}. Remove it first with moldau offer remove-alias.`;
    return apiError(KafkaError.DUPLICATE_RESOURCE, message);
  }
  if (image.topicsByName.has(prefix + name))
    return apiError(KafkaError.TOPIC_ALREADY_EXISTS, `The tenant has a topic named ${name}. Choose another alias.`);
  if (existing.length >= ALIASES_MAX)
    return apiError(POLICY_VIOLATION, `A tenant can have at most ${ALIASES_MAX} aliases. Remove unused ones.`);
  return [storedAlias.record(alias, reader, name)];
}

function aliasProblem(name: string, prefix: string): string | undefined {
  const lengthMax = TOPIC_NAME_LENGTH_MAX - prefix.length;
  if (name.length > lengthMax) return `An alias in this tenant has at most ${lengthMax} characters.`;
  if (name.startsWith("_")) return "An alias cannot begin with an underscore, as the topics of services do.";
  return topicNameProblem(name);
}
