import { type OfferState, ownedTopicText } from "@moldau/extensions";

export const OFFER_HEADINGS = ["OFFERED TOPIC", "READER", "ALIAS", "STATE"];

export function offerRow(offer: OfferState): string[] {
  return [ownedTopicText(offer), offer.reader, offer.name ?? "-", offer.state];
}
