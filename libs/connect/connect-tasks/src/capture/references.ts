// Tests whether a row's foreign key may refer to one of the deleted parent rows. The database compares by the column's
// collation, which is unknown here, so a doubtful row counts as referring.
import type { Reference, Struct, Value } from "@moldau/connect";

/** In every collation, two such texts are equal only if they differ at most in case and in trailing spaces. */
const PLAIN_TEXT = /^[\w.@:/ -]*$/;

/** Equal values have the same token, whose first letter is their type. Undefined if the value has none. */
function tokenOf(value: Value): string | undefined {
  // The events of an unsigned bigint may have its large values as negative ones.
  if (typeof value === "bigint" || Number.isSafeInteger(value))
    return `i${BigInt.asUintN(64, BigInt(value as number))}`;
  if (typeof value === "string") return PLAIN_TEXT.test(value) ? `t${value.trimEnd().toLowerCase()}` : undefined;
  return value instanceof Uint8Array
    ? `b${Buffer.from(value)
        .toString("hex")
        .replace(/(00)+$/, "")}`
    : undefined;
}

/** Returns undefined if any row may refer to a parent. */
export function referenceTest({ fields, values }: Reference): ((row: Struct) => boolean) | undefined {
  // A null refers to nothing.
  const tuples = values.filter((tuple) => !tuple.includes(null)).map((tuple) => tuple.map(tokenOf));
  if (tuples.some((tuple) => tuple.includes(undefined))) return undefined;
  const wanted = new Set(tuples.map((tuple) => tuple.join()));
  const [first] = tuples;
  return (row) => {
    const own = fields.map((field) => row[field] ?? null);
    if (first === undefined || own.includes(null)) return false;
    const tokens = own.map(tokenOf);
    return tokens.some((token, at) => token?.[0] !== first[at]![0]) || wanted.has(tokens.join());
  };
}
