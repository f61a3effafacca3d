// ROW_NUMBER and LIMIT. It keeps all rows of a partition in order, because a deletion lets the next one in.
import type { Row } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { Compiler } from "../../planner/layout";
import { notInViews } from "../../syntax";
import { type NodeOf, outputOf, TOP_ROWS_MAX } from "../logical/nodes";
import { sortOrderOf } from "../state/sort-order";
import type { Entry } from "../state/state";
import { accountOf, type OperatorContext, weighed } from "./account";
import { joined, keyingOf, type Operator, typesOf } from "./operator";

export function top(
  { from, partitionBy, orderBy, limit, rank, at }: NodeOf<"top">,
  context: OperatorContext,
): Operator {
  if (limit > TOP_ROWS_MAX) throw notInViews(`a limit of more than ${TOP_ROWS_MAX} rows`, at);
  const compiler = new Compiler(outputOf(from), context);
  const keys = orderBy.map((key) => ({ ...key, ...compiler.value(key.expression) }));
  const order = sortOrderOf(keys);
  const account = accountOf(context);
  const computed = keys.filter(({ expression }) => expression.kind !== "column");
  const countErrors = weighed(account, (row) => computed.forEach(({ evaluate }) => evaluate(row)));
  const keying = keyingOf(compiler, partitionBy);

  return {
    kind: "top",
    inputs: [keying],
    placedBy: partitionBy.map(idOf),
    prefersBatches: true,
    open({ state, emit }) {
      const rows = state.sortedBag({ name: "", key: keying.types, row: typesOf(compiler.layout) }, order);
      const firstOf = (partition: Row): Entry[] => {
        const first: Entry[] = [];
        rows.scan(partition, (entry) => {
          for (let copy = 0; copy < entry.count && first.length < limit; copy++) first.push(entry);
          return first.length < limit;
        });
        return first;
      };
      const emitOthers = (entries: readonly Entry[], kept: readonly Entry[], weight: number): void => {
        for (const [index, entry] of entries.entries()) {
          const other = kept[index];
          if (other && rows.haveSameRow(entry, other)) continue;
          emit(rank ? joined(entry.row, [index + 1]) : entry.row, weight);
        }
      };
      return (partition, [changes = []]) => {
        const before = firstOf(partition);
        for (const change of changes) {
          countErrors(change.row, change.weight);
          rows.add(partition, change);
        }
        const after = firstOf(partition);
        emitOthers(after, before, 1);
        emitOthers(before, after, -1);
      };
    },
  };
}
