// Reads that all queries share. Fetched records are cached in pages, and each query has only a position in them:
//
// - One reader follows the end of each partition that has push queries, and appends pages.
// - A position before the end whose page is not cached is fetched once, for all queries that wait for it.
//
// Nothing waits for a query. A slow query falls behind, and later fetches what has left the cache.
import { setTimeout as delay } from "node:timers/promises";
import {
  type Admin,
  type IncomingRecord,
  KafkaClientError,
  KafkaError,
  type PartitionReader,
  type PartitionReaders,
} from "@moldau/client";
import { HttpError, type Log } from "@moldau/services-kit";

const CACHE_BYTES_MAX = 16 * 1024 * 1024;
/** Estimates of the objects around the bytes. */
const RECORD_BYTES = 256;
const PAGE_BYTES = 1024;
/** A fetch can decompress to much more than its size. The rest is fetched again. */
const PAGE_BYTES_MAX = 4 * 1024 * 1024;
const TAIL_RECORDS_MAX = 500;
const EMPTY_FETCH_BACKOFF_MS = 100;

/** All records of the offsets from `from` up to, but excluding, `to`. */
export interface Page {
  readonly from: number;
  readonly to: number;
  readonly records: readonly IncomingRecord[];
}

export interface PartitionId {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

export interface PageReceiver {
  /** `page` is absent if the receiver has to look again. */
  receive(page?: Page): void;
  fail(error: unknown): void;
}

export interface ReadPorts {
  readonly admin: Pick<Admin, "readRecords" | "listOffsets">;
  createReaders(onReadable: () => void): PartitionReaders;
  readonly log: Log;
}

export class SharedReads {
  /** The number of records that have been fetched. */
  recordCount = 0;
  private readonly partitions = new Map<string, SharedPartition>();
  /** Oldest first. */
  private readonly cached = new Map<Page, { owner: SharedPartition; bytes: number }>();
  private cachedBytes = 0;
  private readers: PartitionReaders | undefined;
  private isScheduled = false;

  constructor(readonly ports: ReadPorts) {}

  /** The receiver must `leave` the partition. */
  join(id: PartitionId, receiver: PageReceiver): SharedPartition {
    const name = `${id.topic}-${id.partition}`;
    const known = this.partitions.get(name);
    if (known && known.id.topicId !== id.topicId) known.fail(topicDeleted(id.topic));
    const shared = this.partitions.get(name) ?? new SharedPartition(id, this, () => this.partitions.delete(name));
    this.partitions.set(name, shared);
    shared.members.add(receiver);
    return shared;
  }

  async close(): Promise<void> {
    await this.readers?.close();
  }

  openTail({ topic, partition }: PartitionId, offset: number): PartitionReader {
    this.readers ??= this.ports.createReaders(() => this.readTailsSoon());
    return this.readers.open({ topic, partition, offset });
  }

  keep(page: Page, owner: SharedPartition): void {
    const bytes = page.records.reduce((sum, record) => sum + bytesOf(record), PAGE_BYTES);
    this.recordCount += page.records.length;
    const replaced = owner.pages.get(page.from);
    if (replaced) this.drop(replaced);
    owner.pages.set(page.from, page);
    this.cached.set(page, { owner, bytes });
    this.cachedBytes += bytes;
    for (const oldest of this.cached.keys()) {
      if (this.cachedBytes <= CACHE_BYTES_MAX) break;
      this.drop(oldest);
    }
  }

  drop(page: Page): void {
    const { owner, bytes } = this.cached.get(page)!;
    owner.pages.delete(page.from);
    this.cached.delete(page);
    this.cachedBytes -= bytes;
  }

  private readTailsSoon(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      for (const partition of this.partitions.values()) if (partition.readTail()) this.readTailsSoon();
    });
  }
}

export class SharedPartition {
  readonly members = new Set<PageReceiver>();
  /** The pages, by their first offset. */
  readonly pages = new Map<number, Page>();
  private readonly fetches = new Map<number, Set<PageReceiver>>();
  private readonly followers = new Set<PageReceiver>();
  private readonly atTail = new Set<PageReceiver>();
  private tail: PartitionReader | undefined;
  private isClosed = false;

  constructor(
    readonly id: PartitionId,
    private readonly reads: SharedReads,
    private readonly onClosed: () => void,
  ) {}

