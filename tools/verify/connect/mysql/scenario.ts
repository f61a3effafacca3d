// The tables and changes that both Debezium and Moldau capture.
import { formerDefaultsOf } from "@moldau/extensions";
import type { Flavor, MysqlServer } from "../../../support/connect/mysql-server";

export type Sample = readonly [type: string, ...values: string[]];

const numbers: Sample[] = [
  ["TINYINT", "-128", "127"],
  ["TINYINT UNSIGNED DEFAULT 200", "0", "255"],
  ["BOOLEAN NOT NULL DEFAULT TRUE", "FALSE", "TRUE"],
  ["YEAR DEFAULT 2020", "1901", "2155"],
  ["SMALLINT", "-32768", "32767"],
  ["SMALLINT UNSIGNED", "0", "65535"],
  ["MEDIUMINT", "-8388608", "8388607"],
  ["MEDIUMINT UNSIGNED", "0", "16777215"],
  ["INT NOT NULL DEFAULT -7", "-2147483648", "2147483647"],
  ["INT UNSIGNED ZEROFILL", "0", "4294967295"],
  ["BIGINT DEFAULT 12", "-9223372036854775808", "9223372036854775807"],
  ["BIGINT UNSIGNED", "9007199254740993", "9223372036854775807"],
  ["FLOAT DEFAULT 1.5", "-0.1", "1234.5"],
  ["FLOAT(7,2)", "-0.25", "1234.5"],
  ["DOUBLE DEFAULT 2.25", "-0.1", "1.7976931348623157e308"],
  ["DECIMAL(10,2) DEFAULT 9.9", "-0.05", "99999999.99"],
  ["DECIMAL(65,30)", "-12345678901234567890123456789012345.123456789012345678901234567890", "0.000001"],
  ["DECIMAL(9,0)", "-1", "999999999"],
  ["BIT(1) DEFAULT b'1'", "b'0'", "b'1'"],
  ["BIT(10) DEFAULT b'1000000101'", "b'1'", "b'1100000001'"],
  ["BIT(64)", "0", "0x8000000000000102"],
];

const times: Sample[] = [
  ["DATE DEFAULT '2001-02-03'", "'1000-01-01'", "'9999-12-31'"],
  ["DATE", "'0000-00-00'", "'0069-03-01'"],
  ["DATE NOT NULL DEFAULT '0000-00-00'", "'0000-00-00'", "'2020-00-10'"],
  ["TIME DEFAULT '01:02:03'", "'00:00:00'", "'23:59:59'"],
  ["TIME(2)", "'00:00:00.01'", "'12:00:00.99'"],
  ["TIME(6)", "'00:00:00.000001'", "'23:59:59.999999'"],
  ["DATETIME DEFAULT CURRENT_TIMESTAMP", "'1000-01-01 00:00:00'", "'9999-12-31 23:59:59'"],
  ["DATETIME(3) DEFAULT '2001-02-03 04:05:06.789'", "'1969-12-31 23:59:59.999'", "'2024-02-29 12:00:00.120'"],
  ["DATETIME(6)", "'0000-00-00 00:00:00'", "'9999-12-31 23:59:59.999999'"],
  ["DATETIME NOT NULL DEFAULT '2001-02-03 04:05:06'", "'0000-00-00 00:00:00'", "'2020-01-01'"],
  ["TIMESTAMP NULL DEFAULT CURRENT_TIMESTAMP", "'1970-01-01 00:00:01'", "'2038-01-19 03:14:07'"],
  ["TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3)", "'2024-02-29 12:00:00.100'", "'2024-02-29 12:00:00'"],
  ["TIMESTAMP(6) NULL DEFAULT '2001-02-03 04:05:06.5'", "'2024-02-29 12:00:00.000001'", "'2024-02-29 12:00:00.12'"],
  ["TIMESTAMP NULL", "'0000-00-00 00:00:00'", "'2000-01-01'"],
];

