// The order of a sorted bag: as a comparison for memory, and as the equivalent text for stores.
import type { Row, Value } from "@moldau/rows";
import type { CompiledExpression } from "../../expressions";
import type { SortKey } from "../../syntax";
import { orderOf } from "../../values/order";
import { orderKeyOf } from "./order-key";

export interface SortOrder {
  /** The value of the only sort key, or a list with the value of each. */
  rankOf(this: void, row: Row): Value;
  compare(this: void, a: Value, b: Value): number;
  encode(this: void, rank: Value): string;
}

export type SortPart = CompiledExpression & Omit<SortKey, "expression">;

/** @throws SqlError */
export function sortOrderOf(parts: readonly SortPart[]): SortOrder {
  const orders = parts.map(orderOfPart);
  if (orders.length === 1) return orders[0]!;
  return {
    rankOf: (row) => orders.map(({ rankOf }) => rankOf(row)),
    compare(a, b) {
      for (let index = 0; index < orders.length; index++) {
        const order = orders[index]!.compare((a as Row)[index]!, (b as Row)[index]!);
        if (order !== 0) return order;
      }
      return 0;
    },
    encode: (rank) => orders.map(({ encode }, index) => encode((rank as Row)[index]!)).join(""),
  };
}

function orderOfPart(part: SortPart): SortOrder {
  const { type, evaluate, descending, nulls = descending ? "FIRST" : "LAST" } = part;
  const encode = orderKeyOf(type, part);
  const compare = orderOf(type, { isStrict: true });
  const [sign, nullSign] = [descending ? -1 : 1, nulls === "FIRST" ? -1 : 1];
  return {
    rankOf: evaluate,
    encode,
    compare(a, b) {
      if (a === null || b === null) return nullSign * (Number(a === null) - Number(b === null));
      if (typeof a === "number" && typeof b === "number") {
        if (a < b) return -sign;
        if (a > b) return sign;
      }
      return sign * compare(a, b);
    },
  };
}
