// Maintains an equi-join of a view. A change is a row with a weight: the number of copies that are added, or removed if it
// is negative. Both sides keep their rows by key. The changes of the left side meet the earlier rows of the right side, and
// those of the right side then meet the new rows of the left side, so each pair is counted once. A row of an outer side also
// stores its number of partners, and is emitted with NULLs while that is zero.

import type { Row } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import { Compiler } from "../../planner/layout";
import { type NodeOf, outputOf } from "../logical/nodes";
import type { Bag, Change } from "../state/state";
import { accountOf, type OperatorContext, weighed } from "./account";
import { joined, keyingOf, type Operator, typesOf } from "./operator";

interface Side {
  readonly rows: Bag;
  /** Whether a row without a partner is a result. */
  readonly isOuter: boolean;
  /** Without a partner, the columns of the other side are NULL. */
  pair(own: Row, other?: Row): Row;
}

/** The names of the bags of the left and the right side. */
export const SIDE_NAMES = ["L", "R"] as const;

export function join(node: NodeOf<"join">, context: OperatorContext): Operator {
  const { equalities, condition, isLeft, isFull = false } = node;
  const layouts = [outputOf(node.left), outputOf(node.right)];
  const account = accountOf(context);
  const matches = condition && weighed(account, new Compiler(layouts.flat(), context).predicate(condition));
  const [leftNulls, rightNulls] = layouts.map((layout) => layout.map(() => null)) as [null[], null[]];
  const inputs = layouts.map((layout, side) =>
    keyingOf(
      new Compiler(layout, context),
      equalities.map((pair) => pair[side]!),
    ),
  );

  return {
    kind: "join",
    inputs,
    // In a full join, a right row without a partner has lost the key that placed it.
    placedBy: isFull ? undefined : inputs[0]!.by.map(idOf),
    prefersBatches: false,
    open({ state, emit }) {
      const rowsOf = (side: 0 | 1) =>
        state.bag({ name: SIDE_NAMES[side], key: inputs[side]!.types, row: typesOf(layouts[side]!) });
      const left: Side = { rows: rowsOf(0), isOuter: isLeft, pair: (own, other = rightNulls) => joined(own, other) };
      const right: Side = { rows: rowsOf(1), isOuter: isFull, pair: (own, other = leftNulls) => joined(other, own) };

      const change = (key: Row, own: Side, other: Side, changes: readonly Change[]): void => {
        const partnerCounts = own.isOuter ? changes.map(() => 0) : undefined;
        if (!key.includes(null)) {
          other.rows.scan(key, (stored) => {
            const { row: partner, count, partners: before } = stored;
            let partners = before;
            account.spend(changes.length);
            for (let index = 0; index < changes.length; index++) {
              const { row, weight } = changes[index]!;
              const pair = own.pair(row, partner);
              if (matches && !matches(pair, weight * count)) continue;
              emit(pair, weight * count);
              if (partnerCounts) partnerCounts[index]! += count;
              partners += weight;
            }
            if (!other.isOuter || partners === before) return;
            other.rows.setPartners(stored, partners);
            if (before === 0) emit(other.pair(partner), -count);
            if (partners === 0) emit(other.pair(partner), count);
          });
          for (let index = 0; index < changes.length; index++)
            own.rows.add(key, changes[index]!, partnerCounts?.[index]);
        }
        if (!partnerCounts) return;
        for (const [index, { row, weight }] of changes.entries())
          if (partnerCounts[index] === 0) emit(own.pair(row), weight);
      };

      return (key, changes) => {
        if (changes[0]!.length > 0) change(key, left, right, changes[0]!);
        if (changes[1]!.length > 0) change(key, right, left, changes[1]!);
      };
    },
  };
}
