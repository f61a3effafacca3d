/**
 * The bytes of a key, one character for each byte. Such strings compare in unsigned byte order, and a Map hashes them without a copy.
 */
export type StoreKey = string;

export interface KeyRange {
  /** Inclusive; absent for the first key. */
  readonly from?: StoreKey | undefined;
  /** Exclusive; absent for the end of the store. */
  readonly to?: StoreKey | undefined;
  readonly reverse?: boolean | undefined;
  /** If false, the store may return empty values. */
  readonly needsValues?: boolean | undefined;
}

/** An ordered map of bytes. Key-value, window, session and versioned stores are layouts on top of it. */
export interface ByteStore {
  /** The caller must not modify the result, and may keep it. */
  get(key: StoreKey): Uint8Array | undefined;
  /** The store keeps `value`, so the caller must not modify it afterwards. */
  put(key: StoreKey, value: Uint8Array): void;
  delete(key: StoreKey): void;
  /**
   * Lets the store delete the present entries of a range at any time after the next commit. A later range, or a write within this one,
   * cancels what is left to do. Returns false if the caller must delete the entries itself.
   */
  expire?(range: { readonly from: StoreKey; readonly to: StoreKey }): boolean;
  /** The store may be modified during the iteration. Entries that are written ahead of the iterator may or may not be returned. */
  range(range: KeyRange): Iterable<readonly [key: StoreKey, value: Uint8Array]>;
  approximateCount(): number;
}
