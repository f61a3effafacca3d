import { Decimal, Types, ValueError } from "@moldau/rows";
import { parseExpression, parseType, resolveType } from "../syntax";
import { evaluate, examples, scopeOf } from "../testing/evaluate";
import { columnAt, compileAssignment, compilePredicate } from ".";

it.each(
  examples(`
    2147483647 + 1                                 ==> -2147483648: INTEGER
    -2147483648 / -1                               ==> -2147483648: INTEGER
    ARRAY[-7 / 2, -7 % 2, 65536 * 65536]           ==> [-3, -1, 0]: ARRAY<INTEGER>
    9007199254740992 + 1                           ==> 9007199254740993: BIGINT
    9223372036854775807 + 1                        ==> -9223372036854775808: BIGINT
    1 / 0                                          ==> error: division by zero
    ARRAY[1e0 / 0, 1e7, 1e-4, 0.1 + 2e-1]          ==> [Infinity, 1.0E7, 1.0E-4, 0.30000000000000004]: ARRAY<DOUBLE>
    0.1 + 0.20                                     ==> 0.30: DECIMAL(3, 2)
    1.5 * 2                                        ==> 3.0: DECIMAL(13, 1)
    2.0 / 3.0                                      ==> 0.666667: DECIMAL(8, 6)
    -10.5 % 4.0                                    ==> -2.5: DECIMAL(2, 1)
    'a' + 'b' || 'c'                               ==> abc: STRING
    ni + 1                                         ==> null: INTEGER
    ARRAY[ni = 1, ni <> 1, ni IS NULL, ni IN (1)]  ==> [false, false, true, false]: ARRAY<BOOLEAN>
    ARRAY[NULL AND FALSE, NULL OR FALSE, NOT NULL] ==> [false, null, null]: ARRAY<BOOLEAN>
    ni IS NOT DISTINCT FROM NULL                   ==> true: BOOLEAN
    9007199254740993 > 9007199254740992            ==> true: BOOLEAN
    1.0 = 1 AND 1.0 = 1e0 AND 'a' > 'B'            ==> true: BOOLEAN
    MAP('a' := 1, 'b' := 2) = MAP('b' := 2.0, 'a' := 1) ==> true: BOOLEAN
    DATE '2024-01-02' < TIMESTAMP '2024-01-02T00:01' ==> true: BOOLEAN
    TIME '10:00' BETWEEN '09:00' AND '10:00'       ==> true: BOOLEAN
    4 IN (1.5, '4.00') AND '1.0' IN (TRUE, 1.0)    ==> true: BOOLEAN
    ARRAY['abc' LIKE 'a_c', 'abc' LIKE '%b%', 'aba' LIKE 'ab%ba', 'abc' LIKE 'a.c'] ==> [true, true, false, false]: ARRAY<BOOLEAN>
    '5%' LIKE '_!%' ESCAPE '!'                     ==> true: BOOLEAN
    CASE WHEN ni > 0 THEN 1 / 0 ELSE 2.5 END       ==> 2.5: DECIMAL(11, 1)
    CASE 2 WHEN 1 THEN 'a' WHEN 2 THEN 'b' END     ==> b: STRING
    ARRAY[CAST(1e10 AS INT), CAST(4294967297 AS INT), CAST(-1.9 AS INT)] ==> [2147483647, 1, -1]: ARRAY<INTEGER>
    CAST(1e30 AS BIGINT)                           ==> 9223372036854775807: BIGINT
    CAST('1.25' AS DECIMAL(2, 1))                  ==> 1.3: DECIMAL(2, 1)
    CAST(100 AS DECIMAL(2, 0))                     ==> error: "100" does not fit DECIMAL(2, 0)
    CAST('2147483648' AS INT)                      ==> error: 2147483648 does not fit INTEGER
    CAST(STRUCT(a := 1, b := 2) AS STRUCT<b STRING, c INT>) ==> Struct{B=2}: STRUCT<B STRING, C INTEGER>
    ARRAY[ARRAY[1, 2][-1], ARRAY[1, 2][0], ARRAY[1, 2][3]] ==> [2, null, null]: ARRAY<INTEGER>
    MAP(1.50 := 'a')[1.5]                          ==> a: STRING
    STRUCT(a := STRUCT(b := 1))->a->b              ==> 1: INTEGER
    TIMESTAMP '2024-07-01' AT TIME ZONE 'Europe/Paris' ==> 2024-07-01T02:00:00.000: TIMESTAMP
    TRANSFORM(ARRAY[1, 2], x => TRANSFORM(ARRAY[10], y => x + y)) ==> [[11], [12]]: ARRAY<ARRAY<INTEGER>>
    TRANSFORM(ARRAY[1, ni], x => x + 1)            ==> error: TRANSFORM: a lambda cannot do arithmetic on NULL; use IFNULL or CASE
  `),
)("%s is %s", (text, expected) => expect(evaluate(text)).toBe(expected));

