import type { Value } from "@moldau/rows";
import { DEPARTURES } from "../functions/departures";
import { type Call, parseExpression } from "../syntax";
import { evaluate, examples, scopeOf } from "../testing/evaluate";
import { compileAggregate, compilePredicate } from ".";

function watched(properties = new Map<string, string>()) {
  const scope = scopeOf("n INT, big BIGINT, s STRING");
  const [warnings, reports] = [new Set<string>(), [] as string[]];
  const warn = (message: string) => void warnings.add(message);
  const environment = {
    ...scope.environment,
    properties,
    warn,
    report: (message: string) => void reports.push(message),
  };
  return { scope: { ...scope, environment }, warnings, reports };
}

const namesOf = (warnings: ReadonlySet<string>) =>
  Object.entries(DEPARTURES)
    .flatMap(([name, message]) => (warnings.has(message) ? name : []))
    .join(" ") || "nothing";

it.each(
  examples(`
    n > 1 AND (s IN ('a') OR big + 1 BETWEEN 1 AND 2)  ==> nothing
    CASE WHEN n > 1 THEN TRUE END OR (n > 1) IS NOT TRUE ==> nothing
    NOT s NOT IN ('a') AND s NOT LIKE 'a' AND n > 2 * 3 ==> nothing
    s NOT IN ('a')                                     ==> negatedNull
    NOT (n = 1 OR s IS NULL)                           ==> negatedNull
    (n > 1) IS FALSE                                   ==> comparedNull
    s || 'a' = 'a'                                     ==> concatenation
    ROUND(n / 2.0) = 1                                 ==> negativeHalf
    SUBSTRING(s FROM 0 FOR 3) = 'a'                    ==> substringStart
    SUBSTRING(s, -1) = 'a'                             ==> substringStart
    SUBSTRING(s, 1, 3) = 'a' AND ROUND(n) = 1          ==> nothing
    s::BOOLEAN                                         ==> textToBoolean
    n * 1000 > 1                                       ==> integerArithmetic
    CAST(big AS INT) > CAST(ROUND(1.5) AS INT)         ==> narrowing
    CAST(1.5 AS INT) = 1                               ==> narrowing truncation
  `),
)("the condition %s warns of %s", (text, expected) => {
  const { scope, warnings } = watched();
  compilePredicate(parseExpression(text), scope);
  expect(namesOf(warnings)).toBe(expected);
});

it.each(
  examples(`
    COUNT(DISTINCT s) FILTER (WHERE n > 1)  ==> nothing
    SUM(n)                                  ==> integerSum emptySum
    AVG(n)                                  ==> emptyAverage
    STDDEV_SAMP(n)                          ==> variance
    COUNT_DISTINCT(n)                       ==> estimatedCount
  `),
)("the aggregate %s warns of %s", (text, expected) => {
  const { scope, warnings } = watched();
  compileAggregate(parseExpression(text) as Call, scope);
  expect(namesOf(warnings)).toBe(expected);
});

it("reports each result that wraps around", () => {
  const { scope, reports } = watched();
  expect(evaluate("big + 1", scope, [null, 2n ** 63n - 1n])).toBe("-9223372036854775808: BIGINT");
  expect(reports).toEqual([expect.stringContaining("BIG + 1 has wrapped around")]);
});

it.each(["COLLECT_LIST", "COLLECT_SET", "HISTOGRAM"])("%s has no hidden limit", (name) => {
  const { initial, add } = compileAggregate(parseExpression(`${name}(s)`) as Call, watched().scope);
  let state = initial;
  for (let n = 0; n < 1001; n++) state = add(state, [null, null, String(n)]);
  expect([...(state as Iterable<Value>)]).toHaveLength(1001);
});

it("reports what the limit of a collection leaves out", () => {
  const { scope, reports } = watched(new Map([["ksql.functions.collect_set.limit", "1"]]));
  const { initial, add } = compileAggregate(parseExpression("COLLECT_SET(n)") as Call, scope);
  expect([[1], [1], [2]].reduce<Value>(add, initial)).toEqual([1]);
  expect(reports).toEqual([expect.stringContaining("ksql.functions.collect_set.limit")]);
});

it("matches one character of any plane with _", () => {
  const matches = compilePredicate(parseExpression("s LIKE '%😀_a_'"), scopeOf("s STRING"));
  expect(["x😀😀a😀", "😀bac", "😀a😀"].map((text) => matches([text]))).toEqual([true, true, false]);
});

it("reports the first computed position of SUBSTRING below 1", () => {
  const { scope, reports } = watched();
  const matches = compilePredicate(parseExpression("SUBSTRING('ab', n, 1) = 'a'"), scope);
  expect([1, 0, 0].map((n) => matches([n]) && reports.length)).toEqual([0, 1, 1]);
});
