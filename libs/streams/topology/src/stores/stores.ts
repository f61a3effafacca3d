import { integerAtLeast } from "../errors";
import type { Serde } from "../serdes/serde";
import { rejectUnknownOptions, type OptionNames } from "../unknown-options";
import type { KeyValueStore, SessionStore, StoreOptions, VersionedStore, WindowStore } from "./api";
import type { StoreDefinition } from "./definition";
import { keyValueStore, sessionStore, versionedStore, windowStore } from "./definitions";

declare const storeType: unique symbol;

/** Describes a store for processors. `ProcessorContext.getStore` returns the task's instance of it, which has the type `S`. */
export interface StoreBuilder<S> {
  readonly name: string;
  readonly [storeType]?: S;
}

/** The name and the serdes of a processor's store. */
export interface StoreBuilderOptions<K, V> extends StoreOptions {
  readonly key: Serde<K>;
  readonly value: Serde<V>;
}

const NAMES: OptionNames<StoreBuilderOptions<never, never>> = {
  name: 1,
  key: 1,
  value: 1,
  storage: 1,
  logging: 1,
  caching: 1,
};

export function definitionOf(builder: StoreBuilder<unknown>): StoreDefinition {
  return builder as StoreDefinition;
}

/** Creates the stores of processors. */
export const Stores = {
  keyValue<K, V>(options: StoreBuilderOptions<K, V>): StoreBuilder<KeyValueStore<NonNullable<K>, NonNullable<V>>> {
    rejectUnknownOptions("Stores.keyValue", options, NAMES);
    return keyValueStore(options);
  },

  /** With `retainDuplicates`, each `put` adds an entry, and the store has no cache. */
  window<K, V>(
    options: StoreBuilderOptions<K, V> & { windowSizeMs: number; retentionMs: number; retainDuplicates?: boolean },
  ): StoreBuilder<WindowStore<NonNullable<K>, NonNullable<V>>> {
    const sizeMs = integerAtLeast(0, "windowSizeMs", options.windowSizeMs);
    const retentionMs = integerAtLeast(sizeMs, "retentionMs", options.retentionMs);
    const retainsDuplicates = options.retainDuplicates === true;
    rejectUnknownOptions("Stores.window", options, { ...NAMES, windowSizeMs: 1, retentionMs: 1, retainDuplicates: 1 });
    return windowStore(options, { sizeMs, retentionMs, retainsDuplicates, isIndexed: false });
  },

  session<K, V>(
    options: StoreBuilderOptions<K, V> & { retentionMs: number },
  ): StoreBuilder<SessionStore<NonNullable<K>, NonNullable<V>>> {
    rejectUnknownOptions("Stores.session", options, { ...NAMES, retentionMs: 1 });
    return sessionStore(options, { retentionMs: options.retentionMs, isIndexed: false });
  },

  versioned<K, V>(
    options: StoreBuilderOptions<K, V> & { historyRetentionMs: number },
  ): StoreBuilder<VersionedStore<NonNullable<K>, NonNullable<V>>> {
    rejectUnknownOptions("Stores.versioned", options, { ...NAMES, historyRetentionMs: 1 });
    return versionedStore(options, options.historyRetentionMs);
  },
} as const;