  /** Makes sure that the partition is followed from `endOffset` on, at the latest. */
  follow(receiver: PageReceiver, endOffset: number): void {
    this.followers.add(receiver);
    this.tail ??= this.reads.openTail(this.id, endOffset);
  }

  /** Whether a follower at this offset has read all that is known to exist. */
  isAtTail(offset: number): boolean {
    return this.tail !== undefined && offset >= this.tail.position;
  }

  pageAt(offset: number): Page | undefined {
    const exact = this.pages.get(offset);
    if (exact || this.isAtTail(offset)) return exact;
    for (const page of this.pages.values()) if (page.from <= offset && offset < page.to) return page;
    return undefined;
  }

  /** The receiver is called when the partition has grown. */
  awaitTail(receiver: PageReceiver): void {
    this.atTail.add(receiver);
  }

  /** The receiver is called with the page that starts at the offset. */
  fetch(offset: number, bytesMax: number, receiver: PageReceiver): void {
    if (this.fetches.get(offset)?.add(receiver)) return;
    const receivers = new Set([receiver]);
    this.fetches.set(offset, receivers);
    void this.fetchPage(offset, bytesMax)
      .finally(() => this.fetches.delete(offset))
      .then(
        (page) => {
          if (page && !this.isClosed) this.reads.keep(page, this);
          for (const each of receivers) each.receive(page);
        },
        (error: unknown) => receivers.forEach((each) => each.fail(error)),
      );
  }

  /** Returns whether there may be more to read. */
  readTail(): boolean {
    const { tail } = this;
    if (tail === undefined) return false;
    const from = tail.position;
    try {
      const records = tail.read(TAIL_RECORDS_MAX);
      if (tail.position === from) return false;
      this.reads.keep({ from, to: tail.position, records }, this);
    } catch (error) {
      this.fail(error);
      return false;
    }
    const waiting = [...this.atTail];
    this.atTail.clear();
    for (const receiver of waiting) receiver.receive();
    return true;
  }

  leave(receiver: PageReceiver): void {
    this.members.delete(receiver);
    this.atTail.delete(receiver);
    if (this.followers.delete(receiver) && this.followers.size === 0) this.closeTail();
    if (this.members.size === 0) this.close();
  }

  fail(error: unknown): void {
    this.close();
    for (const member of this.members) member.fail(error);
  }

  private async fetchPage(from: number, bytesMax: number): Promise<Page | undefined> {
    const { admin, log } = this.reads.ports;
    const { topic, partition } = this.id;
    try {
      const position = { topic, partition, offset: from };
      const { records, nextOffset } = await admin.readRecords(position, { bytesMax, isolation: "read_committed" });
      // A new leader may not yet have learned the high watermark.
      if (nextOffset <= from) return await delay(EMPTY_FETCH_BACKOFF_MS, undefined);
      const kept: IncomingRecord[] = [];
      let bytes = 0;
      for (const record of records) {
        if (bytes > PAGE_BYTES_MAX) return { from, to: record.offset, records: kept };
        bytes += bytesOf(record);
        kept.push(record);
      }
      return { from, to: nextOffset, records: kept };
    } catch (error) {
      if (!(error instanceof KafkaClientError) || error.code !== KafkaError.OFFSET_OUT_OF_RANGE) throw error;
      const [earliest = from] = (await admin.listOffsets([{ topic, partition }], "earliest")).values();
      if (earliest <= from) throw error;
      log("warn", `offsets ${from} to ${earliest - 1} of ${topic}-${partition} were deleted before a query read them`);
      return { from, to: earliest, records: [] };
    }
  }

  private closeTail(): void {
    this.tail?.close();
    this.tail = undefined;
  }

  private close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.closeTail();
    for (const page of this.pages.values()) this.reads.drop(page);
    this.onClosed();
  }
}

export function topicDeleted(topic: string): HttpError {
  return new HttpError(400, `Topic ${topic} was deleted.`);
}

/** Estimates the memory of a record. */
export function bytesOf({ key, value, headers }: IncomingRecord): number {
  const own = RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  return headers.reduce((sum, header) => sum + RECORD_BYTES + header.name.length + (header.value?.length ?? 0), own);
}