it.each(
  examples(`
    NULL                                  ==> Cannot infer the type of NULL
    ni = NULL                             ==> Use IS NULL
    ni > 'a'                              ==> Cannot compare INTEGER to STRING
    ARRAY[1] < ARRAY[2]                   ==> Cannot compare
    TRUE + 1                              ==> Cannot apply + to BOOLEAN and INTEGER
    ni IN ('x')                           ==> Invalid input syntax for type INTEGER
    ni IN (ns)                            ==> Expected INTEGER
    ARRAY[]                               ==> Cannot infer the type
    CASE WHEN TRUE THEN 1 ELSE 'a' END    ==> as in the other branches
    CAST(TRUE AS INT)                     ==> is not supported
    CAST(1 AS INTEGR)                     ==> Did you mean INTEGER?
    DATE '2024-01-01' = 'soon'            ==> is not a date
    nii                                   ==> Did you mean NI?
    STRUCT(price := 1)->prize             ==> Did you mean PRICE?
    SUBSTING(ns, 1)                       ==> Did you mean SUBSTRING?
    \`constructor\`(1)                    ==> Unknown function
    UCASE(1)                              ==> does not accept parameters (INTEGER). Use UCASE(text STRING)
    GREATEST(NULL, NULL)                  ==> ambiguous
    SUM(ni)                               ==> is an aggregate function
    FILTER(ARRAY[1], x => x)              ==> Expected BOOLEAN
    REGEXP_EXTRACT('(?=a)', ns)           ==> not a supported regular expression
    REGEXP_EXTRACT('[a-z&&[^b]]', ns)     ==> intersects character classes
  `),
)("%s is rejected: %s", (text, reason) => expect(() => evaluate(text)).toThrow(reason));

it("reports a failed argument, and uses NULL for it", () => {
  const onError = jest.fn();
  expect(evaluate("IFNULL(CAST(s AS INT), -1)", { ...scopeOf("s STRING"), onError }, ["x"])).toBe("-1: INTEGER");
  expect(onError.mock.calls).toEqual([[expect.any(ValueError), ["x"]]]);
});

it("compares ROWTIME with a timestamp in a string", () => {
  const matches = compilePredicate(parseExpression("ROWTIME >= '1970-01-01T00:00:01'"), scopeOf("rowtime BIGINT"));
  expect([[999], [1000], [null]].map(matches)).toEqual([false, true, false]);
});

it("lets the scope substitute a node", () => {
  const scope = scopeOf("a INT");
  scope.substitute = (node) => (node.kind === "call" ? columnAt(1, Types.BIGINT) : undefined);
  expect(evaluate("a + COUNT(*)", scope, [1, 2])).toBe("3: BIGINT");
});

it("assigns a value only without loss", () => {
  const assign = (text: string, type: string) =>
    compileAssignment(parseExpression(text), resolveType(parseType(type)), scopeOf("a INT"))([]);
  expect(assign("1.5", "DECIMAL(4, 2)")).toEqual(new Decimal(150n, 2));
  expect(assign("ARRAY['1970-01-03']", "ARRAY<DATE>")).toEqual([2]);
  expect(() => assign("1.234", "DECIMAL(4, 2)")).toThrow("does not fit");
  expect(() => assign("ARRAY[1.234]", "ARRAY<DECIMAL(4, 2)>")).toThrow("does not fit");
  expect(() => assign("1.5", "INT")).toThrow("Expected INTEGER");
  expect(() => assign("STRUCT(b := 1)", "STRUCT<a INT>")).toThrow("Expected STRUCT");
  expect(() => assign("STRUCT(a := STRUCT(c := 1))", "STRUCT<a STRUCT<b INT>>")).toThrow("no field A->C");
});

it.each([
  "TRANSFORM(GENERATE_SERIES(1, 9999), x => TRANSFORM(GENERATE_SERIES(1, 9999), y => y))",
  "REDUCE(GENERATE_SERIES(1, 99), 'a', (s, x) => s + s)",
  "GENERATE_SERIES(1, 2000000000)",
  "REPEAT('ab', 2000000000)",
  "LPAD('a', 2000000000, 'b')",
  "REPLACE(REPEAT('a', 9999), 'a', REPEAT('b', 9999))",
  "REGEXP_REPLACE(REPEAT('a', 99), 'a', REPEAT('b', 999999))",
  "REGEXP_EXTRACT('(a?){900}b', REPEAT('a', 999999))",
  "REPEAT('a', 999999) LIKE '%' + REPEAT('_', 999) + 'b%'",
])("bounds %s", (text) => expect(evaluate(text)).toMatch(/^error: .*(limit|more than|too long)/));
