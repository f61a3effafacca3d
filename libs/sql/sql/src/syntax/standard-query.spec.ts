import { formatStatement, parseStandardQuery, parseStatement, relationsOf, stringOf } from "./index";

const stored = (query: string) =>
  formatStatement(parseStatement(`CREATE VIEW v AS ${query}`)).slice("CREATE VIEW V AS ".length, -1);

it.each([
  [
    "select 1 union select 2 intersect select 3 except all values (4)",
    "(SELECT 1 UNION (SELECT 2 INTERSECT SELECT 3)) EXCEPT ALL SELECT 4 AS COLUMN1",
  ],
  [
    "select j->'a'->>0 || s->f from public.t",
    "SELECT TEXTCAT(JSON_MEMBER_TEXT(JSON_MEMBER(J, 'a'), 0), S->F) FROM PUBLIC.T",
  ],
  [
    `select shop.sales.at.id, stream at from "shop".sales.t at where a !~~* like_escape('x', '!'::text) and b ~~ 'y'::public.e`,
    "SELECT `AT`.ID, `STREAM` AS `AT` FROM `shop`.SALES.T AS `AT` WHERE A NOT ILIKE 'x' ESCAPE '!' AND B LIKE CAST('y' AS E) ESCAPE '\\'",
  ],
  [
    "select 1 from t group by (a + 1) * 2, rollup (b, (c, d))",
    "SELECT 1 FROM T GROUP BY GROUPING SETS (((A + 1) * 2, B, C, D), ((A + 1) * 2, B), ((A + 1) * 2))",
  ],
  [
    `select position(('a') in (b collate "C")) where exists (select from t)`,
    "SELECT POSITION('a', B) WHERE EXISTS (SELECT '' FROM T)",
  ],
  ["select 1 from t group by cube (a, b)", "SELECT 1 FROM T GROUP BY GROUPING SETS ((A, B), (A), (B), ())"],
  [
    "select a <> all (select b from u), trim(leading from a) as end",
    "SELECT NOT A IN (SELECT B FROM U), LTRIM(A) AS `END`",
  ],
  [
    "select sum(a) over (w rows 1 preceding) from t window w as (order by b desc) offset 1 fetch first row only",
    "SELECT SUM(A) OVER (ORDER BY B DESC ROWS BETWEEN 1 PRECEDING AND CURRENT ROW) FROM T LIMIT 1 OFFSET 1",
  ],
  [
    "select * from t join ((select 1 a) x full join y using (a)) on true",
    "SELECT * FROM T INNER JOIN ((SELECT 1 AS A) AS X FULL JOIN Y USING (A)) ON TRUE",
  ],
])("stores %s as a text that gives the same query", (query, expected) => {
  expect([stored(query), stored(expected)]).toEqual([expected, expected]);
});

it("finds the tables of subqueries in expressions, and replaces parameters", () => {
  const query = parseStandardQuery(
    "WITH w AS (SELECT * FROM a) SELECT (SELECT 1 FROM w, s.b) FROM c LIMIT $1;",
    (number, at) => stringOf({ text: `${number}0`, at }),
  );
  expect([relationsOf(query).map(({ text }) => text), query.limit]).toEqual([["A", "C", "S.B"], 10]);
});

it.each(["(SELECT 1)", "a ->> 'b'", "RANK() OVER ()", "a ~ 'b'", "$1"])(
  "keeps %s out of ksqlDB's dialect",
  (expression) => {
    expect(() => parseStatement(`SELECT ${expression} FROM t`)).toThrow("Syntax error");
  },
);

it("limits the depth of subqueries in expressions", () => {
  expect(() => stored(`${"SELECT (".repeat(20)}SELECT 1${")".repeat(20)}`)).toThrow("at most 8 levels");
});

it("rejects nested comparisons of rows, each of which doubles the tree", () => {
  const nested = Array.from({ length: 30 }).reduce<string>((inner) => `(${inner}, 1) < (TRUE, 2)`, "TRUE");
  expect(() => parseStandardQuery(`SELECT ${nested}`)).toThrow("too large");
});
