import type { AggregateFunction } from "../definition";
import { byOffsetFunctions } from "./by-offset";
import { collectingFunctions } from "./collecting";
import { countDistinct } from "./count-distinct";
import { numericFunctions } from "./numeric";

export const aggregateFunctions: readonly AggregateFunction[] = [
  ...numericFunctions,
  ...collectingFunctions,
  ...byOffsetFunctions,
  countDistinct,
];
