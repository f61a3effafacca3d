// Real clients run the same programs against PostgreSQL and against a secured `moldau up`, and must print the same.
import { execFile, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { Client } from "pg";
import { fetchJars } from "../../../support/apache-kafka/maven.mjs";
import { eventually, type LocalCluster, startLocalCluster } from "../../../support/cluster";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { describeUnless, includesLong } from "../../../support/suites";
import { GRAFANA_QUERIES } from "./grafana";
import { COPIES, PANEL_QUERIES } from "./panels";
import { fillMoldau, fillPostgres, type Target } from "./shop";

const lacks = (program: string, ...args: string[]) => spawnSync(program, args).status !== 0;
const python = (process.env.PATH ?? "")
  .split(delimiter)
  .map((folder) => join(folder, "python3"))
  .find((program) => existsSync(program) && !lacks(program, "-c", "import psycopg"));
const pom = join(__dirname, "jdbc.xml");
const jars = join(
  __dirname,
  "../../../support/apache-kafka/.work",
  `pgjdbc-${/<version>(4[^<]+)/.exec(readFileSync(pom, "utf8"))![1]}`,
);

const PROGRAM_MS = 300_000;
/**
 * PostgreSQL forgets a request to cancel that arrives at the end of a Bind, which lasts long if it loads the JIT compiler. Drivers
 * send only one, so a timeout, which has the same SQLSTATE, ends such a statement.
 */
const REFERENCE_SETTINGS = { timezone: "UTC", jit: "off", statement_timeout: "60s" };

let cluster: LocalCluster | undefined;
let postgres: PostgresServer | undefined;
let targets: Record<"moldau" | "reference", Target>;

async function run(target: Target, program: string, args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(program, args, {
    env: { ...process.env, ...target, TZ: "UTC" },
    timeout: PROGRAM_MS,
  });
  return stdout + stderr;
}

async function compare<T>(read: (target: Target) => Promise<T>): Promise<T> {
  const [actual, expected] = await Promise.all([read(targets.moldau), read(targets.reference)]);
  expect(actual).toEqual(expected);
  return actual;
}

/** The names of the columns, their types, and the rows. Names in the catalogs have PostgreSQL's type `name`, and text here. */
async function query(target: Target, text: string, values?: unknown[]) {
  const ssl = target.PGSSLROOTCERT !== undefined && { ca: readFileSync(target.PGSSLROOTCERT) };
  const { PGHOST: host, PGUSER: user, PGPASSWORD: password, PGDATABASE: database } = target;
  const client = new Client({ host, port: Number(target.PGPORT), user, password, database, ssl });
  await client.connect();
  try {
    const types = { getTypeParser: () => String };
    const { fields, rows } = await client.query({ text, values, types, rowMode: "array" });
    const isCatalog = text.includes("information_schema");
    return { text, fields: fields.map(({ name, dataTypeID }) => (isCatalog ? name : `${name} ${dataTypeID}`)), rows };
  } finally {
    await client.end();
  }
}

const QUERIES: readonly (readonly [string, ...unknown[]])[] = [
  ...["customers", "orders", "revenue", "details"].map((name) => [`SELECT * FROM ${name} ORDER BY id`] as const),
  [
    "SELECT 1, 'a', TRUE, 1.50, 2::bigint, count(*), CASE WHEN TRUE THEN 1 END, upper('x'), 1 + 1 AS \"Sum\", 3 AS \"ALL\"",
  ],
  ['SELECT "id", ID, "Latest" FROM "revenue" WHERE "name" = $1', "Ada"],
  ["SELECT id FROM orders WHERE id = $1", "9007199254740993"],
  ["SELECT id FROM orders WHERE id = ANY($1) AND due IS DISTINCT FROM $2 ORDER BY id", [1, 2, 3], null],
  ["SELECT id FROM orders WHERE id = ANY($1)", []],
  [
    "SELECT total * $1, $2::date, $3 FROM orders WHERE placed BETWEEN $4 AND $5 ORDER BY id",
    3,
    "2020-01-02",
    "x",
    new Date(0),
    "2024-03-01 12:10+02",
  ],
  ["SELECT id FROM orders ORDER BY total DESC LIMIT $1 OFFSET $2", 2, 1],
  ["SELECT date_trunc($1, placed), sum(total) FROM orders GROUP BY 1 ORDER BY 1", "day"],
  ["SELECT r.name, d.total FROM revenue r FULL JOIN details d ON d.id = r.id AND d.total > $1 ORDER BY 1, 2", 0],
  [
    "SELECT round(total, $1), CASE WHEN id > $2 THEN $3 ELSE 0 END FROM orders WHERE placed < now() - $4::interval ORDER BY id",
    1,
    2,
    7,
    "2 hours",
  ],
  ["SELECT id FROM orders WHERE placed < now() - $1 * INTERVAL '1 day' AND (due = NULL OR id > 1) ORDER BY id", 3],
  ["SELECT a.id, b.id FROM customers a, customers b WHERE a.id < b.id ORDER BY 1, 2"],
  [
    "SELECT name FROM customers c WHERE NOT EXISTS (SELECT 1 FROM orders o WHERE o.customer_id = c.id AND total > $1) ORDER BY 1",
    100,
  ],
  ["SELECT name, (SELECT max(total) FROM orders o WHERE o.customer_id = c.id) FROM customers c ORDER BY id"],
  [
    "SELECT id, rank() OVER (PARTITION BY customer_id ORDER BY total), sum(total) OVER (ORDER BY id) FROM orders ORDER BY id",
  ],
  ["SELECT DISTINCT ON (customer_id) customer_id, id FROM orders ORDER BY customer_id, placed DESC"],
  ["SELECT string_agg(name, ', ' ORDER BY id DESC), count(DISTINCT country), bool_or(active) FROM customers"],
  [
    "WITH big AS (SELECT customer_id FROM orders WHERE total > 1) SELECT id FROM customers EXCEPT SELECT * FROM big ORDER BY 1",
  ],
  ["SELECT count(*), sum(total) FROM orders WHERE placed > now() - INTERVAL '1 day'"],
  ["SELECT placed - TIMESTAMPTZ '2024-02-28 12:00:00+00' AS age FROM orders ORDER BY id"],
  ...PANEL_QUERIES.map((text) => [text] as const),
];

const PSQL_COMMANDS = [
  "\\d",
  "\\dv",
  "\\dt",
  "\\dt public.o*",
  "\\di",
  "\\dm",
  "\\df",
  "\\d orders",
  "\\d customers",
  "\\d details",
  "\\d revenue",
  "\\d+ orders",
  "\\d nothing",
  "SELECT * FROM revenue ORDER BY id",
  ...COPIES,
  "\\set FETCH_COUNT 2",
  "SELECT * FROM orders ORDER BY id",
];

describeUnless(!findPostgres() && "PostgreSQL is not installed")("PostgreSQL's clients", () => {
  beforeAll(async () => {
    const args = ["--secure", "--postgres-port", "0", "--sql-port", "0", "--no-rest", "--no-registry", "--no-connect"];
    const [moldau, reference] = await Promise.all([
      startLocalCluster({ args }).then((started) => fillMoldau((cluster = started))),
      PostgresServer.start(REFERENCE_SETTINGS).then((started) => fillPostgres((postgres = started))),
    ]);
    targets = { moldau, reference };
    for (const view of ["revenue", "details"])
      await eventually(() => compare((target) => query(target, `SELECT * FROM ${view} ORDER BY id`)));
  });
  afterAll(() => Promise.all([cluster?.stop(), postgres?.stop()]));

  test.each(QUERIES.map((each) => [each[0], each.slice(1)] as const))("node-postgres: %s", async (text, values) => {
    await compare((target) => query(target, text, values));
  });

  test.each(GRAFANA_QUERIES.map((text, index) => [index + 1, text] as const))("Grafana's query %d", async (_, text) => {
    await compare((target) => query(target, text));
  });

  const latest = process.env.POSTGRESQL_18_BIN;
  for (const psql of ["psql", ...(latest && includesLong ? [join(latest, "psql")] : [])]) {
    describeUnless(lacks(psql, "--version") && "it is not installed")(psql, () => {
      const print = (target: Target, commands: readonly string[]) =>
        run(target, psql, ["-X", "-v", "HIDE_TABLEAM=on", ...commands.flatMap((command) => ["-c", command])]);
      test("lists and describes relations, and runs queries", async () => {
        expect(await compare((target) => print(target, PSQL_COMMANDS))).toContain('View "public.revenue"');
      });
      test("prints a view's definition, and the other lists", async () => {
        const text = await print(targets.moldau, ["\\d+ revenue", "\\dv+", "\\dt+", "\\dn", "\\l"]);
        expect(text).toMatch(/View definition:\s+SELECT[^]*List of schemas[^]*List of databases/);
        expect(text).not.toContain("ERROR");
      });
    });
  }

  describeUnless(!python && "psycopg is not installed")("psycopg", () => {
    test("text and binary formats, prepared statements, cursors, errors and pipelines", async () => {
      expect(await compare((target) => run(target, python!, [join(__dirname, "psycopg-client.py")]))).toContain(
        "Bořek",
      );
    });
  });

  describeUnless((!python || lacks(python, "-c", "import asyncpg, sqlalchemy")) && "they are not installed")(
    "asyncpg and SQLAlchemy",
    () => {
      test("a pool, arrays, COPY and reflection", async () => {
        expect(await compare((target) => run(target, python!, [join(__dirname, "pools-and-reflection.py")]))).toContain(
          "PGCOPY",
        );
      });
    },
  );

  describeUnless(lacks("javac", "-version") ? "there is no JDK" : fetchJars(pom, jars))("the JDBC driver", () => {
    test("both protocols, binary formats, paging, metadata and cancellation", async () => {
      const args = [
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        join(jars, "*"),
        join(__dirname, "JdbcClient.java"),
      ];
      expect(await compare((target) => run(target, "java", args))).toContain("revenue:String VIEW:String");
    });
  });
});
