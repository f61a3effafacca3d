// Appends a value that depends on the time. It keeps all rows, in the order of what is compared with the time, and the time for which
// they were last passed on. When the time advances, only the rows between the old and the new bound are computed again.
import type { Row } from "@moldau/rows";
import { Compiler } from "../../planner/layout";
import { valuesEqual } from "../../values/compare";
import { CLOCK } from "../logical/clock";
import { type NodeOf, outputOf } from "../logical/nodes";
import { sortOrderOf } from "../state/sort-order";
import { NO_KEY, type Visit } from "../state/state";
import { accountOf, type OperatorContext } from "./account";
import { joined, keyingOf, type Operator, typesOf } from "./operator";

export function clock({ from, column, range }: NodeOf<"clock">, context: OperatorContext): Operator {
  const compiler = new Compiler(outputOf(from), context);
  const { layout } = compiler;
  const { evaluate } = new Compiler([...layout, CLOCK], context).value(column.expression);
  const account = accountOf(context);
  /** `time` is a row with the time. The value takes its place. */
  const resultAt = (time: Row, row: Row, weight: number): Row => {
    const result = joined(row, time);
    account.weight = weight;
    result[layout.length] = evaluate(result);
    account.weight = 0;
    return result;
  };
  const order = range && sortOrderOf([{ ...compiler.value(range.by), descending: false, at: range.by.at }]);
  const boundAt = new Compiler([CLOCK], context).value(range?.bound ?? column.expression).evaluate;

  return {
    kind: "clock",
    inputs: [keyingOf(compiler, [])],
    placedBy: [],
    wakes: "withTime",
    prefersBatches: true,
    open({ state, emit, nowMs: wallMs }) {
      const shape = { name: "rows", row: typesOf(layout) };
      const sorted = order && state.sortedBag(shape, order);
      const rows = sorted ?? state.bag(shape);
      const time = state.time();
      /** Returns whether a row has changed. */
      const advance = (earlier: Row, later: Row): boolean => {
        const bounds = [boundAt(earlier), boundAt(later)] as const;
        if (valuesEqual(...bounds)) return false;
        let hasChanged = false;
        const computeAgain: Visit = ({ row, count }) => {
          const [old, current] = [resultAt(earlier, row, -count), resultAt(later, row, count)];
          if (valuesEqual(old.at(-1)!, current.at(-1)!)) return;
          emit(current, count);
          emit(old, -count);
          hasChanged = true;
        };
        if (sorted && !bounds.includes(null)) sorted.scanBetween(NO_KEY, bounds, computeAgain);
        else rows.scan(NO_KEY, computeAgain);
        return hasChanged;
      };
      return (_key, [changes = []]) => {
        const storedMs = time.get();
        // The time of a view does not go back when its task moves to a server with a slower clock.
        const nowMs = Math.max(wallMs(), storedMs ?? -Infinity);
        const now = [nowMs];
        const hasChanged = storedMs !== undefined && advance([storedMs], now);
        // While no row changes, the stored time stays as good as the current one, so an idle view writes nothing.
        if (hasChanged || changes.length > 0) time.set(nowMs);
        for (const change of changes) {
          rows.add(NO_KEY, change);
          emit(resultAt(now, change.row, change.weight), change.weight);
        }
      };
    },
  };
}
