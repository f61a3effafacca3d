import {
  type BatchHeader,
  batchesOf,
  isControl,
  isTransactional,
  lastOffset,
  readControlMarker,
  readRecords,
} from "@moldau/record-batch";

interface TwinBatch {
  readonly header: BatchHeader;
  readonly bytes: Buffer;
}

interface Aborted {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly markerOffset: number;
}

/** A partition as it would be without tiering: all batches that its leaders had on their disks, in one log. */
export class Twin {
  readonly batches: readonly TwinBatch[];
  readonly #aborted: Aborted[] = [];

  constructor(log: Buffer) {
    this.batches = [...batchesOf(log)].map(({ header, position }) => ({
      header,
      bytes: log.subarray(position, position + header.sizeBytes),
    }));
    const open = new Map<number, number>();
    for (const { header, bytes } of this.batches) {
      const { attributes, producerId, baseOffset } = header;
      const firstOffset = open.get(producerId);
      if (!isControl(attributes)) {
        if (isTransactional(attributes)) open.set(producerId, firstOffset ?? baseOffset);
      } else if (open.delete(producerId) && readControlMarker(bytes, 0, header)?.kind === "abort") {
        this.#aborted.push({ producerId, firstOffset: firstOffset!, markerOffset: baseOffset });
      }
    }
  }

  /** What a `read_committed` fetch from `fetchOffset` returns if it has this many bytes. */
  read(fetchOffset: number, sizeBytes: number): { records: Buffer; aborted: string[] } {
    const from = this.batches.filter(({ header }) => lastOffset(header) >= fetchOffset);
    const records = Buffer.concat(from.map(({ bytes }) => bytes)).subarray(0, sizeBytes);
    const endOffset = Math.max(...[...batchesOf(records)].map(({ header }) => lastOffset(header) + 1));
    const aborted = this.#aborted.filter((each) => each.markerOffset >= fetchOffset && each.firstOffset < endOffset);
    return { records, aborted: aborted.map(({ producerId, firstOffset }) => `${producerId}@${firstOffset}`) };
  }

  beginsAborted(offset: number): boolean {
    return this.#aborted.some(({ firstOffset }) => firstOffset === offset);
  }

  offsetForTimestamp(wanted: number): number {
    const records = this.batches.flatMap(({ bytes }) => [...readRecords(bytes, 0)]);
    return records.find(({ timestamp }) => timestamp >= wanted)?.offset ?? -1;
  }

  /** The producers that have written records. */
  producerIds(): number[] {
    const written = this.batches.filter(({ header }) => header.baseSequence >= 0 && !isControl(header.attributes));
    return [...new Set(written.map(({ header }) => header.producerId))];
  }
}
