import { evaluate, examples, scopeOf } from "../testing/evaluate";

const ksql = scopeOf("t TIMESTAMP(6), z INT");
const onError = (error: Error) => {
  throw error;
};
const standard = { ...ksql, onError, environment: { ...ksql.environment, isStandard: true, isStrict: true } };
const ROW = [1_706_745_599_999_137, 0];

it.each(
  examples(String.raw`
    t + INTERVAL '1 month' ==> 2024-02-29T23:59:59.999137: TIMESTAMP(6)
    t AT TIME ZONE 'Europe/Berlin' ==> 2024-02-01T00:59:59.999137: TIMESTAMP(6)
    TIMEADD(HOURS, 1, t::TIME(6)) ==> 00:59:59.999137: TIME(6)
    t BETWEEN '2024-01-31 23:59:59.9991' AND DATE '2024-02-01' ==> true: BOOLEAN
    t > DATE_TRUNC('millisecond', t) ==> true: BOOLEAN
    GREATEST(t, '9999-12-31 23:59:59.999999'::TIMESTAMP(6)) ==> 9999-12-31T23:59:59.999999: TIMESTAMP(6)
    DATE_PART('second', t) ==> 59.999137: DOUBLE
    UNIX_TIMESTAMP('1969-12-31 23:59:59.999999'::TIMESTAMP(6)) ==> -1: BIGINT`),
)("computes %s with microseconds in both dialects", (text, expected) => {
  expect([evaluate(text, ksql, ROW), evaluate(text, standard, ROW)]).toEqual([expected, expected]);
});

it.each(
  examples(String.raw`
    t = TIMESTAMP '2024-01-31 23:59:59.999137' ==> true
    t::TIMESTAMP ==> 2024-01-31 23:59:59.999137
    TIMESTAMP '2024-01-31 10:00' ==> 2024-01-31 10:00:00
    DATE_TRUNC('day', t::TIMESTAMP) AT TIME ZONE 'Europe/Berlin' ==> 2024-01-30 23:00:00+00
    t::TIMESTAMP AT TIME ZONE 'UTC' AT TIME ZONE 'Europe/Berlin' ==> 2024-02-01 00:59:59.999137
    EXTRACT(EPOCH FROM t) ==> 1706745599.999137
    ROUND(EXTRACT(DAY FROM t) / 2, 1) ==> 15.5
    DATE_PART('hour', t) / 5 ==> 4.6
    FLOOR(3) / 2 + ROUND(1) / 4 + SIGN(9) / 8 ==> 1.875
    ROUND(9.96, 1) ==> 10.0
    0.0000000001::NUMERIC ==> 0.0000000001
    CONCAT_WS(' ', 4e0, 4.75e10, 1e15, 1e-5, NULL, TRUE, TRUE::INT) ==> 4 47500000000 1e+15 1e-05 t 1
    COALESCE(z, 1 / z) ==> 0
    COALESCE('2020-01-01', t::DATE) + 1 ==> 2020-01-02
    ROUND(LEAST(1.5, 2, NULL), 1) ==> 1.5
    z = '0' AND TRUE > FALSE AND 'NaN'::DOUBLE > 1 ==> true
    '😀' > 'ｚ' ==> true
    INITCAP('a,b o''neil') ==> A,B O'Neil
    UPPER('aß ᾳ') || LOWER(' ΟΣ İ') ==> Aß ᾼ οσ i
    CONCAT('a'::CHAR(3), LENGTH('a'::CHAR(3)), 'a'::CHAR(3) = 'a ') ==> a  1t
    CONCAT_WS(' ', 0.1::REAL * 3::REAL, 0.1::REAL * 3, 1e6::REAL) ==> 0.3 0.30000000447034836 1e+06
    LENGTH(TRIM(CHR(9))) ==> 1
    LPAD('😀', 3, '*') || RPAD('ab', -1) || RPAD('c', 2, '') ==> **😀c
    REPLACE('ab', '', 'x') ==> ab
    REGEXP_REPLACE('hello', 'l', '$') ==> he$lo
    REGEXP_REPLACE('hello', '(L)', '[\1]', 'gi') ==> he[l][l]o
    CARDINALITY(STRING_TO_ARRAY('', ',')) ==> 0
    t - TIMESTAMP '2024-01-30 12:00' ==> 1 day 11:59:59.999137
    EXTRACT(EPOCH FROM (t - t::DATE) / 2) ==> 43199.999568
    TO_CHAR(t, 'FMDay, DD Mon YYYY HH12:MI pm') ==> Wednesday, 31 Jan 2024 11:59 pm
    '{"bb": 1e1, "c": [1.0]}'::JSONB ==> {"c": [1.0], "bb": 10}
    'Ada'::CITEXT = 'ada' AND 'Ada'::CITEXT <> 'ada'::TEXT ==> true
    t::TIMESTAMPTZ + (t - t) ==> 2024-01-31 23:59:59.999137+00
    CONCAT(DATE_TRUNC('day', t::TIMESTAMPTZ), ' ', TO_TIMESTAMP(0)) ==> 2024-01-31 00:00:00+00 1970-01-01 00:00:00+00
    t::TIMESTAMPTZ::TIMESTAMP ==> 2024-01-31 23:59:59.999137
    ARRAY['a', 'b c', '', NULL, 'null', 'x"y'] ==> {a,"b c","",NULL,"null","x\"y"}
    CONCAT(ARRAY[TRUE], ARRAY[1.5e0, 2e0]) ==> {t}{1.5,2}
    COALESCE(NULLIF(z, 0) * 1.50, 0)::TEXT || COALESCE(z + 1.50, 0)::TEXT ==> 01.50
    CASE WHEN z = 0 THEN 1 ELSE 2.50 END ==> 1
    (ARRAY[1])[-1] ==> null`),
)("gives %s the result of PostgreSQL in the standard dialect", (text, expected) => {
  expect(evaluate(`(${text})::TEXT`, standard, ROW)).toBe(`${expected}: STRING`);
});

