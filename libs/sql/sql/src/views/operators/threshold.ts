// Passes the rows whose value is above or below that of a scalar subquery. It keeps them in the order of that value, and the
// subquery's row. When that row changes, only the rows between the old and the new bound are compared again.
import type { Row } from "@moldau/rows";
import { Compiler } from "../../planner/layout";
import { valuesEqual } from "../../values/compare";
import { type NodeOf, outputOf } from "../logical/nodes";
import { sortOrderOf } from "../state/sort-order";
import { NO_KEY, type Visit } from "../state/state";
import { accountOf, type OperatorContext, weighed } from "./account";
import { joined, keyingOf, type Operator, typesOf } from "./operator";

export function threshold(node: NodeOf<"join">, context: OperatorContext): Operator {
  const [left, right] = [new Compiler(outputOf(node.left), context), new Compiler(outputOf(node.right), context)];
  const matches = new Compiler([...left.layout, ...right.layout], context).predicate(node.condition!);
  const by = left.value(node.threshold!.by);
  const boundOf = right.value(node.threshold!.bound).evaluate;
  const order = sortOrderOf([{ ...by, descending: false, at: node.condition!.at }]);
  const account = accountOf(context);
  const valueOf = weighed(account, by.evaluate);
  const nulls = right.layout.map(() => null);
  const passes = (row: Row, partner: Row) => Number(matches(joined(row, partner)));

  return {
    kind: "threshold",
    inputs: [keyingOf(left, []), keyingOf(right, [])],
    placedBy: [],
    prefersBatches: true,
    open({ state, emit }) {
      const rows = state.sortedBag({ name: "rows", row: typesOf(left.layout) }, order);
      const subquery = state.bag({ name: "bound", row: typesOf(right.layout) });
      /** A new row can arrive before the removal of the old one. Either will do meanwhile. */
      const subqueryRow = (): Row => {
        let first: Row = nulls;
        subquery.scan(NO_KEY, ({ row }) => {
          first = row;
          return false;
        });
        return first;
      };
      const move = (before: Row, after: Row): void => {
        const bounds = [boundOf(before), account.forKey(node, NO_KEY, () => boundOf(after))] as const;
        if (valuesEqual(...bounds)) return;
        const compareAgain: Visit = ({ row, count }) => {
          account.spend(1);
          const change = passes(row, after) - passes(row, before);
          if (change !== 0) emit(joined(row, nulls), change * count);
        };
        if (bounds.includes(null)) rows.scan(NO_KEY, compareAgain);
        else rows.scanBetween(NO_KEY, bounds, compareAgain);
      };
      return (_key, [ofRows = [], ofBound = []]) => {
        const before = subqueryRow();
        for (const change of ofBound) subquery.add(NO_KEY, change);
        const after = ofBound.length > 0 ? subqueryRow() : before;
        if (after !== before) move(before, after);
        for (const change of ofRows) {
          if (valueOf(change.row, change.weight) === null) continue;
          rows.add(NO_KEY, change);
          if (passes(change.row, after)) emit(joined(change.row, nulls), change.weight);
        }
      };
    },
  };
}
