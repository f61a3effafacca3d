import { type BatchHeader, hasDeleteHorizon, isLogAppendTime } from "./batch-header";
import { cursorOf, type ReadOptions } from "./read-records";

/** A search for the first record from `startOffset` on whose timestamp is at least `timestamp`. */
export interface RecordSearch extends Omit<ReadOptions, "decompress"> {
  /** The whole batch. */
  bytes: Uint8Array;
  timestamp: number;
  /** Asks for the first of the matching records that has the largest timestamp. */
  largest?: boolean;
  startOffset: number;
}

export interface FoundRecord {
  timestamp: number;
  offset: number;
}

/** Throws if the batch cannot be read. */
export function findRecord(search: RecordSearch, decompress?: ReadOptions["decompress"]): FoundRecord | undefined {
  const { bytes, timestamp, largest, startOffset, maxBytes, maxRecordBytes } = search;
  const cursor = cursorOf(bytes, 0, { decompress, maxBytes, maxRecordBytes });
  let found: FoundRecord | undefined;
  while (cursor.next()) {
    if (cursor.offset < startOffset || cursor.timestamp < (found ? found.timestamp + 1 : timestamp)) continue;
    found = { timestamp: cursor.timestamp, offset: cursor.offset };
    if (!largest) break;
  }
  return found;
}

/**
 * Whether the header's maximum timestamp is below that of the first record, so that only the records tell their times. Sarama up
 * to 1.45 sends -1. Validation corrects that, but logs and buckets still hold compressed batches that were not validated.
 */
export function understatesTimestamp({ attributes, baseTimestamp, maxTimestamp }: BatchHeader): boolean {
  return maxTimestamp < baseTimestamp && !isLogAppendTime(attributes) && !hasDeleteHorizon(attributes);
}
