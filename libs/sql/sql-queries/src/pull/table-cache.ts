// Pull queries on a table that no query materializes. The first one copies the table's topic into memory, and each
// later one reads only what has been added. A table that is too large for that is read in full by every query.
import type { IncomingRecord } from "@moldau/client";
import { type Row, typesEqual, type Value } from "@moldau/rows";
import {
  bytesOfValue,
  columnsOf,
  compareValues,
  copyValue,
  identityOf,
  RowOrder,
  type Source,
  sortInSteps,
} from "@moldau/sql";
import type { SourceRecord } from "@moldau/sql-engine";
import type { QueryHost } from "../host";
import type { PartitionSpan } from "../reads/cursor";
import { decoding } from "../reads/decode";
import type { TopicReader } from "../reads/topic-reader";
import type { QueryRun } from "../running/query-run";
import { RecordErrors } from "../running/record-errors";
import type { RowScan, RowVisitor } from "./row-scan";

const IDLE_MS = 5 * 60_000;
const ENTRY_BYTES = 128;

interface Entry {
  readonly key: Row;
  /** One row, or one for each window. */
  rows: readonly Row[];
  /** The partition of the latest record. */
  partition: number;
  timestampMs: number;
}

/** The latest rows of each key. */
class TableRows {
  bytes = 0;
  private readonly entries = new Map<Value, Entry>();
  /** Undefined after a key was added. */
  private ordered: readonly Entry[] | undefined;
  /** Counts the added keys, so that a sort can tell whether it has become outdated while it paused. */
  private additions = 0;
  /**
   * Reports keys whose records are out of order across partitions, where `apply` cannot resolve that: for windows and deleted
   * keys.
   */
  private readonly order: RowOrder;

  constructor(
    private readonly source: Source,
    errors: RecordErrors,
  ) {
    this.order = new RowOrder(source, errors.count);
  }

  /**
   * Applies a record of the topic, and returns the change in bytes. The last two values of a windowed row are the bounds of its
   * window.
   */
  apply({ key, row, isTombstone }: SourceRecord, { partition, timestampMs }: IncomingRecord): number {
    if (key === null) return 0;
    const identity = identityOf(key);
    const entry = this.entries.get(identity) ?? { key: copyValue(key), rows: [], partition, timestampMs };
    // Only timestamps order the records of a key in several partitions.
    if (partition !== entry.partition && timestampMs < entry.timestampMs && !this.source.window) return 0;
    if (this.source.window) this.order.check([key, row.slice(-2)], { partition, timestampMs });
    else if (isTombstone) this.order.check(key, { partition, timestampMs });
    else if (entry.rows.length === 0) this.order.compare(key, { partition, timestampMs });
    entry.partition = partition;
    entry.timestampMs = timestampMs;
    const isSame = (other: Row) => !this.source.window || (other.at(-2) === row.at(-2) && other.at(-1) === row.at(-1));
    const index = entry.rows.findLastIndex(isSame);
    const sizeOf = (each: Row | undefined) => (each ? ENTRY_BYTES + bytesOfValue([identity, key, each]) : 0);
    const change = (isTombstone ? 0 : sizeOf(row)) - sizeOf(entry.rows[index]);
    entry.rows = entry.rows.toSpliced(
      index < 0 ? entry.rows.length : index,
      1,
      ...(isTombstone ? [] : [copyValue(row)]),
    );
    if (entry.rows.length === 0) this.entries.delete(identity);
    else if (!this.entries.has(identity)) {
      this.entries.set(identity, entry);
      this.ordered = undefined;
      this.additions++;
    }
    this.bytes += change;
    return change;
  }

  /** Returns the change in size. */
  clear(): number {
    const { bytes } = this;
    this.entries.clear();
    [this.ordered, this.bytes] = [undefined, 0];
    this.additions++;
    return -bytes;
  }

  /** A scan returns the rows in the order of their keys, as a state store does. */
  async read({ access, matches }: RowScan, run: QueryRun, visit: RowVisitor): Promise<void> {
    const entries = access.keys?.flatMap((key) => this.entries.get(identityOf(key)) ?? []) ?? (await this.sorted(run));
    await run.forEach(rowsOf(entries), (row) => (matches(row) ? visit(row) : undefined));
  }

  private async sorted(run: QueryRun): Promise<readonly Entry[]> {
    const { additions } = this;
    const ordered = this.ordered ?? (await run.complete(sortInSteps([...this.entries.values()], byKey)));
    if (additions === this.additions) this.ordered = ordered;
    return ordered;
  }
}

function* rowsOf(entries: readonly Entry[]): Iterable<Row> {
  for (const { rows } of entries) yield* rows;
}

function byKey(a: Entry, b: Entry): number {
  for (let index = 0; index < a.key.length; index++) {
    const [left, right] = [a.key[index]!, b.key[index]!];
    const isScalar = typeof left !== "object" && typeof right !== "object";
    const order = isScalar ? compareValues(left, right) : compareValues(`${identityOf(left)}`, `${identityOf(right)}`);
    if (order !== 0) return order;
  }
  return 0;
}

interface Copy {
  /** The topic id and the table definition from which the copy was made. */
  readonly origin: string;
  /** Undefined if the table is too large. */
  rows: TableRows | undefined;
  /** The next offset to apply, by partition. */
  readonly offsets: Map<number, number>;
  usedMs: number;
  /** The errors of skipped records. Every query that reads the copy reports them. */
  readonly errors: RecordErrors;
}

