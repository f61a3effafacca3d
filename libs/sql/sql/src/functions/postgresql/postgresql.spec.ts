import type { Row, Value } from "@moldau/rows";
import { compileAggregate } from "../../expressions";
import { type Call, parseExpression, parseType, resolveType } from "../../syntax";
import { evaluate, examples, scopeOf } from "../../testing/evaluate";
import { textOf } from "../../values/text";
import { defineFunction, FunctionRegistry } from "..";

it.each(
  examples(`
    ARRAY[LENGTH('a𝄞'), CHAR_LENGTH(''), STRPOS('𝄞ab', 'b'), POSITION('x' IN 'a')] ==> [2, 0, 3, 0]: ARRAY<INTEGER>
    ARRAY[SUBSTR('abc', 0, 2), SUBSTR('abc', -1), LEFT('𝄞bc', -1), RIGHT('abc', -1), RIGHT('abc', 0)] ==> [a, abc, 𝄞b, bc, ]: ARRAY<STRING>
    ARRAY[SPLIT_PART('a,b', ',', -1), SPLIT_PART('a,b', ',', 3), REVERSE('a𝄞')] ==> [b, , 𝄞a]: ARRAY<STRING>
    ARRAY[LTRIM('xyax', 'yx'), RTRIM(' a '), BTRIM('xax', 'x')] ==> [ax,  a, a]: ARRAY<STRING>
    ARRAY[STARTS_WITH('ab', 'a'), 'ÉA' ILIKE 'é_', 'A%' ILIKE 'aX%' ESCAPE 'X'] ==> [true, true, true]: ARRAY<BOOLEAN>
    ARRAY[TEXTCAT('a', 1.5), TEXTCAT('a', ns)]                  ==> [a1.5, null]: ARRAY<STRING>
    MOD(-7, 2)                                                  ==> -1: INTEGER
    DATE_TRUNC('quarter', '1969-12-31T23:59:59.999')            ==> 1969-10-01T00:00:00.000: TIMESTAMP
    DATE_TRUNC('WEEK', DATE '2023-01-01')                       ==> 2022-12-26T00:00:00.000: TIMESTAMP
    ARRAY[EXTRACT(WEEK FROM '2021-01-03'), EXTRACT(ISOYEAR FROM '2021-01-03'), EXTRACT(DOY FROM '2024-12-31')] ==> [53, 2020, 366]: ARRAY<BIGINT>
    ARRAY[EXTRACT(EPOCH FROM '1970-01-01T00:01:01.5'), DATE_PART('second', '1970-01-01T00:01:01.5')] ==> [61.5, 1.5]: ARRAY<DOUBLE>
    DATE '2024-02-29' - INTERVAL '1 year 1.5 hours'             ==> 2023-02-27T22:30:00.000: TIMESTAMP
    '2 weeks'::interval + TIMESTAMP '2024-01-01'                ==> 2024-01-15T00:00:00.000: TIMESTAMP
    TIME '23:30' + INTERVAL 1 HOUR                              ==> 00:30: TIME
    '2024-01-31T23:00-05:00'::date + 1                          ==> 2024-02-01: DATE
  `),
)("%s is %s", (text, expected) => expect(evaluate(text)).toBe(expected));

it.each(
  examples(`
    DATE_TRUNC('fortnight', NOW())   ==> is not one of
    INTERVAL '1 day'                 ==> can only be added to or subtracted from
    INTERVAL '1 day' - NOW()         ==> can only be added to or subtracted from
    ni + INTERVAL '1 day'            ==> FROM_UNIXTIME
    NOW() - NOW()                    ==> UNIX_TIMESTAMP
    LOWER(DISTINCT ns)               ==> only to aggregate functions
  `),
)("%s is rejected: %s", (text, reason) => expect(() => evaluate(text)).toThrow(reason));

it.each(
  examples(`
    COUNT(DISTINCT n)                          ==> 2
    AVG(DISTINCT n) FILTER (WHERE s <> 'c')    ==> 4.0
    COUNT(*) FILTER (WHERE s = 'a')            ==> 2
    STRING_AGG(s, '-')                         ==> a-b-a
    STRING_AGG(DISTINCT s, '-')                ==> a-b
    BOOL_AND(n < 9)                            ==> false
    BOOL_OR(n = 9)                             ==> false
    VAR_POP(DISTINCT n)                        ==> 4.0
    STDDEV_POP(DISTINCT n)                     ==> 2.0
    VARIANCE(DISTINCT n)                       ==> 8.0
  `),
)("%s is %s, also after a merge and after an undo", (text, expected) => {
  const rows: Row[] = [
    [2, "a"],
    [null, null],
    [6, "b"],
    [2, "a"],
  ];
  const { type, initial, add, undo, merge, result } = compileAggregate(
    parseExpression(text) as Call,
    scopeOf("n INT, s STRING"),
  );
  const over = (part: Row[]) => part.reduce<Value>((state, row) => add(state, row), initial);
  const states = [over(rows), merge(over(rows.slice(0, 2)), over(rows.slice(2)))];
  if (undo) states.push(undo(undo(over([...rows, [9, "z"], [6, "b"]]), [9, "z"]), [6, "b"]));
  for (const state of states) expect(textOf(result(state), type)).toBe(expected);
});

it("gives way to the functions and types of an operator", () => {
  const lower = defineFunction({ name: "lower", parameters: ["n INT"], returns: "INT", evaluate: (n) => n - 1 });
  expect(evaluate("LOWER(n)", scopeOf("n INT", new FunctionRegistry([lower])), [2])).toBe("1: INTEGER");
  expect(resolveType(parseType("TEXT"), new Map([["TEXT", { kind: "BYTES" }]]))).toEqual({ kind: "BYTES" });
});
