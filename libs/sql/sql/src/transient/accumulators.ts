// The aggregates of a pull query. Their states are never stored, so collections grow in place, and are charged element by element.
import { type DataType, Decimal, type Row, type Value } from "@moldau/rows";
import { type AggregateCall, bindAggregate, type Scope } from "../expressions";
import { type Limit, limitOf } from "../functions/aggregate/collecting";
import { sketch } from "../functions/aggregate/count-distinct";
import type { Aggregator, Environment } from "../functions/definition";
import { DEPARTURES } from "../functions/departures";
import { BUILT_IN_AGGREGATES } from "../functions/postgresql";
import type { Call } from "../syntax";
import { identityOf } from "../values/compare";
import { bytesOfValue, copyValue, type Memory } from "./memory";

/** The state of one aggregate in one group. The methods may throw a ValueError. */
export interface Accumulator {
  add(args: readonly Value[]): void;
  /** Takes over a later session. */
  merge(other: this): void;
  result(): Value;
}

export interface PullAggregate {
  readonly type: DataType;
  /** Undefined if FILTER rejects the row. */
  argumentsOf(row: Row): readonly Value[] | undefined;
  /** Returns the constructor of the accumulators of one execution. */
  start(memory: Memory): () => Accumulator;
}

/** @throws SqlError */
export function pullAggregate(node: Call, scope: Scope): PullAggregate {
  const call = bindAggregate(node, scope);
  const { type, args, filter } = call;
  const [first] = args;
  const evaluateAll =
    args.length === 1 ? (row: Row) => [first!(row)] : (row: Row) => args.map((evaluate) => evaluate(row));
  return {
    type,
    argumentsOf: (row) => (filter && !filter(row) ? undefined : evaluateAll(row)),
    start: (memory) => constructorOf(node, call, scope, memory),
  };
}

function constructorOf({ distinct }: Call, call: AggregateCall, scope: Scope, memory: Memory): () => Accumulator {
  const { name, bound, constants } = call;
  const { environment } = scope;
  const isBuiltIn = BUILT_IN_AGGREGATES.has(scope.functions.find(name)!);
  switch (isBuiltIn ? name : "") {
    case "COLLECT_LIST":
    case "ARRAY_AGG": {
      const limit = limitOf(environment, "COLLECT_LIST");
      return () => (distinct ? new DistinctValues(memory, (values) => values, limit) : new ValueList(memory, limit));
    }
    case "COLLECT_SET": {
      const limit = limitOf(environment, name);
      return () => new DistinctValues(memory, (values) => values, limit);
    }
    case "COUNT_DISTINCT": {
      const allowance = { bytes: EXACT_COUNT_BYTES_MAX };
      return () => new DistinctCount(memory, allowance, environment);
    }
    case "HISTOGRAM":
      if (!distinct) return () => new Histogram(memory);
      break;
    case "STRING_AGG":
      // Joining at the end avoids a copy of the text so far for each row.
      if (!distinct) return () => new ValueList(memory, undefined, foldOf(bound, constants));
  }
  return distinct ? () => new DistinctValues(memory, foldOf(bound, constants)) : () => new Fold(bound, memory);
}

type Finish = (values: Value[]) => Value;

function foldOf(aggregator: Aggregator, constants: AggregateCall["constants"]): Finish {
  const others = constants.slice(1) as never[];
  const add = (state: Value, value: Value) => aggregator.add(state, value as never, ...others);
  return (values) => aggregator.result(values.reduce(add, aggregator.initial));
}

/** Runs an aggregate whose state is small, or whose code belongs to an operator. */
class Fold implements Accumulator {
  private state: Value;

  constructor(
    private readonly aggregator: Aggregator,
    private readonly memory: Memory,
  ) {
    this.state = aggregator.initial;
    memory.charge(bytesOfValue(this.state));
  }

  add(args: readonly Value[]): void {
    this.keep(this.aggregator.add(this.state, ...(args as never[])));
  }

  merge(other: Fold): void {
    this.keep(this.aggregator.merge(this.state, other.state));
    this.memory.charge(-bytesOfValue(other.state));
  }

  result(): Value {
    return this.aggregator.result(this.state);
  }

