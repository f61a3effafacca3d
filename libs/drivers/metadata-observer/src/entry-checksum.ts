import { crc32 } from "node:zlib";

/** Identifies an entry of the metadata log. Its offset and epoch do not, because controllers on older disks use both again. */
export function entryChecksum({ epoch, records }: { epoch: number; records: readonly Uint8Array[] }): number {
  return records.reduce((sum, record) => crc32(record, sum), epoch >>> 0);
}
