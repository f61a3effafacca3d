// The state of a graph in one temporary store. The keys of each area have a prefix. Operators use the format of `text-state.ts`, and
// tables this one:
//
//   a row                   key: the text of its key                                                      value: its text
//   an entry of an index    key: the text of the indexed values, a line break, and that of the row's key  value: 1
import { type Row, Types as DataTypes, type Value } from "@moldau/rows";
import type { Environment } from "../../functions";
import { type RowText, rowText } from "../../planner/internal-serde";
import { orderOf } from "../../values/order";
import type { OrderedStore } from "../graph/contract";
import { agreeAt, heapBytesOf } from "./identity";
import { type KeyedRows, PAGE_ROWS, type RowIndex, type RowScan, type StateArea, type Types } from "./state";
import { type TextEntries, TextState } from "./text-state";

/** Every key within an area starts with a printable ASCII character or a line break. */
const LAST_KEY = "\x7f";
/** Many scans need only their first entry. */
const FIRST_PAGE_ENTRIES = 4;
const PAGE_CHARACTERS = 4 << 20;
const CACHED_BYTES_MAX = 32 << 20;

/** The decoded rows that joins have looked up, for all tables of a store. A join finds the rows of a small table again and again. */
export class RowCaches {
  private readonly filled = new Set<Map<Value, Row>>();
  private bytes = 0;

  add(cache: Map<Value, Row>, id: Value, row: Row): void {
    if ((this.bytes += heapBytesOf(row)) > CACHED_BYTES_MAX) {
      for (const each of this.filled) each.clear();
      this.filled.clear();
      this.bytes = 0;
    }
    this.filled.add(cache.set(id, row));
  }
}

class PrefixedEntries implements TextEntries {
  private lastKey: string | undefined;
  private lastPrefixed = "";

  constructor(
    private readonly store: OrderedStore,
    private readonly prefix: string,
  ) {}

  get(key: string): string | null {
    this.lastKey = key;
    return this.store.get((this.lastPrefixed = this.prefix + key));
  }

  put(key: string, value: string | null): void {
    // Most writes follow a read of their key, which the store has already flattened and hashed.
    this.store.put(key === this.lastKey ? this.lastPrefixed : this.prefix + key, value);
  }

  *range(from: string, to: string): ReturnType<TextEntries["range"]> {
    for (const page of this.pages(from, to))
      for (const { key, value } of page) yield { key: key.slice(this.prefix.length), value };
  }

  /** The keys include the prefix. */
  *pages(from: string, to: string, firstLimit = FIRST_PAGE_ENTRIES): Iterable<ReturnType<OrderedStore["range"]>> {
    let start = this.prefix + from;
    for (let limit = firstLimit; ;) {
      const page = this.store.range(start, this.prefix + to, limit);
      yield page;
      if (page.length < limit) return;
      // No key has a control character other than a line break.
      start = `${page.at(-1)!.key}\x01`;
      const longest = page.reduce((length, { value }) => Math.max(length, value.length), 1);
      limit = Math.min(8 * limit, PAGE_ROWS, Math.ceil(PAGE_CHARACTERS / longest));
    }
  }

  *clear(): Iterable<void> {
    for (const page of this.pages("", LAST_KEY)) {
      for (const { key } of page) this.store.put(key, null);
      yield;
    }
  }
}

export class StoreArea extends TextState implements StateArea {
  readonly bytes = 0;
  readonly prefixed: PrefixedEntries;

  /** `number` is unique in the store. */
  constructor(
    store: OrderedStore,
    number: number,
    environment: Environment,
    private readonly caches: RowCaches,
  ) {
    const prefixed = new PrefixedEntries(store, `${number.toString(36)} `);
    super(prefixed, environment);
    this.prefixed = prefixed;
  }

  rows(types: Types, keyLength: number): KeyedRows {
    return new StoreRows(this.prefixed, this.environment, this.caches, types, keyLength);
  }

