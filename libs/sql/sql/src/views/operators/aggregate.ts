// Maintains GROUP BY and DISTINCT of a view. A change is a row with a weight: the number of copies that are added, or
// removed if it is negative. Each group stores its number of rows and the state of each aggregate. MIN, MAX and calls with
// DISTINCT also keep their values in a bag (a stored multiset), so that a removal can be applied. The cost of a change does
// not grow with its group, except for the functions that collect values.

import { type DataType, type Row, Types, type Value, ValueError } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { bindAggregate, columnAt } from "../../expressions";
import type { Aggregator } from "../../functions/definition";
import { BUILT_IN_AGGREGATES } from "../../functions/postgresql";
import { Compiler } from "../../planner/layout";
import { abbreviate, type Call, notInViews } from "../../syntax";
import { canonicalText, isContainer } from "../../values/compare";
import { meaningOf } from "../../values/meanings";
import { compileCollecting, needsAllRows } from "../functions/over-rows";
import { type NodeOf, outputOf } from "../logical/nodes";
import { isSameRow } from "../state/identity";
import { sortOrderOf } from "../state/sort-order";
import type { BagShape, Change, OperatorState } from "../state/state";
import { type Account, accountOf, type OperatorContext } from "./account";
import { copiesOf, joined, keyingOf, type Operator, typesOf } from "./operator";

type Next = (total: Value, key: Row, changes: readonly Change[]) => Value;

/** One aggregate call. `open` returns the function that applies a group's changes to its state. */
interface Maintained {
  readonly type: DataType;
  readonly initial: Value;
  /** `place` has the name and the key types of this call's bag. */
  open(state: OperatorState, place: Pick<BagShape, "name" | "key">): Next;
  result(this: void, total: Value): Value;
}

type Bound = ReturnType<typeof bindAggregate>;

/**
 * Adds or removes `weight` copies of a row. The states are sums, so repeated doubling needs only a logarithmic number of
 * merges.
 */
function withCopies(aggregator: Aggregator, state: Value, args: readonly Value[], weight: number): Value {
  const step = weight > 0 ? aggregator.add : aggregator.undo!;
  if (Math.abs(weight) === 1) return step(state, ...(args as never[]));
  let [total, power] = [state, step(aggregator.initial, ...(args as never[]))];
  for (let rest = Math.abs(weight); rest > 0; rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) total = aggregator.merge(total, power);
    power = aggregator.merge(power, power);
  }
  return total;
}

/** A change reads all values of its group. The state is the result. */
function collected(compiler: Compiler, call: Call, account: Account): Maintained {
  const { type, entryTypes, entryOf, result } = compileCollecting(call, compiler);
  const guarded = compiler.guarded(call, result as (entries: Row) => Value, null);
  const subject = `A group of ${call.name.text}`;
  const open: Maintained["open"] = (state, place) => {
    const values = state.bag({ ...place, row: entryTypes });
    return (total, key, changes) => {
      let hasChanged = false;
      for (const { row, weight } of changes) {
        account.weight = weight;
        const entry = entryOf(row);
        if (!entry) continue;
        values.add(key, { row: entry, weight });
        hasChanged = true;
      }
      account.weight = 0;
      if (!hasChanged) return total;
      const rows = copiesOf(values, key, subject).map(({ entry }) => entry.row);
      account.spend(rows.length);
      return account.forKey(call, key, () => guarded(rows));
    };
  };
  return { type, initial: null, open, result: (total) => total };
}

/** MIN and MAX. The state is the result. */
function extreme({ name, type, args, filter }: Bound, { at }: Call, account: Account): Maintained {
  const argument = args[0]!;
  const ordered = columnAt(0, meaningOf(type) === "json" ? Types.STRING : type);
  const order = sortOrderOf([{ ...ordered, descending: name === "MAX", at }]);
  const open: Maintained["open"] = (state, place) => {
    const values = state.sortedBag({ ...place, row: [type] }, order);
    return (total, key, changes) => {
      let first = total;
      // Only the bag knows what follows a removed result, and which of two values of equal rank comes first.
      let needsScan = false;
      for (const { row, weight } of changes) {
        account.weight = weight;
        const value = filter && !filter(row) ? null : argument(row);
        if (value === null) continue;
        values.add(key, { row: [value], weight });
        const place = first === null ? -1 : order.compare(value, first);
        if (place < 0 && weight > 0) first = value;
        else if (place <= 0) needsScan = true;
      }
      if (!needsScan) return first;
      first = null;
      values.scan(key, ({ row }) => {
        first = row[0]!;
        return false;
      });
      return first;
    };
  };
  return { type, initial: null, open, result: (total) => total };
}

const isPlain = (value: Value) => typeof value === "string" || (typeof value === "number" && !Object.is(value, -0));

