// Detects that a changelog no longer has the records that a local store was built from. Offsets alone do not show that a
// partition was truncated and has grown again, for example after an unclean election. A store therefore remembers the
// offsets and hashes of its last records (its tail), and reads them again before it continues. Compaction may have removed
// some, but any other record there is foreign.

import type { IncomingRecord } from "@moldau/client";
import { type OutputRecord, toBytes } from "@moldau/topology";

/**
 * The length of the tail, a power of two. With several records, some can still be compared if one offset now has a transaction
 * marker.
 */
const RECORDS = 4;
/** The length of the result of `toNumbers`. */
export const TAIL_NUMBERS = 2 * RECORDS;

type Content = Pick<OutputRecord, "key" | "value" | "timestampMs">;

interface Entry {
  readonly offset: number;
  readonly hash: number;
}

/**
 * Returns an FNV-1a hash. Only the length of the value counts, because its buffer may have been reused when the record is
 * acknowledged.
 */
function hashOf({ key, value, timestampMs }: Content): number {
  let hash = 0x811c9dc5;
  const length = value === null ? -1 : Buffer.byteLength(value);
  for (const part of [...toBytes(key ?? ""), length, timestampMs % 2 ** 32]) hash = Math.imul(hash ^ part, 0x01000193);
  return hash >>> 0;
}

export class ChangelogTail {
  private entries: Entry[] = [];
  /** The last records that were sent, and the offsets of the last that were acknowledged. Both are rings. */
  private readonly sent: Content[] = [];
  private readonly offsets: number[] = [];
  private sentCount = 0;
  private loggedCount = 0;

  /** `saved` is an earlier result of `toNumbers`. */
  constructor(saved: readonly (number | undefined)[] = []) {
    for (let i = 0; i < saved.length; i += 2) {
      const [offset = -1, hash = 0] = saved.slice(i, i + 2);
      if (offset >= 0) this.entries.push({ offset, hash });
    }
  }

  /** The offset from which all records of the store are known. */
  get start(): number | undefined {
    return this.entries[0]?.offset;
  }

  /** Returns the first record that differs from the remembered tail. `records` must precede the store's offset. */
  findForeign(records: readonly IncomingRecord[]): IncomingRecord | undefined {
    return records.find((record) => {
      const entry = this.entries.find(({ offset }) => offset === record.offset);
      return entry === undefined || (entry.hash !== hashOf(record) && record.timestampType !== "LogAppendTime");
    });
  }

  onRestored(records: readonly IncomingRecord[]): void {
    this.append(records.slice(-RECORDS).map((record) => ({ offset: record.offset, hash: hashOf(record) })));
  }

  onSent(record: Content): void {
    this.sent[this.sentCount++ & (RECORDS - 1)] = record;
  }

  /** `offset` is -1 if it is unknown. */
  onLogged(offset: number): void {
    this.offsets[this.loggedCount++ & (RECORDS - 1)] = offset;
  }

  /**
   * Returns the tail as pairs of offset and hash, with offset -1 in unused pairs. All sent records must have been acknowledged.
   */
  toNumbers(): number[] {
    const logged = this.sent.map((record, index) => ({ offset: this.offsets[index]!, hash: hashOf(record) }));
    this.append(logged.sort((a, b) => a.offset - b.offset));
    if (logged.some(({ offset }) => offset < 0)) this.entries = [];
    this.sent.length = this.sentCount = this.loggedCount = 0;
    return Array.from({ length: RECORDS }, (_, i) => [
      this.entries[i]?.offset ?? -1,
      this.entries[i]?.hash ?? 0,
    ]).flat();
  }

  private append(entries: readonly Entry[]): void {
    const earlier = this.entries.filter(({ offset }) => offset < (entries[0]?.offset ?? Infinity));
    this.entries = [...earlier, ...entries].slice(-RECORDS);
  }
}
