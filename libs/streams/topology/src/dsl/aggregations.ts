// The steps of aggregations. Source: GroupedStreamAggregateBuilder, CogroupedStreamAggregateBuilder, KGroupedTableImpl.
import { TopologyError } from "../errors";
import type { Sessions } from "../graph/graph";
import type { Operator } from "../graph/step";
import { type Aggregator, streamAggregate, tableAggregate } from "../operators/aggregate";
import { sessionAggregate } from "../operators/session-aggregate";
import { sliceAggregate } from "../operators/slice-aggregate";
import { slidingAggregate } from "../operators/sliding-aggregate";
import { passThrough } from "../operators/stateless";
import type { OldValues, TableStore } from "../operators/table-store";
import { timeAggregate } from "../operators/time-aggregate";
import { missingGrace, type SessionWindows, type SlidingWindows, type TimeWindows } from "../operators/windows";
import { changeSerde } from "../serdes/change";
import type { AnySerde } from "../serdes/serde";
import { sessionWindowedSerde, timeWindowedSerde } from "../serdes/windowed";
import type { StoreDefinition } from "../stores/definition";
import { checkedName, sessionStore, windowStore } from "../stores/definitions";
import { sliceStore, type Slicing } from "../stores/slice-store";
import { addStep, type BothSerdes, copartition, type Flow, repartition, requireSerdes, through } from "./flow";
import { type AnyMaterialized, stored, type TableFlow, tableStore } from "./table-flow";

/** Records on their way to an aggregation. */
export class Grouping {
  private shared: Flow | undefined;

  constructor(
    readonly flow: Flow,
    private readonly name: string | undefined,
  ) {}

  /** The aggregations of a named grouping share one repartition topic. */
  partitioned(storeName: string, add: (topicName: string) => Flow): Flow {
    return this.name === undefined ? add(storeName) : (this.shared ??= add(this.name));
  }
}

export interface Windowing {
  readonly windows: TimeWindows | SlidingWindows | SessionWindows;
  readonly emitsOnClose: boolean;
  /** Set if the records are partial aggregates, and hopping windows with final results are stored as slices. */
  readonly slicing?: Slicing;
}

export interface StreamAggregation {
  /** The kind in the step's generated name. */
  readonly kind: "KSTREAM-AGGREGATE" | "KSTREAM-REDUCE" | "COGROUPKSTREAM-AGGREGATE";
  readonly inputs: readonly { readonly grouping: Grouping; readonly aggregator: Aggregator }[];
  readonly initializer: () => unknown;
  readonly merger?: Aggregator | undefined;
  readonly windowing: Windowing | undefined;
  /** The serde of the results, unless the store has one. */
  readonly value: AnySerde | undefined;
}

/** The part of an aggregation that depends on its windows. */
interface Shape {
  readonly store: StoreDefinition<TableStore>;
  readonly key: AnySerde;
  readonly graceMs: number | undefined;
  readonly sessions?: Sessions | undefined;
  operator(aggregator: Aggregator, input: number): Operator;
}

/** A default grace period below this would not cover ordinary disorder. */
const GRACE_MS_MIN = 60_000;

/** How long the store must keep a window, apart from the grace period. */
function lifetimeMsOf(windows: Windowing["windows"]): number {
  if (windows.kind === "time") return windows.sizeMs;
  return windows.kind === "session" ? windows.inactivityGapMs : 2 * windows.timeDifferenceMs;
}

/** Checks that a default grace period may apply, and shortens it to the retention that the application has chosen. */
function withFittedGrace(windowing: Windowing, { name, retentionMs = Infinity }: AnyMaterialized): Windowing {
  const { windows } = windowing;
  if (!windows.hasDefaultGrace) return windowing;
  if (windowing.emitsOnClose) throw missingGrace(`Aggregation ${name} emits its results`);
  const graceMs = Math.min(windows.graceMs, retentionMs - lifetimeMsOf(windows));
  if (graceMs >= GRACE_MS_MIN) return { ...windowing, windows: { ...windows, graceMs } };
  throw new TopologyError(
    `Store ${name} needs a retentionMs of at least ${lifetimeMsOf(windows) + GRACE_MS_MIN} to accept records that are ` +
      `out of order, but has ${retentionMs}. Raise or remove it, or give its windows graceMs.`,
  );
}

