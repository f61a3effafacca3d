// Aggregation without windows. Source: KStreamAggregate, KTableAggregate.
import { synchronous } from "../errors";
import type { Operator } from "../graph/step";
import type { Change } from "../serdes/change";
import type { StoreDefinition } from "../stores/definition";
import { type OldValues, type TableStore, TableWriter } from "./table-store";

export type Aggregator = (key: unknown, value: unknown, aggregate: unknown) => unknown;

export interface Aggregation<S extends TableStore = TableStore> {
  readonly initializer: () => unknown;
  readonly aggregator: Aggregator;
  readonly store: StoreDefinition<S>;
  readonly oldValues: OldValues;
}

export function streamAggregate({ initializer, aggregator, store, oldValues }: Aggregation): Operator {
  return (step) => {
    const writer = new TableWriter(step, store, oldValues);
    return (key, input, recordMs, headers) => {
      if (key === null || input === null) return step.task.dropNull(step.label, key === null ? "key" : "value");
      const id = writer.store.idOf(key);
      const old = writer.get(id);
      const oldValue = old ? old.value : synchronous(initializer());
      // The aggregator may change its argument in place.
      const forwardedOld = writer.needsOldValue ? (writer.get(id)?.value ?? initializer()) : null;
      const value = synchronous(aggregator(key, input, oldValue));
      const timestampMs = old && old.timestampMs > recordMs ? old.timestampMs : recordMs;
      writer.write(key, { id, value, timestampMs, recordMs, headers }, forwardedOld);
    };
  };
}

export function tableAggregate(
  { initializer, aggregator, store, oldValues }: Aggregation,
  subtractor: Aggregator,
): Operator {
  return (step) => {
    const writer = new TableWriter(step, store, oldValues);
    return (key, changed, recordMs, headers) => {
      const { newValue, oldValue } = changed as Change;
      const id = writer.store.idOf(key);
      const old = writer.get(id);
      const forwardedOld = writer.needsOldValue ? (writer.get(id)?.value ?? null) : null;
      let value: unknown = old?.value ?? null;
      if (oldValue !== null && value !== null) value = synchronous(subtractor(key, oldValue, value));
      if (newValue !== null) value = synchronous(aggregator(key, newValue, value ?? synchronous(initializer())));
      const timestampMs = Math.max(recordMs, old?.timestampMs ?? 0);
      writer.write(key, { id, value, timestampMs, recordMs, headers }, forwardedOld);
    };
  };
}
