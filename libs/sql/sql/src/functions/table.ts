import type { Value } from "@moldau/rows";
import type { List } from "../values/compare";
import { checkElements } from "../values/limits";
import { bound, type TableFunction } from "./definition";

function cube(list: List): List[] {
  const rowCount = 2 ** list.filter((value) => value !== null).length;
  // Each element copies the rows built so far, so even a list of NULLs, which yields one row, takes quadratic work.
  checkElements(list.length * Math.max(list.length, rowCount));
  return list.reduce<Value[][]>(
    (rows, value) =>
      rows.flatMap((row) =>
        value === null
          ? [[...row, null]]
          : [
              [...row, null],
              [...row, value],
            ],
      ),
    [[]],
  );
}

export const tableFunctions: readonly TableFunction[] = [
  {
    kind: "TABLE",
    name: "EXPLODE",
    category: "TABLE",
    description: "One row for each element of the array.",
    variants: [bound("array ARRAY<T>", "T", () => (list: List) => list)],
  },
  {
    kind: "TABLE",
    name: "CUBE_EXPLODE",
    category: "TABLE",
    description: "One row for each way to replace elements of the array with NULL.",
    variants: [bound("array ARRAY<T>", "ARRAY<T>", () => cube)],
  },
];