function retentionOf({ name, retentionMs, historyRetentionMs }: AnyMaterialized, minMs: number): number {
  if (historyRetentionMs !== undefined)
    throw new TopologyError(`Store ${name} has windows, so it cannot be versioned.`);
  if (retentionMs === undefined || retentionMs >= minMs) return retentionMs ?? minMs;
  throw new TopologyError(
    `Store ${name} needs a retentionMs of at least ${minMs} for its windows, but has ${retentionMs}.`,
  );
}

function shapeOf(
  aggregation: StreamAggregation,
  options: AnyMaterialized,
  serdes: BothSerdes,
  oldValues: OldValues,
): Shape {
  const { initializer, windowing } = aggregation;
  if (!windowing) {
    const store = tableStore(options, serdes);
    const operator = (aggregator: Aggregator) => streamAggregate({ initializer, aggregator, store, oldValues });
    return { store, key: serdes.key, graceMs: undefined, operator };
  }
  const { windows, emitsOnClose } = windowing;
  const shared = { initializer, oldValues, emitsOnClose };
  // As in Java, the final results of sliding windows are not cached. Those of sessions have a cache that changes no result.
  const caching = (!emitsOnClose || windows.kind !== "sliding") && (options.caching ?? true);
  const typed = { ...options, ...serdes, caching };
  const retentionMs = retentionOf(options, lifetimeMsOf(windows) + windows.graceMs);
  if (windows.kind === "session") {
    const store = sessionStore(typed, { retentionMs, isIndexed: emitsOnClose });
    const results: Sessions = { areFinal: emitsOnClose };
    return {
      store,
      key: sessionWindowedSerde(serdes.key),
      graceMs: windows.inactivityGapMs + windows.graceMs,
      sessions: results,
      operator: (aggregator, input) =>
        sessionAggregate({ aggregator, input, store, results, ...shared }, windows, aggregation.merger!),
    };
  }
  const sizeMs = windows.kind === "time" ? windows.sizeMs : windows.timeDifferenceMs;
  const store = windowStore(typed, { sizeMs, retentionMs, retainsDuplicates: false, isIndexed: emitsOnClose });
  const { slicing } = windowing;
  if (slicing) {
    const slices = sliceStore(store, slicing);
    return {
      store: slices,
      key: timeWindowedSerde(serdes.key, sizeMs),
      graceMs: windows.graceMs,
      operator: () => sliceAggregate(slices, slicing),
    };
  }
  return {
    store,
    key: timeWindowedSerde(serdes.key, sizeMs),
    graceMs: windows.graceMs,
    operator: (aggregator, input) =>
      windows.kind === "time"
        ? timeAggregate({ aggregator, input, store, ...shared }, windows)
        : slidingAggregate({ aggregator, input, store, ...shared }, windows),
  };
}

/** The lowest timestamp that the result of an open window can have. */
function openFromMs({ windows }: Windowing, timeMs: number): number {
  const closeMs = timeMs - windows.graceMs;
  if (windows.kind === "time")
    return (Math.floor((closeMs - windows.sizeMs) / windows.advanceMs) + 1) * windows.advanceMs;
  return closeMs - (windows.kind === "session" ? windows.inactivityGapMs : windows.timeDifferenceMs);
}

/**
 * Adds one aggregation step for each input, all on one store. An input whose key has changed is repartitioned first, and a
 * cogroup ends with a step that merges their results. The steps get the names that Java gives them.
 */
