// Steps that the SQL planner adds to a topology. They are not part of the API of Streams.
import type { Operator, TaskContext } from "../graph/step";
import { combine, type Combining } from "../operators/combine";
import { revise, type Revision } from "../operators/revise";
import { addOrigin, checkOrigin, type OriginCheck } from "../operators/row-origins";
import { passThrough } from "../operators/stateless";
import type { InputRecord } from "../ports";
import { Serdes } from "../serdes/serdes";
import type { KeyValueStore } from "../stores/api";
import { advanceTime } from "../stores/definition";
import { keyValueStore } from "../stores/definitions";
import type { Slicing } from "../stores/slice-store";
import { definitionOf, type StoreBuilder } from "../stores/stores";
import type { KStream, KTable } from "./api";
import { addStep, type Flow } from "./flow";
import { GroupedStream } from "./grouped";
import { Stream, tableOf } from "./stream";
import type { StreamsBuilder } from "./streams-builder";
import type { Table } from "./table";
import { graphOf } from "./topology";

const flowOf = (stream: unknown): Flow => (stream as Stream).flow;
const streamOf = <K, V>(flow: Flow) => new Stream(flow) as unknown as KStream<K, V>;

/** Merges the values of each key ahead of a repartition topic and an aggregation. */
export function combineByKey<K, V>(
  stream: KStream<K, V>,
  options: Combining<NonNullable<K>, NonNullable<V>>,
): KStream<K, V> {
  const flow = flowOf(stream);
  return streamOf({ ...flow, node: addStep(flow, options.name, combine(options), { usesCache: true }) });
}

/** Makes the readers of the repartition topic that `stream` comes from merge its writers by timestamp, although no window follows. */
export function mergeByTime<K, V>(stream: KStream<K, V>): KStream<K, V> {
  const flow = flowOf(stream);
  return streamOf({ ...flow, node: addStep(flow, `${flow.node.name}-merge`, passThrough, { mergesWriters: true }) });
}

/** The results of a table that has a store, including those of the entries that were stored before this revision. */
export function reviseResults<K, V, R>(
  table: KTable<K, V>,
  options: Revision<K, NonNullable<V>, R>,
): KStream<K, R | null> {
  const { flow } = table as unknown as Table;
  const store = flow.graph.stores.get(flow.storeName!)!;
  flow.sendOldValues(true);
  const node = addStep(flow, `${store.name}-revise`, revise(store, options), { stores: [store] });
  return streamOf({ graph: flow.graph, node, key: flow.key, topics: flow.topics, needsRepartition: false });
}

/** Returns the builder, whose topology does not stop at a misplaced key. The planner checks keys with `inspectKeys` instead. */
export function withOwnKeyChecks(builder: StreamsBuilder): StreamsBuilder {
  graphOf(builder.build()).checksKeyPlacement = false;
  return builder;
}

/** Calls `inspect` with the key of each record of an input topic, its position, and the topic's number of partitions. */
export function inspectKeys<K, V>(
  stream: KStream<K, V>,
  inspect: (key: K, record: InputRecord, partitionCount: number) => void,
): KStream<K, V> {
  const flow = flowOf(stream);
  const operator: Operator =
    ({ task, forward }) =>
    (key, value, timestampMs, headers) => {
      inspect(key as K, task.record!, task.partitionCount(task.record!.topic));
      forward(key, value, timestampMs, headers);
    };
  return streamOf({ ...flow, node: addStep(flow, flow.graph.name("KSTREAM-PEEK"), operator) });
}

/** Adds before a repartition topic what `checkOrigins` needs after it. */
export function addOrigins<K, V>(stream: KStream<K, V>): KStream<K, V> {
  const flow = flowOf(stream);
  return streamOf({ ...flow, node: addStep(flow, `${flow.node.name}-origin`, addOrigin) });
}

/**
 * Reports each row that replaces a newer one while its key is in several input partitions. It precedes the table with
 * the store `storeName`.
 */
