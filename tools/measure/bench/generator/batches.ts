import { compress } from "@moldau/compression";
import { buildBatch } from "@moldau/record-batch";

/** The contents of a batch. */
export interface BatchShape {
  recordBytes: number;
  /** Total size of the records before compression. */
  batchBytes: number;
  codec: keyof typeof codecs;
}

export const codecs = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;

export interface Batch {
  bytes: Uint8Array;
  records: number;
  /** Bytes counted for MB/s: the records' values before compression. */
  payloadBytes: number;
}

const words = [
  "order",
  "customer",
  "created",
  "amount",
  "currency",
  "EUR",
  "status",
  "open",
  "paid",
  "shipped",
  "item",
];

/**
 * Values look like JSON of a shop, so that they compress like real data (about 2 : 1 with lz4, 3 : 1 with zstd). Records differ,
 * but every call returns the same bytes.
 */
export function batchOf({ recordBytes, batchBytes, codec }: BatchShape): Batch {
  let seed = 42;
  const random = (below: number) => (seed = (seed * 16807) % 2147483647) % below;
  const records = Math.max(1, Math.floor(batchBytes / recordBytes));
  const valueOf = () => {
    let text = "{";
    while (text.length < recordBytes) text += `"${words[random(words.length)]}":${random(1e9)},`;
    return Buffer.from(text.slice(0, recordBytes));
  };
  const timestamp = Date.now();
  const drafts = Array.from({ length: records }, () => ({ value: valueOf(), timestamp }));
  const bytes = buildBatch({ records: drafts, codec: codecs[codec], compress });
  return { bytes, records, payloadBytes: records * recordBytes };
}
