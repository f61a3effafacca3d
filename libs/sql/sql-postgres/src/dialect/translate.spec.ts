import { splitStatements } from "./statement-text";
import { translate } from "./translate";

const translated = (sql: string) =>
  splitStatements(sql).map((each) => translate(each).text.replace(/\s+/g, " ").trim());

it("splits only at semicolons outside strings, names and comments, and leaves strings as they are", () => {
  const sql = `SELECT 'a;''"b" current_user' AS "x;y" -- ;\n; /* ; */ ; SELECT $q$it's; $$ $q$, $1, "Mixed", "UP"`;
  expect(translated(sql)).toEqual([`SELECT 'a;''"b" current_user' AS "X;Y"`, `SELECT 'it''s; $$ ', $1, "Mixed", "up"`]);
});

it.each(["SELECT /* 1", "SELECT $a$ 1"])("rejects %s", (sql) =>
  expect(() => splitStatements(sql)).toThrow("never closed"),
);

it.each([
  [
    "SELECT c.relname, f(x) AS y FROM pg_class c JOIN pg_catalog.pg_index i ON odd",
    "SELECT '' AS relname, '' AS y WHERE FALSE",
  ],
  ["SELECT a FROM (SELECT 1 FROM pg_class, pg_index) i", "SELECT '' AS a WHERE FALSE"],
  ["SELECT (SELECT odd FROM pg_attrdef), EXISTS (SELECT 1 FROM pg_trigger)", "SELECT NULL , FALSE"],
])("does not plan what needs a row of an empty catalog: %s", (sql, expected) =>
  expect(translated(sql)).toEqual([expected]),
);

it.each([
  "SELECT count (*) FROM pg_index",
  "SELECT 1 FROM pg_class LEFT JOIN pg_index ON TRUE",
  "SELECT 1 FROM pg_index RIGHT JOIN pg_class ON TRUE",
  "SELECT 1 FROM pg_index UNION SELECT 1 FROM pg_class",
  "SELECT 1 FROM pg_class WHERE oid NOT IN (SELECT indrelid FROM pg_index)",
])("plans what can have rows: %s", (sql) => expect(translated(sql)).toEqual([sql]));

it.each(["~~", "!~~*", "||", "!~"])("writes the qualified operator %s as it is", (operator) =>
  expect(translated(`SELECT relname OPERATOR(pg_catalog.${operator}) '~~' FROM pg_class`)).toEqual([
    `SELECT relname ${operator} '~~' FROM pg_class`,
  ]),
);
