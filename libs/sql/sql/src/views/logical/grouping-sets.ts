// GROUPING SETS, ROLLUP and CUBE: the union of one aggregation for each set. The keys that a set lacks are NULL in its rows.
import { Types } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { type Call, descendantsOf, type Expression, rewrite, SqlError } from "../../syntax";
import { literal } from "./build";
import type { Lift } from "./clock";
import type { Columns } from "./columns";
import { aggregation, type Grouping } from "./grouping";
import { outputOf, type ViewNode } from "./nodes";

/** The result of GROUPING is an INTEGER with one bit for each argument. */
const ARGUMENTS_MAX = 31;

const isGroupingCall = (node: Expression): node is Call => node.kind === "call" && node.name.text === "GROUPING";

/** `sets` have indexes into `groupBy`. `lift` turns an expression over the rows into one over the groups. @throws SqlError */
export function aggregationBySets(
  from: ViewNode,
  grouping: Grouping,
  sets: readonly (readonly number[])[],
  columns: Columns,
): { node: ViewNode; lift: Lift } {
  const { groupBy, calls, later } = grouping;
  // A primary key does not stand for its table's columns here, because some sets lack it.
  const aggregate = (keys: readonly Expression[]) =>
    aggregation(from, { ...grouping, groupBy: keys, later: [] }, columns);
  // This aggregation is not run. It provides the columns of the union.
  const whole = aggregate(groupBy);
  const outputs = new Map(outputOf(whole.node).map((column) => [column.id, column]));
  const results = new Map([...groupBy, ...calls].map((each) => [idOf(whole.keyFor(each)), each]));
  const masks = new Map(
    later
      .flatMap((each) => descendantsOf(each))
      .filter(isGroupingCall)
      .map((call) => [idOf(call), columns.computed("GROUPING", checked(call, groupBy), Types.INTEGER)]),
  );
  const inputs = sets.map((set): ViewNode => {
    const keys = set.map((index) => groupBy[index]!);
    const { node, keyFor } = aggregate(keys);
    const present = new Set([...keys, ...calls].map(idOf));
    const values = [...results].map(([id, each]) => {
      const column = outputs.get(id)!;
      return { ...column, expression: present.has(idOf(each)) ? keyFor(each) : literal(column.type, null, each.at) };
    });
    const bits = [...masks.values()].map(({ expression: { args, at }, ...column }) => {
      const mask = args.reduce((sum, key) => 2 * sum + Number(!present.has(idOf(key))), 0);
      return { ...column, expression: literal(Types.INTEGER, mask, at) };
    });
    return { kind: "project", from: node, columns: [...values, ...bits] };
  });
  return {
    node: inputs.length > 1 ? { kind: "union", inputs } : inputs[0]!,
    lift(expression) {
      // A constant needs no column in an ordinary aggregation, but here it is NULL in the sets that lack it.
      if (expression.kind === "literal" && groupBy.some((key) => idOf(key) === idOf(expression)))
        return whole.keyFor(expression);
      return whole.lift(
        rewrite(expression, (node) => (isGroupingCall(node) ? masks.get(idOf(node))?.reference : undefined)),
      );
    },
  };
}

function checked(call: Call, groupBy: readonly Expression[]): Call {
  const { args, at } = call;
  const keys = new Set(groupBy.map(idOf));
  if (args.length > 0 && args.length <= ARGUMENTS_MAX && args.every((each) => keys.has(idOf(each)))) return call;
  throw new SqlError(`GROUPING takes 1 to ${ARGUMENTS_MAX} expressions of GROUP BY.`, at);
}
