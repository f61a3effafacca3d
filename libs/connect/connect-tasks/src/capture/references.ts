// Tests whether a row's foreign key may refer to one of the deleted parent rows. The database compares by the column's
// collation, which is unknown here, so a doubtful row counts as referring.
import type { Reference, Struct, Value } from "@moldau/connect";

/** In every collation, two such texts are equal only if they differ at most in case and in trailing spaces. */
const PLAIN_TEXT = /^[\w.@:/ -]*$/;

/**
 * Returns a text that is equal for values that the database may consider equal. Its first letter is the type: integer, text or
 * bytes. It is undefined for any other value.
 */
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

/**
 * `fields` are the columns of a foreign key, and `values` the keys of the deleted parents. Returns a test for a child row, or
 * undefined if a parent's key cannot be compared, so that any row may refer to it.
 */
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
    // A value without a token, or of another type than the parents' keys, cannot be compared here.
    const isDoubtful = tokens.some((token, at) => token?.[0] !== first[at]![0]);
    return isDoubtful || wanted.has(tokens.join());
  };
}