  private keep(state: Value): void {
    const before = this.state;
    this.state = state;
    // Counts and sums have a fixed size.
    if (typeof state === "number" ? typeof before === "number" : state instanceof Decimal && before instanceof Decimal)
      return;
    if (state === before) return;
    this.memory.charge(bytesOfValue(state) - bytesOfValue(before));
    this.state = copyValue(state);
  }
}

class ValueList implements Accumulator {
  private readonly values: Value[] = [];

  constructor(
    private readonly memory: Memory,
    private readonly limit: Limit | undefined,
    private readonly finish: Finish = (values) => values,
  ) {}

  add([value = null]: readonly Value[]): void {
    if (this.limit && this.values.length >= this.limit.count) return this.limit.onCut();
    this.memory.charge(bytesOfValue(value));
    this.values.push(copyValue(value));
  }

  merge(other: ValueList): void {
    for (const value of other.values) {
      this.memory.charge(-bytesOfValue(value));
      this.add([value]);
    }
  }

  result(): Value {
    return this.finish(this.values);
  }
}

class DistinctValues implements Accumulator {
  bytes = 0;
  /** The values, by their identities. */
  readonly values = new Map<Value, Value>();

  constructor(
    private readonly memory: Memory,
    private readonly finish: Finish,
    private readonly limit?: Limit,
  ) {}

  add([value = null]: readonly Value[]): void {
    const identity = identityOf(value);
    if (this.values.has(identity)) return;
    if (this.limit && this.values.size >= this.limit.count) return this.limit.onCut();
    const bytes = bytesOfValue(Object.is(identity, value) ? [value] : [identity, value]);
    this.bytes += bytes;
    this.memory.charge(bytes);
    const copy = copyValue(value);
    this.values.set(identityOf(copy), copy);
  }

  merge(other: DistinctValues): void {
    this.memory.charge(-other.bytes);
    for (const value of other.values.values()) this.add([value]);
  }

  result(): Value {
    return this.finish([...this.values.values()]);
  }
}

/** The memory limit for the values of one COUNT_DISTINCT in all groups. */
const EXACT_COUNT_BYTES_MAX = 8 * 1024 * 1024;

/** COUNT_DISTINCT needs little memory for any input, so it becomes an estimate, with a warning, when its allowance is used up. */
class DistinctCount implements Accumulator {
  private exact: DistinctValues | undefined;
  private hashes = sketch.initial;

  constructor(
    private readonly memory: Memory,
    private readonly allowance: { bytes: number },
    private readonly environment: Environment,
  ) {
    const charge = (bytes: number) => {
      allowance.bytes -= bytes;
      memory.charge(bytes);
    };
    this.exact = new DistinctValues({ charge }, (values) => values.length);
  }

  add([value = null]: readonly Value[]): void {
    if (value === null) return;
    if (this.allowance.bytes <= 0) this.estimate();
    if (this.exact) this.exact.add([value]);
    else this.keep(sketch.add(this.hashes, value as never));
  }

  merge(other: DistinctCount): void {
    if (this.exact && other.exact) return this.exact.merge(other.exact);
    this.estimate();
    other.estimate();
    this.keep(sketch.merge(this.hashes, other.hashes));
    other.keep([]);
  }

  result(): Value {
    if (this.exact) return this.exact.result();
    const count = sketch.result(this.hashes);
    if (count !== this.hashes.length) this.environment.warn?.(DEPARTURES.estimatedCount);
    return count;
  }

  private estimate(): void {
    const { exact } = this;
    if (exact === undefined) return;
    this.exact = undefined;
    this.memory.charge(-exact.bytes);
    for (const value of exact.values.values()) this.add([value]);
  }

  private keep(hashes: readonly number[]): void {
    this.memory.charge((hashes.length - this.hashes.length) * bytesOfValue(0));
    this.hashes = hashes;
  }
}

class Histogram implements Accumulator {
  private readonly counts = new Map<Value, number>();

  constructor(private readonly memory: Memory) {}

  add([key = null]: readonly Value[], rows = 1): void {
    if (key === null) return;
    const count = this.counts.get(key);
    if (count === undefined) this.memory.charge(bytesOfValue([key, rows]));
    this.counts.set(count === undefined ? copyValue(key) : key, (count ?? 0) + rows);
  }

  merge(other: Histogram): void {
    for (const [key, rows] of other.counts) {
      this.memory.charge(-bytesOfValue([key, rows]));
      this.add([key], rows);
    }
  }

  result(): Value {
    return this.counts;
  }
}