/** A truncate event has no key, so it is in order with the rows only if the topic has one partition. */
function ifOrdered({ partitions }: Source, truncate: (record: IncomingRecord) => void) {
  return partitions === 1 ? truncate : undefined;
}

class TooLarge extends Error {}

export class TableCache {
  /** The copies, by the table's name and their columns; the least recently used comes first. */
  private readonly copies = new Map<string, Copy>();
  private readonly timer = setInterval(() => this.expire(), IDLE_MS).unref();

  constructor(
    private readonly reader: TopicReader,
    private readonly host: Pick<QueryHost, "registry" | "onRecordError">,
    private readonly bytesMax: number,
  ) {}

  get bytes(): number {
    let bytes = 0;
    for (const { rows } of this.copies.values()) bytes += rows?.bytes ?? 0;
    return bytes;
  }

  /** The result includes every record that was committed before the call. */
  async read(scan: RowScan, run: QueryRun, visit: RowVisitor): Promise<void> {
    const { source, used } = scan;
    const spans = await this.reader.spansOf(source.topic, {
      start: "earliest",
      warn: (message) => run.errors.note(message),
    });
    let copy = await this.update(source, undefined, spans, run);
    // A record that has failed may be valid in the columns that this query reads.
    const readsAll = columnsOf(source, "value").every(
      ({ name, type }) => !used || (used.has(name) && typesEqual(type, used.get(name)!)),
    );
    if (copy?.errors.hasSkipped && !readsAll) copy = await this.update(source, used, spans, run);
    const rows = copy?.rows;
    if (rows) run.errors.include(copy!.errors);
    await (rows ?? (await this.matchingRows(scan, spans, run))).read(scan, run, visit);
  }

  close(): void {
    clearInterval(this.timer);
    this.copies.clear();
  }

  /** Queries update a copy side by side. Each record is applied by the first one that reaches it. */
  private async update(
    source: Source,
    used: RowScan["used"],
    spans: readonly PartitionSpan[],
    run: QueryRun,
  ): Promise<Copy | undefined> {
    const copy = this.copyOf(source, used, spans[0]!.topicId);
    const { rows, offsets } = copy;
    if (rows === undefined) return undefined;
    const missing = spans.map((span) => ({ ...span, from: Math.max(span.from, offsets.get(span.partition) ?? 0) }));
    if (missing.every(({ from, to }) => from >= to)) return copy;
    // Advances the copy past a record. Returns false if another query has already applied it.
    const claim = ({ partition, offset }: IncomingRecord): boolean => {
      if (offset < (offsets.get(partition) ?? 0)) return false;
      offsets.set(partition, offset + 1);
      return true;
    };
    const onTruncated = ifOrdered(source, (record) => void (claim(record) && rows.clear()));
    const apply = decoding(source, { host: this.host, errors: copy.errors, used, onTruncated }, (decoded, record) => {
      if (claim(record) && rows.apply(decoded, record) > 0) this.makeRoom(copy);
    });
    try {
      await this.reader.scan(missing, run, apply);
    } catch (error) {
      if (error instanceof TooLarge) return undefined;
      throw error;
    }
    for (const { partition, to } of missing) offsets.set(partition, Math.max(to, offsets.get(partition) ?? 0));
    return copy;
  }

  /** Keeps only the rows that match WHERE, in the query's own memory. */
  private async matchingRows({ source, matches, used }: RowScan, spans: readonly PartitionSpan[], run: QueryRun) {
    const rows = new TableRows(source, run.errors);
    const onTruncated = ifOrdered(source, () => run.memory.charge(rows.clear()));
    const apply = decoding(
      source,
      { host: this.host, errors: run.errors, used, onTruncated },
      ({ key, row, isTombstone }, record) =>
        run.memory.charge(rows.apply({ key, row, isTombstone: isTombstone || !matches(row) }, record)),
    );
    await this.reader.scan(spans, run, apply);
    return rows;
  }

  private copyOf(source: Source, used: RowScan["used"], topicId: string): Copy {
    const name = JSON.stringify([source.name, used && [...used]]);
    const origin = `${topicId} ${JSON.stringify(source)}`;
    const known = this.copies.get(name);
    const errors = new RecordErrors();
    const copy =
      known?.origin === origin
        ? known
        : { origin, rows: new TableRows(source, errors), offsets: new Map(), usedMs: 0, errors };
    // A table that was too large is tried again when its entry has expired.
    if (copy.rows) copy.usedMs = performance.now();
    this.copies.delete(name);
    this.copies.set(name, copy);
    return copy;
  }

  /**
   * Evicts other copies until the cache is within its limit.
   * @throws TooLarge if `growing` has been evicted, or exceeds the limit alone
   */
  private makeRoom(growing: Copy): void {
    if (growing.rows === undefined || growing.rows.bytes > this.bytesMax) {
      growing.rows = undefined;
      throw new TooLarge();
    }
    for (const [name, copy] of this.copies) {
      if (this.bytes <= this.bytesMax) return;
      if (copy === growing || copy.rows === undefined) continue;
      // A query that is still filling the evicted copy continues without it.
      copy.rows = undefined;
      this.copies.delete(name);
    }
  }

  private expire(): void {
    for (const [name, { usedMs }] of this.copies) if (performance.now() - usedMs > IDLE_MS) this.copies.delete(name);
  }
}
