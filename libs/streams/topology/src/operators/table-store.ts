// How the steps of tables use their stores.
import type { Step, TaskContext } from "../graph/step";
import type { StoreKey, Timestamped } from "../ports";
import { change } from "../serdes/change";
import type { StoreDefinition } from "../stores/definition";
import { RecordStore, type Update } from "../stores/record-store";
import type { VersionedRecords } from "../stores/versioned-store";

export type TableStore = RecordStore | VersionedRecords;

/** The current value of a key. Only a versioned table regards the time. */
export type Lookup = (key: unknown, asOfMs?: number) => Timestamped<unknown> | null;

/** How a join reads a table: from its store, or by applying its steps to the stores before it. */
export interface TableView {
  readonly stores: readonly StoreDefinition[];
  /** With `isFlushed`, the lookup ignores updates that wait in a cache. */
  open(task: TaskContext, isFlushed?: boolean): Lookup;
}

/** Set while the topology is built, when a later step turns out to need old values. */
export interface OldValues {
  areSent: boolean;
}

export function storeView(definition: StoreDefinition<TableStore>): TableView {
  return {
    stores: [definition],
    open(task, isFlushed) {
      const store = task.store(definition);
      if (isFlushed && store instanceof RecordStore) return (key) => store.getFlushed(store.idOf(key));
      return (key, asOfMs) => store.get(store.idOf(key), asOfMs);
    },
  };
}

/** Stores updates and forwards them: at once, or when the store's cache is flushed. */
export class TableWriter<S extends TableStore = TableStore> {
  readonly store: S;
  private readonly isCached: boolean;
  private readonly sendsOldValues: boolean;

  constructor(
    private readonly step: Step,
    definition: StoreDefinition<S>,
    oldValues: OldValues,
    /** Whether updates are only stored, because the step emits its results when their windows close. */
    private readonly isSilent = false,
  ) {
    const store = step.task.store(definition);
    this.store = store;
    const { forward } = step;
    this.sendsOldValues = oldValues.areSent;
    this.isCached = store instanceof RecordStore && store.isCached;
    if (store instanceof RecordStore && this.isCached && !isSilent) {
      store.onFlush((id, changed, timestampMs, headers) => {
        forward(store.keyOf(id), changed, store.forwardedTime(id, timestampMs), headers);
      }, oldValues.areSent);
    }
  }

  /** Whether `write` uses its `oldValue`, which otherwise need not be looked up. */
  get needsOldValue(): boolean {
    return this.sendsOldValues && !this.isCached;
  }

  get(id: StoreKey): Timestamped<unknown> | null {
    return this.store.get(id);
  }

  write(key: unknown, update: Update, oldValue: unknown, forwardedMs = update.timestampMs): void {
    const result = this.store.put(update);
    if (result === "expired") this.step.task.dropLate(this.step.label, update.recordMs);
    if (result === "expired" || this.isCached || this.isSilent) return;
    const changed = change(update.value, this.sendsOldValues ? oldValue : null, result === "latest");
    this.step.forward(key, changed, forwardedMs, update.headers);
  }
}