const texts: Sample[] = [
  ["POINT", "POINT(1.5, -2)", "ST_GeomFromText('POINT(3 4)', 3857)"],
  ["GEOMETRY", "ST_GeomFromText('LINESTRING(0 0, 1 1)')", "ST_GeomFromText('POLYGON((0 0,1 0,1 1,0 0))', 3857)"],
  ["CHAR(5) DEFAULT 'ab'", "''", "'äö '"],
  ["CHAR(100)", "'😀'", "REPEAT('€', 100)"],
  ["VARCHAR(10) NOT NULL DEFAULT ''", "'a\\0b'", "'日本語 '"],
  ["VARCHAR(300) CHARACTER SET latin1", "'café €'", "REPEAT('x', 300)"],
  ["VARCHAR(10) CHARACTER SET cp1251", "'Влтава'", "''"],
  ["VARCHAR(10) CHARACTER SET utf16", "'ř😀'", "'a'"],
  ["VARCHAR(10) CHARACTER SET gbk", "'中文'", "'a'"],
  ["TINYTEXT", "'tiny'", "''"],
  ["MEDIUMTEXT", "REPEAT('m', 70000)", "'m'"],
  ["BINARY(4)", "0x0100", "0xFFFEFDFC"],
  ["VARBINARY(300)", "''", "0x00FF00"],
  ["BLOB", "0x00", "REPEAT(0xAB, 300)"],
  ["LONGBLOB", "0x80", "''"],
  ["ENUM('small','größer','x y') NOT NULL DEFAULT 'x y'", "'small'", "'größer'"],
  ["SET('a','b','c','d','e','f','g','h','i') DEFAULT 'a,c'", "''", "'b,i'"],
  ["JSON", `'{"b": [1, -70000, 2.5, true, null], "aa": {"s": "é\\\\n\\\\""}, "n": 9223372036854775807}'`, `'"text"'`],
];

/** `time.precision.mode=connect` cannot represent these values. */
const durations: Sample[] = [
  ["TIME", "'-838:59:59'", "'838:59:59'"],
  ["TIME(6)", "'-01:02:03.000004'", "'100:00:00.5'"],
];

export function samplesOf(flavor: Flavor): Record<string, readonly Sample[]> {
  const uuid: Sample = ["UUID", "'123e4567-e89b-12d3-a456-426614174000'", "'f47ac10b-58cc-4372-a567-0e02b2c3d479'"];
  return { durations, numbers, texts: flavor === "mariadb" ? [...texts, uuid] : texts, times };
}

export function createTable(name: string, samples: readonly Sample[]): string {
  return `CREATE TABLE ${name} (id INT PRIMARY KEY, ${samples.map(([type], i) => `c${i} ${type}`).join(", ")})`;
}

/** Three rows: the two values of each sample, and nulls. */
export function insertSamples(name: string, samples: readonly Sample[], firstId: number): string {
  const rows = [
    samples.map((sample) => sample[1]),
    samples.map((sample) => sample[2]),
    samples.map(([type]) =>
      type.includes("NOT NULL") ? (type.startsWith("TIMESTAMP") ? "'2001-01-01'" : "DEFAULT") : "NULL",
    ),
  ];
  return `INSERT INTO ${name} VALUES ${rows.map((row, i) => `(${firstId + i}, ${row.join(", ")})`).join(", ")}`;
}

/** Runs statements in one session that accepts zero dates. */
export async function run(server: MysqlServer, statements: readonly string[]): Promise<void> {
  await server.query(["SET sql_mode = '', time_zone = '+00:00'", ...statements].join(";\n"));
}

/** Creates an empty database, and runs statements in it. */
export async function createDatabase(server: MysqlServer, name: string, statements: readonly string[]): Promise<void> {
  await run(server, [
    `DROP DATABASE IF EXISTS ${name}`,
    `CREATE DATABASE ${name} CHARSET utf8mb4`,
    `USE ${name}`,
    ...statements,
  ]);
}

