import { compilePredicate } from "../expressions";
import { parseExpression } from "../syntax";
import { environment } from "../testing/environment";
import { scopeOf } from "../testing/evaluate";

/** Each reading of the clock takes 100 ms. */
function withSlowClock(condition: string) {
  let nowMs = 0;
  const scope = { ...scopeOf("s STRING"), environment: { ...environment, now: () => (nowMs += 100) } };
  return compilePredicate(parseExpression(Array(300).fill(condition).join(" OR ")), scope);
}

it.each(["LEN(s) = 0", "s LIKE '_b'", "s < s", "s IN ('b')", "REGEXP_EXTRACT('^a', s) = 'b'"])(
  "ends many evaluations of %s on a large value, and starts a new count for the next row",
  (condition) => {
    const matches = withSlowClock(condition);
    expect(() => matches(["a".repeat(200_000)])).toThrow("more than 1000 ms for one record");
    expect(matches(["a".repeat(1000)])).toBe(false);
  },
);
