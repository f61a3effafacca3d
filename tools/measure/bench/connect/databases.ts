// The same table and the same changes in each database.
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";

export interface Database {
  readonly title: string;
  /** A connector that writes the table to the topic `name`.SCHEMA.orders. */
  connector(name: string): { readonly topic: string; readonly config: Record<string, string | number | boolean> };
  /** Updates the first `rows` rows, in transactions of `TRANSACTION_ROWS`. */
  update(rows: number): Promise<unknown>;
  stop(): Promise<void>;
}

export const TRANSACTION_ROWS = 100;

const ordersTable = (timestamp: string): string => `
  CREATE TABLE orders (
    id int PRIMARY KEY, customer_id bigint NOT NULL, quantity int NOT NULL, price decimal(12, 2) NOT NULL,
    status varchar(16) NOT NULL, address varchar(200), ordered_at ${timestamp} NOT NULL, due date)`;

/** `numbers` is a table with the column n. */
const insertOrders = (numbers: string): string => `
  INSERT INTO orders
  SELECT n, n * 37 % 100003, 1 + n % 9, n % 99991 / 100.0, CASE WHEN n % 4 = 0 THEN 'open' ELSE 'shipped' END,
    concat(n % 997, ' Riverside Avenue, ', md5(concat(n))), '2024-02-29 12:34:56.789012', '2024-03-15'
  FROM ${numbers}`;

const updateAfter = (id: string): string =>
  `UPDATE orders SET quantity = quantity + 1 WHERE id > ${id} AND id <= ${id} + ${TRANSACTION_ROWS}`;

function connection({ host, port, user, password }: PostgresServer | MysqlServer) {
  return { "database.hostname": host, "database.port": port, "database.user": user, "database.password": password };
}

async function startPostgres(rows: number): Promise<Database | string> {
  if (findPostgres() === undefined) return "PostgreSQL is not installed";
  const server = await PostgresServer.start();
  await server.query(`${ordersTable("timestamp(6)")}; ${insertOrders(`generate_series(1, ${rows}) n`)}`);
  const [{ version }] = (await server.query("SELECT current_setting('server_version') AS version")) as [
    { version: string },
  ];
  return {
    title: `PostgreSQL ${parseInt(version)}`,
    connector: (name) => ({
      topic: `${name}.public.orders`,
      config: {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        ...connection(server),
        "database.dbname": "postgres",
        "plugin.name": "pgoutput",
        "slot.name": name,
        "topic.prefix": name,
      },
    }),
    update: (count) =>
      server.query(`DO $$ BEGIN
        FOR start IN 0..${count - 1} BY ${TRANSACTION_ROWS} LOOP ${updateAfter("start")}; COMMIT; END LOOP;
      END $$`),
    stop: () => server.stop(),
  };
}

async function startMysql(rows: number): Promise<Database | string> {
  const version = findMysql("mysql")?.version;
  if (version === undefined) return "MySQL is not installed";
  const withoutSync = ["--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2"];
  const server = await MysqlServer.start("mysql", ["--binlog-row-metadata=FULL", ...withoutSync]);
  const numbers = `(WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < ${rows}) TABLE s) s`;
  await server.query(`SET cte_max_recursion_depth = ${rows}; ${ordersTable("datetime(6)")}; ${insertOrders(numbers)}`);
  let serverId = 100;
  return {
    title: `MySQL ${version.replace(/\.\d+$/, "")}`,
    connector: (name) => ({
      topic: `${name}.test.orders`,
      config: {
        "connector.class": "io.debezium.connector.mysql.MySqlConnector",
        ...connection(server),
        "database.include.list": "test",
        "database.server.id": ++serverId,
        "include.schema.changes": false,
        "schema.history.internal": "io.debezium.relational.history.MemorySchemaHistory",
        "topic.prefix": name,
      },
    }),
    update(count) {
      const starts = Array.from({ length: count / TRANSACTION_ROWS }, (_, i) => `${i * TRANSACTION_ROWS}`);
      return server.query(starts.map(updateAfter).join(";"));
    },
    stop: () => server.stop(),
  };
}

/** Each starts a server whose table has this many rows, or returns the reason why it cannot. */
export const databases = { postgres: startPostgres, mysql: startMysql };