/** A value that is not plain can have several representations, so a list with its canonical text stands for it. */
function identityOf(value: Value): Value {
  if (value === 0) return 0;
  return isPlain(value) ? value : [canonicalText(value)];
}

const textOf = (identity: Value) => (Array.isArray(identity) ? (identity[0] as string) : canonicalText(identity));

/** The function sees only the first copy of each value. */
function ofDistinct({ args, filter }: Bound, aggregator: Aggregator, account: Account): Maintained["open"] {
  return (state, place) => {
    const values = state.bag({ ...place, row: [], print: (row) => `[${row.map(textOf).join()}]` });
    return (earlier, key, changes) => {
      let total = earlier;
      for (const { row, weight } of changes) {
        account.weight = weight;
        if (filter && !filter(row)) continue;
        const given = args.map((evaluate) => evaluate(row));
        const before = values.add(key, { row: given.every(isPlain) ? given : given.map(identityOf), weight });
        if (before === 0 || before + weight === 0) total = withCopies(aggregator, total, given, Math.sign(weight));
      }
      return total;
    };
  };
}

function ofAll({ args, filter }: Bound, aggregator: Aggregator, account: Account): Next {
  const only = args.length === 1 ? args[0] : undefined;
  return (earlier, _key, changes) => {
    let total = earlier;
    for (const { row, weight } of changes) {
      account.weight = weight;
      if (filter && !filter(row)) continue;
      if (weight === 1 && only) total = aggregator.add(total, only(row) as never);
      else if (weight === 1 && args.length === 0) total = aggregator.add(total);
      else {
        const given = args.map((evaluate) => evaluate(row));
        total = withCopies(aggregator, total, given, weight);
      }
    }
    return total;
  };
}

function maintained(compiler: Compiler, call: Call, account: Account): Maintained {
  const { functions } = compiler.context;
  if (needsAllRows(call, functions)) return collected(compiler, call, account);
  const bound = bindAggregate(call, compiler.scope(call));
  const { name } = bound;
  if (name === "MIN" || name === "MAX") return extreme(bound, call, account);
  const aggregator = bound.bound.reversible ?? bound.bound;
  if (!aggregator.undo || isContainer(bound.type) || name === "ATTR" || !BUILT_IN_AGGREGATES.has(functions.find(name)!))
    throw notInViews(`the aggregate function ${name}`, call.at, "Use it in the query that reads the view.");
  const open = call.distinct ? ofDistinct(bound, aggregator, account) : () => ofAll(bound, aggregator, account);
  return { type: aggregator.stateType, initial: aggregator.initial, open, result: aggregator.result };
}

export function aggregate({ from, keys, calls }: NodeOf<"aggregate">, context: OperatorContext): Operator {
  const { environment } = context;
  const compiler = new Compiler(outputOf(from), context);
  const account = accountOf(context);
  const functions = calls.map(({ expression }) => maintained(compiler, expression, account));
  const keying = keyingOf(
    compiler,
    keys.map(({ expression }) => expression),
  );
  const initial: Row = [0, ...functions.map((each) => each.initial)];
  // Without GROUP BY, there is a result even if there are no rows.
  const isTotal = keys.length === 0;

  const resultsOf = (group: Row, report?: typeof environment.report): Row =>
    functions.map(({ result }, index) => {
      try {
        return result(group[index + 1]!);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        report?.(`${abbreviate(idOf(calls[index]!.expression))} is NULL: ${error.message}.`, { isInexact: true });
        return null;
      }
    });

  return {
    kind: "aggregate",
    inputs: [keying],
    placedBy: keys.map(({ id }) => id),
    wakes: isTotal ? "atStart" : undefined,
    prefersBatches: true,
    open({ state, emit }) {
      const groups = state.cells({ key: keying.types, value: [Types.BIGINT, ...typesOf(functions)] });
      const steps = functions.map((each, index) => each.open(state, { name: String(index), key: keying.types }));
      return (key, inputs) => {
        const changes = inputs[0]!;
        const stored = groups.get(key);
        const before = stored ?? initial;
        let count = before[0] as number;
        for (const { weight } of changes) count += weight;
        const after = new Array<Value>(before.length);
        after[0] = count;
        for (let index = 0; index < steps.length; index++)
          after[index + 1] = steps[index]!(before[index + 1]!, key, changes);
        account.weight = 0;
        const isPresent = count > 0 || isTotal;
        if (stored ? isSameRow(stored, after) : !isPresent) return;
        groups.put(key, isPresent ? after : undefined);
        const results = account.forKey(functions, key, () => isPresent && resultsOf(after, environment.report));
        if (results) emit(joined(key, results), 1);
        if (stored) emit(joined(key, resultsOf(stored)), -1);
      };
    },
  };
}
