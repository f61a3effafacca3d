// Pull queries on a table that no query materializes. The first one copies the table's topic into memory, and each
// later one reads only what has been added. A table that is too large for that is read in full by every query.
import type { IncomingRecord } from "@moldau/client";
import { type Row, typesEqual, type Value, type ValueError } from "@moldau/rows";
import {
  bytesOfValue,
  columnsOf,
  compareValues,
  copyValue,
  identityOf,
  quoteName,
  RowOrder,
  type Source,
  sortInSteps,
  SqlError,
} from "@moldau/sql";
import type { FailurePolicy, SourceRecord } from "@moldau/sql-engine";
import type { QueryHost } from "../host";
import type { PartitionSpan } from "../reads/cursor";
import { decoding } from "../reads/decode";
import type { RecordVisitor, TopicReader } from "../reads/topic-reader";
import type { QueryRun } from "../running/query-run";
import { RecordErrors } from "../running/record-errors";
import { InvalidRows } from "./invalid-rows";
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
  readonly invalid: InvalidRows;
  /** The columns that have another type in the newest row than in the declaration. */
  retyped: SourceRecord["retyped"];
  private rowBytes = 0;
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
    private readonly errors: RecordErrors,
    registry: QueryHost["registry"],
  ) {
    this.invalid = new InvalidRows(source, registry);
    this.order = new RowOrder(source, errors.count);
  }

  get bytes(): number {
    return this.rowBytes + this.invalid.bytes;
  }

  /** Applies a record that cannot be read. `key` is from `InvalidRows.keyOf`. */
  reject(record: IncomingRecord, key: Row | undefined, error: ValueError): void {
    if (this.invalid.add(record, key, error)) return;
    const { topic, partition, offset } = record;
    this.errors.count({ stage: "deserialization", message: error.message, topic, partition, offset });
  }

  /** Applies a record of the topic. The last two values of a windowed row are the bounds of its window. */
  apply({ key, row, isTombstone, retyped }: SourceRecord, { partition, timestampMs }: IncomingRecord): void {
    if (key === null) return;
    const identity = identityOf(key);
    const entry = this.entries.get(identity) ?? { key: copyValue(key), rows: [], partition, timestampMs };
    // Only timestamps order the records of a key in several partitions.
    if (partition !== entry.partition && timestampMs < entry.timestampMs && !this.source.window) return;
    this.invalid.remove(key, row);
    if (retyped || !isTombstone) this.retyped = retyped;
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
    this.rowBytes += change;
  }

  clear(): void {
    this.entries.clear();
    this.invalid.clear();
    [this.ordered, this.rowBytes] = [undefined, 0];
    this.additions++;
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
  /** The errors of records without a key. Every query that reads the copy reports them. */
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

  /** The result includes every record that was committed before the call. @throws InvalidRecord */
  async read(scan: RowScan, policy: FailurePolicy, run: QueryRun, visit: RowVisitor): Promise<void> {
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
    if (copy?.rows?.invalid.size && !readsAll) copy = await this.update(source, used, spans, run);
    if (copy?.rows) run.errors.include(copy.errors);
    const rows = copy?.rows ?? (await this.matchingRows(scan, spans, run));
    const retyped = rows.retyped?.find((name) => used?.has(name) ?? true);
    if (retyped !== undefined)
      throw new SqlError(
        `The column ${quoteName(source.name)}.${quoteName(retyped)} has another type in the database. Declare the table again with CREATE OR REPLACE.`,
      );
    rows.invalid.report(scan.access.keys, policy, run.errors);
    await rows.read(scan, run, visit);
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
    const apply = this.visitorOf({ source, used }, rows, copy.errors, (record, change) => {
      if (!claim(record)) return;
      const { bytes } = rows;
      change();
      if (rows.bytes > bytes) this.makeRoom(copy);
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
    const rows = new TableRows(source, run.errors, this.host.registry);
    const apply = this.visitorOf({ source, used, matches }, rows, run.errors, (_record, change) => {
      const { bytes } = rows;
      change();
      run.memory.charge(rows.bytes - bytes);
    });
    await this.reader.scan(spans, run, apply);
    return rows;
  }

  /** Passes `perform` the change that each record makes to the rows. */
  private visitorOf(
    { source, used, matches }: Pick<RowScan, "source" | "used"> & Partial<Pick<RowScan, "matches">>,
    rows: TableRows,
    errors: RecordErrors,
    perform: (record: IncomingRecord, change: () => void) => void,
  ): RecordVisitor {
    const onTruncated = ifOrdered(source, (record) => perform(record, () => rows.clear()));
    const onInvalid = async (record: IncomingRecord, error: ValueError): Promise<void> => {
      const key = await rows.invalid.keyOf(record);
      perform(record, () => rows.reject(record, key, error));
    };
    return decoding(source, { host: this.host, errors, used, onTruncated, onInvalid }, (decoded, record) => {
      const isExcluded = matches !== undefined && !decoded.isTombstone && !matches(decoded.row);
      perform(record, () => rows.apply(isExcluded ? { ...decoded, isTombstone: true } : decoded, record));
    });
  }

  private copyOf(source: Source, used: RowScan["used"], topicId: string): Copy {
    const name = JSON.stringify([source.name, used && [...used]]);
    const origin = `${topicId} ${JSON.stringify(source)}`;
    const known = this.copies.get(name);
    const errors = new RecordErrors();
    const copy =
      known?.origin === origin
        ? known
        : { origin, rows: new TableRows(source, errors, this.host.registry), offsets: new Map(), usedMs: 0, errors };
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
