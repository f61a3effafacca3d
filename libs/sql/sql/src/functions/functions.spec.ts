// Aggregate functions, table functions, and the functions of operators.
import type { Row, Value } from "@moldau/rows";
import { compileAggregate, compileExpression, compileTableFunction } from "../expressions";
import { type Call, parseExpression, SqlError } from "../syntax";
import { evaluate, examples, scopeOf } from "../testing/evaluate";
import { valuesEqual } from "../values/compare";
import { textOf } from "../values/text";
import { defineFunction, describeVariants, FunctionRegistry } from ".";
import { fromUserValue, toUserValue } from "./user-values";

const scope = scopeOf("n INT, s STRING");
const call = (text: string) => parseExpression(text) as Call;
const rows: Row[] = [
  [2, "a"],
  [null, null],
  [6, "b"],
  [4, "a"],
  [4, "c"],
];

describe.each(
  examples(`
    COUNT(*)                       ==> 5
    COUNT(n)                       ==> 4
    COUNT_DISTINCT(s)              ==> 3
    SUM(n)                         ==> 16
    SUM(n * 0.5)                   ==> 8.0
    SUM_LIST(ARRAY[n, 1])          ==> 21
    MIN(s)                         ==> a
    MAX(n)                         ==> 6
    AVG(n)                         ==> 4.0
    STDDEV_SAMP(n * 3)             ==> 24.0
    STDDEV_SAMPLE(IFNULL(n, 4))    ==> 1.4142135623730951
    CORRELATION(n, -n)             ==> -1.0
    COLLECT_LIST(n)                ==> [2, null, 6, 4, 4]
    COLLECT_SET(s)                 ==> [a, null, b, c]
    HISTOGRAM(s)                   ==> {a=2, b=1, c=1}
    TOPK(n, 3)                     ==> [6, 4, 4]
    TOPK(n, s, 2)                  ==> [Struct{sort_col=6,col0=b}, Struct{sort_col=4,col0=a}]
    TOPKDISTINCT(n, 3)             ==> [6, 4, 2]
    ATTR(n)                        ==> null
    ATTR(1)                        ==> 1
    EARLIEST_BY_OFFSET(n)          ==> 2
    EARLIEST_BY_OFFSET(n, 2, FALSE) ==> [2, null]
    LATEST_BY_OFFSET(s)            ==> c
    LATEST_BY_OFFSET(s, 2)         ==> [a, c]
  `),
)("%s", (text, expected) => {
  const { type, stateType, initial, add, undo, merge, result } = compileAggregate(call(text), scope);
  const over = (part: Row[]) => part.reduce<Value>((state, row) => add(state, row), initial);

  it(`is ${expected}, also after a merge and after an undo`, () => {
    const states = [over(rows), merge(merge(initial, over(rows.slice(0, 3))), over(rows.slice(3)))];
    if (undo) states.push(undo(over([...rows, [9, "z"]]), [9, "z"]));
    for (const state of states) {
      expect(textOf(result(state), type)).toBe(expected);
      expect(fromUserValue(toUserValue(state, stateType), stateType)).toEqual(state);
    }
  });
});

it("estimates a large number of distinct values in a bounded state", () => {
  const { initial, add, result } = compileAggregate(call("COUNT_DISTINCT(n)"), scope);
  let state = initial;
  for (let n = 0; n < 20_000; n++) state = add(state, [n]);
  expect(state).toHaveLength(2048);
  expect(Math.abs((result(state) as number) / 20_000 - 1)).toBeLessThan(0.07);
});

it("takes the limit of a collection from the properties", () => {
  const environment = { ...scope.environment, properties: new Map([["ksql.functions.collect_list.limit", "2"]]) };
  const { initial, add } = compileAggregate(call("COLLECT_LIST(n)"), { ...scope, environment });
  expect(rows.reduce<Value>(add, initial)).toEqual([2, null]);
});

it.each(["TOPK(n, n)", "TOPK(n, 0)", "SUM(COUNT(*))", "MAX(ARRAY[n])", "UCASE(s)"])(
  "rejects the aggregate %s",
  (text) => expect(() => compileAggregate(call(text), scope)).toThrow(SqlError),
);

it("expands arrays to rows", () => {
  const expand = (text: string) => compileTableFunction(call(text), scope).evaluate([1, null]);
  expect(expand("EXPLODE(ARRAY[n, 2])")).toEqual([1, 2]);
  expect(expand("EXPLODE(SPLIT(s, ','))")).toEqual([]);
  expect(expand("CUBE_EXPLODE(ARRAY[n, NULL])")).toEqual([
    [null, null],
    [1, null],
  ]);
  expect(() => expand("CUBE_EXPLODE(GENERATE_SERIES(1, 40))")).toThrow("more than");
});

