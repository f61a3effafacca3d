// Each query in both dialects, and as a model in plain TypeScript. The names are those of the nearest Nexmark query.
import { addTo } from "@moldau/base";
import { type Auction, type Bid, BID_EXTRA, itemName, type NexmarkEvent } from "./events";

export type ResultRow = readonly (number | string)[];

export interface Query {
  readonly name: string;
  readonly title: string;
  readonly reads: readonly NexmarkEvent["kind"][];
  /** The columns of the result, with Flink's types. The first one is the record's key. */
  readonly columns: readonly string[];
  moldau(grace: string): string;
  /** The column `ts` is the record's timestamp. */
  readonly flink: string;
  /** The results after all windows have closed, for events in the order of their timestamps. */
  model(bids: readonly Bid[], auctions: readonly Auction[]): ResultRow[];
}

const WINDOW_MS = 10_000;
const HOP_MS = 2_000;

const projection = "SELECT auction, bidder, 0.908 * price AS euros, placed, extra FROM bid";
const filter = "SELECT auction, price FROM bid WHERE auction % 123 = 0";

/** Calls `rowOf` with the bids of each key in each window. */
function windowed(
  bids: readonly Bid[],
  { key, advanceMs }: { key: "id" | "bidder"; advanceMs: number },
  rowOf: (key: number, startMs: number, bids: Bid[]) => ResultRow,
): ResultRow[] {
  return [...Map.groupBy(bids, (bid) => bid[key])].flatMap(([id, ofKey]) => {
    const windows = new Map<number, Bid[]>();
    for (const bid of ofKey) {
      const lastStartMs = bid.timestampMs - (bid.timestampMs % advanceMs);
      for (let startMs = lastStartMs; startMs + WINDOW_MS > bid.timestampMs; startMs -= advanceMs) {
        addTo(windows, startMs, bid);
      }
    }
    return [...windows].map(([startMs, members]) => rowOf(id, startMs, members));
  });
}

function sessions(bids: readonly Bid[]): ResultRow[] {
  return [...Map.groupBy(bids, ({ bidder }) => bidder)].flatMap(([bidder, ofBidder]) => {
    const rows: [bidder: number, startMs: number, count: number][] = [];
    let lastMs = -Infinity;
    for (const { timestampMs } of ofBidder) {
      if (timestampMs - lastMs > WINDOW_MS) rows.push([bidder, timestampMs, 0]);
      rows.at(-1)![2]++;
      lastMs = timestampMs;
    }
    return rows;
  });
}

export const queries: readonly Query[] = [
  {
    name: "q1",
    title: "Projection",
    reads: ["bid"],
    columns: ["auction BIGINT", "bidder BIGINT", "euros DECIMAL(23, 3)", "placed BIGINT", "extra STRING"],
    moldau: () => projection,
    flink: projection,
    model: (bids) => bids.map((bid) => [bid.id, bid.bidder, (908 * bid.price) / 1000, bid.timestampMs, BID_EXTRA]),
  },
  {
    name: "q2",
    title: "Filter",
    reads: ["bid"],
    columns: ["auction BIGINT", "price BIGINT"],
    moldau: () => filter,
    flink: filter,
    model: (bids) => bids.filter(({ id }) => id % 123 === 0).map(({ id, price }) => [id, price]),
  },
  {
    name: "q20",
    title: "Join",
    reads: ["bid", "auction"],
    columns: ["auction BIGINT", "bidder BIGINT", "price BIGINT", "item STRING", "seller BIGINT"],
    moldau: (grace) => `SELECT auction, bidder, price, item, seller
      FROM bid b JOIN auction a WITHIN 10 SECONDS GRACE PERIOD ${grace} ON b.auction = a.id WHERE category = 10`,
    flink: `SELECT auction, bidder, price, item, seller FROM bid b JOIN auction a ON b.auction = a.id
      WHERE category = 10 AND b.ts BETWEEN a.ts - INTERVAL '10' SECOND AND a.ts + INTERVAL '10' SECOND`,
    model(bids, auctions) {
      const byId = new Map(auctions.map((auction) => [auction.id, auction]));
      return bids.flatMap(({ id, bidder, price, timestampMs }) => {
        const auction = byId.get(id);
        if (auction?.category !== 10 || Math.abs(timestampMs - auction.timestampMs) > WINDOW_MS) return [];
        return [[id, bidder, price, itemName(id), auction.seller]];
      });
    },
  },
  {
    name: "q5",
    title: "Hopping window",
    reads: ["bid"],
    columns: ["auction BIGINT", "since TIMESTAMP(3)", "bids BIGINT"],
    moldau: (grace) => `SELECT auction, WINDOWSTART AS since, COUNT(*) AS bids
      FROM bid WINDOW HOPPING (SIZE 10 SECONDS, ADVANCE BY 2 SECONDS, GRACE PERIOD ${grace}) GROUP BY auction EMIT FINAL`,
    flink: `SELECT auction, window_start, COUNT(*)
      FROM TABLE(HOP(TABLE bid, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND))
      GROUP BY auction, window_start, window_end`,
    model: (bids) =>
      windowed(bids, { key: "id", advanceMs: HOP_MS }, (id, startMs, { length }) => [id, startMs, length]),
  },
  {
    name: "q7",
    title: "Tumbling window",
    reads: ["bid"],
    columns: ["bidder BIGINT", "since TIMESTAMP(3)", "highest BIGINT", "total BIGINT"],
    moldau: (grace) => `SELECT bidder, WINDOWSTART AS since, MAX(price) AS highest, SUM(price) AS total
      FROM bid WINDOW TUMBLING (SIZE 10 SECONDS, GRACE PERIOD ${grace}) GROUP BY bidder EMIT FINAL`,
    flink: `SELECT bidder, window_start, MAX(price), SUM(price)
      FROM TABLE(TUMBLE(TABLE bid, DESCRIPTOR(ts), INTERVAL '10' SECOND)) GROUP BY bidder, window_start, window_end`,
    model: (bids) =>
      windowed(bids, { key: "bidder", advanceMs: WINDOW_MS }, (bidder, startMs, members) => [
        bidder,
        startMs,
        members.reduce((highest, { price }) => Math.max(highest, price), 0),
        members.reduce((total, { price }) => total + price, 0),
      ]),
  },
  {
    name: "q11",
    title: "Session window",
    reads: ["bid"],
    columns: ["bidder BIGINT", "since TIMESTAMP(3)", "bids BIGINT"],
    moldau: (grace) => `SELECT bidder, WINDOWSTART AS since, COUNT(*) AS bids
      FROM bid WINDOW SESSION (10 SECONDS, GRACE PERIOD ${grace}) GROUP BY bidder EMIT FINAL`,
    flink: `SELECT bidder, window_start, COUNT(*)
      FROM TABLE(SESSION(TABLE bid PARTITION BY bidder, DESCRIPTOR(ts), INTERVAL '10' SECOND))
      GROUP BY bidder, window_start, window_end`,
    model: sessions,
  },
];

export const nameOf = (column: string): string => column.slice(0, column.indexOf(" "));
