// Tables and their indexes in memory. An index refers to the table's own rows.
import type { Row } from "@moldau/rows";
import { HashTable, NO_SLOT, SLOT_BYTES } from "./hash-table";
import { hashOfRow, haveSameStart, heapBytesOf, isSameValue } from "./identity";
import type { Heap } from "./memory-bags";
import { type KeyedRows, PAGE_ROWS, type RowIndex, type RowScan, type StateArea } from "./state";

export class MemoryRows implements KeyedRows {
  private readonly table: HashTable<Row>;

  constructor(
    private readonly heap: Heap,
    private readonly keyLength: number,
  ) {
    this.table = new HashTable((row, key) => haveSameStart(row, key, keyLength));
  }

  get(key: Row): Row | undefined {
    return this.table.get(hashOfRow(this.heap.seed, key, this.keyLength), key);
  }

  put(row: Row): Row | undefined {
    const { table, heap } = this;
    const hash = hashOfRow(heap.seed, row, this.keyLength);
    const slot = table.find(hash, row);
    if (slot === NO_SLOT) {
      table.insert(hash, row);
      heap.bytes += SLOT_BYTES + heapBytesOf(row);
      return undefined;
    }
    const before = table.items[slot]!;
    table.items[slot] = row;
    heap.bytes += heapBytesOf(row) - heapBytesOf(before);
    return before;
  }

  delete(key: Row): Row | undefined {
    const { table, heap } = this;
    const slot = table.find(hashOfRow(heap.seed, key, this.keyLength), key);
    if (slot === NO_SLOT) return undefined;
    const before = table.items[slot]!;
    table.remove(slot);
    heap.bytes -= SLOT_BYTES + heapBytesOf(before);
    return before;
  }

  *pages(): Iterable<readonly Row[]> {
    const { items } = this.table;
    for (let start = 0; start < items.length; start += PAGE_ROWS)
      yield items.slice(start, start + PAGE_ROWS).filter((row) => row !== undefined);
  }

  /** A row keeps its slot for as long as it exists. */
  scan(): RowScan {
    const { table, heap, keyLength } = this;
    let slot = 0;
    return {
      next() {
        while (slot < table.items.length) {
          const row = table.items[slot++];
          if (row) return row;
        }
        slot = Infinity;
        return undefined;
      },
      hasPassed: (key) => table.find(hashOfRow(heap.seed, key, keyLength), key) < slot,
    };
  }

  widen(): void {}

  index(positions: readonly number[], area: StateArea): RowIndex {
    return new MemoryIndex(area as StateArea & Heap, positions);
  }
}

/** The rows of one key. A long list becomes a set when a row is first removed from it. */
type Bucket = Row[] | Set<Row>;

const BUCKET_BYTES = 48 + SLOT_BYTES;
const REFERENCE_BYTES = 16;
/** A short list is copied to grow, because `push` reserves 16 further elements. */
const EXACT_LENGTH_MAX = 6;
const SEARCHED_MAX = 256;

class MemoryIndex implements RowIndex {
  private readonly buckets: HashTable<Bucket>;

  constructor(
    private readonly heap: Heap,
    private readonly positions: readonly number[],
  ) {
    this.buckets = new HashTable((bucket, key) => {
      const row = Array.isArray(bucket) ? bucket[0]! : bucket.values().next().value!;
      for (let index = 0; index < positions.length; index++)
        if (!isSameValue(row[positions[index]!]!, key[index]!)) return false;
      return true;
    });
  }

  replace(before: Row | undefined, after: Row | undefined): void {
    if (after) this.add(after);
    if (before) this.remove(before);
  }

  scan(key: Row, visit: (row: Row) => void): void {
    const bucket = this.buckets.get(hashOfRow(this.heap.seed, key), key);
    if (bucket) for (const row of bucket) visit(row);
  }

  private keyOf(row: Row): Row | undefined {
    const key = this.positions.map((position) => row[position] ?? null);
    return key.includes(null) ? undefined : key;
  }

  private add(row: Row): void {
    const { buckets, heap } = this;
    const key = this.keyOf(row);
    if (!key) return;
    const hash = hashOfRow(heap.seed, key);
    const slot = buckets.find(hash, key);
    heap.bytes += REFERENCE_BYTES;
    if (slot === NO_SLOT) {
      heap.bytes += BUCKET_BYTES;
      return buckets.insert(hash, [row]);
    }
    const bucket = buckets.items[slot]!;
    if (!Array.isArray(bucket)) bucket.add(row);
    else if (bucket.length < EXACT_LENGTH_MAX) buckets.items[slot] = bucket.toSpliced(bucket.length, 0, row);
    else bucket.push(row);
  }

  private remove(row: Row): void {
    const { buckets, heap } = this;
    const key = this.keyOf(row);
    if (!key) return;
    const slot = buckets.find(hashOfRow(heap.seed, key), key);
    // The filter of an index can have an operator's function, which may admit a row now that it has rejected before.
    if (slot === NO_SLOT) return;
    let bucket = buckets.items[slot]!;
    if (Array.isArray(bucket) && bucket.length > SEARCHED_MAX) bucket = buckets.items[slot] = new Set(bucket);
    if (!removeFrom(bucket, row)) return;
    heap.bytes -= REFERENCE_BYTES;
    if ((Array.isArray(bucket) ? bucket.length : bucket.size) > 0) return;
    heap.bytes -= BUCKET_BYTES;
    buckets.remove(slot);
  }
}

function removeFrom(bucket: Bucket, row: Row): boolean {
  if (!Array.isArray(bucket)) return bucket.delete(row);
  const place = bucket.indexOf(row);
  if (place < 0) return false;
  bucket[place] = bucket[bucket.length - 1]!;
  bucket.pop();
  return true;
}