export function checkOrigins<K, V>(stream: KStream<K, V>, storeName: string, onOlderRow: () => void): KStream<K, V> {
  const flow = flowOf(stream);
  const origins = keyValueStore({ name: `${storeName}-origins`, key: flow.key!, value: Serdes.int });
  const table = () => flow.graph.stores.get(storeName) as OriginCheck["origins"];
  const operator = checkOrigin({ origins, table, onOlderRow });
  return streamOf({ ...flow, node: addStep(flow, origins.name, operator, { stores: [origins] }) });
}

/** Replaces a record whose key matches with a tombstone for each row of the table. It precedes the table with the store `storeName`. */
export function clearTableOn<K, V>(
  stream: KStream<K, V>,
  storeName: string,
  matches: (key: K) => boolean,
): KStream<K, V> {
  const flow = flowOf(stream);
  const operator: Operator = ({ task, forward }) => {
    const table = task.store(flow.graph.stores.get(storeName)!).api as KeyValueStore<unknown, unknown>;
    return (key, value, timestampMs, headers) => {
      if (!matches(key as K)) return forward(key, value, timestampMs, headers);
      for (const entry of table.all()) forward(entry.key, null, timestampMs, headers);
    };
  };
  return streamOf({ ...flow, node: addStep(flow, `${storeName}-clear`, operator) });
}

/** Gives the aggregation that has produced `table` a second store. `enter` receives the task's instance before each record. */
export function addSideStore<S>(
  table: object,
  builder: StoreBuilder<S>,
  enter: (store: S, key: unknown, times: Record<"recordMs" | "streamMs", number>) => void,
): void {
  const { graph, node } = (table as Table).flow;
  const aggregate = node.operator;
  const operator: Operator = (step) => {
    const store = storeIn(step.task, builder);
    const receiver = aggregate(step);
    // It starts again with the task, so it is never ahead of the stream time of the aggregation.
    const time = { value: -1 };
    return (key, value, timestampMs, headers) => {
      step.task.timestampMs = timestampMs;
      enter(store, key, { recordMs: timestampMs, streamMs: advanceTime(time, timestampMs, step.task) });
      receiver(key, value, timestampMs, headers);
    };
  };
  graph.connect(Object.assign(node, { operator }), definitionOf(builder));
}

/** A step with an operator of the planner's own. Unlike a processor, it does not depend on time, and can hold records until a flush. */
export function customStep<Result>(
  stream: object,
  { name, stores }: { readonly name: string; readonly stores?: readonly StoreBuilder<unknown>[] },
  operator: Operator,
): Result {
  const flow = flowOf(stream);
  const node = addStep(flow, `${name}-step`, operator, {
    stores: stores?.map(definitionOf),
    usesCache: stores !== undefined,
  });
  return streamOf({ ...flow, node }) as Result;
}

/** The task's instance of a store of `customStep`. */
export function storeIn<S>(task: TaskContext, builder: StoreBuilder<S>): S {
  return task.store(definitionOf(builder)).api as S;
}

/** The updates of a table that has a store, each with the value that it replaces. */
export function updatesOf<K, V>(table: KTable<K, V>): KStream<K, Record<"newValue" | "oldValue", V | null>> {
  const { flow } = table as unknown as Table;
  flow.sendOldValues(true);
  return streamOf({ graph: flow.graph, node: flow.node, topics: flow.topics, needsRepartition: false });
}

/** The final results of hopping windows over partial aggregates that are in the partitions of their keys. */
export function aggregateSlices(
  stream: object,
  slicing: Slicing,
  store: Parameters<GroupedStream["reduce"]>[1],
): unknown {
  const windowing = { windows: slicing.windows, emitsOnClose: true, slicing };
  return new GroupedStream((stream as Stream).groupByKey().grouping, tableOf, windowing).reduce(slicing.merge, store);
}
