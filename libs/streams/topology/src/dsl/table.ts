import { TopologyError } from "../errors";
import type { Joiner, KeyValueFunction, Pair, ValueFunction } from "../operators/stateless";
import { regroup, toStream } from "../operators/table";
import type { JoinType } from "../operators/table-join";
import type { TableView } from "../operators/table-store";
import { Grouping } from "./aggregations";
import type { KTable } from "./api";
import { addStep, type Flow } from "./flow";
import { GroupedTable } from "./grouped";
import { checkOptions } from "./option-names";
import type { ForeignKeyJoined, Grouped, Named, UntilTimeLimit, UntilWindowCloses } from "./options";
import { type AnyDerived, filterTable, mapTable, suppressTable, type TableFlow } from "./table-flow";
import { joinByForeignKey, joinTables } from "./table-joins";

type JoinArguments =
  | [joiner: Joiner, options?: AnyDerived]
  | [foreignKeyOf: ValueFunction, joiner: Joiner, options: ForeignKeyJoined<unknown, unknown>];

/** The implementation of KTable. Types exist only in the interface. */
export class Table implements Record<keyof KTable<unknown, unknown> & string, unknown> {
  constructor(
    readonly flow: TableFlow,
    private readonly streamOf: (flow: Flow) => unknown,
  ) {}

  get queryableStoreName(): string | undefined {
    return this.flow.storeName;
  }

  filter(predicate: KeyValueFunction, options: AnyDerived = {}) {
    checkOptions("filter", "derived", options);
    return this.next(filterTable(this.flow, predicate, true, options));
  }

  filterNot(predicate: KeyValueFunction, options: AnyDerived = {}) {
    checkOptions("filterNot", "derived", options);
    return this.next(filterTable(this.flow, predicate, false, options));
  }

  mapValues(mapper: ValueFunction, options: AnyDerived = {}) {
    checkOptions("mapValues", "derived", options);
    return this.next(mapTable(this.flow, mapper, options));
  }

  toStream(options: Named = {}) {
    checkOptions("toStream", "named", options);
    const { graph, key, value, topics } = this.flow;
    const node = addStep(this.flow, graph.name("KTABLE-TOSTREAM", options.name), toStream);
    return this.streamOf({ graph, node, key, value, topics, needsRepartition: false });
  }

  suppress(options: UntilWindowCloses | UntilTimeLimit) {
    checkOptions("suppress", "suppressed", options);
    return this.next(suppressTable(this.flow, options));
  }

  groupBy(selector: KeyValueFunction<Pair>, options: Grouped<unknown, unknown> = {}) {
    checkOptions("groupBy", "grouped", options);
    const { name, key, value } = options;
    const { graph, topics, isVersioned } = this.flow;
    this.flow.sendOldValues(true);
    const node = addStep(this.flow, graph.name("KTABLE-SELECT", name), regroup(selector, isVersioned));
    const grouping = new Grouping({ graph, node, key, value, topics, needsRepartition: true }, name);
    return new GroupedTable(grouping, (flow) => this.next(flow));
  }

  join(other: Table, ...rest: JoinArguments) {
    return this.joinAs("inner", other, rest);
  }

  leftJoin(other: Table, ...rest: JoinArguments) {
    return this.joinAs("left", other, rest);
  }

  outerJoin(other: Table, joiner: Joiner, options?: AnyDerived) {
    return this.joinAs("outer", other, [joiner, options]);
  }

  private joinAs(type: JoinType, other: Table, [first, second, options]: JoinArguments): Table {
    if (!(other instanceof Table)) throw new TopologyError("A table can only be joined with another table.");
    checkOptions("a join", options ? "foreignKeyJoined" : "derived", options ?? second);
    if (typeof second !== "function") return this.next(joinTables(this.flow, other.flow, type, first, second ?? {}));
    const functions = { foreignKeyOf: first as ValueFunction, joiner: second, isLeft: type === "left" };
    return this.next(joinByForeignKey(this.flow, other.flow, functions, options!));
  }

  private next(flow: TableFlow): Table {
    return new Table(flow, this.streamOf);
  }
}

/** The implementation of GlobalKTable. */
export class GlobalTable {
  constructor(
    readonly queryableStoreName: string,
    readonly view: TableView,
  ) {}
}
