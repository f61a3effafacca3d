// What the DSL knows about a table while the topology is built, and the operations that derive a table without a second table.
import type { Node, StepTime } from "../graph/graph";
import { integerAtLeast, synchronous, TopologyError } from "../errors";
import type { KeyValueFunction, ValueFunction } from "../operators/stateless";
import { suppress, suppressedView, VERSION_3 } from "../operators/suppress";
import { mappedView, tableMapping, tableSource } from "../operators/table";
import { type OldValues, storeView, type TableStore, type TableView } from "../operators/table-store";
import { missingGrace } from "../operators/windows";
import type { StoreDefinition } from "../stores/definition";
import { checkedName, internalStore, keyValueStore, versionedStore } from "../stores/definitions";
import { addStep, copartition, type Flow, type KnownSerdes, requireSerdes } from "./flow";
import type { DerivedTableOptions, Materialized, UntilTimeLimit, UntilWindowCloses } from "./options";

export type AnyMaterialized = Materialized<unknown, unknown>;
export type AnyDerived = DerivedTableOptions<unknown, unknown>;

export interface TableFlow extends Flow {
  readonly storeName: string | undefined;
  /** Whether its updates may be older than the current values. */
  readonly isVersioned: boolean;
  /** How long after their end its windows close; undefined if it has none. */
  readonly graceMs: number | undefined;
  /** Makes its changes carry old values, if that needs no new store or `mayAddStore` is set. Returns whether they do. */
  sendOldValues(mayAddStore: boolean): boolean;
  /** Adds a store if the table needs one to be read. */
  view(): TableView;
}

export function tableStore(options: AnyMaterialized, known: KnownSerdes): StoreDefinition<TableStore> {
  const name = checkedName(options.name, "A store");
  if (options.retentionMs !== undefined)
    throw new TopologyError(`Store ${name} has no windows, so retentionMs does not apply.`);
  const typed = { ...options, ...requireSerdes(name, options, known) };
  return options.historyRetentionMs === undefined
    ? keyValueStore({ ...typed, caching: options.caching ?? true })
    : versionedStore(typed, options.historyRetentionMs);
}

/** The members of a `TableFlow` for a table that has a store. Such a table can always send old values. */
export function stored(store: StoreDefinition<TableStore>, oldValues: OldValues) {
  return {
    storeName: store.name,
    isVersioned: store.kind === "versioned",
    sendOldValues: () => (oldValues.areSent = true),
    view: () => storeView(store),
  };
}

/** A table of the records of a stream. */
export function sourceTable(input: Flow, name: string, options: Partial<AnyMaterialized>, subject: string): TableFlow {
  const serdes = { key: options.key ?? input.key, value: options.value ?? input.value };
  const missingName = () =>
    new TopologyError(
      `${subject} needs a store here. Name the store, so that it keeps its state when the topology changes.`,
    );
  const { storage, logging, caching, historyRetentionMs } = options;
  if (options.name === undefined && (storage ?? logging ?? caching ?? historyRetentionMs) !== undefined)
    throw missingName();
  const store = options.name === undefined ? undefined : tableStore(options as AnyMaterialized, serdes);
  const oldValues = { areSent: false };
  const node = addStep(input, name, tableSource(store, oldValues), {
    label: options.stepName ?? options.name,
    stores: store && [store],
  });
  const flow = { ...input, ...serdes, node, graceMs: undefined };
  if (store) return { ...flow, topics: copartition(input.graph, input), ...stored(store, oldValues) };
  return {
    ...flow,
    storeName: undefined,
    isVersioned: false,
    sendOldValues(mayAddStore) {
      if (mayAddStore) throw missingName();
      return false;
    },
    view() {
      throw missingName();
    },
  };
}

