// The implementations of KGroupedStream, KGroupedTable and the interfaces that follow them. See api.ts for their types.
import { TopologyError } from "../errors";
import type { Aggregator } from "../operators/aggregate";
import { Serdes } from "../serdes/serdes";
import {
  aggregateStreams,
  aggregateTable,
  type Grouping,
  type StreamAggregation,
  type TableAggregation,
  type Windowing,
} from "./aggregations";
import { checkOptions } from "./option-names";
import type { EmitOptions } from "./options";
import type { AnyMaterialized, TableFlow } from "./table-flow";

type Reducer = (aggregate: unknown, value: unknown) => unknown;
type TableOf = (flow: TableFlow) => unknown;
/** Only sessions have a merger. */
type MergerAndStore = [store: AnyMaterialized] | [merger: Aggregator, store: AnyMaterialized];

const zero = () => 0;
const nothing = () => null;
const increment: Aggregator = (_key, _value, count) => (count as number) + 1;
const decrement: Aggregator = (_key, _value, count) => (count as number) - 1;
const sum: Aggregator = (_key, a, b) => (a as number) + (b as number);

function reducing(reducer: Reducer): Aggregator {
  return (_key, value, aggregate) => (aggregate === null ? value : reducer(aggregate, value));
}

function windowingOf(windows: Windowing["windows"], { emit = "onWindowUpdate" }: EmitOptions = {}): Windowing {
  if (!["time", "sliding", "session"].includes(windows?.kind)) {
    throw new TopologyError("windowedBy needs the result of TimeWindows.of, SlidingWindows.of or SessionWindows.of.");
  }
  if (emit !== "onWindowUpdate" && emit !== "onWindowClose") {
    throw new TopologyError(`The option emit is "onWindowUpdate" or "onWindowClose", not ${emit}.`);
  }
  return { windows, emitsOnClose: emit === "onWindowClose" };
}

function mergerAndStore(windowing: Windowing | undefined, rest: MergerAndStore) {
  const hasMerger = typeof rest[0] === "function";
  if (hasMerger !== (windowing?.windows.kind === "session")) {
    throw new TopologyError("An aggregation takes a merger if, and only if, it has session windows.");
  }
  return { merger: hasMerger ? (rest[0] as Aggregator) : undefined, store: rest[Number(hasMerger)] as AnyMaterialized };
}

export class GroupedStream {
  constructor(
    readonly grouping: Grouping,
    private readonly tableOf: TableOf,
    private readonly windowing?: Windowing,
  ) {}

  count(store: AnyMaterialized) {
    return this.build(
      increment,
      { kind: "KSTREAM-AGGREGATE", initializer: zero, merger: sum, value: Serdes.long },
      store,
    );
  }

  reduce(reducer: Reducer, store: AnyMaterialized) {
    const aggregator = reducing(reducer);
    const merger: Aggregator = (key, a, b) => aggregator(key, b, a);
    const { value } = this.grouping.flow;
    return this.build(aggregator, { kind: "KSTREAM-REDUCE", initializer: nothing, merger, value }, store);
  }

  aggregate(initializer: () => unknown, aggregator: Aggregator, ...rest: MergerAndStore) {
    const { merger, store } = mergerAndStore(this.windowing, rest);
    return this.build(aggregator, { kind: "KSTREAM-AGGREGATE", initializer, merger, value: undefined }, store);
  }

  windowedBy(windows: Windowing["windows"], options?: EmitOptions) {
    checkOptions("windowedBy", "emit", options);
    return new GroupedStream(this.grouping, this.tableOf, windowingOf(windows, options));
  }

  cogroup(aggregator: Aggregator) {
    return new CogroupedStream([{ grouping: this.grouping, aggregator }], this.tableOf);
  }

  private build(
    aggregator: Aggregator,
    parts: Omit<StreamAggregation, "inputs" | "windowing">,
    store: AnyMaterialized,
  ) {
    checkOptions("an aggregation", "materialized", store);
    const inputs = [{ grouping: this.grouping, aggregator }];
    return this.tableOf(aggregateStreams({ inputs, windowing: this.windowing, ...parts }, store));
  }
}

class CogroupedStream {
  constructor(
    private readonly inputs: StreamAggregation["inputs"],
    private readonly tableOf: TableOf,
    private readonly windowing?: Windowing,
  ) {}

  cogroup({ grouping }: GroupedStream, aggregator: Aggregator) {
    return new CogroupedStream([...this.inputs, { grouping, aggregator }], this.tableOf);
  }

  windowedBy(windows: Windowing["windows"]) {
    return new CogroupedStream(this.inputs, this.tableOf, windowingOf(windows));
  }

  aggregate(initializer: () => unknown, ...rest: MergerAndStore) {
    const { inputs, windowing } = this;
    const { merger, store } = mergerAndStore(windowing, rest);
    checkOptions("an aggregation", "materialized", store);
    const kind = "COGROUPKSTREAM-AGGREGATE";
    return this.tableOf(aggregateStreams({ kind, inputs, initializer, merger, windowing, value: undefined }, store));
  }
}

export class GroupedTable {
  constructor(
    private readonly grouping: Grouping,
    private readonly tableOf: TableOf,
  ) {}

  count(store: AnyMaterialized) {
    const functions = { initializer: zero, adder: increment, subtractor: decrement };
    return this.build({ kind: "KTABLE-AGGREGATE", value: Serdes.long, ...functions }, store);
  }

  reduce(adder: Reducer, subtractor: Reducer, store: AnyMaterialized) {
    const functions = { initializer: nothing, adder: reducing(adder), subtractor: reducing(subtractor) };
    return this.build({ kind: "KTABLE-REDUCE", value: this.grouping.flow.value, ...functions }, store);
  }

  aggregate(initializer: () => unknown, adder: Aggregator, subtractor: Aggregator, store: AnyMaterialized) {
    return this.build({ kind: "KTABLE-AGGREGATE", value: undefined, initializer, adder, subtractor }, store);
  }

  private build(aggregation: TableAggregation, store: AnyMaterialized) {
    checkOptions("an aggregation", "materialized", store);
    return this.tableOf(aggregateTable(this.grouping, aggregation, store));
  }
}
