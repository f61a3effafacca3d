// An equi-join. The store has the rows of both sides by their keys. The changes of the left side meet the earlier rows of the right
// side, and those of the right side then meet the new rows of the left side, so each pair is counted once.
import type { Row } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import type { NodeOf } from "../logical/nodes";
import type { Changes, NetChange, ViewSteps } from "./changes";
import { StoredRows } from "./stored-rows";

interface Side {
  readonly prefix: string;
  /** Whether a row without a partner is a result. */
  readonly isOuter: boolean;
  parse(this: void, text: string): Row;
  /** Without a partner, the columns of the other side are NULL. */
  pair(own: Row, other?: Row): Row;
}

export function join(
  steps: ViewSteps,
  [left, right]: readonly [Changes, Changes],
  { equalities, condition, isLeft, isFull = false }: NodeOf<"join">,
): Changes {
  const layout = [...left.layout, ...right.layout];
  const matches = condition ? steps.compiler(layout).predicate(condition) : () => true;
  const [leftNulls, rightNulls] = [left, right].map((input) => input.layout.map(() => null)) as [null[], null[]];
  const sides: readonly Side[] = [
    {
      prefix: "L",
      isOuter: isLeft,
      parse: steps.textOf(left.layout).parse,
      pair: (own, other = rightNulls) => [...own, ...other],
    },
    {
      prefix: "R",
      isOuter: isFull,
      parse: steps.textOf(right.layout).parse,
      pair: (own, other = leftNulls) => [...other, ...own],
    },
  ];
  const inputs = [left, right].map((input, side) => ({ ...input, by: equalities.map((pair) => pair[side]!) }));

  const stream = steps.keyed(steps.nameOf("join"), inputs, ({ store, emit }) => {
    const rows = new StoredRows(store, steps.context.environment);
    const change = (key: string, own: Side, other: Side, changes: readonly NetChange[]): void => {
      const found = changes.map(() => 0);
      for (const stored of rows.scan(other.prefix + key)) {
        const partner = other.parse(stored.text);
        let { partners } = stored;
        for (const [index, { row, weight }] of changes.entries()) {
          const joined = own.pair(row, partner);
          if (!matches(joined)) continue;
          emit(joined, weight * stored.count);
          found[index]! += stored.count;
          partners += weight;
        }
        if (!other.isOuter || partners === stored.partners) continue;
        rows.put({ ...stored, partners });
        if (stored.partners === 0) emit(other.pair(partner), -stored.count);
        if (partners === 0) emit(other.pair(partner), stored.count);
      }
      for (const [index, each] of changes.entries()) {
        rows.add(own.prefix + key, each, own.isOuter ? found[index] : 0);
        if (own.isOuter && found[index] === 0) emit(own.pair(each.row), each.weight);
      }
    };

    return ({ key, text, inputs: changes }) => {
      for (const [index, own] of sides.entries()) {
        const ofSide = changes[index] ?? [];
        if (ofSide.length === 0) continue;
        if (!key.includes(null)) change(text, own, sides[1 - index]!, ofSide);
        else if (own.isOuter) for (const { row, weight } of ofSide) emit(own.pair(row), weight);
      }
    };
  });
  // In a full join, a right row without a partner has lost the key that placed it.
  return { layout, branches: [{ stream, isInternal: true, placedBy: isFull ? undefined : inputs[0]!.by.map(idOf) }] };
}
