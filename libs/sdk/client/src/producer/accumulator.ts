// Collects records in batches for each partition, in the order in which they were sent. No clock and no I/O.
import type { EncodedBatch } from "./encoded-batch";
import { PackedRecords } from "./packed-records";
import { mayShareBatch, type PendingRecord } from "./pending-record";

export type { PendingRecord };

/** Identifies the producer of a batch, so that the broker detects duplicates (KIP-98). */
export interface ProducerIdentity {
  producerId: number;
  producerEpoch: number;
}

/** A batch as sent in every attempt. */
export interface Encoded {
  bytes: Uint8Array;
  identity: ProducerIdentity | undefined;
  baseSequence: number;
  codec: number;
}

/** A batch holds either single records, or one `PackedRecords` object whose records are already encoded. */
type Entry = PendingRecord | PackedRecords;

export interface Batch {
  records: Entry[];
  bytes: number;
  /** The time of its creation by the sender's clock, in ms, like all times here. */
  createdMs: number;
  /**
   * Whether no other record was pending when the batch was created. The program then probably awaits each record, so that no
   * record would join the batch while it lingers.
   */
  isAlone: boolean;
  /** The deadline of the batch's oldest record. */
  deadlineMs: number;
  /** Whether the batch's records were rejected while it was in flight. Its response still matters for the next batch. */
  isExpired: boolean;
  attempts: number;
  /** Closed for further records. */
  sealed: boolean;
  encoded: Encoded | undefined;
  /** Whether an earlier attempt may have been appended although its response was lost. */
  inDoubt: boolean;
}

/**
 * The batches of one partition. Only one is in flight at a time: a retry cannot overtake a later batch, and sequence numbers need
 * no repair. Batches grow while they wait. Different partitions are independent.
 */
export interface PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  readonly batches: Batch[];
  inFlight: boolean;
  /** Earliest time of the next attempt. */
  notBeforeMs: number;
  /** Producer id and epoch that `nextSequence` belongs to. */
  identity: ProducerIdentity | undefined;
  nextSequence: number;
}

export interface AccumulatorOptions {
  lingerMs: number;
  /**
   * Whether a batch lingers even if no other record is pending, or if it has reached `WORTH_BYTES`. It is true if the
   * program has set `lingerMs`.
   */
  lingersAlone: boolean;
  batchBytesMax: number;
  /** Batches of large records may be this large instead: a request costs the same for few records as for many. */
  largeBatchBytesMax?: number;
}

const LARGE_RECORD_BYTES = 4 * 1024;

/** A batch of this size is worth a request, so it lingers only with `lingersAlone`. */
const WORTH_BYTES = 8 * 1024;

export class Accumulator {
  /** The size of the buffered and in-flight records. */
  bytes = 0;
  private readonly queues = new Map<string, Map<number, PartitionQueue>>();
  /** The queues that have batches. */
  private readonly active = new Set<PartitionQueue>();
  private flushedMs = -Infinity;

  /** From this size on, a batch does not wait for others. */
  private readonly lingerBytesMax: number;

  constructor(private readonly options: AccumulatorOptions) {
    const { batchBytesMax, lingersAlone } = options;
    this.lingerBytesMax = lingersAlone ? batchBytesMax : Math.min(batchBytesMax, WORTH_BYTES);
  }

  /** Adds a record to its partition; true if the sender should check for work: a batch is new, or full. */
  append(topic: string, partition: number, record: Entry, nowMs: number): boolean {
    const queue = this.queue(topic, partition);
    const batchBytesMax = this.batchBytesMaxFor(record.bytes);
    const isAlone = this.bytes === 0 && !this.options.lingersAlone;
    this.bytes += record.bytes;
    this.active.add(queue);
    const last = queue.batches.at(-1);
    const isPacked = record instanceof PackedRecords;
    const isEncoded = !isPacked && record.encoded !== undefined;
    const mayJoin = last !== undefined && !last.sealed && !isPacked && !isEncoded;
    if (mayJoin && last.bytes + record.bytes <= batchBytesMax) this.unpack(last);
    if (mayJoin && last.bytes + record.bytes <= batchBytesMax && mayShareBatch(last.records[0]!.call, record.call)) {
      last.records.push(record);
      last.bytes += record.bytes;
      return last.bytes >= this.lingerBytesMax;
    }
    if (last !== undefined) last.sealed = true;
    queue.batches.push({ ...newBatch([record], nowMs), isAlone, sealed: isEncoded });
    return true;
  }

  /** The batch that the partition's next record would join. */
  openBatch(topic: string, partition: number): Batch | undefined {
    const { batches } = this.queue(topic, partition);
    const last = batches.length === 0 ? undefined : batches[batches.length - 1];
    return last?.sealed ? undefined : last;
  }

  /** Accounts for a record that was added to the batch's `PackedRecords`. Returns true if the sender should check for work. */
  grow(batch: Batch, bytes: number): boolean {
    this.bytes += bytes;
    batch.bytes += bytes;
    return batch.bytes >= this.lingerBytesMax;
  }

  /** How large a batch may become with a record of this size. */
  batchBytesMaxFor(recordBytes: number): number {
    const { batchBytesMax, largeBatchBytesMax = batchBytesMax } = this.options;
    return recordBytes < LARGE_RECORD_BYTES ? batchBytesMax : largeBatchBytesMax;
  }

