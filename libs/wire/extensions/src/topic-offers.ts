// A tenant reads a topic of another tenant if the owner has offered it, and the reader has accepted it under an alias.

/** A topic, as its owner names it. The owner's prefix is not part of it. */
export interface OwnedTopic {
  /** The name of a tenant. It is absent for a topic that belongs to no tenant. */
  readonly owner?: string | undefined;
  readonly topic: string;
}

/** The owner's consent. It ends when it is revoked, and when the topic or one of the tenants is deleted. */
export interface TopicOffer extends OwnedTopic {
  /** The tenant that may read the topic. */
  readonly reader: string;
}

export interface TopicOfferDescription extends TopicOffer {
  /** Set if the reader has an alias for the topic. The owner does not learn that name. */
  readonly isAccepted?: true | undefined;
}

/** The reader's consent. It outlasts the offer, so that the reader's clients are denied instead of creating an empty topic. */
export interface TopicAlias extends TopicOffer {
  /** The name of the topic for the reader's users. */
  readonly name: string;
}

export interface TopicAliasDescription extends TopicAlias {
  /** Whether the topic is offered now. If not, every request for the alias is denied. */
  readonly isOffered: boolean;
}

export type OfferChange =
  | ({ readonly action: "offer" | "revoke" } & TopicOffer)
  | ({
      readonly action: "accept";
      /**
       * Whether the alias is stored even if the topic is not offered, as in a restore. Only the cluster's administrators may
       * set it.
       */
      readonly withoutOffer?: boolean | undefined;
    } & TopicAlias)
  | ({ readonly action: "remove-alias" } & Pick<TopicAlias, "reader" | "name">);

const OFFER_ACTIONS: readonly unknown[] = ["offer", "revoke", "accept", "remove-alias"];

export function isOfferChange<Request extends { readonly action?: unknown }>(
  request: Request,
): request is Extract<Request, Pick<OfferChange, "action">> {
  return OFFER_ACTIONS.includes(request.action);
}

/** Identifies a topic in messages and keys, as `shop/orders`. No name of a tenant or topic has a slash. */
export function ownedTopicText({ owner, topic }: OwnedTopic): string {
  return owner === undefined ? topic : `${owner}/${topic}`;
}

/** The inverse of `ownedTopicText`. */
export function parseOwnedTopic(text: string): OwnedTopic {
  const slash = text.indexOf("/");
  return slash < 0 ? { topic: text } : { owner: text.slice(0, slash), topic: text.slice(slash + 1) };
}

/** Formats an offer, such as `shop/orders to billing`. */
export function offerText(offer: TopicOffer): string {
  return `${ownedTopicText(offer)} to ${offer.reader}`;
}

/** An offer together with its alias, whose name the owner's users do not see. */
export interface OfferState extends TopicOffer {
  readonly name?: string | undefined;
  readonly state: "offered" | "accepted" | "revoked";
}

interface WithOffers {
  readonly offers?: readonly TopicOfferDescription[] | undefined;
  readonly aliases?: readonly TopicAliasDescription[] | undefined;
}

/**
 * Returns the offers of the tenants, sorted. Each appears once, although the descriptions of its owner and its reader both have
 * it.
 */
export function offerStatesOf(tenants: readonly WithOffers[]): OfferState[] {
  const states = new Map<string, OfferState>();
  for (const { isAccepted, ...offer } of tenants.flatMap(({ offers = [] }) => offers))
    states.set(offerText(offer), { ...offer, state: isAccepted ? "accepted" : "offered" });
  for (const { isOffered, ...alias } of tenants.flatMap(({ aliases = [] }) => aliases))
    states.set(offerText(alias), { ...alias, state: isOffered ? "accepted" : "revoked" });
  return [...states.keys()].sort().map((key) => states.get(key)!);
}

/** Returns an alias's key, such as `billing/shop-orders`. */
export function aliasKeyOf({ reader, name }: Pick<TopicAlias, "reader" | "name">): string {
  return `${reader}/${name}`;
}