it.each(["SQRT(-1)", "LN(z)", "POWER(z, -1)"])("fails to compute %s in the standard dialect", (text) => {
  expect(evaluate(text, standard, ROW)).toContain("there is no result");
});

it("rejects the text of a decimal whose places vary in PostgreSQL, but not in ksqlDB's dialect", () => {
  expect(() => evaluate("(1.0 / 4)::TEXT", standard, ROW)).toThrow("trailing zeros");
  expect(evaluate("CONCAT((1.0 / 4)::TEXT, UPPER('ß'), (0.1::REAL * 1)::TEXT)", ksql, ROW)).toBe(
    "0.250000000000SS0.1: STRING",
  );
});

it("reads an abbreviation as a fixed offset, unless the query has the zones of Java", () => {
  const text = "('2026-07-02 04:30'::TIMESTAMPTZ AT TIME ZONE 'EST')::DATE";
  const former = { ...standard, environment: { ...standard.environment, hasJavaZones: true } };
  expect([evaluate(text, standard, ROW), evaluate(text, former, ROW)]).toEqual([
    "2026-07-01: DATE",
    "2026-07-02: DATE",
  ]);
});

it("keeps ksqlDB's text of zoned times and arrays only in a persistent query", () => {
  const former = { ...standard, environment: { ...standard.environment, hasKsqlTexts: true } };
  expect(evaluate("CONCAT(t::TIMESTAMPTZ, ARRAY[1, 2]::TEXT)", former, ROW)).toBe(
    "2024-01-31 23:59:59.999137[1, 2]: STRING",
  );
  const pull = { ...former, environment: { ...former.environment, startMs: 0 } };
  expect(evaluate("ARRAY[1, 2]::TEXT", pull, ROW)).toBe("{1,2}: STRING");
});
