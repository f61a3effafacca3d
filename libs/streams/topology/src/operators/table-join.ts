// The join of two tables by their primary key. Source: KTableKTableInnerJoin, LeftJoin, RightJoin, OuterJoin and JoinMerger.
import { synchronous } from "../errors";
import type { Operator } from "../graph/step";
import { type Change, change } from "../serdes/change";
import type { StoreDefinition } from "../stores/definition";
import type { Joiner } from "./stateless";
import { type OldValues, type TableStore, type TableView, TableWriter } from "./table-store";

export type JoinType = "inner" | "left" | "outer";

/** The joined value, which is null where the join has no row. */
export function rowOf(type: JoinType, joiner: Joiner): Joiner {
  return (left, right, key) => {
    const hasLeft = left !== null;
    const hasRight = right !== null;
    const hasRow = hasLeft ? hasRight || type !== "inner" : hasRight && type === "outer";
    return hasRow ? synchronous(joiner(left, right, key)) : null;
  };
}

export interface TableJoinSide {
  /** Takes the value of this side first. */
  readonly row: Joiner;
  readonly other: TableView;
  /** Whether this side has rows without the other side. */
  readonly isOuter: boolean;
  readonly isInner: boolean;
  readonly isVersioned: boolean;
  readonly oldValues: OldValues;
}

export function tableJoinSide({ row, other, isOuter, isInner, isVersioned, oldValues }: TableJoinSide): Operator {
  return ({ task, forward }) => {
    // An old value must be the row that was last forwarded. If both sides have cached updates, each must therefore see the other as
    // it was last flushed, or a later aggregation counts the row twice, as it does in Java (KAFKA-4609).
    const lookup = other.open(task, oldValues.areSent);
    const flushed = other.open(task, true);
    return (key, changed, timestampMs, headers) => {
      const { newValue, oldValue, isLatest } = changed as Change;
      if (isVersioned && !isLatest) return;
      // If both sides have deleted a key since the last flush, neither finds the other, but the row must still be deleted.
      const found = lookup(key) ?? (isInner && newValue === null ? flushed(key) : null);
      const isAbsentBeforeAndAfter = newValue === null && oldValue === null;
      if (!found && (!isOuter || isAbsentBeforeAndAfter)) return;
      const partner = found && found.value;
      const joined = change(
        row(newValue, partner, key),
        oldValues.areSent ? row(oldValue, partner, key) : null,
        isLatest,
      );
      forward(key, joined, Math.max(timestampMs, found?.timestampMs ?? 0), headers);
    };
  };
}

export function tableJoinMerge(store: StoreDefinition<TableStore> | undefined, oldValues: OldValues): Operator {
  return (step) => {
    if (!store) return step.forward;
    const writer = new TableWriter(step, store, oldValues);
    return (key, changed, timestampMs, headers) => {
      const { newValue, oldValue } = changed as Change;
      writer.write(
        key,
        { id: writer.store.idOf(key), value: newValue, timestampMs, recordMs: timestampMs, headers },
        oldValue,
      );
    };
  };
}

export function joinedView(left: TableView, right: TableView, row: Joiner): TableView {
  return {
    stores: [...left.stores, ...right.stores],
    open(task, isFlushed) {
      const leftOf = left.open(task, isFlushed);
      const rightOf = right.open(task, isFlushed);
      return (key) => {
        const a = leftOf(key);
        const b = rightOf(key);
        const value = row(a && a.value, b && b.value, key);
        return value === null ? null : { value, timestampMs: Math.max(a?.timestampMs ?? -1, b?.timestampMs ?? -1) };
      };
    },
  };
}
