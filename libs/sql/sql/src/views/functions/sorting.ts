// ORDER BY over rows in memory.
import type { DataType, Value } from "@moldau/rows";
import type { Environment } from "../../functions";
import type { SortKey } from "../../syntax";
import { orderOf } from "../../values/order";
import { checkOrdered } from "../state/order-key";

/** Compares lists with one value for each key. As in PostgreSQL, NULL is the greatest value by default. @throws SqlError */
export function comparatorOf(keys: readonly SortKey[], types: readonly DataType[], environment: Environment) {
  const orders = keys.map(({ descending, nulls = descending ? "FIRST" : "LAST", at }, index) => {
    checkOrdered(types[index]!, at);
    return {
      compare: orderOf(types[index]!, environment),
      sign: descending ? -1 : 1,
      nullSign: nulls === "FIRST" ? -1 : 1,
    };
  });
  return (first: readonly Value[], second: readonly Value[]): number => {
    for (let index = 0; index < orders.length; index++) {
      const { compare, sign, nullSign } = orders[index]!;
      const [a, b] = [first[index]!, second[index]!];
      const order =
        a === null || b === null ? nullSign * (Number(a === null) - Number(b === null)) : sign * compare(a, b);
      if (order !== 0) return order;
    }
    return 0;
  };
}
