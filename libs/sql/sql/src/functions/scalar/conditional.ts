// The functions that choose one of their arguments. A `strict` variant (overload) returns NULL for a NULL argument, a
// `nullable` one receives NULLs, and a `bound` one is created for each call in a statement.

import { type Decimal, Types, type Value } from "@moldau/rows";
import { commonType, type DecimalType } from "../../values/common-type";
import { compareValues, valuesEqual } from "../../values/compare";
import { converterOf, unchanged } from "../../values/convert";
import { paddingOf } from "../../values/database-types";
import { bound, nullable, scalarsOf } from "../definition";

const scalar = scalarsOf("CONDITIONAL");

function extreme(name: string, description: string, sign: number) {
  const pick = (...values: Value[]) =>
    values.reduce((best, value) =>
      value !== null && (best === null || sign * compareValues(value, best) > 0) ? value : best,
    );
  const kinds = ["INT", "BIGINT", "DOUBLE", "STRING", "BYTES", "DATE", "TIME", "TIMESTAMP", "TIME(6)", "TIMESTAMP(6)"];
  return scalar(name, description, ...kinds.map((kind) => nullable(`first ${kind}, others ${kind}...`, kind, pick)), {
    parameters: "first DECIMAL, others DECIMAL...",
    returns: "DECIMAL",
    acceptsNull: true,
    resultType: (types) => types.reduce((a, b) => commonType(a, b)!),
    bind:
      ({ resultType }) =>
      (...values: Value[]) =>
        (pick(...values) as Decimal | null)?.fit(resultType as DecimalType) ?? null,
  });
}

export const conditionalFunctions = [
  scalar(
    "COALESCE",
    "The first argument that is not NULL.",
    nullable("first T, others T...", "T", (...values: Value[]) => values.find((value) => value !== null) ?? null),
  ),
  scalar(
    "IFNULL",
    "The value, or the alternative if the value is NULL.",
    nullable("value T, [alternative T]", "T", (value: Value, alternative: Value = null) => value ?? alternative),
  ),
  scalar("NULLIF", "NULL if the arguments are equal, otherwise the first.", {
    ...bound("value T, other T", "T", ({ resultType }) => {
      const compared = paddingOf(resultType) ? converterOf(resultType, Types.STRING)! : unchanged;
      return (value: Value, other: Value) => (valuesEqual(compared(value), compared(other)) ? null : value);
    }),
    acceptsNull: true,
  }),
  extreme("GREATEST", "The greatest argument that is not NULL.", 1),
  extreme("LEAST", "The least argument that is not NULL.", -1),
  scalarsOf("OTHER")(
    "AS_VALUE",
    "Copies a key column into the value of the row.",
    nullable("key T", "T", (key: Value) => key),
  ),
];
