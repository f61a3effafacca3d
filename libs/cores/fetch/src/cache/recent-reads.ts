import { bytesOf, type PartitionRead } from "../partition-read";
import { UNUSED_MS } from "./limits";

/** Further positions are not recorded, so that their consumers read from the brokers. About 30 MB. */
const POSITIONS_MAX = 250_000;
/** The bytes per offset that are assumed until a consumer of the partition has advanced. */
const OFFSET_BYTES = 1_000;

/** A consumer's connection. */
interface Reader {
  /** Set when the connection has closed. */
  readonly hasLeft: boolean;
}

export interface Address {
  readonly topicId: string;
  readonly partition: number;
}

interface Position {
  /** The consumer has read from here up to `offset`, without a jump back. */
  firstOffset: number;
  offset: number;
  /** What it has received from `offset`. */
  sizeBytes: number;
  /** When the position was last recorded, on the monotonic clock. */
  notedMs: number;
}

/** Where the consumers of one partition read. */
class PartitionReads {
  readonly byReader = new Map<Reader, Position>();
  offsetBytes = OFFSET_BYTES;

  /** Whether another consumer is about to read this offset, or has just read it. `nearBytes`: the largest distance that counts. */
  isShared(reader: Reader, offset: number, nearBytes: number): boolean {
    for (const [other, position] of this.byReader) {
      if (other === reader || Math.abs(position.offset - offset) * this.offsetBytes > nearBytes) continue;
      // A closed connection will read nothing more. Counting it would make a consumer that reconnects look like two.
      const willReadOffset = position.offset <= offset && !other.hasLeft;
      const hasReadOffset = position.offset > offset && position.firstOffset <= offset;
      if (willReadOffset || hasReadOffset) return true;
    }
    return false;
  }
}

/**
 * The recent positions of a gateway's consumers, from which it learns which ranges are shared. They decide only whether a fetch uses the
 * cache, so they may be inexact.
 */
export class RecentReads {
  /** The reads, by topic id and partition. */
  readonly #topics = new Map<string, Map<number, PartitionReads>>();
  #count = 0;
  #sweptMs = 0;

  constructor(private readonly time: { readonly nowMs: number }) {}

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  of(topicId: string, partition: number): PartitionReads | undefined {
    return this.#topics.get(topicId)?.get(partition);
  }

  /** Records a fetch offset. Returns false if the consumer has not moved since its last fetch. */
  note(reader: Reader, { topicId, partition }: Address, offset: number): boolean {
    const notedMs = this.time.nowMs;
    let positions = this.of(topicId, partition);
    const known = positions?.byReader.get(reader);
    if (known === undefined) {
      if (this.#count >= POSITIONS_MAX) return false;
      if (positions === undefined) {
        const ofTopic = this.#topics.get(topicId) ?? new Map<number, PartitionReads>();
        positions = new PartitionReads();
        this.#topics.set(topicId, ofTopic.set(partition, positions));
      }
      positions.byReader.set(reader, { firstOffset: offset, offset, sizeBytes: 0, notedMs });
      this.#count++;
      return true;
    }
    known.notedMs = notedMs;
    if (offset === known.offset) return false;
    if (offset < known.offset || known.sizeBytes === 0) known.firstOffset = offset;
    else positions!.offsetBytes = known.sizeBytes / (offset - known.offset);
    known.offset = offset;
    known.sizeBytes = 0;
    return true;
  }

  noteResponse(reader: Reader, reads: readonly PartitionRead[]): void {
    for (const { wanted, result } of reads) {
      const sizeBytes = bytesOf(result!);
      if (sizeBytes === 0) continue;
      this.note(reader, result!, wanted.fetchOffset);
      const known = this.of(result!.topicId, result!.partition)?.byReader.get(reader);
      if (known !== undefined) known.sizeBytes = sizeBytes;
    }
  }

  /** Forgets the positions that are older than any batch that was cached for them. They are many, so most calls do nothing. */
  sweep(): void {
    if (this.time.nowMs - this.#sweptMs < UNUSED_MS / 3) return;
    this.#sweptMs = this.time.nowMs;
    const limitMs = this.time.nowMs - UNUSED_MS;
    for (const [topicId, ofTopic] of this.#topics) {
      for (const [partition, { byReader }] of ofTopic) {
        for (const [reader, { notedMs }] of byReader) if (notedMs < limitMs && byReader.delete(reader)) this.#count--;
        if (byReader.size === 0) ofTopic.delete(partition);
      }
      if (ofTopic.size === 0) this.#topics.delete(topicId);
    }
  }
}
