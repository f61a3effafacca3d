// The everyday functions of PostgreSQL that ksqlDB lacks. Unlike other built-in functions, they give way to an operator's own.
import { remainderInt64 } from "@moldau/rows";
import { aggregateFunctions } from "../aggregate";
import { type FunctionDefinition, scalarsOf, strict } from "../definition";
import { standardRegexps } from "../regexps/standard-regexps";
import { scalarFunctions } from "../scalar";
import { aggregates } from "./aggregates";
import { dateFunctions, standardDates } from "./dates";
import { standardMath } from "./math";
import { standardStrings, stringFunctions } from "./strings";

/** The names here, by their names in PostgreSQL. */
const SYNONYMS = {
  ARRAY_AGG: "COLLECT_LIST",
  CARDINALITY: "ARRAY_LENGTH",
  CEILING: "CEIL",
  CORR: "CORRELATION",
  LOWER: "LCASE",
  POW: "POWER",
  STDDEV: "STDDEV_SAMPLE",
  STRING_TO_ARRAY: "SPLIT",
  UPPER: "UCASE",
};

const synonyms = Object.entries(SYNONYMS).map(([name, original]): FunctionDefinition => {
  const definition = [...scalarFunctions, ...aggregateFunctions].find((each) => each.name === original)!;
  return { ...definition, name, description: `The same as ${original}.` };
});

const mod = scalarsOf("MATHEMATICAL")(
  "MOD",
  "The remainder of a division, with the sign of the dividend.",
  ...["INT", "BIGINT"].map((type) => strict(`dividend ${type}, divisor ${type}`, type, remainderInt64)),
);

export const postgresqlFunctions: readonly FunctionDefinition[] = [
  ...synonyms,
  mod,
  ...stringFunctions,
  ...dateFunctions,
  ...aggregates,
];

/** An operator's function can have the name of one of these. */
export const BUILT_IN_AGGREGATES: ReadonlySet<FunctionDefinition> = new Set(
  [...aggregateFunctions, ...postgresqlFunctions].filter(({ kind }) => kind === "AGGREGATE"),
);

const STANDARD_VARIANTS = { ...standardMath, ...standardStrings, ...standardRegexps, ...standardDates };

/** Adds PostgreSQL's meaning to a built-in function that has another one in ksqlDB's dialect. */
export function withStandardVariants(definition: FunctionDefinition): FunctionDefinition {
  const standardVariants = STANDARD_VARIANTS[definition.name];
  return standardVariants && definition.kind === "SCALAR" ? { ...definition, standardVariants } : definition;
}