export function aggregateStreams(aggregation: StreamAggregation, options: AnyMaterialized): TableFlow {
  const { kind, inputs } = aggregation;
  const first = inputs[0]!.grouping.flow;
  const { graph } = first;
  const storeName = checkedName(options?.name, "An aggregation");
  const { stepName } = options;
  const serdes = requireSerdes(storeName, options, { key: first.key, value: aggregation.value });
  const oldValues = { areSent: false };
  const windowing = aggregation.windowing && withFittedGrace(aggregation.windowing, options);
  const { store, key, graceMs, sessions, operator } = shapeOf(
    { ...aggregation, windowing },
    options,
    serdes,
    oldValues,
  );
  const isCogroup = kind === "COGROUPKSTREAM-AGGREGATE";
  const singleName = isCogroup ? undefined : graph.name(kind, stepName);
  const flows = inputs.map(({ grouping: { flow }, grouping }) =>
    flow.needsRepartition
      ? grouping.partitioned(storeName, (name) => repartition(flow, name, { key: flow.key ?? serdes.key }))
      : flow,
  );
  const nodes = flows.map((flow, i) =>
    graph.add({
      name: singleName ?? graph.name(kind, stepName && `${stepName}-cogroup-agg-${i}`),
      label: stepName ?? storeName,
      parents: [flow.node],
      operator: operator(inputs[i]!.aggregator, i),
      stores: [store],
      time: windowing && {
        graceMs,
        hasDefaultGrace: windowing.windows.hasDefaultGrace,
        holdsResults: windowing.emitsOnClose,
        heldFromMs: (timeMs) => openFromMs(windowing, timeMs),
        includesEnd: windowing.windows.kind !== "time",
        sessions,
      },
    }),
  );
  const mergeName = isCogroup && graph.name("COGROUPKSTREAM-MERGE", stepName && `${stepName}-cogroup-merge`);
  const node = mergeName ? graph.add({ name: mergeName, parents: nodes, operator: passThrough }) : nodes[0]!;
  const topics = copartition(graph, ...flows);
  return {
    graph,
    node,
    key,
    value: serdes.value,
    topics,
    needsRepartition: false,
    graceMs,
    ...stored(store, oldValues),
  };
}

export interface TableAggregation {
  readonly kind: "KTABLE-AGGREGATE" | "KTABLE-REDUCE";
  readonly initializer: () => unknown;
  readonly adder: Aggregator;
  readonly subtractor: Aggregator;
  readonly value: AnySerde | undefined;
}

/**
 * Adds the aggregation of a regrouped table. Its changes always pass through a repartition topic, with their old and new
 * values.
 */
export function aggregateTable(grouping: Grouping, aggregation: TableAggregation, options: AnyMaterialized): TableFlow {
  const { flow } = grouping;
  const { graph } = flow;
  const storeName = checkedName(options?.name, "An aggregation");
  const { stepName } = options;
  const sinkName = graph.name("KSTREAM-SINK", stepName && `${stepName}-sink`);
  const sourceName = graph.name("KSTREAM-SOURCE", stepName && `${stepName}-source`);
  const name = graph.name(aggregation.kind, stepName);
  const { key, value } = requireSerdes(flow.node.label, {}, flow);
  const input = grouping.partitioned(storeName, (prefix) =>
    through(graph, [flow.node], {
      topic: `${prefix}-repartition`,
      sinkName,
      sourceName,
      key,
      value: changeSerde(value),
    }),
  );
  graph.subtractingTopics.add(input.topics[0]!.name);
  const serdes = requireSerdes(storeName, options, { key, value: aggregation.value });
  const store = tableStore(options, serdes);
  const oldValues = { areSent: false };
  const { initializer, adder: aggregator, subtractor } = aggregation;
  const operator = tableAggregate({ initializer, aggregator, store, oldValues }, subtractor);
  const node = addStep(input, name, operator, { label: stepName ?? storeName, stores: [store] });
  return { ...input, ...serdes, node, graceMs: undefined, ...stored(store, oldValues) };
}
