import { type Flavor, MysqlServer } from "../../../support/connect/mysql-server";
import { type ColumnType, type Dialect, PLACEHOLDER, type Row } from "./schema";

const plain: ColumnType[] = [
  ["varchar(20)", "'a'", "'Ž''b'", "''"],
  ["bigint", "9007199254740993", "-1"],
  ["date", "'2025-01-13'", "'1000-01-01'"],
  ["decimal(12,3)", "1.5", "-999999999.999"],
];
const timestamp: ColumnType = ["timestamp(3)", "'2024-02-29 12:00:00.12'", "'1970-01-01 00:00:01'"];
const key: ColumnType[] = [...plain, timestamp, timestamp, ["binary(3)", "x'010000'"]];
const added: ColumnType[] = [
  ...plain,
  ["int", "7", "0"],
  ["int unsigned", "4294967295"],
  ["enum('it''s','b,c','é')", "'é'", "'it''s'"],
  ["set('a','b','c')", "'a,c'", "''"],
];
const all: ColumnType[] = [
  ...added,
  ...key,
  ["tinyint unsigned", "255"],
  ["smallint", "-32768"],
  ["mediumint", "-8388608"],
  ["boolean", "true"],
  ["float", "0.1"],
  ["double", "-1e300"],
  ["bit(1)", "1", "0"],
  ["bit(10)", "513"],
  ["year", "0", "2155"],
  ["time(2)", "'-100:00:00.25'"],
  ["datetime(6)", "'9999-12-31 23:59:59.999999'"],
  ["char(6) CHARACTER SET latin1", "'café €'"],
  ["text CHARACTER SET utf16", "'😀'"],
  ["mediumtext", "repeat('😀x', 2000)", PLACEHOLDER],
  ["blob", "x'00ff'", "''", PLACEHOLDER],
  ["json", `'{"a": [1, 2.5, null, "é"]}'`],
  ["point", "point(1.5, -2)"],
  ["geometry", "ST_GeomFromText('LINESTRING(1 2,3 4)', 3857)"],
];
const NO_SUCH_THREAD = 1094;
const ACCOUNT = "capture";

/** Without `usesGtids`, the server has its default: MySQL 8 has no GTIDs, and MySQL 9 has. */
export async function startMysql(flavor: Flavor, programs?: string, { usesGtids = false } = {}): Promise<Dialect> {
  const server = await MysqlServer.start(
    flavor,
    [
      "--innodb-flush-log-at-trx-commit=0",
      "--sync-binlog=0",
      "--innodb-file-per-table=0",
      "--default-time-zone=+00:00",
      ...(usesGtids ? ["--gtid-mode=ON", "--enforce-gtid-consistency=ON"] : []),
    ],
    programs,
  );
  const open = () =>
    server.connect({ charset: "utf8mb4", typeCast: (field) => field.buffer()?.toString("latin1") ?? null });
  const clients = { shop: await open(), copy: await open() };
  const query: Dialect["query"] = async (database, sql) => (await clients[database].query(sql))[0] as Row[];
  const { host, port, user, password } = server;
  const hasVectors = await server.query("SELECT VECTOR_DIM(NULL)").then(Boolean, () => false);
  const uuid: ColumnType = ["uuid", "'123e4567-e89b-12d3-a456-426614174000'"];
  const vector: ColumnType = ["vector(3)", "TO_VECTOR('[1.5,-0.1,3e38]')", "TO_VECTOR('[0]')"];
  await query(
    "shop",
    `CREATE USER ${ACCOUNT}@'${host}' IDENTIFIED BY '${password}';
     GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO ${ACCOUNT}@'${host}'`,
  );
  return {
    isPostgres: false,
    namespace: "shop",
    sourceConfig: {
      "database.hostname": host,
      "database.port": port,
      "database.user": ACCOUNT,
      "database.password": password,
      "database.include.list": "shop",
      "database.ssl.mode": "disabled",
      "database.allowPublicKeyRetrieval": true,
    },
    exactKeys: {},
    administrator: { "database.user": user },
    sinkConfig: {
      "connection.url": `jdbc:mysql://${host}:${port}/copy?useSSL=false&allowPublicKeyRetrieval=true`,
      "connection.user": user,
      "connection.password": password,
    },
    traits: ["plain", "plain", "generated", "generated virtual", ...(flavor === "mysql" ? ["generated key"] : [])],
    types: {
      all: [...all, ...(flavor === "mariadb" ? [uuid] : []), ...(hasVectors ? [vector, vector] : [])],
      key,
      added,
    },
    query,
    administer: (sql) => query("shop", sql),
    async openSession() {
      const connection = await server.connect({ database: "shop", charset: "utf8mb4" });
      await connection.query("SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1");
      return { query: (sql) => connection.query(sql), close: async () => connection.destroy() };
    },
    async disconnect() {
      for (const { id } of await query(
        "shop",
        `SELECT id AS id FROM information_schema.processlist WHERE user IN ('${user}', '${ACCOUNT}') AND db IS NULL`,
      )) {
        await query("shop", `KILL ${id}`).catch((error: Error & { errno: number }) => {
          if (error.errno !== NO_SUCH_THREAD) throw error;
        });
      }
    },
    async reset() {
      for (const name of ["shop", "copy"] as const)
        await query(name, `DROP DATABASE IF EXISTS ${name}; CREATE DATABASE ${name}; USE ${name}`);
      await query("shop", "FLUSH BINARY LOGS");
    },
    async prepareLoss(loss, kept) {
      await kept();
      await server.backUp();
      return async () => {
        const file = Number((await query("shop", "SHOW BINARY LOGS")).at(-1)!.Log_name!.split(".")[1]);
        const [setting] = await query("shop", "SELECT @@GLOBAL.binlog_row_metadata AS metadata");
        await server.restore({ isAnotherServer: loss === "failover" });
        for (const name of ["shop", "copy"] as const) {
          clients[name] = await open();
          await query(name, `USE ${name}`);
        }
        await query("shop", `SET GLOBAL binlog_row_metadata = ${setting!.metadata}`);
        // A backup that lacks the binlog begins it again, and in time reaches the same name of a file.
        if (loss === "point-in-time restore")
          await query("shop", `RESET ${flavor === "mysql" ? "BINARY LOGS AND GTIDS" : "MASTER"} TO ${file}`);
      };
    },
    stop: () => server.stop(),
  };
}
