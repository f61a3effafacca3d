// The stores of processors. Their writes go to the changelog, and are committed with the task's input and output.
import type {
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyVersionedStore,
  ReadOnlyWindowStore,
  VersionedValue,
} from "../ports";
import type { Window } from "../serdes/windowed";

/** The latest value of each key. */
export interface KeyValueStore<K, V> extends ReadOnlyKeyValueStore<K, V> {
  /** Null deletes the key. The timestamp is that of the current record by default. */
  put(key: K, value: V | null, timestampMs?: number): void;
  /** Returns the existing value, or null if it has stored the new one. */
  putIfAbsent(key: K, value: V): V | null;
  /** Returns the deleted value. */
  delete(key: K): V | null;
}

/** A value for each key and window. Windows expire when they start more than the retention before the latest one. */
export interface WindowStore<K, V> extends ReadOnlyWindowStore<K, V> {
  /** Null deletes the window, unless the store retains duplicates. */
  put(key: K, value: V | null, startMs: number): void;
}

/** A value for each key and session. Sessions expire when they end more than the retention before the latest one. */
export interface SessionStore<K, V> extends ReadOnlySessionStore<K, V> {
  put(key: K, value: V | null, window: Window): void;
  remove(key: K, window: Window): void;
}

/** The values that each key had within the history retention. */
export interface VersionedStore<K, V> extends ReadOnlyVersionedStore<K, V> {
  /** Returns false, and stores nothing, if the timestamp is older than the history retention. */
  put(key: K, value: V | null, timestampMs: number): boolean;
  /** Returns the version that was valid at that time. */
  delete(key: K, timestampMs: number): VersionedValue<V> | null;
}

/** Options of every store. */
export interface StoreOptions {
  /** The store's name, under which it is queried. Its changelog topic is `APPLICATION-NAME-changelog`. */
  readonly name: string;
  /** The application's setting by default. */
  readonly storage?: "memory" | "disk";
  /** False disables the changelog, so the state is lost with its instance. An object sets configs of the changelog topic. */
  readonly logging?: boolean | Readonly<Record<string, string>>;
  /** Whether updates of a key are combined until the next commit. On by default for tables, and off for the stores of processors. */
  readonly caching?: boolean;
}
