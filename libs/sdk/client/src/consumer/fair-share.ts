// Shares a poll's records and the fetch buffer among the assigned partitions, so that each of them makes progress.
import type { IncomingRecord } from "../api";
import type { AssignedPartition } from "./assigned-partition";

/** How many records a caller takes now. */
export interface Demand {
  readonly total: number;
  /** The limit for one partition; `among` partitions have fetched records. Default: no limit. */
  of?(partition: AssignedPartition, among: number): number;
}

/** Per partition and response, like Kafka's max.partition.fetch.bytes. */
export const PARTITION_BYTES_MAX = 1024 * 1024;

/**
 * How many bytes to fetch for one partition. A partition is fetched again while it has less than its share, so it
 * holds up to twice as much. Partitions that are read to their end need no share.
 */
export function bytesShare(
  partitions: readonly AssignedPartition[],
  fetchBytesMax: number,
  partitionBytesMax = PARTITION_BYTES_MAX,
): number {
  let behind = 0;
  for (const { isPaused, highWatermark, position } of partitions) {
    if (!isPaused && (highWatermark < 0 || position < highWatermark)) behind++;
  }
  return Math.min(partitionBytesMax, Math.ceil(fetchBytesMax / (2 * Math.max(1, behind))));
}

/** Creates the error that `RoundRobin.take` throws for data that cannot be read. */
export type Unreadable = (partition: AssignedPartition, cause: unknown) => Error;

/** Takes fetched records from the partitions in equal parts, and continues where the last call stopped. */
export class RoundRobin {
  private next = 0;

  constructor(private readonly unreadable: Unreadable) {}

  /**
   * Takes records from the partitions in turn. If there are records before unreadable data, it returns them, and the next
   * call throws.
   */
  take(partitions: readonly AssignedPartition[], demand: Demand): IncomingRecord[] {
    const records: IncomingRecord[] = [];
    let open: { index: number; left: number }[] = [];
    for (let i = 0; i < partitions.length; i++) {
      const index = (this.next + i) % partitions.length;
      const { isPaused, buffered } = partitions[index]!;
      if (!isPaused && buffered.length > 0) open.push({ index, left: Infinity });
    }
    if (demand.of !== undefined) for (const each of open) each.left = demand.of(partitions[each.index]!, open.length);
    // Each further round shares what partitions with few records have left over.
    while (records.length < demand.total) {
      open = open.filter(({ index, left }) => left > 0 && partitions[index]!.buffered.length > 0);
      if (open.length === 0) break;
      const share = Math.max(1, Math.floor((demand.total - records.length) / open.length));
      for (const each of open) {
        const before = records.length;
        if (before >= demand.total) break;
        const partition = partitions[each.index]!;
        this.next = each.index + 1;
        try {
          takeFrom(partition, before + Math.min(share, each.left), records);
        } catch (error) {
          if (records.length === 0) throw this.unreadable(partition, error);
          this.next = each.index;
          return records;
        }
        each.left -= records.length - before;
      }
    }
    return records;
  }
}

/** Appends fetched records of one partition until `records` has `max`, or only `keptResponses` remain buffered. */
export function takeFrom(
  partition: AssignedPartition,
  max: number,
  records: IncomingRecord[],
  keptResponses = 0,
): void {
  while (records.length < max && partition.buffered.length > keptResponses) {
    const fetched = partition.buffered[0]!;
    const record = fetched.read();
    partition.position = fetched.position;
    if (record !== undefined) records.push(record);
    else dropOldestResponse(partition);
  }
}

/** Takes the next fetched batch of one partition, without decoding it. */
export function takeEncodedFrom(partition: AssignedPartition): Uint8Array | undefined {
  while (partition.buffered.length > 0) {
    const fetched = partition.buffered[0]!;
    const batch = fetched.readEncoded();
    partition.position = fetched.position;
    if (batch !== undefined) return batch;
    dropOldestResponse(partition);
  }
  return undefined;
}

function dropOldestResponse(partition: AssignedPartition): void {
  partition.bufferedBytes -= partition.buffered.shift()!.bytes;
}
