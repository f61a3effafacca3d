// Plain JavaScript can pass any option, so each call that builds a topology rejects the unknown ones.
import { unknownOptionProblem } from "@moldau/base";
import { TopologyError } from "./errors";

/** Has a property for each option of `O`, so that the compiler keeps the list complete. */
export type OptionNames<O> = Record<keyof O, 1>;

/** Serdes are always accepted, because one `{ key, value }` object is commonly spread into many calls. @throws TopologyError */
export function rejectUnknownOptions(call: string, options: unknown, names: object): void {
  if (typeof options !== "object" || options === null) return;
  const problem = unknownOptionProblem(options, { names: Object.keys(names), accepted: ["key", "value"] });
  if (problem !== undefined) throw new TopologyError(`In ${call}, ${problem}`);
}
