// The short notation for the rules of a topic policy, in options and in plans: `1..12`, `..12`, `3..`, `3` and `delete,compact`.
import type { PolicyConfigRule } from "@moldau/client";

const NUMBER = String.raw`-?\d+(?:\.\d+)?(?:e[+-]?\d+)?`;
const RANGE = new RegExp(String.raw`^(${NUMBER})?\.\.(${NUMBER})?$`);

/** Text that is not a range or a number is a list of values. */
export function parsePolicyRule(text: string): PolicyConfigRule {
  const isOneNumber = new RegExp(`^${NUMBER}$`).test(text);
  const [range, min, max] = RANGE.exec(isOneNumber ? `${text}..${text}` : text) ?? [];
  if (range === undefined) return { values: text.split(",").map((each) => each.trim()) };
  return { ...(min && { min: Number(min) }), ...(max && { max: Number(max) }) };
}

export function policyRuleText({ min, max, values }: PolicyConfigRule): string {
  if (values !== undefined) return values.join(",");
  return min !== undefined && min === max ? String(min) : `${min ?? ""}..${max ?? ""}`;
}
