// The cluster and the databases that the tests share.
import assert from "node:assert/strict";
import { createAdmin } from "@moldau/client";
import { freePort } from "@moldau/e2e-support";
import { launcher, type LocalCluster, Program, startLocalCluster } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { MysqlServer } from "../../../support/connect/mysql-server";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { temporaryFolder } from "../../../support/suites";

export const SCHEMA = `CREATE TABLE users (id int PRIMARY KEY, login varchar(9) UNIQUE, zip int, note varchar(9) NOT NULL);
  CREATE TABLE orders (id int PRIMARY KEY, owner int, total decimal(6, 2), due date, FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE);
  CREATE TABLE tags (id int PRIMARY KEY)`;
export const ROWS = `INSERT INTO users VALUES (1, 'ada', 1234, ''), (2, 'bob', 99999, '');
  INSERT INTO orders VALUES (1, 1, 12.50, '2026-03-04'), (2, 2, 1, NULL)`;
export const WAIT = { timeoutMs: 90_000, intervalMs: 300 };

export type Database = Awaited<ReturnType<typeof database>>;

export async function database(server: PostgresServer | MysqlServer, name: string) {
  await server.query(`CREATE DATABASE ${name}`);
  const client =
    server instanceof PostgresServer ? (await server.connect(name)).on("error", () => undefined) : undefined;
  return {
    url: `${client ? "postgresql" : "mariadb"}://${server.user}:${encodeURIComponent(server.password)}@${server.host}:${server.port}/${name}`,
    query: async (sql: string): Promise<unknown> =>
      client ? (await client.query(sql)).rows : server.query(`USE ${name}; ${sql}`),
    /** For one statement. */
    select: async (sql: string): Promise<unknown> => {
      if (client) return (await client.query(sql)).rows;
      const connection = await (server as MysqlServer).connect({ database: name });
      return (await connection.query(sql).finally(() => connection.end()))[0];
    },
  };
}

export async function moldau(status: number, ...words: string[]): Promise<string> {
  const program = Program.node([launcher, ...words]);
  assert.equal(await program.ended, status, program.output);
  return program.output;
}

export class Site {
  cluster!: LocalCluster;
  postgres!: PostgresServer;
  mariadb!: MysqlServer;
  api!: ConnectApi;
  url!: string;
  /** A directory that the worker allows. */
  lake!: string;

  async start(): Promise<void> {
    const port = await freePort();
    this.api = new ConnectApi((this.url = `http://127.0.0.1:${port}`));
    const args = ["--connect-port", String(port), "--registry-port", String(await freePort()), "--sql-port", "0"];
    args.push("--connect-allow", (this.lake = temporaryFolder("lake")));
    [this.cluster, this.postgres, this.mariadb] = await Promise.all([
      startLocalCluster({ args, config: { "group.initial.rebalance.delay.ms": 0, "log.cleaner.backoff.ms": 500 } }),
      PostgresServer.start(),
      MysqlServer.start("mariadb", ["--binlog-row-metadata=MINIMAL"]),
    ]);
  }

  async stop(): Promise<void> {
    await Promise.all([this.cluster.stop("SIGKILL"), this.postgres.stop(), this.mariadb.stop()]);
  }

  readonly copy = (status: number, ...words: string[]): Promise<string> =>
    moldau(status, "connect", "copy", ...words, "--url", this.url);

  readonly statesOf = async (name: string): Promise<Record<string, string>> => {
    const status = (await this.api.healthyStatus(name)) as { tables?: { name: string; state: string }[] } | undefined;
    return Object.fromEntries(status?.tables?.map(({ name, state }) => [name.split(".")[1]!, state]) ?? []);
  };

  readonly incidentsOf = async (prefix: string): Promise<string[]> => {
    const admin = createAdmin({ bootstrap: this.cluster.bootstrap });
    const { workloads } = (await admin.describeWorkloads().finally(() => admin.close()))!;
    return workloads.flatMap(({ name, incidents }) => (name.startsWith(prefix) ? incidents.map(({ key }) => key) : []));
  };
}