  /** Ends the linger time of the current batches. */
  flush(nowMs: number): void {
    this.flushedMs = nowMs;
  }

  /** Partitions whose first batch can be sent, and when to check again (Infinity: after the next event). */
  ready(nowMs: number): { queues: PartitionQueue[]; nextMs: number } {
    const queues: PartitionQueue[] = [];
    let nextMs = Infinity;
    for (const queue of this.active) {
      const batch = queue.batches[0]!;
      if (!batch.isExpired) nextMs = Math.min(nextMs, batch.deadlineMs);
      if (queue.inFlight) continue;
      const full = batch.sealed || queue.batches.length > 1 || batch.bytes >= this.lingerBytesMax;
      const flushed = batch.createdMs <= this.flushedMs;
      // The batch has the only pending record. No other has joined it during a whole request, so lingering would only delay
      // it.
      const isLeftAlone = !this.options.lingersAlone && batch.bytes === this.bytes && countOf(batch) === 1;
      const skipsLinger = full || flushed || batch.isAlone || isLeftAlone;
      const lingeredMs = skipsLinger ? 0 : batch.createdMs + this.options.lingerMs;
      const dueMs = Math.max(lingeredMs, queue.notBeforeMs);
      if (dueMs <= nowMs) queues.push(queue);
      else nextMs = Math.min(nextMs, dueMs);
    }
    return { queues, nextMs };
  }

  /** All partitions with records. */
  waiting(): Iterable<PartitionQueue> {
    return this.active;
  }

  /** Removes the first batch: it was acknowledged, or has failed. */
  remove(queue: PartitionQueue): Batch {
    const batch = queue.batches.shift()!;
    this.bytes -= batch.bytes;
    if (queue.batches.length === 0) this.active.delete(queue);
    return batch;
  }

  /** Removes the batches that are not in flight, the oldest first: all, or those whose deadline is over. */
  removeWaiting(queue: PartitionQueue, nowMs = Infinity): Batch[] {
    const first = queue.inFlight ? 1 : 0;
    let end = first;
    while (end < queue.batches.length && queue.batches[end]!.deadlineMs <= nowMs) end++;
    const removed = queue.batches.splice(first, end - first);
    for (const batch of removed) this.bytes -= batch.bytes;
    if (queue.batches.length === 0) this.active.delete(queue);
    return removed;
  }

  /** Replaces the first batch by these; records in none of them are dropped. */
  replaceFirst(queue: PartitionQueue, parts: readonly (readonly PendingRecord[])[]): void {
    const batch = this.remove(queue);
    const batches = parts
      .filter((records) => records.length > 0)
      .map((records) => ({ ...newBatch([...records], batch.createdMs), attempts: batch.attempts, sealed: true }));
    queue.batches.unshift(...batches);
    for (const { bytes } of batches) this.bytes += bytes;
    if (queue.batches.length > 0) this.active.add(queue);
  }

  /** Lets single records join a packed batch. Otherwise records of mixed sizes would need twice as many requests. */
  private unpack(batch: Batch): void {
    const packed = packedOf(batch);
    if (packed === undefined) return;
    batch.records = [...packed.unpack()];
    batch.records[0]!.traceparent ??= packed.traceparent;
    const bytes = batch.records.reduce((sum, record) => sum + record.bytes, 0);
    this.grow(batch, bytes - batch.bytes);
  }

  private queue(topic: string, partition: number): PartitionQueue {
    let ofTopic = this.queues.get(topic);
    if (ofTopic === undefined) this.queues.set(topic, (ofTopic = new Map()));
    let queue = ofTopic.get(partition);
    if (queue === undefined) {
      queue = {
        topic,
        partition,
        batches: [],
        inFlight: false,
        notBeforeMs: -Infinity,
        identity: undefined,
        nextSequence: 0,
      };
      ofTopic.set(partition, queue);
    }
    return queue;
  }
}

export function packedOf({ records }: Batch): PackedRecords | undefined {
  return records[0] instanceof PackedRecords ? records[0] : undefined;
}

/** The batch as the program has encoded it, if it came from `sendEncoded`. */
export function givenOf({ records: [first] }: Batch): EncodedBatch | undefined {
  return first instanceof PackedRecords ? undefined : first!.encoded;
}

/** Returns a batch's records. If they were packed, the caller must replace them with the result. */
export function recordsOf(batch: Batch): PendingRecord[] {
  return packedOf(batch)?.unpack() ?? (batch.records as PendingRecord[]);
}

export function countOf(batch: Batch): number {
  return packedOf(batch)?.listeners.length ?? givenOf(batch)?.recordCount ?? batch.records.length;
}

function newBatch(records: Entry[], createdMs: number): Batch {
  const bytes = records.reduce((sum, record) => sum + record.bytes, 0);
  return {
    records,
    bytes,
    createdMs,
    deadlineMs: records.reduce((earliest, { deadlineMs }) => Math.min(earliest, deadlineMs), Infinity),
    isAlone: false,
    isExpired: false,
    attempts: 0,
    sealed: false,
    encoded: undefined,
    inDoubt: false,
  };
}

/** Sequence numbers wrap from 2^31 - 1 to 0. */
export function sequenceAfter(sequence: number, records: number): number {
  return (sequence + records) & 0x7fff_ffff;
}
