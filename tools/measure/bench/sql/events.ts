// The auctions and bids of the Nexmark benchmark, as a function of the event's index.

export interface Auction {
  readonly kind: "auction";
  readonly id: number;
  readonly timestampMs: number;
  readonly seller: number;
  readonly category: number;
}

export interface Bid {
  readonly kind: "bid";
  /** Of the auction. */
  readonly id: number;
  readonly timestampMs: number;
  readonly bidder: number;
  readonly price: number;
}

export type NexmarkEvent = Auction | Bid;

export const EVENTS_PER_MS = 10;
/** Brokers reject timestamps far in the future. */
const FIRST_TIMESTAMP_MS = Math.floor(Date.now() / 60_000) * 60_000 - 86_400_000;
const EVENTS_PER_AUCTION = 16;
const EVENTS_PER_PERSON = 50;
const OPEN_AUCTIONS = 100;
const ACTIVE_PEOPLE = 1_000;
/** One of this many auctions, and of this many people, is popular. */
const HOT_SPACING = 100;
const CHANNELS = ["Apple", "Google", "Facebook", "Baidu"];

export const BID_EXTRA = "abcdefghij".repeat(6);
const AUCTION_TEXT = "abcdefghij".repeat(18);

/** Spreads consecutive indexes over [0, 1). Each `draw` gives an independent sequence. */
function random(index: number, draw: number): number {
  let mixed = Math.imul(index * 8 + draw, 0x9e3779b1);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return ((mixed ^ (mixed >>> 16)) >>> 0) / 2 ** 32;
}

const hot = (latest: number): number => latest - (latest % HOT_SPACING);

/** As in Nexmark, half of the bids are for the latest popular auction, and three quarters from the latest popular person. */
export function eventAt(index: number): NexmarkEvent {
  const timestampMs = FIRST_TIMESTAMP_MS + Math.floor(index / EVENTS_PER_MS);
  const auction = OPEN_AUCTIONS + Math.floor(index / EVENTS_PER_AUCTION);
  const latestPerson = ACTIVE_PEOPLE + Math.floor(index / EVENTS_PER_PERSON);
  const person =
    random(index, 0) < 0.75 ? hot(latestPerson) : latestPerson - Math.floor(random(index, 1) * ACTIVE_PEOPLE);
  if (index % EVENTS_PER_AUCTION === 0) {
    return {
      kind: "auction",
      id: auction,
      timestampMs,
      seller: person,
      category: 10 + Math.floor(random(index, 2) * 5),
    };
  }
  const id = random(index, 2) < 0.5 ? hot(auction) : auction - Math.floor(random(index, 3) * OPEN_AUCTIONS);
  return { kind: "bid", id, timestampMs, bidder: person, price: Math.round(100 * 10 ** (6 * random(index, 4))) };
}

export const itemName = (auction: number): string => `item-${auction}`;

/** The key is the auction's id as a big-endian BIGINT. The value is JSON, of about 200 B for a bid and 500 B for an auction. */
export function recordOf(event: NexmarkEvent): { key: Buffer; value: string; timestampMs: number } {
  const { id, timestampMs } = event;
  const key = Buffer.allocUnsafe(8);
  key.writeUInt32BE(0, 0);
  key.writeUInt32BE(id, 4);
  const value =
    event.kind === "bid"
      ? `{"bidder":${event.bidder},"price":${event.price},"channel":"${CHANNELS[event.price % CHANNELS.length]}",` +
        `"url":"https://www.example.com/item.htm?query=1&id=${id}","placed":${timestampMs},"extra":"${BID_EXTRA}"}`
      : `{"item":"${itemName(id)}","description":"${AUCTION_TEXT}","reserve":${id % 1000},"opened":${timestampMs},` +
        `"seller":${event.seller},"category":${event.category},"notes":"${AUCTION_TEXT}"}`;
  return { key, value, timestampMs };
}

/** The columns of each topic. The first one is the record's key. */
export const columnsOf = {
  bid: [
    "auction BIGINT",
    "bidder BIGINT",
    "price BIGINT",
    "channel STRING",
    "url STRING",
    "placed BIGINT",
    "extra STRING",
  ],
  auction: [
    "id BIGINT",
    "item STRING",
    "description STRING",
    "reserve BIGINT",
    "opened BIGINT",
    "seller BIGINT",
    "category BIGINT",
    "notes STRING",
  ],
} as const;
