import type { IncomingRecord } from "@moldau/client";

/** The records that an instance has polled, but not delivered. */
export class HeldRecords {
  readonly records: IncomingRecord[] = [];
  /** Of their keys, values and headers. */
  bytes = 0;

  add(polled: readonly IncomingRecord[]): void {
    for (const record of polled) {
      this.records.push(record);
      this.bytes += bytesOf(record);
    }
  }

  /** The first records that fit into `bytesMax`. A larger record comes alone. */
  first(bytesMax: number): IncomingRecord[] {
    const { records } = this;
    let count = records.length;
    for (let { bytes } = this; bytes > bytesMax && count > 1;) bytes -= bytesOf(records[--count]!);
    return records.slice(0, count);
  }

  removeFirst(count: number): void {
    for (const record of this.records.splice(0, count)) this.bytes -= bytesOf(record);
  }
}

function bytesOf({ key, value, headers }: IncomingRecord): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += header.value?.length ?? 0;
  return bytes;
}
