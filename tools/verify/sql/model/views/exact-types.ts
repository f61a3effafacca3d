// Views on the types whose text matters. The random views compare numbers by value, and their database maps only ASCII letters.
import assert from "node:assert/strict";
import { SeededRandom } from "@moldau/base";
import { type Checks, EVERYDAY_FORMS, selects } from "./everyday-forms";
import { InMemory } from "./in-memory";
import { ADVICE, createTables, type Database, rowsOf } from "./oracle";

const TABLE = {
  name: "t",
  key: ["id"],
  columns: "id INT, s TEXT, c CHAR(4), d CHAR(6), r REAL, n NUMERIC, m NUMERIC(6, 2)",
};
const ROWS = `(1, 'ab', 'ab', 'ab', 0.1, 1.50, 2.5), (2, 'ab ', 'ab', 'x', 1234567.9, 2, 3), (3, 'Straße ΟΔΟΣ İ ﬁ ᾳ ᾀ ᾲ ǆ ŉ', '😀', '', 3.3, 0.125, 0),
  (4, NULL, NULL, NULL, NULL, NULL, NULL)`;

const EQUAL = [
  ...selects(`UPPER(s); LOWER(s); INITCAP(s); (s ILIKE '%οδοσ i%')::TEXT;
    c; c || '|'; CONCAT(c, '|'); LENGTH(c); UPPER(c); c::TEXT; c::CHAR(1); s::CHAR(3); r::CHAR(5); COALESCE(c, 'none!'); NULLIF(c, 'ab');
    CONCAT(c = 'ab', c = 'ab ', c = d, c = s, c > 'ab', c IN ('ab ', 'x'), c BETWEEN 'a' AND 'ab', c LIKE 'ab', c LIKE 'ab%');
    CASE c WHEN 'ab' THEN 1 END; RIGHT(c, 1);
    r::TEXT; CONCAT(r * r, ' ', r + r, ' ', r * 2, ' ', r / 1.5, ' ', -r, ' ', ABS(r), ' ', r::FLOAT8, ' ', r::NUMERIC(12, 4), ' ', ROUND(r));
    CONCAT(r = 0.1, r = 0.1::REAL, r = '0.1', r IN (0.1), r IN (0.1, 3.3), r > 0.1); COALESCE(r, 0.7)::TEXT; NULLIF(r, 0)::TEXT;
    (m / 7)::REAL::TEXT; m::TEXT; (m * m + 1)::TEXT; ROUND(n, 2)::TEXT; ROUND(m / 3, 3)::TEXT; COALESCE(m, 0.00)::TEXT;
    COALESCE(m, 0)::TEXT`),
  "SELECT a.id, b.id AS other FROM t a JOIN t b ON a.c = b.d",
  "SELECT a.id, b.id AS other FROM t a JOIN t b ON a.s = b.c",
  "SELECT c, MAX(d) AS d, LENGTH(MIN(d)) AS l, SUM(r)::TEXT AS r, MIN(r)::TEXT AS low, AVG(r)::TEXT AS mean FROM t GROUP BY c",
  "SELECT r, COUNT(*) AS n FROM t WHERE r < 9 GROUP BY r",
  "SELECT v::TEXT AS v FROM (SELECT r AS v FROM t UNION ALL SELECT m FROM t) u",
  "SELECT s FROM t UNION ALL SELECT c FROM t",
];
const REJECTED = [
  ...selects("n::TEXT; CONCAT(-n + 1); ABS(n) || ''; (m / 3)::TEXT; r::NUMERIC::TEXT"),
  "SELECT SUM(n)::TEXT FROM t",
  "SELECT AVG(m)::TEXT FROM t",
  "SELECT DISTINCT COALESCE(c, d) FROM t",
];

const TYPES: Checks = { table: TABLE, rows: ROWS, equal: EQUAL, rejected: REJECTED, reason: /trailing zeros|padding/ };

/** Returns whether each view has PostgreSQL's text, or is rejected as expected. */
export async function checkExactTypes(database: Database): Promise<boolean> {
  await database.query("CREATE EXTENSION IF NOT EXISTS citext SCHEMA pg_catalog");
  return [await run(database, "exact types", TYPES), await run(database, "everyday forms", EVERYDAY_FORMS)].every(
    Boolean,
  );
}

async function run(
  database: Database,
  title: string,
  { table, rows, equal, rejected, reason }: Checks,
): Promise<boolean> {
  const [[collation] = []] = await rowsOf(
    database,
    "SELECT collname FROM pg_collation WHERE collname ~* '^(C|en_US).utf-?8$'",
  );
  assert.ok(collation, "The system has no locale for UTF-8.");
  await createTables(database, [table]);
  await database.query(`ALTER TABLE t ALTER s TYPE TEXT COLLATE "${collation}"; INSERT INTO t VALUES ${rows}`);
  const subject = new InMemory(database, new SeededRandom(1));
  await subject.capture([table]);
  const check = async (name: string, select: string): Promise<void> => {
    if (rejected.includes(select)) return assert.rejects(subject.create(name, select, 1), reason);
    await subject.create(name, select, 1);
    const [{ results, reports }, expected] = [await subject.observe(name), await rowsOf(database, select)];
    for (const actual of Object.values(results))
      assert.deepEqual([actual.toSorted(), reports.filter((each) => !ADVICE.test(each))], [expected.toSorted(), []]);
  };
  let failed = 0;
  for (const [index, select] of [...equal, ...rejected].entries()) {
    await check(`V${index}`, select).catch(({ message }: Error) => {
      console.log(`${select}\n  ${message}`);
      failed++;
    });
  }
  await subject.close();
  console.log(`${title}: ${equal.length} views to compare, ${rejected.length} to reject, ${failed} failed`);
  return failed === 0;
}
