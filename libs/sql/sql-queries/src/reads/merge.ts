import type { IncomingRecord } from "@moldau/client";
import type { Cursor, PartitionSpan } from "./cursor";

/** Chooses the next record of a query among its partitions. */
export interface Merge {
  readonly cursors: readonly Cursor[];
  /** The partitions of a topic must be added in their order. */
  add(span: PartitionSpan): void;
  /** The cursor whose record is next; undefined if the query must wait until it is woken. */
  next(): Cursor | undefined;
}

/** Takes the oldest record at hand. It waits only for a partition that is being fetched (KIP-695). */
export function mergeAtHand(open: (span: PartitionSpan) => Cursor): Merge {
  const cursors: Cursor[] = [];
  return {
    cursors,
    add: (span) => void cursors.push(open(span)),
    next() {
      let oldest: IncomingRecord | undefined;
      let owner: Cursor | undefined;
      let isFetching = false;
      for (const cursor of cursors) {
        const record = cursor.peek();
        isFetching ||= cursor.state === "fetching";
        if (record === undefined || (oldest !== undefined && record.timestampMs >= oldest.timestampMs)) continue;
        oldest = record;
        owner = cursor;
      }
      return isFetching ? undefined : owner;
    },
  };
}
