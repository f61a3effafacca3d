import type { IncomingRecord } from "@moldau/client";
import type { ValueError } from "@moldau/rows";
import type { SourceRecord } from "@moldau/sql-engine";
import { bytesOf } from "./shared-reads";

/** The size of the records in one generation. Their rows can be several times larger. */
const GENERATION_BYTES = 1024 * 1024;

/** By the definition of the stream or table and the columns that were read, because queries on one topic can differ in both. */
type Decoded = Map<string, SourceRecord | ValueError>;

/** The rows of the records that were decoded last, so that the push queries on a source decode each record once. */
export class RecentRows {
  private young = new Map<IncomingRecord, Decoded>();
  private old = new Map<IncomingRecord, Decoded>();
  private bytes = 0;

  get(record: IncomingRecord, definition: string): SourceRecord | ValueError | undefined {
    return this.young.get(record)?.get(definition) ?? this.old.get(record)?.get(definition);
  }

  set(record: IncomingRecord, definition: string, result: SourceRecord | ValueError): void {
    if (this.bytes > GENERATION_BYTES) [this.old, this.young, this.bytes] = [this.young, new Map(), 0];
    this.young.set(record, (this.young.get(record) ?? (new Map() as Decoded)).set(definition, result));
    this.bytes += bytesOf(record);
  }
}
