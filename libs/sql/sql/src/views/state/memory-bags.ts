// Bags in memory, for the operators of views. A bag maps each key to a multiset of rows, in which an entry is a row with its
// number of copies. `add` changes that number by a weight, and returns the previous number. `MemorySortedBag` keeps the rows
// of a key in order, in pages. Both add their estimated size to `heap.bytes`.

import { assert } from "@moldau/base";
import type { Row, Value } from "@moldau/rows";
import { orderOf } from "../../values/order";
import { HashTable, NO_SLOT, SLOT_BYTES } from "./hash-table";
import { hashOfRow, heapBytesOf, isSameRow, isSameValue } from "./identity";
import type { SortOrder } from "./sort-order";
import type { Bag, Change, Entry, SortedBag, Visit } from "./state";

export interface Heap {
  bytes: number;
  readonly seed: number;
}

export interface BagTexts {
  print(this: void, row: Row): string;
  /** What follows the sort keys in the key of a stored row. */
  idOf(this: void, text: string): string;
}

/** A key of one value needs no array. */
export const packed = (key: Row): Value => (key.length === 1 ? key[0]! : key);

export function hasPackedKey(item: { readonly key: Value }, key: Row): boolean {
  return key.length === 1 ? isSameValue(item.key, key[0]!) : isSameRow(item.key as Row, key);
}

const ENTRY_BYTES = 64;
const BUCKET_BYTES = 56 + SLOT_BYTES;
const LISTED_MAX = 12;
const PAGE_ENTRIES_MAX = 128;
const REMOVES_ONLY_ADDED = "a view removes only rows that it has added";

interface HeldEntry extends Entry {
  count: number;
  text: string | undefined;
}

function textOf(entry: HeldEntry, { print }: BagTexts, heap: Heap): string {
  if (entry.text === undefined) {
    entry.text = print(entry.row);
    heap.bytes += heapBytesOf(entry.text);
  }
  return entry.text;
}

const bytesOf = ({ row, text }: HeldEntry) => ENTRY_BYTES + heapBytesOf(row) + heapBytesOf(text ?? null);

interface ListedEntry extends HeldEntry {
  partners: number;
  next: ListedEntry | undefined;
}

/** Few rows form a list, and more rows have a hash table instead. */
interface Bucket {
  readonly key: Value;
  first: ListedEntry | undefined;
  table: HashTable<ListedEntry> | undefined;
}

const hasRow = (entry: Entry, row: Row) => isSameRow(entry.row, row);

export class MemoryBag implements Bag {
  private readonly buckets = new HashTable<Bucket>(hasPackedKey);

  constructor(
    private readonly heap: Heap,
    private readonly texts: BagTexts,
  ) {}

  add(key: Row, { row, weight }: Change, partners = 0): number {
    const { heap, buckets } = this;
    const hash = hashOfRow(heap.seed, key);
    let bucket = buckets.get(hash, key);
    if (!bucket) {
      buckets.insert(hash, (bucket = { key: packed(key), first: undefined, table: undefined }));
      heap.bytes += BUCKET_BYTES + heapBytesOf(bucket.key);
    }
    const entry = bucket.table ? this.inTable(bucket.table, row, weight) : this.inList(bucket, row, weight);
    const before = entry.count;
    assert(before + weight >= 0, REMOVES_ONLY_ADDED);
    entry.count += weight;
    entry.partners = partners;
    if (before === 0) heap.bytes += bytesOf(entry);
    if (entry.count > 0) return before;
    heap.bytes -= bytesOf(entry);
    if (!bucket.first && !bucket.table?.size) {
      buckets.remove(buckets.find(hash, key));
      heap.bytes -= BUCKET_BYTES + heapBytesOf(bucket.key);
    }
    return before;
  }

  scan(key: Row, visit: Visit): void {
    const bucket = this.buckets.get(hashOfRow(this.heap.seed, key), key);
    if (bucket?.table) for (const entry of bucket.table.items) if (entry && visit(entry) === false) return;
    for (let entry = bucket?.first; entry; entry = entry.next) if (visit(entry) === false) return;
  }

  setPartners(entry: Entry, partners: number): void {
    (entry as ListedEntry).partners = partners;
  }

  textOf(entry: Entry): string {
    return textOf(entry as HeldEntry, this.texts, this.heap);
  }

  /** The entry of the row. It is inserted if it is new, and taken out if `weight` removes its last copy. */
  private inList(bucket: Bucket, row: Row, weight: number): ListedEntry {
    let previous: ListedEntry | undefined;
    let length = 0;
    for (let entry = bucket.first; entry; previous = entry, entry = entry.next, length++) {
      if (!isSameRow(entry.row, row)) continue;
      if (entry.count + weight > 0) return entry;
      if (previous) previous.next = entry.next;
      else bucket.first = entry.next;
      return entry;
    }
    if (length < LISTED_MAX)
      return (bucket.first = { row, count: 0, text: undefined, partners: 0, next: bucket.first });
    const table = (bucket.table = new HashTable<ListedEntry>(hasRow));
    while (bucket.first) {
      const entry = bucket.first;
      [bucket.first, entry.next] = [entry.next, undefined];
      table.insert(hashOfRow(this.heap.seed, entry.row), entry);
    }
    return this.inTable(table, row, weight);
  }

