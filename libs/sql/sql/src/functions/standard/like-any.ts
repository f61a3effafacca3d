// LIKE ANY, for an array whose elements are not written out. The parser chooses the function.
import { likeMatcher } from "../../expressions/like";
import type { List } from "../../values/compare";
import { simpleLowerCase } from "../../values/letter-case";
import { parseArrayText } from "../../values/meanings";
import { budgetOf } from "../../values/row-budget";
import { bound, type VariantsByName } from "../definition";

function likeAny({ ignoresCase = false, isNegated = false }): VariantsByName[string] {
  const fold = ignoresCase ? simpleLowerCase : (text: string) => text;
  return ["ARRAY<STRING>", "STRING"].map((type) => ({
    ...bound(`text STRING, patterns ${type}`, "BOOLEAN", ({ environment }) => {
      const budget = budgetOf(environment);
      const matches = (text: string, pattern: string): boolean => {
        budget.charge(((1 + text.length) * pattern.length) / 16);
        return likeMatcher(fold(pattern), "\\")(fold(text)) !== isNegated;
      };
      return (text: string | null, given: List | string | null) => {
        const patterns = typeof given === "string" ? parseArrayText(given) : given;
        if (patterns === null || text === null) return patterns?.length === 0 ? false : null;
        if (patterns.some((each) => each !== null && matches(text, each as string))) return true;
        return patterns.includes(null) ? null : false;
      };
    }),
    acceptsNull: true,
  }));
}

export const likeAnyFunctions: VariantsByName = {
  LIKE_ANY: likeAny({}),
  ILIKE_ANY: likeAny({ ignoresCase: true }),
  NOT_LIKE_ANY: likeAny({ isNegated: true }),
  NOT_ILIKE_ANY: likeAny({ ignoresCase: true, isNegated: true }),
};
