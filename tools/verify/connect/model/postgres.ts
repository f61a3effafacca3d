import { randomUUID } from "node:crypto";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { until } from "@moldau/e2e-support";
import { type ColumnType, type Dialect, PLACEHOLDER, type Row } from "./schema";

/** Two values that do not compress, so that the server stores them outside their rows. */
const large = (aggregate: string, count: number): string[] =>
  [1, 2].map((first) => `(SELECT ${aggregate} FROM generate_series(${first}, ${count}) g)`);

const key: ColumnType[] = [
  ["text", "'a'", "'Ž''\\'", "''"],
  ["bigint", "9007199254740993", "-1"],
  ["uuid", "'123e4567-e89b-12d3-a456-426614174000'"],
  ["timestamptz(3)", "'2024-02-29 12:00:00.12+02'", "'1969-12-31 23:59:59+00'"],
  ["date", "'2025-01-13'", "'0044-03-15 BC'"],
  ["numeric(12,3)", "1.5", "-999999999.999"],
];
const added: ColumnType[] = [...key, ["boolean", "true", "false"], ["int", "7", "0"], ["float8", "0.1", "-1e300"]];
const toasted: ColumnType[] = [
  ["text", "'short'", PLACEHOLDER, ...large("string_agg(md5(g::text), '')", 100)],
  ["bytea", "'\\x00ff'", PLACEHOLDER, ...large("decode(string_agg(md5(g::text), ''), 'hex')", 200)],
  ["jsonb", "'null'", ...large("jsonb_agg(md5(g::text))", 100)],
  ["int[]", "'{1,NULL}'", ...large("array_agg(hashint4(g))", 600)],
  ["float8[]", "'{}'", ...large("array_agg(sin(g))", 300)],
  ["uuid[]", ...large("array_agg(md5(g::text)::uuid)", 150)],
  ["hstore", `'a=>NULL, "b\\""=>"c,d"'`, ...large("hstore(array_agg(md5(g::text)), array_agg(g::text))", 100)],
];
const all: ColumnType[] = [
  ...added,
  ...toasted,
  ...toasted,
  ["smallint", "-32768"],
  ["real", "0.1", "3e38"],
  ["numeric", "0", "-1234567890123456789012.000001"],
  ["money", "'-12.34'"],
  ["char(4)", "'ab'"],
  ["text[]", `'{"a,b","NULL",NULL,"\\\\"}'`, `ARRAY[${PLACEHOLDER}]`],
  ["json", `'{"a":  1}'`],
  ["xml", "'<a/>'"],
  ["date", "'infinity'", "'-infinity'"],
  ["timestamp", "'infinity'", "'1900-01-01 01:02:03.000004'"],
  ["time", "'23:59:59.999999'"],
  ["timetz", "'01:02:03+00'"],
  ["interval", "'1 month -2 days 3.5 seconds'"],
  ["bit(1)", "'1'", "'0'"],
  ["bit(10)", "'0010000001'"],
  ["inet", "'192.0.2.0/24'"],
  ["int4range", "'[1,5)'", "'empty'"],
  ["int4multirange", "'{[1,2),[4,6)}'"],
  ["tsvector", "'a:1 b'"],
  ["tsquery", "'a & !(b <-> c:*)'", "''"],
  ["mood", "'sad'", "'ok'"],
  ["positive", "1"],
  ["point", "'(1.5,-2)'"],
  ["box", "'(3,4),(1,2)'"],
  ["lseg", "'[(1,2),(3,4)]'"],
  ["line", "'{1,2,3}'"],
  ["circle", "'<(1,2),3>'"],
  ["path", "'[(1,2),(3,4)]'", "'((0,0),(1,1),(2,0))'"],
  ["polygon", "'((0,0),(1,1),(2,0))'"],
];

/** It owns the tables, and is no superuser. */
const ROLE = "app";