export function tablesAndRows(flavor: Flavor): string[] {
  return [
    "ALTER DATABASE test CHARSET utf8mb4",
    ...Object.entries(samplesOf(flavor)).flatMap(([name, all]) => [
      createTable(name, all),
      insertSamples(name, all, 1),
    ]),
    "CREATE TABLE keyless (a INT, b VARCHAR(10))",
    "INSERT INTO keyless VALUES (1, 'one'), (1, 'one')",
    "CREATE TABLE orders (region VARCHAR(5), id BIGINT, note TEXT, PRIMARY KEY (id, region))",
    "INSERT INTO orders VALUES ('eu', 1, 'first')",
    "CREATE TABLE uniquely (a INT, b INT NOT NULL, UNIQUE KEY (b))",
    "INSERT INTO uniquely VALUES (1, 1), (2, 2)",
  ];
}

/** The last statement writes the row `end` to `orders`. */
export function changes(flavor: Flavor): string[] {
  return [
    ...Object.entries(samplesOf(flavor)).flatMap(([name, samples]) => [
      insertSamples(name, samples, 11),
      `UPDATE ${name} SET c0 = NULL WHERE id = 11`,
      `DELETE FROM ${name} WHERE id = 12`,
    ]),
    "BEGIN",
    "INSERT INTO orders VALUES ('eu', 2, 'second'), ('us', 2, NULL)",
    "UPDATE keyless SET b = 'two'",
    "UPDATE orders SET id = 3 WHERE region = 'us'",
    "DELETE FROM keyless LIMIT 1",
    "DELETE FROM uniquely WHERE b = 1",
    "COMMIT",
    "FLUSH BINARY LOGS",
    "ALTER TABLE orders ADD COLUMN total DECIMAL(8,2) NOT NULL DEFAULT 1.5 AFTER id",
    "INSERT INTO orders VALUES ('eu', 4, 10, 'added')",
    "ALTER TABLE orders DROP COLUMN note",
    "INSERT INTO orders VALUES ('eu', 5, 11)",
    "CREATE TABLE later (id INT PRIMARY KEY, name VARCHAR(10))",
    "INSERT INTO later VALUES (1, 'new')",
    "TRUNCATE TABLE later",
    "INSERT INTO orders VALUES ('end', 6, 0)",
  ];
}

const DEBEZIUM_DEFAULTS = {
  ...formerDefaultsOf({ "connector.class": "MySqlConnector" }),
  "zero.date.handling.mode": "substitute",
};

/** The configurations that are compared, besides the connection. */
export const variants = {
  defaults: DEBEZIUM_DEFAULTS,
  options: {
    ...DEBEZIUM_DEFAULTS,
    "table.exclude.list": "test.durations",
    "decimal.handling.mode": "string",
    "time.precision.mode": "connect",
    "binary.handling.mode": "hex",
    "bigint.unsigned.handling.mode": "precise",
    "provide.transaction.metadata": true,
    "skipped.operations": "none",
    "include.query": true,
    "column.propagate.source.type": "test.(numbers|orders).*",
  },
} as const;

export const serverOptions: Record<Flavor, string[]> = {
  mysql: [
    "--binlog-row-metadata=FULL",
    "--gtid-mode=ON",
    "--enforce-gtid-consistency=ON",
    "--binlog-rows-query-log-events=ON",
  ],
  mariadb: ["--binlog-row-metadata=FULL"],
};

export type Config = Record<string, string | number | boolean>;

export function connectorConfig(server: MysqlServer, prefix: string, database = "test"): Config {
  const isMysql = server.flavor === "mysql";
  return {
    "connector.class": `io.debezium.connector.${isMysql ? "mysql.MySqlConnector" : "mariadb.MariaDbConnector"}`,
    "database.hostname": server.host,
    "database.port": server.port,
    "database.user": server.user,
    "database.password": server.password,
    "database.include.list": database,
    "topic.prefix": prefix,
  };
}