  drop(): Iterable<void> {
    return this.prefixed.clear();
  }
}

/** The order of the store's keys. */
const byCodePoints = orderOf(DataTypes.STRING, { isStrict: true });

class StoreRows implements KeyedRows {
  private readonly printKey: (row: Row) => string;
  private text: RowText;
  private readonly cache = new Map<Value, Row>();
  /** The number of writes, by which a scan notices that its page is out of date. */
  private version = 0;

  constructor(
    private readonly entries: PrefixedEntries,
    private readonly environment: Environment,
    private readonly caches: RowCaches,
    private types: Types,
    private readonly keyLength: number,
  ) {
    const { print } = rowText(types.slice(0, keyLength), environment);
    this.printKey = (row) => print(row.length === keyLength ? row : row.slice(0, keyLength));
    this.text = rowText(types, environment);
  }

  get(key: Row): Row | undefined {
    const id = this.cacheIdOf(key);
    const cached = this.cache.get(id);
    if (cached) return cached;
    const text = this.entries.get(typeof id === "string" ? id : this.printKey(key));
    if (text === null) return undefined;
    const row = this.text.parse(text);
    this.caches.add(this.cache, id, row);
    return row;
  }

  put(row: Row): Row | undefined {
    this.version++;
    return this.replace(row, this.text.print(row));
  }

  delete(key: Row): Row | undefined {
    this.version++;
    return this.replace(key, null);
  }

  *pages(): Iterable<readonly Row[]> {
    for (const page of this.entries.pages("", LAST_KEY)) yield page.map(({ value }) => this.text.parse(value));
  }

  scan(): RowScan {
    let passed = "";
    let isDone = false;
    let reading: { version: number; entries: Iterator<{ key: string; value: string }, void> } | undefined;
    return {
      next: () => {
        if (reading?.version !== this.version) {
          const entries = this.entries.range(`${passed}\x01`, LAST_KEY)[Symbol.iterator]();
          reading = { version: this.version, entries };
        }
        const entry = isDone ? undefined : reading.entries.next().value;
        isDone = !entry;
        if (!entry) return undefined;
        passed = entry.key;
        return this.text.parse(entry.value);
      },
      hasPassed: (key) => isDone || byCodePoints(this.printKey(key), passed) <= 0,
    };
  }

  widen(types: Types): void {
    this.types = [...this.types, ...types];
    this.text = rowText(this.types, this.environment);
  }

  index(positions: readonly number[], area: StateArea): RowIndex {
    const { prefixed } = area as StoreArea;
    const { print } = rowText(
      positions.map((position) => this.types[position]!),
      this.environment,
    );
    const put = (row: Row, value: string | null): void => {
      const key = positions.map((position) => row[position] ?? null);
      if (!key.includes(null)) prefixed.put(`${print(key)}\n${this.printKey(row)}`, value);
    };
    return {
      replace(before, after) {
        if (before && after && agreeAt(before, after, positions)) return;
        if (before) put(before, null);
        if (after) put(after, "1");
      },
      scan: (key, visit) => {
        const prefix = print(key);
        for (const page of prefixed.pages(`${prefix}\n`, `${prefix}\v`, PAGE_ROWS))
          for (const { key: id } of page) visit(this.text.parse(this.entries.get(id.slice(id.indexOf("\n") + 1))!));
      },
    };
  }

  /** A single numeric key is its own id, except for zero, because a `Map` does not distinguish 0 from -0. */
  private cacheIdOf(key: Row): Value {
    const first = key[0];
    return this.keyLength === 1 && typeof first === "number" && first !== 0 ? first : this.printKey(key);
  }

  private replace(key: Row, text: string | null): Row | undefined {
    const id = this.printKey(key);
    const before = this.entries.get(id);
    if (before !== text) this.entries.put(id, text);
    if (before === null) return undefined;
    this.cache.delete(this.cacheIdOf(key));
    return this.text.parse(before);
  }
}