export async function startPostgres(programs?: string): Promise<Dialect> {
  const server = await PostgresServer.start({ timezone: "UTC", autovacuum: "off", jit: "off" }, programs);
  // Each crash opens several connections, and SCRAM would take much of their time.
  server.writeFile("data/pg_hba.conf", "host all all 127.0.0.1/32 trust");
  await server.query("SELECT pg_reload_conf()");
  await server.query(`CREATE ROLE ${ROLE} LOGIN REPLICATION`);
  for (const name of ["shop", "copy"]) {
    await server.query(`CREATE DATABASE ${name} OWNER ${ROLE}`);
    await server.query(
      `CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE DOMAIN positive AS int CHECK (VALUE > 0);
       ALTER TYPE mood OWNER TO ${ROLE}`,
      name,
    );
  }
  const connect = async () => {
    const [shop, copy] = [await server.connect("shop"), await server.connect("copy")];
    await shop.query(`SET ROLE ${ROLE}`);
    return { shop, copy, administrator: await server.connect("shop") };
  };
  let clients = await connect();
  const administer = async (sql: string) => [await clients.administrator.query<Row>(sql)].flat().at(-1)!.rows;
  const query: Dialect["query"] = async (database, text) =>
    [await clients[database].query<Row>({ text, types: { getTypeParser: () => String } })].flat().at(-1)!.rows;
  const disconnect = async (): Promise<void> => {
    const sql = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE 'moldau %'";
    await until("the connector's sessions end", async () => (await administer(sql)).length === 0);
  };
  const isVersion18 = Number((await query("shop", "SHOW server_version_num"))[0]!.server_version_num) >= 180_000;
  // Each snapshot that a seed leaves open exceeds this limit.
  if (isVersion18) await administer(`ALTER ROLE ${ROLE} SET transaction_timeout = '50ms'`);
  const { host, port, user, password } = server;
  return {
    isPostgres: true,
    namespace: "public",
    sourceConfig: {
      "database.hostname": host,
      "database.port": port,
      "database.user": ROLE,
      "database.dbname": "shop",
    },
    exactKeys: { "include.unknown.datatypes": true, "interval.handling.mode": "string" },
    administrator: { "database.user": user, "database.password": password },
    sinkConfig: {
      "connection.url": `jdbc:postgresql://${host}:${port}/copy?sslmode=disable`,
      "connection.user": user,
      "connection.password": password,
    },
    traits: [
      "plain",
      "plain",
      "full",
      "index",
      "identity",
      "generated",
      "deferrable",
      "partitioned",
      ...(isVersion18 ? ["generated key", "generated virtual"] : []),
    ],
    types: { all, key, added },
    exactTypes: [
      ["numeric", "1.50", "1.5", "100.000", "'NaN'", "'-Infinity'"],
      ["numeric[]", "'{0.10,NULL,Infinity}'", "'{0.1}'"],
    ],
    query,
    administer,
    async openSession() {
      const client = await server.connect("shop");
      await client.query(`SET ROLE ${ROLE}; SET lock_timeout = '1s'`);
      return { query: (sql) => client.query(sql), close: () => client.end() };
    },
    disconnect,
    async reset() {
      await disconnect();
      await administer(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; DROP PUBLICATION IF EXISTS dbz_publication",
      );
      for (const database of ["shop", "copy"] as const) {
        const tables = await query(database, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'");
        if (tables.length > 0) await query(database, `DROP TABLE ${tables.map(({ tablename }) => tablename).join()}`);
      }
    },
    async prepareLoss(loss, kept) {
      const restorePoint = loss === "point-in-time restore" && randomUUID();
      if (restorePoint) server.backUp();
      await kept();
      if (restorePoint) await administer(`SELECT pg_create_restore_point('${restorePoint}')`);
      else server.backUp();
      return async () => {
        if (restorePoint) await server.restore({ restorePoint });
        else await server.restore(loss === "failover" ? "promoted" : "as-it-is");
        clients = await connect();
      };
    },
    stop: () => server.stop(),
  };
}
