// Applies the records of a topic to a table of the shared graph, as far as its `TableProgress` allows.
import type { IncomingRecord, PartitionReader } from "@moldau/client";
import { isOutage } from "@moldau/extensions";
import { type GraphTable, type TableEvent, TableProgress } from "@moldau/sql";
import type { Pace } from "./pace";
import { OUTAGE_MS_MAX } from "./publisher";

const RECORDS_IN_STEP = 512;
const RETRY_MS = 1_000;

export interface FeedServices {
  readonly pace: Pace;
  /** Opens a reader at the start of the topic. */
  open(): { readonly reader: PartitionReader; close(this: void): void };
  onRecords(records: readonly IncomingRecord[]): void;
  /** Whether the capture of the topic has stopped, so that no mark will pass the floor. */
  isSilent(): boolean;
  wake(): void;
}

/** One pass over the topic. */
class Reading {
  /** The offset after the last record that it has passed on. */
  end = 0;
  outage: { readonly error: Error; readonly sinceMs: number } | undefined;
  private records: readonly IncomingRecord[] = [];
  private index = 0;
  /** The next record, if it needs a schema from the registry. */
  private next:
    | { state: "waiting" }
    | { state: "decoded"; event: TableEvent }
    | { state: "failed"; error: unknown }
    | undefined;

  readonly reader: PartitionReader;
  readonly close: () => void;

  constructor(
    private readonly table: GraphTable,
    private readonly services: FeedServices,
  ) {
    ({ reader: this.reader, close: this.close } = services.open());
  }

  get position(): number {
    return this.records[this.index]?.offset ?? this.reader.position;
  }

  /** Whether it has fetched a record before this offset. @throws KafkaClientError */
  hasRecordBefore(limit: number): boolean {
    if (this.index === this.records.length) [this.records, this.index] = [this.reader.read(RECORDS_IN_STEP), 0];
    return this.index < this.records.length && this.position < limit;
  }

  canStep(limit: number): boolean {
    return this.hasRecordBefore(limit) && this.next?.state !== "waiting";
  }

  /** Returns the records that it has passed on. */
  async step(limit: number, apply: (event: TableEvent) => Iterable<void> | void): Promise<readonly IncomingRecord[]> {
    const { records, index: first } = this;
    while (this.index < records.length && records[this.index]!.offset < limit) {
      const record = records[this.index]!;
      const event = this.decode(record);
      if (event === undefined) break;
      const work = apply(event);
      if (work) await this.services.pace.exhaust(work);
      this.index++;
      this.end = record.offset + 1;
      this.outage = undefined;
    }
    return records.slice(first, this.index);
  }

  /** Undefined while the record waits for the registry, which must not hold up the other tables. */
  private decode(record: IncomingRecord): TableEvent | undefined {
    const { next } = this;
    this.next = undefined;
    if (next?.state === "decoded") return next.event;
    if (next?.state === "failed") throw next.error;
    const event = this.table.decode(record);
    if (!(event instanceof Promise)) return event;
    const resume = (outcome: Reading["next"]): void => {
      this.next = outcome;
      this.services.wake();
    };
    this.next = { state: "waiting" };
    event.then(
      (decoded) => resume({ state: "decoded", event: decoded }),
      (error: unknown) => {
        const sinceMs = this.outage?.sinceMs ?? performance.now();
        if (!isOutage(error) || performance.now() - sinceMs > OUTAGE_MS_MAX) return resume({ state: "failed", error });
        this.outage = { error, sinceMs };
        setTimeout(() => resume(undefined), RETRY_MS).unref();
      },
    );
    return undefined;
  }
}

export class TopicFeed {
  readonly topic: string;
  readonly progress: TableProgress;
  /** The number of records that the feed has applied. */
  count = 0;
  timestampMs = 0;
  private live: Reading;
  /** Reads the columns that a later view has added. */
  private filling: Reading | undefined;
  private fieldCount: number;

  /** `end` is the last stable offset of the topic. */
  constructor(
    readonly table: GraphTable,
    readonly described: { readonly topicId: string; readonly end: number },
    private readonly services: FeedServices,
  ) {
    this.topic = table.source.topic;
    this.progress = new TableProgress(this.topic, described.end, this);
    this.fieldCount = table.fields.length;
    this.live = this.read();
  }

  get position(): number {
    return this.live.position;
  }

  get appliedEnd(): number {
    return this.live.end;
  }

  get isComplete(): boolean {
    return this.table.isComplete;
  }

  get isSilent(): boolean {
    return this.services.isSilent();
  }

  get endOffset(): number {
    return Math.max(this.live.reader.endOffset, this.progress.floor);
  }

  get outage(): Error | undefined {
    return (this.live.outage ?? this.filling?.outage)?.error;
  }

  /** Whether a later cut would let the feed proceed. */
  get needsCut(): boolean {
    return this.live.hasRecordBefore(Infinity) || this.position < this.progress.floor || !this.progress.target;
  }

  /** Reads the topic again if views that were just added need further columns. */
  onFields(): void {
    if (this.fieldCount === this.table.fields.length) return;
    this.fieldCount = this.table.fields.length;
    (this.table.isRead ? this.filling : this.live)?.close();
    if (this.table.isRead) this.filling = this.read();
    else [this.live, this.count] = [this.read(), 0];
  }

  /** Applies some records. Returns whether there were any. @throws if the topic cannot be read */
  async step(): Promise<boolean> {
    const { live, table, progress } = this;
    const { limit } = progress;
    const canStep = live.canStep(limit);
    if (canStep) {
      const records = await live.step(limit, (event) => table.apply(event));
      for (const { timestampMs } of records) this.timestampMs = Math.max(this.timestampMs, timestampMs);
      this.count += records.length;
      if (records.length > 0) this.services.onRecords(records);
      // The call takes the next records from the reader, which moves the position past transaction markers.
      live.hasRecordBefore(limit);
    }
    if (!table.isComplete && !this.filling && progress.target && progress.remaining === 0) this.complete(live);
    return canStep;
  }

  /** Like `step`, for the second pass that reads the columns that later views have added. */
  async fill(): Promise<boolean> {
    const { filling, table, position } = this;
    if (filling === undefined) return false;
    const canStep = filling.canStep(position);
    if (canStep) await filling.step(position, (event) => table.fill(event));
    else if (filling.position >= position) {
      this.complete(filling);
      filling.close();
      this.filling = undefined;
      this.services.wake();
    }
    return canStep;
  }

  setPaused(isPaused: boolean): void {
    this.live.reader.isPaused = isPaused;
  }

  close(): void {
    this.live.close();
    this.filling?.close();
  }

  private complete({ reader }: Reading): void {
    this.progress.onRead(reader.endOffset);
    this.table.complete();
  }

  private read(): Reading {
    return new Reading(this.table, this.services);
  }
}
