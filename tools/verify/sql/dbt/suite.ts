// dbt builds a project through the PostgreSQL port of a server that is not the leader. Its models must equal PostgreSQL's results
// for the same text, also after changes of the rows and of the models. PostgreSQL then reads one of them with postgres_fdw.
import { execFile, spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "pg";
import { eventually } from "../../../support/cluster";
import { findPostgres } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { Site, urlOf, WAIT } from "../view-copies/site";

const DBT = process.env.DBT ?? "dbt";
const MODELS = ["loans", "loans_by_genre", "topics"];

const LIBRARY = `
  CREATE TYPE genre AS ENUM ('poetry', 'crime', 'atlas');
  CREATE TABLE "Book" (id INT PRIMARY KEY, title TEXT, genre genre, facts JSONB);
  CREATE SCHEMA desk;
  CREATE TABLE desk.loans (id INT PRIMARY KEY, book_id INT, lent DATE, returned TIMESTAMP);
  CREATE TABLE desk.shelves (id INT PRIMARY KEY, "shelfMark" TEXT, "ROW_NO" INT);
  CREATE TABLE desk.vaults (PRIMARY KEY (id)) INHERITS (desk.shelves);
  CREATE TABLE desk.fees (id INT PRIMARY KEY, fee INT, weight REAL, genre genre, due DATE, fine NUMERIC(5, 2));
  INSERT INTO desk.fees VALUES (1, 7, 0.25, 'crime', '2024-01-01', 1), (2, 9, 0.5, 'atlas', '2024-01-02', 2);
  CREATE EXTENSION citext;
  CREATE TABLE desk.cards (id INT PRIMARY KEY, stays TSRANGE[], names CITEXT[], codes CHAR(3)[], tokens UUID[], notes JSONB[], flags BIT(4), ends DATE, until TIMESTAMP);
  INSERT INTO desk.cards VALUES (1, ARRAY['[2024-01-01,2024-01-03)'::tsrange], '{Ab}', '{a}', '{a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11}', '{1.0}', '0101', 'infinity', '-infinity');
  CREATE TABLE "Cards" (id INT PRIMARY KEY);
  INSERT INTO "Cards" VALUES (2);
  INSERT INTO desk.shelves VALUES (1, 'A', 1);
  INSERT INTO desk.vaults VALUES (2, 'B', 2);
  INSERT INTO "Book" SELECT n, 'Volume ' || n, (enum_range(NULL::genre))[n % 4], jsonb_build_object('topics', ARRAY['t' || n % 3, 'all'], 'pages', n * 10)
    FROM generate_series(1, 12) n;
  INSERT INTO desk.loans SELECT n, 1 + n % 12, DATE '2023-12-25' + n * 3, TIMESTAMP '2024-01-31 10:30:00.25' + n * n % 400 * INTERVAL '23 hours'
    FROM generate_series(1, 200) n`;

/** PostgreSQL prints them, and the port gets that text. */
const PRINTED_VIEWS = [
  `SELECT at.id, at.genre FROM "Book" at WHERE title NOT ILIKE '%!_1%' ESCAPE '!' AND title LIKE 'V%' AND genre IN ('crime', 'atlas') AND genre > 'poetry'`,
  `SELECT b.id, f.key, f.value FROM "Book" b, jsonb_each(b.facts) f`,
  `SELECT id, age(returned, lent)::text AS kept, extract(epoch FROM age(lent, returned)) AS seconds, age(returned, lent) > '1 mon' AS is_late FROM desk.loans`,
  `SELECT genre, id % 2 AS odd, grouping(genre, id % 2) AS level, sum(id) FROM "Book" GROUP BY CUBE (genre, id % 2)`,
  `SELECT id, title LIKE ANY (ARRAY['%1', '%2']) AS a, title::varchar NOT ILIKE ALL (ARRAY['v%1'::varchar, NULL]) AS b, title LIKE ANY ('{%3,V_}') AS c,
     title NOT LIKE ALL (ARRAY(SELECT '%' || id FROM "Book" WHERE id > 9)) AS d, title ~ ANY (ARRAY['4$']) AS e, id > ALL (ARRAY[3, 5]) AS f FROM ONLY "Book"`,
  `SELECT id, overlay(title PLACING 'XY' FROM 2) AS a, overlay(title PLACING '' FROM id FOR 3) AS b, overlay(title PLACING 'z' FROM 3 FOR -1) AS c FROM "Book"`,
  `SELECT id, (returned + id * interval '0.125 s')::timestamp(0) AS a, (returned - interval '30 years')::timestamp(1) AS b, returned::timestamptz(0) AS c,
     returned::time(1) AS d, returned::timestamp(3) AS e FROM desk.loans`,
  `SELECT j.number, j.title FROM (desk.loans l JOIN "Book" b ON b.id = l.book_id) j (number)`,
  `SELECT genre, json_object_agg(id, title ORDER BY id)::text AS a, jsonb_object_agg(title, facts)::text AS b FROM "Book" GROUP BY genre`,
  `SELECT 'all' AS label, genre, count(*) FROM "Book" GROUP BY ROLLUP (1, 2)`,
  `SELECT id, upper(stays[1]) AS a, names[1] = 'ab' AS b, codes[1] = 'a' AS c, codes[1]::text AS d, codes[1] IN ('b', 'a') AS h, flags, flags::text = '0101' AS e, ends::text AS f, until::text AS g FROM desk.cards`,
  `SELECT id, "shelfMark" FROM ONLY desk.shelves`,
  `WITH bit AS (SELECT 0 AS n UNION ALL SELECT 1)
   SELECT DATE '2024-02-27' + INTERVAL '1 day' * (row_number() OVER (ORDER BY 1) - 1) AS day FROM bit a CROSS JOIN bit b`,
];

const site = new Site({ isSplit: true, sharesDatabase: true });
const project = join(site.folder, "project");

async function rows(url: string, text: string): Promise<string[]> {
  const client = new Client(url);
  await client.connect();
  try {
    const result = await client.query({ text, types: { getTypeParser: () => String }, rowMode: "array" });
    return result.rows.map((row) => JSON.stringify(row)).sort();
  } finally {
    await client.end();
  }
}

const inPostgres = (text: string) => rows(urlOf(site.source), text);
const portUrl = () => `postgresql://dbt@127.0.0.1:${site.serverPort}/postgres`;
const onPort = (text: string) => rows(portUrl(), text);

async function expectSameRows(view: string): Promise<void> {
  const expected = await inPostgres(`SELECT * FROM ${view}`);
  expect(expected).not.toEqual([]);
  await eventually(async () => expect(await onPort(`SELECT * FROM ${view}`)).toEqual(expected), WAIT);
}

function dbt(...args: string[]): Promise<string> {
  const env = { ...process.env, PGPORT: `${site.serverPort}`, DBT_PROFILES_DIR: project, DBT_USE_COLORS: "false" };
  return new Promise((resolve) =>
    execFile(DBT, args, { cwd: project, env }, (_, out, errors) => resolve(out + errors)),
  );
}

/** Runs the project, and gives PostgreSQL views with the text that dbt has compiled. */
async function build(variables = "{}"): Promise<void> {
  expect(await dbt("run", "--vars", variables)).toContain(`PASS=${MODELS.length} WARN=0 ERROR=0`);
  await site.source.query("DROP SCHEMA IF EXISTS reports CASCADE; CREATE SCHEMA reports");
  for (const model of MODELS) {
    const query = readFileSync(join(project, "target/compiled/library/models", `${model}.sql`), "utf8");
    await site.source.query(`CREATE VIEW reports.${model} AS ${query}`);
    await expectSameRows(`reports.${model}`);
  }
}

const queryIds = async () => (await site.servers[0]!.get("/graph")).match(/CVAS_REPORTS\w+/g)!.sort();

const obstacle = findPostgres()
  ? spawnSync(DBT, ["--help"]).status !== 0 && "dbt is not installed"
  : "PostgreSQL is not installed";

describeUnless(obstacle)("dbt", () => {
  beforeAll(async () => {
    cpSync(join(__dirname, "project"), project, { recursive: true });
    await site.start();
    await site.source.query(LIBRARY);
    await site.moldau(0, "capture", "create", "library", urlOf(site.source));
    await site.sql("CREATE TABLES FROM CAPTURE library;");
  });
  afterAll(() => site.stop());

  test("builds models as views that follow the database", async () => {
    await build();
    await site.source.query(
      `UPDATE "Book" SET genre = 'crime', facts = '{"topics": ["new"]}' WHERE id < 4; DELETE FROM desk.loans WHERE id % 7 = 0`,
    );
    for (const model of MODELS) await expectSameRows(`reports.${model}`);
  });

  test("tests pass, and fail for a row that violates them", async () => {
    expect(await dbt("test")).toContain("PASS=3 WARN=0 ERROR=0");
    await site.source.query("UPDATE desk.loans SET book_id = 99 WHERE id = 1");
    await expectSameRows("reports.loans");
    expect(await dbt("test")).toContain("PASS=2 WARN=0 ERROR=1");
  });

  test("documents the models", async () => {
    await dbt("docs", "generate");
    const { nodes } = JSON.parse(readFileSync(join(project, "target/catalog.json"), "utf8")) as { nodes: object };
    expect(Object.keys(nodes).sort()).toEqual(MODELS.map((model) => `model.library.${model}`));
  });

  test("keeps the case of columns, and reads a table with heirs only with ONLY", async () => {
    await onPort("CREATE VIEW public.shelved AS SELECT * FROM (SELECT * FROM ONLY desk.shelves) s");
    const client = new Client(portUrl());
    await client.connect();
    try {
      for (const from of ["ONLY desk.shelves", "shelved"])
        expect((await client.query(`SELECT * FROM ${from}`)).rows).toEqual([{ id: 1, shelfMark: "A", ROW_NO: 1 }]);
      expect((await client.query('SELECT "shelfMark", "ROW_NO" FROM shelved')).rows).toEqual([
        { shelfMark: "A", ROW_NO: 1 },
      ]);
      await expect(client.query("SELECT * FROM desk.shelves")).rejects.toThrow("INHERITS");
    } finally {
      await client.end();
    }
  });

  test("keeps the queries of unchanged models, and replaces the others", async () => {
    const before = await queryIds();
    await build("{first: 50}");
    expect(before.filter((id) => !id.startsWith("CVAS_REPORTS_LOANS_") || id.includes("GENRE"))).toEqual(
      (await queryIds()).filter((id) => before.includes(id)),
    );
    await build("{with_dates: true}");
  });

  test.each(PRINTED_VIEWS.map((query, index) => [`printed_${index}`, query]))(
    "accepts the text of %s",
    async (view, query) => {
      await site.source.query(`CREATE VIEW ${view} AS ${query}`);
      const [printed] = await inPostgres(`SELECT pg_get_viewdef('${view}')`);
      await onPort(`CREATE VIEW public.${view} AS ${(JSON.parse(printed!) as string[])[0]}`);
      await expectSameRows(view);
    },
  );

  test.each([
    "SELECT 'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11' = ANY (tokens), cardinality(names) FROM desk.cards",
    "SELECT lower(stay) FROM desk.cards, unnest(stays) stay",
    `WITH "T" AS (SELECT id FROM "Cards"), t AS (SELECT id FROM desk.cards) SELECT * FROM "T"`,
  ])("returns the rows of %s", async (text) => expect(await onPort(text)).toEqual(await inPostgres(text)));

  test("casts to a domain that is declared as a type", async () => {
    const view = `CREATE VIEW public.years AS SELECT id, year(id + 2000) AS a, (id || '0')::public.year AS b FROM "Book"`;
    await site.source.query(`CREATE DOMAIN year AS INT; ${view}`);
    await site.sql("CREATE TYPE year AS INT;");
    await onPort(view);
    await expectSameRows("years");
  });

  test("follows columns and enums that a migration changes, although no row changes", async () => {
    const view = `CREATE VIEW public.priced AS SELECT id, (fee / 2)::float8 AS half, weight, genre > 'crime' AS is_later,
      due < '2024-01-02' AS is_due FROM desk.fees`;
    await site.source.query(view);
    await onPort(view);
    await site.source.query(`DROP VIEW priced; ALTER TYPE genre ADD VALUE 'drama' BEFORE 'poetry';
      ALTER TABLE desk.fees ALTER fee TYPE numeric(8, 2), ALTER weight TYPE float8, ALTER due TYPE timestamp; ${view}`);
    await expectSameRows("priced");
    await site.source.query("UPDATE desk.fees SET weight = 0.123456789012, genre = 'drama' WHERE id = 1");
    await expectSameRows("priced");
  });

  test.each([
    ["CREATE VIEW desk.loans AS SELECT id FROM desk.fees", "already exists"],
    ["SELECT 'ab' = ANY (names) FROM desk.cards", "cannot be compared"],
    ["SELECT 'a' = ANY (codes) FROM desk.cards", "cannot be compared"],
    ["SELECT count(DISTINCT notes) FROM desk.cards", "cannot be compared"],
    ["SELECT flags::int FROM desk.cards", "cannot be cast"],
    ["SELECT ARRAY[id] || 4 FROM desk.fees", "ARRAY_CONCAT"],
    ["SELECT (id * 40000)::smallint FROM desk.fees", "overflows SMALLINT"],
  ])("rejects %s", (text, reason) => expect(onPort(text)).rejects.toThrow(reason));

  test("rejects reads of a view whose column is dropped, or whose capture has skipped a row", async () => {
    await onPort("CREATE VIEW public.flagged AS SELECT count(flags) AS n FROM desk.cards");
    await onPort("CREATE VIEW public.fined AS SELECT sum(fine) AS total FROM desk.fees");
    await site.source.query(
      "ALTER TABLE desk.cards DROP flags CASCADE; UPDATE desk.fees SET fine = 'NaN' WHERE id = 1",
    );
    for (const view of ["flagged", "fined"])
      await eventually(() => expect(onPort(`SELECT * FROM ${view}`)).rejects.toThrow("cannot be read"), WAIT);
  });

  test("postgres_fdw imports and reads the models", async () => {
    await site.source.query(`
      CREATE EXTENSION postgres_fdw;
      CREATE SERVER moldau FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '${site.serverPort}', dbname 'postgres');
      CREATE USER MAPPING FOR CURRENT_USER SERVER moldau OPTIONS (user 'dbt');
      CREATE SCHEMA far;
      IMPORT FOREIGN SCHEMA reports FROM SERVER moldau INTO far`);
    for (const query of [
      "SELECT * FROM @.loans WHERE id = ANY ('{60,61}') OR lent > '2025-01-01'",
      "SELECT t.topic, count(*) FROM @.loans l JOIN @.topics t ON t.id = l.book_id WHERE topic LIKE 't%' GROUP BY 1",
      "SELECT id FROM @.loans ORDER BY id DESC LIMIT 3",
    ])
      expect(await inPostgres(query.replaceAll("@", "far"))).toEqual(
        await inPostgres(query.replaceAll("@", "reports")),
      );
  });
});
