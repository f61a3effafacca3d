import * as fc from "fast-check";
import { examples } from "../testing/evaluate";
import { randomSql } from "../testing/random-sql";
import {
  formatExpression,
  formatStatement,
  isComplete,
  parseExpression,
  parseStatement,
  splitScript,
  SqlError,
  STATEMENT_LENGTH_MAX,
  substituteVariables,
} from ".";

function withoutPositions(node: unknown): unknown {
  const replace = (key: string, value: unknown) =>
    typeof value === "bigint" ? String(value) : key === "at" ? 0 : value;
  return JSON.parse(JSON.stringify(node, replace));
}

describe("parsing and formatting", () => {
  it("gives the same tree for the formatted statement", async () => {
    const statements = fc.gen().map((gen) => randomSql({ below: (limit) => gen(fc.nat, limit - 1) }));
    await fc.assert(
      fc.property(fc.noBias(statements), (text) => {
        const statement = parseStatement(text);
        expect(withoutPositions(parseStatement(formatStatement(statement)))).toEqual(withoutPositions(statement));
      }),
      { seed: 1, numRuns: 1000 },
    );
  });

  it.each(
    examples(`
      ((a + (b * c)) - d)              ==> A + B * C - D
      a - (b - c)                      ==> A - (B - C)
      (not (a = 1)) or (b and c)       ==> NOT A = 1 OR B AND C
      (a between 1 and 2) and b        ==> A BETWEEN 1 AND 2 AND B
      -(a->b[1])                       ==> -A->B[1]
      a || b + c                       ==> CONCAT(A, B + C)
      -a::double precision is not true ==> -CAST(A AS DOUBLE) IS DISTINCT FROM TRUE
      extract(year from a) + interval 2 days ==> EXTRACT('YEAR', A) + INTERVAL '2 DAYS'
      position(a in b) + substring(a from 1 for 2) ==> POSITION(A, B) + SUBSTRING(A, 1, 2)
      "a"."From" != 1E3                ==> \`a\`.\`From\` <> 1E3
    `),
  )("%s is %s", (text, formatted) => expect(formatExpression(parseExpression(text))).toBe(formatted));

  it.each([
    "filter",
    "ilike",
    "interval",
    "offset",
    "extract",
    "unknown",
    "precision",
    "over",
    "union",
    "current_date",
  ])("keeps %s usable as a name", (word) => {
    const name = word.toUpperCase();
    expect(
      formatStatement(
        parseStatement(`SELECT ${word}, f(a) ${word}, b ${word} FROM t ${word} ORDER BY ${word} LIMIT 1`),
      ),
    ).toBe(`SELECT ${name}, F(A) AS ${name}, B AS ${name} FROM T AS ${name} ORDER BY ${name} LIMIT 1;`);
  });

  it("reads the clauses of a query", () => {
    const text = `select a x from s left join t within (1 second, 2 minutes) grace period 1 hour on s.k = t.k
      window hopping (size 1 day, advance by 1 hour) group by (a, b) order by a desc emit final limit 3`;
    expect(parseStatement(text)).toMatchObject({
      select: [{ expression: { kind: "column", name: "A" }, alias: { text: "X" } }],
      joins: [{ kind: "LEFT", within: { before: { ms: 1000 }, after: { ms: 120_000 }, grace: { ms: 3_600_000 } } }],
      window: { kind: "HOPPING", size: { ms: 86_400_000 }, advance: { ms: 3_600_000 } },
      groupBy: [{ name: "A" }, { name: "B" }],
      orderBy: [{ descending: true }],
      emit: "FINAL",
      limit: 3,
    });
  });
});

