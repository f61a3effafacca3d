// The steps of a table that need no second table. Source: KTableSource, KTableFilter, KTableMapValues, KTableRepartitionMap.
import { synchronous } from "../errors";
import type { Operator } from "../graph/step";
import { type Change, change } from "../serdes/change";
import type { StoreDefinition } from "../stores/definition";
import { identityOf } from "./key-identity";
import { checkedPair, type KeyValueFunction, type Pair, type ValueFunction } from "./stateless";
import { type OldValues, type TableStore, type TableView, TableWriter } from "./table-store";

type Definition = StoreDefinition<TableStore>;

/** Turns records into changes. */
export function tableSource(store: Definition | undefined, oldValues: OldValues): Operator {
  return (step) => {
    const writer = store && new TableWriter(step, store, oldValues);
    return (key, value, timestampMs, headers) => {
      if (key === null) return step.task.dropNull(step.label, "key");
      if (!writer) return step.forward(key, change(value, null), timestampMs, headers);
      const id = writer.store.idOf(key);
      const oldValue = writer.needsOldValue ? (writer.get(id)?.value ?? null) : null;
      writer.write(key, { id, value, timestampMs, recordMs: timestampMs, headers }, oldValue);
    };
  };
}

export interface TableMapping {
  /** Never called with null. A null result deletes the key. */
  readonly compute: ValueFunction;
  readonly store: Definition | undefined;
  readonly oldValues: OldValues;
  /** Whether a deletion of a key that was absent is dropped. */
  readonly dropsRepeatedTombstones: boolean;
}

export function tableMapping({ compute, store, oldValues, dropsRepeatedTombstones }: TableMapping): Operator {
  const apply: ValueFunction = (value, key) => (value === null ? null : compute(value, key));
  return (step) => {
    const writer = store && new TableWriter(step, store, oldValues);
    const { areSent } = oldValues;
    return (key, changed, timestampMs, headers) => {
      const { newValue, oldValue, isLatest } = changed as Change;
      const value = apply(newValue, key);
      const id = writer?.store.idOf(key) ?? "";
      let old: unknown = null;
      if (areSent) old = writer ? (writer.get(id)?.value ?? null) : apply(oldValue, key);
      if (dropsRepeatedTombstones && areSent && value === null && old === null) return;
      if (writer) writer.write(key, { id, value, timestampMs, recordMs: timestampMs, headers }, old);
      else step.forward(key, change(value, old, isLatest), timestampMs, headers);
    };
  };
}

export function mappedView(parent: TableView, compute: ValueFunction): TableView {
  return {
    stores: parent.stores,
    open(task, isFlushed) {
      const lookup = parent.open(task, isFlushed);
      return (key, asOfMs) => {
        const found = lookup(key, asOfMs);
        const value = found && compute(found.value, key);
        return value === null ? null : { value, timestampMs: found!.timestampMs };
      };
    },
  };
}

export const toStream: Operator =
  ({ forward }) =>
  (key, changed, timestampMs, headers) =>
    forward(key, (changed as Change).newValue, timestampMs, headers);

/** Sends the old value to its group, and the new value to its group: in one record if the groups are the same (KIP-904). */
export function regroup(selector: KeyValueFunction<Pair>, isVersioned: boolean): Operator {
  const pairOf = (key: unknown, value: unknown) => {
    if (value === null) return undefined;
    const { 0: newKey, 1: newValue } = checkedPair(selector(key, value));
    return newKey === null || synchronous(newValue) === null ? undefined : { key: newKey, value: newValue };
  };
  return ({ forward }) =>
    (key, changed, timestampMs, headers) => {
      const { newValue, oldValue, isLatest } = changed as Change;
      if (isVersioned && !isLatest) return;
      const added = pairOf(key, newValue);
      const removed = pairOf(key, oldValue);
      if (added && removed && identityOf(added.key) === identityOf(removed.key)) {
        return forward(removed.key, change(added.value, removed.value), timestampMs, headers);
      }
      if (removed) forward(removed.key, change(null, removed.value), timestampMs, headers);
      if (added) forward(added.key, change(added.value, null), timestampMs, headers);
    };
}
