import type { ScalarFunction } from "../definition";
import { byteFunctions } from "./bytes";
import { collectionFunctions } from "./collections";
import { conditionalFunctions } from "./conditional";
import { dateFunctions } from "./dates";
import { jsonFunctions } from "./json";
import { mathFunctions } from "./math";
import { regexpFunctions } from "./regexp";
import { stringFunctions } from "./strings";
import { urlFunctions } from "./urls";

export const scalarFunctions: readonly ScalarFunction[] = [
  ...mathFunctions,
  ...conditionalFunctions,
  ...collectionFunctions,
  ...stringFunctions,
  ...regexpFunctions,
  ...byteFunctions,
  ...jsonFunctions,
  ...dateFunctions,
  ...urlFunctions,
];