it("returns a value of the declared type or fails cleanly, for every scalar variant and unusual arguments", () => {
  const samples = new Map([
    ["INT", ["0", "-1", "2147483647", "-2147483648"]],
    ["BIGINT", ["9223372036854775807", "-9223372036854775808", "9007199254740991"]],
    ["DOUBLE", ["0e0 / 0", "1e308", "-1e0 / 0", "-0e0"]],
    ["DECIMAL", ["9.9", "-0.5"]],
    ["STRING", ["''", "'yyyy z'", "'$['", "'%'", "'\ud800'", "'Asia/Tokyo'"]],
    ["BYTES", ["TO_BYTES('', 'hex')", "TO_BYTES('ff', 'hex')"]],
    ["TIMESTAMP", ["FROM_UNIXTIME(9007199254740991)", "FROM_UNIXTIME(-1)"]],
    ["DATE", ["FROM_DAYS(2147483647)"]],
    ["TIME", ["TIME '00:00'"]],
    ["ARRAY", ["ARRAY[1, n]", "SLICE(ARRAY[1], 1, 0)"]],
    ["MAP", ["MAP(s := n, 'a' := 1)"]],
    ["BOOLEAN", ["TRUE"]],
  ]);
  let evaluated = 0;
  for (const definition of scope.functions.list().filter(({ kind }) => kind === "SCALAR")) {
    for (const { parameters } of describeVariants(definition)) {
      for (let round = 0; round < 24; round++) {
        const args = parameters.map(({ type }, index) => {
          const choices = [...(samples.get(type.split("<")[0]!) ?? ["1"]), "NULL"];
          return type === "TIME_UNIT" ? "DAYS" : choices[Math.floor(round / (index + 1)) % choices.length];
        });
        const text = `${definition.name}(${args.join()})`;
        let compiled, value;
        try {
          compiled = compileExpression(parseExpression(text), scope);
          value = compiled.evaluate([null, null]);
        } catch (error) {
          expect([text, (error as Error).name]).toEqual([text, expect.stringMatching(/^(Sql|Value)Error$/)]);
          continue;
        }
        const checked = fromUserValue(toUserValue(value, compiled.type), compiled.type);
        if (!valuesEqual(checked, value)) throw new Error(`${text} returned ${String(value)}`);
        evaluated++;
      }
    }
  }
  expect(evaluated).toBeGreaterThan(2000);
});

describe("defineFunction", () => {
  const functions = new FunctionRegistry([
    defineFunction({ name: "twice", parameters: ["n BIGINT"], returns: "BIGINT", evaluate: (n) => n * 2n }),
    defineFunction({ name: "twice", parameters: ["s STRING"], returns: "STRING", evaluate: (s) => s.repeat(2) }),
    defineFunction({ name: "half", parameters: ["n INT"], returns: "INT", evaluate: (n) => n / 2 }),
    defineFunction({
      kind: "table",
      name: "letters",
      parameters: ["s STRING"],
      returns: "STRING",
      evaluate: (s) => [...s],
    }),
    defineFunction({
      kind: "aggregate",
      name: "product",
      parameters: ["n INT"],
      returns: "STRING",
      state: "BIGINT",
      initial: 1n,
      add: (product, n) => product * BigInt(n),
      merge: (a, b) => a * b,
      result: (product) => `=${product}`,
    }),
  ]);
  const custom = { ...scope, functions };

  it("adds variants of a scalar function, and checks their results", () => {
    const results = ["TWICE(n)", "TWICE('a')", "TWICE(s)", "HALF(n)"].map((text) => evaluate(text, custom, [3, null]));
    expect(results).toEqual([
      "6: BIGINT",
      "aa: STRING",
      "null: STRING",
      "error: HALF: the function returned a value that is not of type INTEGER",
    ]);
  });

  it("adds table and aggregate functions", () => {
    expect(compileTableFunction(call("LETTERS(s)"), custom).evaluate([1, "ab"])).toEqual(["a", "b"]);
    const { initial, add, undo, result } = compileAggregate(call("PRODUCT(n)"), custom);
    expect([result(rows.reduce<Value>(add, initial)), undo]).toEqual(["=192", undefined]);
  });

  it.each([
    [{ evaluate: async () => Promise.resolve(1) }, "must be synchronous, but evaluate is async"],
    [{ evaluate: undefined }, "needs the method evaluate"],
    [{ kind: "aggregate", state: "INT", add: () => 1 }, "needs the method merge"],
    [{ parameters: "n INT" }, "needs a list of parameters"],
  ])("rejects the declaration %j", (members, reason) => {
    const declaration = { name: "f", parameters: [], returns: "INT", evaluate: () => 1, ...members };
    expect(() => defineFunction(declaration as never)).toThrow(reason);
  });

  it("fails the row for promises in a result, and handles their rejections", () => {
    const promises = [Promise.reject(new Error("first")), Promise.reject(new Error("second"))];
    const handlers = promises.map((promise) => jest.spyOn(promise, "catch"));
    const later = defineFunction({
      name: "f",
      parameters: [],
      returns: "ARRAY<INT>",
      evaluate: () => promises as never,
    });
    expect(evaluate("F()", { ...scope, functions: new FunctionRegistry([later]) }, [])).toContain("returned a promise");
    for (const handler of handlers) expect(handler).toHaveBeenCalled();
  });

  it("does not replace a built-in function", () => {
    const abs = defineFunction({ name: "abs", parameters: [], returns: "INT", evaluate: () => 1 });
    expect(() => new FunctionRegistry([abs])).toThrow("ABS is a built-in function");
  });
});
