// Some expressions are written alike in ksqlDB and in standard SQL, but mean different things: `||`, SUBSTRING,
// COUNT_DISTINCT, LIKE and casts to a time with a zone. This file rewrites them to forms that have the standard meaning in
// both dialects, such as TEXTCAT for `||`. The formatted text can then be stored and parsed again without changing its
// meaning.

import type { Expression } from "./ast";
import { isConcatenationOperator, mapChildren } from "./traverse";

/** Rewrites the whole tree. With `isStrict` false, as for pull queries in ksqlDB's dialect, only `||` is rewritten. */
export function standardForm(written: Expression, isStrict = true): Expression {
  const node = mapChildren(written, (child) => standardForm(child, isStrict));
  if (node.kind === "like" && isStrict) return { ...node, escape: node.escape ?? "\\" };
  if (node.kind === "cast" && isStrict && "hasZone" in node.type)
    return { ...node, type: { kind: "CUSTOM", name: "TIMESTAMPTZ", at: node.type.at } };
  if (node.kind !== "call") return node;
  const named = (text: string) => ({ ...node, name: { ...node.name, text } });
  if (isStrict && node.name.text === "SUBSTRING") return named("SUBSTR");
  if (isStrict && node.name.text === "COUNT_DISTINCT") return { ...named("COUNT"), distinct: true };
  return isConcatenationOperator(node) ? named("TEXTCAT") : node;
}
