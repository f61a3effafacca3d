// Typed read access to stores. Keys are ordered by their serialized bytes, and both ends of a range are included.

/** A value with the timestamp of the record that wrote it. */
export interface Timestamped<V> {
  readonly value: V;
  readonly timestampMs: number;
}

/** An entry of a key-value store. */
export interface KeyValueEntry<K, V> extends Timestamped<V> {
  readonly key: K;
}

/** An entry of a window or session store. */
export interface WindowEntry<K, V> extends KeyValueEntry<K, V> {
  readonly window: { readonly startMs: number; readonly endMs: number };
}

/** A version of a key. */
export interface VersionedValue<V> extends Timestamped<V> {
  /** The timestamp of the next version; undefined for the latest. */
  readonly validToMs: number | undefined;
}

/** A range of times. Both ends are included, and an absent end is open. */
export interface TimeRange {
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
}

/** The latest value of each key. */
export interface ReadOnlyKeyValueStore<K, V> {
  readonly kind: "keyValue";
  get(key: K): V | null;
  getTimestamped(key: K): Timestamped<V> | null;
  /** Null leaves an end open. */
  range(from: K | null, to: K | null): Iterable<KeyValueEntry<K, V>>;
  reverseRange(from: K | null, to: K | null): Iterable<KeyValueEntry<K, V>>;
  all(): Iterable<KeyValueEntry<K, V>>;
  reverseAll(): Iterable<KeyValueEntry<K, V>>;
  /** The entries whose serialized key starts with these bytes, or with this text in UTF-8. */
  prefixScan(prefix: Uint8Array | string): Iterable<KeyValueEntry<K, V>>;
  approximateNumEntries(): number;
}

/** A value for each key and window. Time ranges select windows by their start. */
export interface ReadOnlyWindowStore<K, V> {
  readonly kind: "window";
  get(key: K, startMs: number): V | null;
  /** The windows of a key, oldest first. */
  fetch(key: K, range?: TimeRange): Iterable<WindowEntry<K, V>>;
  backwardFetch(key: K, range?: TimeRange): Iterable<WindowEntry<K, V>>;
  /** The windows of all keys. Those of one key are in order. */
  fetchAll(range?: TimeRange): Iterable<WindowEntry<K, V>>;
  all(): Iterable<WindowEntry<K, V>>;
}

/** A value for each key and session. */
export interface ReadOnlySessionStore<K, V> {
  readonly kind: "session";
  get(key: K, window: { readonly startMs: number; readonly endMs: number }): V | null;
  /** The sessions of a key, oldest first. */
  fetch(key: K): Iterable<WindowEntry<K, V>>;
  /** The sessions of a key that overlap the range. */
  findSessions(key: K, range: TimeRange): Iterable<WindowEntry<K, V>>;
  all(): Iterable<WindowEntry<K, V>>;
}

/** The values that each key had within the history retention (KIP-889). */
export interface ReadOnlyVersionedStore<K, V> {
  readonly kind: "versioned";
  /** The latest version, or the one that was valid at `asOfMs`. */
  get(key: K, asOfMs?: number): VersionedValue<V> | null;
  /** The latest version of each key. */
  all(): Iterable<KeyValueEntry<K, V>>;
}

/** Any store that can be queried. */
export type StoreView<K = unknown, V = unknown> =
  | ReadOnlyKeyValueStore<K, V>
  | ReadOnlyWindowStore<K, V>
  | ReadOnlySessionStore<K, V>
  | ReadOnlyVersionedStore<K, V>;
