import { cursorOf, type ReadOptions } from "./read-records";

/** A search for the first record from `startOffset` on that has `timestamp`. Unless `exact` is set, a later timestamp matches too. */
export interface RecordSearch extends Omit<ReadOptions, "decompress"> {
  /** The whole batch. */
  bytes: Uint8Array;
  timestamp: number;
  exact: boolean;
  startOffset: number;
}

export interface FoundRecord {
  timestamp: number;
  offset: number;
}

/** Throws if the batch cannot be read. */
export function findRecord(search: RecordSearch, decompress?: ReadOptions["decompress"]): FoundRecord | undefined {
  const { bytes, timestamp, exact, startOffset, maxBytes, maxRecordBytes } = search;
  const cursor = cursorOf(bytes, 0, { decompress, maxBytes, maxRecordBytes });
  while (cursor.next()) {
    if (cursor.offset < startOffset) continue;
    if (exact ? cursor.timestamp !== timestamp : cursor.timestamp < timestamp) continue;
    return { timestamp: cursor.timestamp, offset: cursor.offset };
  }
  return undefined;
}
