import type { IncomingRecord } from "@moldau/client";
import type { Page, PageReceiver, PartitionId, SharedPartition, SharedReads } from "./shared-reads";

/** The offsets of a partition that a query reads. */
export interface PartitionSpan extends PartitionId {
  readonly from: number;
  /** The offset after the last one to read. For a query that follows the partition, its end when the query started. */
  readonly to: number;
}

/** The position of one query in one partition. It reads from pages, which are fetched ranges of records that all queries share. */
export class Cursor implements PageReceiver {
  /** Why `peek` has returned nothing. A cursor that is "fetching" is behind, so the others must wait for it. */
  state: "ready" | "fetching" | "atTail" | "ended" = "ready";
  private offset: number;
  private page: Page | undefined;
  private index = 0;
  private failure: { readonly error: unknown } | undefined;
  private readonly shared: SharedPartition;
  private readonly endOffset: number;

  constructor(
    reads: SharedReads,
    span: PartitionSpan,
    private readonly options: { readonly follows: boolean; readonly fetchBytes: number; wake(): void },
  ) {
    this.offset = span.from;
    this.endOffset = options.follows ? Infinity : span.to;
    this.shared = reads.join(span, this);
    if (options.follows) this.shared.follow(this, span.to);
  }

  /** The next record, if it is at hand. Otherwise the cursor requests it, and calls `wake` later. */
  peek(): IncomingRecord | undefined {
    if (this.failure) throw this.failure.error;
    while (this.state === "ready") {
      const record = this.page?.records[this.index];
      if (record !== undefined && record.offset < this.endOffset) return record;
      if (this.page) this.offset = Math.min(this.page.to, this.endOffset);
      this.turnPage();
    }
    return undefined;
  }

  /** The next records, as far as they are at hand. */
  upcoming(countMax: number): readonly IncomingRecord[] {
    return this.page?.records.slice(this.index, this.index + countMax) ?? [];
  }

  /** Passes the record that `peek` has returned. */
  advance(): void {
    this.offset = this.page!.records[this.index++]!.offset + 1;
  }

  /** The cursor has passed all records before this offset. */
  get position(): number {
    return this.offset;
  }

  /** Lets go of the page, so that a query that waits for its client keeps no records in memory. */
  release(): void {
    this.page = undefined;
  }

  receive(page?: Page): void {
    this.state = "ready";
    this.open(page);
    this.options.wake();
  }

  fail(error: unknown): void {
    this.failure = { error };
    this.options.wake();
  }

  close(): void {
    this.shared.leave(this);
  }

  /** Opens the cached page at the current offset. Without one, the cursor ends, waits for new records, or requests a fetch. */
  private turnPage(): void {
    const { shared, offset, options } = this;
    this.open(offset < this.endOffset ? shared.pageAt(offset) : undefined);
    if (this.page) return;
    if (offset >= this.endOffset) this.state = "ended";
    else if (options.follows && shared.isAtTail(offset)) {
      this.state = "atTail";
      shared.awaitTail(this);
    } else {
      this.state = "fetching";
      shared.fetch(offset, options.fetchBytes, this);
    }
  }

  private open(page: Page | undefined): void {
    this.page = page;
    this.index = 0;
    while ((page?.records[this.index]?.offset ?? Infinity) < this.offset) this.index++;
  }
}
