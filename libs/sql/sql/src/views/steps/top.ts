// ROW_NUMBER and LIMIT. The store keeps all rows of a partition in order, because a deletion lets the next one in.
import { idOf } from "../../analysis/inputs";
import { notInViews } from "../../syntax";
import { type NodeOf, TOP_ROWS_MAX } from "../logical/nodes";
import type { Changes, ViewSteps } from "./changes";
import { orderKeyOf } from "./order-key";
import { StoredRows } from "./stored-rows";

export function top(
  steps: ViewSteps,
  input: Changes,
  { partitionBy, orderBy, limit, rank, at }: NodeOf<"top">,
): Changes {
  if (limit > TOP_ROWS_MAX) throw notInViews(`a limit of more than ${TOP_ROWS_MAX} rows`, at);
  const compiler = steps.compiler(input.layout);
  const parts = orderBy.map((key) => {
    const { type, evaluate } = compiler.value(key.expression);
    return { evaluate, encode: orderKeyOf(type, key) };
  });
  const { parse } = steps.textOf(input.layout);

  const stream = steps.keyed(steps.nameOf("top"), [{ ...input, by: partitionBy }], ({ store, emit }) => {
    const rows = new StoredRows(store, steps.context.environment);
    const firstOf = (partition: string): string[] => {
      const texts: string[] = [];
      for (const { text, count } of rows.scan(partition)) {
        for (let copy = 0; copy < count && texts.length < limit; copy++) texts.push(text);
        if (texts.length >= limit) break;
      }
      return texts;
    };
    const emitOthers = (texts: readonly string[], kept: readonly string[], weight: number): void => {
      for (const [index, text] of texts.entries())
        if (text !== kept[index]) emit(rank ? [...parse(text), index + 1] : parse(text), weight);
    };
    return ({ text: partition, inputs: [changes = []] }) => {
      const before = firstOf(partition);
      for (const change of changes)
        rows.add(`${partition}\n${parts.map(({ evaluate, encode }) => encode(evaluate(change.row))).join("")}`, change);
      const after = firstOf(partition);
      emitOthers(after, before, 1);
      emitOthers(before, after, -1);
    };
  });
  return {
    layout: [...input.layout, ...(rank ? [rank] : [])],
    branches: [{ stream, isInternal: true, placedBy: partitionBy.map(idOf) }],
  };
}
