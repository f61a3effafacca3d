import { TopologyError } from "../errors";
import type { Node } from "../graph/graph";
import type { Operator } from "../graph/step";
import { type AsyncCall, asyncOperator, type AsyncOptions, type AsyncStep } from "../operators/async";
import type { TopicNameExtractor } from "../operators/sink";
import * as stateless from "../operators/stateless";
import type { Branch, Joiner, KeyValueFunction, Pair, ValueFunction } from "../operators/stateless";
import type { JoinType } from "../operators/table-join";
import { checkedName } from "../stores/definitions";
import { Grouping } from "./aggregations";
import type { KStream } from "./api";
import { addSink, addStep, type Flow, repartition, requireSerdes } from "./flow";
import { GroupedStream } from "./grouped";
import { checkOptions } from "./option-names";
import type { Grouped, Named, ProcessOptions, Produced, Repartitioned, StreamJoined, ToTableOptions } from "./options";
import { joinGlobalTable, joinStreams, joinTable } from "./stream-joins";
import { GlobalTable, Table } from "./table";
import { sourceTable, type TableFlow } from "./table-flow";
import { addProcessor, type AnySupplier } from "./topology";

type AsyncFunction = (first: unknown, second: unknown, call: AsyncCall) => unknown;

/** What a step does to the knowledge about its input. */
const KEEPS_BOTH = {};
const CHANGES_VALUE = { value: undefined };
const CHANGES_KEY = { key: undefined, needsRepartition: true };
const CHANGES_BOTH = { ...CHANGES_KEY, ...CHANGES_VALUE };

export function tableOf(flow: TableFlow): Table {
  return new Table(flow, (stream) => new Stream(stream));
}

/** The implementation of KStream. Types exist only in the interface. */
export class Stream implements Record<keyof KStream<unknown, unknown> & string, unknown> {
  constructor(readonly flow: Flow) {}

  filter(predicate: KeyValueFunction, options?: Named) {
    return this.step("FILTER", stateless.filter(predicate, true), KEEPS_BOTH, options);
  }

  filterNot(predicate: KeyValueFunction, options?: Named) {
    return this.step("FILTER", stateless.filter(predicate, false), KEEPS_BOTH, options);
  }

  map(mapper: KeyValueFunction<Pair>, options?: Named) {
    return this.step("MAP", stateless.map(mapper), CHANGES_BOTH, options);
  }

  mapValues(mapper: ValueFunction, options?: Named) {
    return this.step("MAPVALUES", stateless.mapValues(mapper), CHANGES_VALUE, options);
  }

  flatMap(mapper: KeyValueFunction<Iterable<Pair>>, options?: Named) {
    return this.step("FLATMAP", stateless.flatMap(mapper), CHANGES_BOTH, options);
  }

  flatMapValues(mapper: ValueFunction<Iterable<unknown>>, options?: Named) {
    return this.step("FLATMAPVALUES", stateless.flatMapValues(mapper), CHANGES_VALUE, options);
  }

  selectKey(selector: KeyValueFunction, options?: Named) {
    return this.step("KEY-SELECT", stateless.selectKey(selector), CHANGES_KEY, options);
  }

  peek(action: KeyValueFunction, options?: Named) {
    return this.step("PEEK", stateless.peek(action), KEEPS_BOTH, options);
  }

  foreach(action: KeyValueFunction, options?: Named): void {
    this.step("FOREACH", stateless.peek(action), KEEPS_BOTH, options);
  }

  mapValuesAsync(mapper: AsyncFunction, options?: AsyncOptions) {
    return this.asyncStep("MAPVALUES", CHANGES_VALUE, options, {
      call: (key, value, call) => mapper(value, key, call),
      emit: (result, key, _value, forward) => forward(key, result),
    });
  }

  mapAsync(call: AsyncFunction, options?: AsyncOptions) {
    return this.asyncStep("MAP", CHANGES_BOTH, options, {
      call,
      emit: (pair, _key, _value, forward) => forward(...stateless.checkedPair(pair as Pair)),
    });
  }

  flatMapValuesAsync(mapper: AsyncFunction, options?: AsyncOptions) {
    return this.asyncStep("FLATMAPVALUES", CHANGES_VALUE, options, {
      call: (key, value, call) => mapper(value, key, call),
      emit(results, key, _value, forward) {
        for (const result of results as Iterable<unknown>) forward(key, result);
      },
    });
  }

  flatMapAsync(call: AsyncFunction, options?: AsyncOptions) {
    return this.asyncStep("FLATMAP", CHANGES_BOTH, options, {
      call,
      emit(pairs, _key, _value, forward) {
        for (const pair of pairs as Iterable<Pair>) forward(...stateless.checkedPair(pair));
      },
    });
  }

  filterAsync(call: AsyncFunction, options?: AsyncOptions) {
    return this.asyncStep("FILTER", KEEPS_BOTH, options, {
      call,
      emit(isKept, key, value, forward) {
        if (isKept) forward(key, value);
      },
    });
  }

  foreachAsync(call: AsyncFunction, options?: AsyncOptions): void {
    this.asyncStep("FOREACH", KEEPS_BOTH, options, { call, emit() {} });
  }

  merge({ flow: other }: Stream, options: Named = {}) {
    checkOptions("merge", "named", options);
    const { graph, node, key, value, topics, needsRepartition } = this.flow;
    const name = graph.name("KSTREAM-MERGE", options.name);
    return new Stream({
      graph,
      node: graph.add({ name, parents: [node, other.node], operator: stateless.passThrough }),
      key: key === other.key ? key : undefined,
      value: value === other.value ? value : undefined,
      topics: [...topics, ...other.topics],
      needsRepartition: needsRepartition || other.needsRepartition,
    });
  }

