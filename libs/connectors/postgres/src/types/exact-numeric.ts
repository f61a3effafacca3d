// A `numeric` without a scale. Debezium drops its trailing zeros, and has no form for NaN and the infinities.
import { type Column, decimalType, type Representation } from "@moldau/connectors-change-capture";
import { KEEPS_SCALE, logicalText, logicalTypeOf, NON_FINITE_SCALES } from "@moldau/rows";

const plain = decimalType("precise");
const logical = logicalTypeOf(plain.schema)!;

const convert: typeof plain.convert = (text) => {
  const scale = NON_FINITE_SCALES.get(text);
  return scale === undefined ? plain.convert(text) : { scale, value: Buffer.alloc(0) };
};

export const exactNumeric: Representation<string> & Pick<Column, "asKey"> = {
  schema: { ...plain.schema, parameters: { [KEEPS_SCALE]: "true" } },
  convert,
  // The database treats 1.5 and 1.50 as the same key, so compaction and repairs must do so too.
  asKey: { schema: plain.schema, map: (value) => value && convert(withoutTrailingZeros(logicalText(logical, value))) },
};

export function withoutTrailingZeros(decimal: string): string {
  if (!decimal.includes(".")) return decimal;
  let end = decimal.length;
  while (decimal[end - 1] === "0") end--;
  return decimal.slice(0, decimal[end - 1] === "." ? end - 1 : end);
}