describe("errors", () => {
  it("point at the word, with the line of the script", () => {
    expect(() => parseStatement("SELECT a,\r\n\tb FORM t;", 10)).toThrow(
      'line 11:4: Syntax error at "FORM": expected "," or FROM. Did you mean FROM?\n b FORM t;\n   ^^^^',
    );
  });

  it.each(
    examples(`
      SELCT 1                                  ==> Did you mean SELECT?
      SELECT a FROM t WHRE b                   ==> Did you mean WHERE?
      CREATE STREEM s                          ==> Did you mean STREAM?
      SELECT 'a FROM t                         ==> this string is never closed
      SELECT a FROM t /* b                     ==> this comment is never closed
      SELECT a FROM                            ==> at the end of the statement
      SELECT # FROM t                          ==> Syntax error at "#"
      CREATE STREAM s (from INT)               ==> FROM is a reserved word
      CREATE STREAM s (a DECIMAL(2, 3))        ==> scale of a DECIMAL
      CREATE STREAM s WITH (a=1, A=2)          ==> Duplicate property A
      SELECT 9223372036854775808 FROM t        ==> does not fit in a BIGINT
      SELECT 1e999 FROM t                      ==> does not fit in a DOUBLE
      SELECT f(a, x => g(x => x)) FROM t       ==> already has a parameter X
      SELECT * FROM db.public.page-views       ==> Write \`db.public.page-views\`.
      SELECT a - INTERVAL '1 dya' FROM t       ==> is not an interval
      SELECT COUNT(DISTINCT *) FROM t          ==> expected an expression
      SELECT ‘a’ FROM t                        ==> straight single quotes
      SELECT a FROM t LIMIT 1 EMIT CHANGES     ==> EMIT must come before LIMIT
      INSERT INTO t VALUES (1), (2)            ==> INSERT takes one row
      UPDATE t SET a = 1                       ==> insert a row with the same key
      CREATE STREAM s (a VARCHAR(20))          ==> VARCHAR has no length
      SELECT \${a} FROM t                      ==> is not defined
    `),
  )("%s: %s", (text, reason) => expect(() => parseStatement(text)).toThrow(reason));

  it.each([
    ["parentheses", "(".repeat(100_000)],
    ["signs", "- ".repeat(100_000)],
    ["a chain", "a" + " + a".repeat(100_000)],
    ["subscripts", "a" + "[1]".repeat(100_000)],
    ["chains in chains", "(".repeat(50) + "a" + `${" + a".repeat(50)})`.repeat(50)],
    ["types", `CAST(a AS ${"ARRAY<".repeat(100_000)}`],
  ])("bound the depth of %s", (_, text) => expect(() => parseExpression(text)).toThrow("more than 200 levels"));

  it("bound the length, but not the number of operands of OR", () => {
    expect(() => parseStatement(" ".repeat(STATEMENT_LENGTH_MAX + 1))).toThrow("the limit is");
    expect(parseExpression("a" + " OR a".repeat(999))).toHaveProperty("operands.length", 1000);
  });
});

describe("scripts", () => {
  it("are split outside quotes and comments", () => {
    expect(splitScript("\ufeff-- a;\r\nSET 'a'=';';;\r\n/* ; */ DROP TYPE `;`;\r\nSHOW -- ;")).toEqual([
      { text: "SET 'a'=';';", firstLine: 2, isTerminated: true },
      { text: "DROP TYPE `;`;", firstLine: 3, isTerminated: true },
      { text: "SHOW", firstLine: 4, isTerminated: false },
    ]);
  });

  it("are complete after a semicolon", () => {
    expect(["", "a; -- b", "a", "a ';", "a; /* b"].map(isComplete)).toEqual([true, true, false, false, false]);
  });

  it("have variables, which cannot change the structure of a statement", () => {
    const variables = new Map(Object.entries({ name: "orders", n: "-1", text: "a'; DROP" }));
    expect(substituteVariables("SELECT 1-${n}, '${TEXT} $${n} ${x}' FROM ${name}_eu", variables)).toBe(
      "SELECT 1- -1, 'a''; DROP ${n} ${x}' FROM orders_eu",
    );
    expect(() => substituteVariables("SELECT ${text}", variables)).toThrow(SqlError);
  });
});

describe.each(["GROUP BY", "PARTITION BY"])("the keys of %s", (clause) => {
  const treeOf = (keys: string) => withoutPositions(parseStatement(`SELECT a FROM t ${clause} ${keys}`));

  it.each([
    ["(a, b)", "a, b"],
    ["(a), (b)", "a, b"],
    ["(a * b) + c, d", "a * b + c, d"],
    ["(a::INT < b, c > d)", "a::INT < b, c > d"],
    ["(a::MAP<STRING, INT>, b)", "a::MAP<STRING, INT>, b"],
    ["(a::MAP<STRING, INT>), b", "a::MAP<STRING, INT>, b"],
    ["(a::MAP<STRING, INT>)['k']", "CAST(a AS MAP<STRING, INT>)['k']"],
    ["(a::STRUCT<x INT, y INT>)->x, b", "CAST(a AS STRUCT<x INT, y INT>)->x, b"],
  ])("%s equals %s", (keys, plain) => {
    expect(treeOf(keys)).toEqual(treeOf(plain));
  });

  it.each(["(a, b), c", "(a, b) + 1", "()"])("%s is rejected", (keys) => {
    expect(() => treeOf(keys)).toThrow("Syntax error");
  });
});