  split(options?: Named) {
    const branches: Branch[] = [];
    const { flow } = this.step("BRANCH", stateless.split(branches), KEEPS_BOTH, options);
    const streams: [string, Stream][] = [];
    const branched = {
      branch(name: string, predicate: KeyValueFunction) {
        const child = flow.node.name + name;
        flow.graph.skipNames(1);
        streams.push([name, new Stream({ ...flow, node: addStep(flow, child, stateless.passThrough) })]);
        branches.push({ child, predicate });
        return branched;
      },
      defaultBranch: (name: string): Record<string, Stream> => branched.branch(name, () => true).noDefaultBranch(),
      noDefaultBranch: () => Object.fromEntries(streams),
    };
    return branched;
  }

  repartition(options: Repartitioned<unknown, unknown>) {
    checkOptions("repartition", "repartitioned", options);
    return new Stream(repartition(this.flow, checkedName(options?.name, "The step repartition"), options));
  }

  to(destination: string | TopicNameExtractor<unknown, unknown>, options: Produced<unknown, unknown> = {}): void {
    checkOptions("to", "produced", options);
    const { graph, node } = this.flow;
    const name = graph.name("KSTREAM-SINK", options.name);
    const topic = typeof destination === "function" ? destination : { name: destination, isInternal: false };
    const serdes = requireSerdes(
      typeof topic === "function" ? name : `${name} (to topic ${topic.name})`,
      options,
      this.flow,
    );
    addSink(graph, name, [node], { topic, partitioner: options.partitioner, ...serdes });
  }

  toTable(options: ToTableOptions<unknown, unknown> = {}) {
    checkOptions("toTable", "toTable", options);
    const { flow } = this;
    const name = flow.graph.name("KSTREAM-TOTABLE", options.stepName);
    if (options.name === undefined) flow.graph.name("KSTREAM-TOTABLE-STATE-STORE");
    const topic = options.repartitionName ?? options.stepName ?? options.name;
    const input = flow.needsRepartition
      ? repartition(flow, checkedName(topic, "toTable after a change of keys"), options)
      : flow;
    return tableOf(sourceTable(input, name, options, `The table ${name}`));
  }

  groupByKey(options: Grouped<unknown, unknown> = {}) {
    checkOptions("a grouping", "grouped", options);
    const { name, key = this.flow.key, value = this.flow.value } = options;
    return new GroupedStream(new Grouping({ ...this.flow, key, value }, name), tableOf);
  }

  groupBy(selector: KeyValueFunction, options?: Grouped<unknown, unknown>) {
    return this.selectKey(selector, { name: options?.name }).groupByKey(options);
  }

  join(other: unknown, ...rest: unknown[]) {
    return new Stream(this.joinAs("inner", other, rest));
  }

  leftJoin(other: unknown, ...rest: unknown[]) {
    return new Stream(this.joinAs("left", other, rest));
  }

  outerJoin(other: unknown, ...rest: unknown[]) {
    return new Stream(this.joinAs("outer", other, rest));
  }

  process(supplier: AnySupplier, options: ProcessOptions<unknown, unknown> = {}) {
    checkOptions("process", "process", options);
    const node = this.processor("KSTREAM-PROCESSOR", supplier, options, false);
    return new Stream({ ...this.flow, node, key: options.key, value: options.value, needsRepartition: true });
  }

  processValues(supplier: AnySupplier, options: ProcessOptions<unknown, unknown> = {}) {
    checkOptions("processValues", "process", options);
    const node = this.processor("KSTREAM-PROCESSVALUES", supplier, options, true);
    return new Stream({ ...this.flow, node, value: options.value });
  }

  private step(kind: string, operator: Operator, effect: Partial<Flow>, options: Named = {}, isAsync = false): Stream {
    const name = this.flow.graph.name(`KSTREAM-${kind}`, options.name);
    checkOptions(`step ${name}`, isAsync ? "async" : "named", options);
    return new Stream({ ...this.flow, ...effect, node: addStep(this.flow, name, operator, { isAsync }) });
  }

  private asyncStep(kind: string, effect: Partial<Flow>, options: AsyncOptions = {}, definition: AsyncStep): Stream {
    return this.step(`${kind}-ASYNC`, asyncOperator(definition, options), effect, options, true);
  }

  private processor(
    kind: string,
    supplier: AnySupplier,
    options: ProcessOptions<unknown, unknown>,
    keepsKey: boolean,
  ): Node {
    const { graph, node } = this.flow;
    const name = options.name ?? graph.name(kind);
    return addProcessor(graph, { name, parents: [node], supplier, stores: options.stores ?? [], keepsKey });
  }

  private joinAs(type: JoinType, other: unknown, [first, second, third]: unknown[]): Flow {
    const isLeft = type === "left";
    const kind = joinOptionsFor(other);
    checkOptions("a join", kind, kind === "named" ? third : second);
    if (other instanceof Stream) {
      return joinStreams(
        this.flow,
        other.flow,
        type,
        first as Joiner,
        second as StreamJoined<unknown, unknown, unknown>,
      );
    }
    if (type === "outer") throw new TopologyError("The other side of a stream's outerJoin must be a stream.");
    if (other instanceof Table) return joinTable(this.flow, other.flow, isLeft, first as Joiner, second ?? {});
    if (!(other instanceof GlobalTable))
      throw new TopologyError("A stream can only be joined with a stream or a table.");
    const functions = { keyOf: first as KeyValueFunction, joiner: second as Joiner, isLeft };
    return joinGlobalTable(this.flow, other.view, functions, third ?? {});
  }
}

function joinOptionsFor(other: unknown): "streamJoined" | "joined" | "named" {
  if (other instanceof Stream) return "streamJoined";
  return other instanceof Table ? "joined" : "named";
}