/** Adds `filter` or `mapValues`. Without a store of its own, a lookup in the result applies `compute` to the parent's value. */
function mappedTable(
  parent: TableFlow,
  name: string,
  compute: ValueFunction,
  options: AnyDerived,
  isFilter: boolean,
): TableFlow {
  const key = options.store?.key ?? parent.key;
  const value = options.store?.value ?? options.value ?? (isFilter ? parent.value : undefined);
  const store = options.store && tableStore(options.store, { key, value });
  // A filter can drop needless tombstones only if it knows the old values.
  const oldValues = { areSent: isFilter && parent.sendOldValues(false) };
  const operator = tableMapping({
    compute,
    store,
    oldValues,
    dropsRepeatedTombstones: isFilter && !parent.isVersioned,
  });
  const flow = { ...parent, key, value, node: addStep(parent, name, operator, { stores: store && [store] }) };
  if (store) return { ...flow, ...stored(store, oldValues) };
  return {
    ...flow,
    storeName: undefined,
    sendOldValues: (mayAddStore) => (oldValues.areSent ||= parent.sendOldValues(mayAddStore)),
    view: () => mappedView(parent.view(), compute),
  };
}

export function filterTable(
  parent: TableFlow,
  predicate: KeyValueFunction,
  keeps: boolean,
  options: AnyDerived,
): TableFlow {
  const compute: ValueFunction = (value, key) => (Boolean(synchronous(predicate(key, value))) === keeps ? value : null);
  return mappedTable(parent, parent.graph.name("KTABLE-FILTER", stepNameOf(options)), compute, options, true);
}

export function mapTable(parent: TableFlow, mapper: ValueFunction, options: AnyDerived): TableFlow {
  const compute: ValueFunction = (value, key) => synchronous(mapper(value, key));
  return mappedTable(parent, parent.graph.name("KTABLE-MAPVALUES", stepNameOf(options)), compute, options, false);
}

export function stepNameOf({ name, store }: AnyDerived): string | undefined {
  return name ?? store?.stepName;
}

const BUFFER_BYTES_DEFAULT = 64 * 1024 * 1024;

/** The nearest windowed aggregations up to this step. */
function windowsAt({ time, parents, source }: Node): StepTime[] {
  return time?.includesEnd === undefined ? (source?.writer ? [source.writer] : parents).flatMap(windowsAt) : [time];
}

/** Adds `suppress`, which buffers updates until their window closes or a time limit has passed. */
export function suppressTable(parent: TableFlow, options: UntilWindowCloses | UntilTimeLimit): TableFlow {
  const name = checkedName(options?.name, "The step suppress");
  const isFinal = "untilWindowCloses" in options;
  if (parent.isVersioned) throw new TopologyError(`Step ${name} cannot suppress a versioned table.`);
  if (isFinal && parent.graceMs === undefined) {
    throw new TopologyError(
      `Step ${name} cannot wait until windows close, because no windowed aggregation precedes it.`,
    );
  }
  const { storage, logging, storeName = `${name}-store`, recordsMax, bytesMax = BUFFER_BYTES_DEFAULT } = options;
  const store = internalStore(
    { name: storeName, storage, logging, ...requireSerdes(name, {}, parent) },
    "suppression",
    VERSION_3,
  );
  const limit = (option: string, value = Infinity) => (value === Infinity ? value : integerAtLeast(0, option, value));
  parent.sendOldValues(true);
  const waitMs = isFinal ? parent.graceMs! : integerAtLeast(0, "timeLimitMs", options.timeLimitMs);
  const windows = isFinal ? windowsAt(parent.node) : [];
  for (const { hasDefaultGrace, sessions } of windows) {
    if (hasDefaultGrace) throw missingGrace(`Step ${name} emits its results`);
    if (sessions) sessions.areFinal = true;
  }
  // This is the lowest timestamp that a buffered result can have at a given time. The watermark of later steps must not pass
  // it.
  const heldFromMs = (timeMs: number): number =>
    windows.reduce(
      (lowestMs, each) => Math.min(lowestMs, each.heldFromMs!(timeMs - waitMs + each.graceMs!)),
      timeMs - waitMs,
    );
  const operator = suppress({
    store,
    isFinal,
    waitMs,
    includesEnd: windows.some(({ includesEnd }) => includesEnd),
    recordsMax: limit("recordsMax", recordsMax),
    bytesMax: limit("bytesMax", bytesMax),
    emitsWhenFull: !isFinal && options.whenFull !== "fail",
  });
  const node = addStep(parent, name, operator, { stores: [store], time: { holdsResults: true, heldFromMs } });
  return { ...parent, node, storeName: undefined, view: () => suppressedView(parent.view(), store) };
}
