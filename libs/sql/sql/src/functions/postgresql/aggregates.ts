import { Types } from "@moldau/rows";
import { checkLength } from "../../values/limits";
import { spread } from "../aggregate/numeric";
import { aggregate, type Aggregator, bound } from "../definition";

type Counts = readonly [falses: number, trues: number];

function booleans(result: (counts: Counts) => boolean): Aggregator<Counts> {
  const step = (change: number) => (counts: Counts, value: boolean | null) =>
    value === null ? counts : (counts.with(Number(value), counts[Number(value)]! + change) as unknown as Counts);
  return {
    stateType: Types.struct(["FALSES", "TRUES"].map((name) => ({ name, type: Types.BIGINT }))),
    initial: [0, 0],
    add: step(1),
    undo: step(-1),
    merge: (a, b) => [a[0] + b[0], a[1] + b[1]],
    result: (counts) => (counts[0] + counts[1] === 0 ? null : result(counts)),
  };
}

function joining(separator: string): Aggregator<string | null> {
  const join = (text: string | null, more: string | null) => {
    if (text === null || more === null) return text ?? more;
    checkLength(text.length + separator.length + more.length);
    return text + separator + more;
  };
  return { stateType: Types.STRING, initial: null, add: join, merge: join, result: (text) => text };
}

function ofSpread(name: string, description: string, compute: (count: number, squares: number) => number | null) {
  return aggregate(
    name,
    description,
    bound("value DOUBLE", "DOUBLE", () => spread(compute)),
  );
}

export const aggregates = [
  aggregate(
    "BOOL_AND",
    "Whether all values are true.",
    bound("value BOOLEAN", "BOOLEAN", () => booleans(([falses]) => falses === 0)),
  ),
  aggregate(
    "BOOL_OR",
    "Whether any value is true.",
    bound("value BOOLEAN", "BOOLEAN", () => booleans(([, trues]) => trues > 0)),
  ),
  aggregate(
    "STRING_AGG",
    "The values, with a separator between them.",
    bound("value STRING, separator CONST STRING", "STRING", ({ constants }) =>
      joining((constants[1] as string | null) ?? ""),
    ),
  ),
  ofSpread("STDDEV_POP", "The population standard deviation.", (n, squares) => (n < 1 ? null : Math.sqrt(squares / n))),
  ofSpread("VAR_POP", "The population variance.", (n, squares) => (n < 1 ? null : squares / n)),
  ...["VAR_SAMP", "VARIANCE"].map((name) =>
    ofSpread(name, "The sample variance.", (n, squares) => (n < 2 ? null : squares / (n - 1))),
  ),
];