  /** Does the work of `inList` on a hash table. */
  private inTable(table: HashTable<ListedEntry>, row: Row, weight: number): ListedEntry {
    const hash = hashOfRow(this.heap.seed, row);
    const slot = table.find(hash, row);
    if (slot === NO_SLOT) {
      const entry = { row, count: 0, text: undefined, partners: 0, next: undefined };
      table.insert(hash, entry);
      return entry;
    }
    const entry = table.items[slot]!;
    if (entry.count + weight === 0) table.remove(slot);
    return entry;
  }
}

interface RankedEntry extends HeldEntry {
  readonly rank: Value;
}

interface SortedBucket {
  readonly key: Value;
  /** No page is empty. */
  readonly pages: RankedEntry[][];
}

const compareIds = orderOf({ kind: "STRING" }, { isStrict: true });

export class MemorySortedBag implements SortedBag {
  private readonly buckets = new HashTable<SortedBucket>(hasPackedKey);

  constructor(
    private readonly heap: Heap,
    private readonly texts: BagTexts,
    private readonly order: SortOrder,
  ) {}

  add(key: Row, { row, weight }: Change): number {
    const { heap, buckets } = this;
    const hash = hashOfRow(heap.seed, key);
    const added: RankedEntry = { row, count: weight, text: undefined, partners: 0, rank: this.order.rankOf(row) };
    const bucket = buckets.get(hash, key);
    if (!bucket) {
      assert(weight > 0, REMOVES_ONLY_ADDED);
      buckets.insert(hash, { key: packed(key), pages: [[added]] });
      heap.bytes += sortedBucketBytesOf(key) + bytesOf(added);
      return 0;
    }
    const { pages } = bucket;
    const number = this.pageOf(pages, added);
    const page = pages[number]!;
    const place = this.placeIn(page, added);
    const entry = place < page.length ? page[place]! : undefined;
    if (!entry || !isSameRow(entry.row, row)) {
      assert(weight > 0, REMOVES_ONLY_ADDED);
      for (let index = page.length; index > place; index--) page[index] = page[index - 1]!;
      page[place] = added;
      if (page.length > PAGE_ENTRIES_MAX) pages.splice(number + 1, 0, page.splice(PAGE_ENTRIES_MAX / 2));
      heap.bytes += bytesOf(added);
      return 0;
    }
    assert(entry.count + weight >= 0, REMOVES_ONLY_ADDED);
    entry.count += weight;
    if (entry.count > 0) return entry.count - weight;
    heap.bytes -= bytesOf(entry);
    page.splice(place, 1);
    if (page.length === 0) pages.splice(number, 1);
    if (pages.length === 0) {
      buckets.remove(buckets.find(hash, key));
      heap.bytes -= sortedBucketBytesOf(key);
    }
    return -weight;
  }

  scan(key: Row, visit: Visit): void {
    for (const page of this.pagesOf(key)) for (const entry of page) if (visit(entry) === false) return;
  }

  scanBetween(key: Row, bounds: readonly [Value, Value], visit: Visit): void {
    const { compare } = this.order;
    const [low, high] = compare(...bounds) <= 0 ? bounds : [bounds[1], bounds[0]];
    const pages = this.pagesOf(key);
    let first = 0;
    for (let end = pages.length; first < end;) {
      const middle = (first + end) >> 1;
      if (compare(pages[middle]!.at(-1)!.rank, low) < 0) first = middle + 1;
      else end = middle;
    }
    for (let number = first; number < pages.length; number++)
      for (const entry of pages[number]!) {
        if (number === first && compare(entry.rank, low) < 0) continue;
        if (compare(entry.rank, high) > 0 || visit(entry) === false) return;
      }
  }

  haveSameRow(a: Entry, b: Entry): boolean {
    return a === b || isSameRow(a.row, b.row);
  }

  private pagesOf(key: Row): readonly RankedEntry[][] {
    return this.buckets.get(hashOfRow(this.heap.seed, key), key)?.pages ?? [];
  }

  /** The first page whose last entry does not precede `sought`, or else the last page. */
  private pageOf(pages: readonly RankedEntry[][], sought: RankedEntry): number {
    let low = 0;
    for (let high = pages.length - 1; low < high;) {
      const middle = (low + high) >> 1;
      const page = pages[middle]!;
      if (this.precedes(page[page.length - 1]!, sought)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private placeIn(page: readonly RankedEntry[], sought: RankedEntry): number {
    let low = 0;
    for (let high = page.length; low < high;) {
      const middle = (low + high) >> 1;
      if (this.precedes(page[middle]!, sought)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private precedes(held: RankedEntry, sought: RankedEntry): boolean {
    const order = this.order.compare(held.rank, sought.rank);
    if (order !== 0 || isSameRow(held.row, sought.row)) return order < 0;
    const { print, idOf } = this.texts;
    return compareIds(idOf(textOf(held, this.texts, this.heap)), idOf((sought.text ??= print(sought.row)))) < 0;
  }
}

const sortedBucketBytesOf = (key: Row) => BUCKET_BYTES + 200 + heapBytesOf(packed(key));
