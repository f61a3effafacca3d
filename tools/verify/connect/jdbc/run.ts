// Tests the JDBC source and sink against PostgreSQL, MySQL and MariaDB.
import { runChecks } from "../../../support/cluster";
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { sinkChecks } from "./sink-checks";
import { sourceChecks } from "./source-checks";

async function main(): Promise<void> {
  for (const kind of ["postgresql", "mysql", "mariadb"] as const) {
    const isPostgres = kind === "postgresql";
    const isInstalled = isPostgres ? findPostgres() : findMysql(kind);
    console.log(isInstalled ? kind : `SKIPPED: ${kind} is not installed.`);
    if (!isInstalled) continue;
    const server = isPostgres ? await PostgresServer.start() : await MysqlServer.start(kind);
    const config = {
      "connection.url": `jdbc:${kind}://${server.host}:${server.port}/${isPostgres ? "postgres" : "test"}`,
      "connection.user": server.user,
      "connection.password": server.password,
    };
    try {
      await runChecks(
        { ...sourceChecks, ...sinkChecks },
        {
          isPostgres,
          config,
          query: (sql) => server.query(sql),
          kill: () => server.kill(),
          restart: () => server.restart(),
        },
      );
    } finally {
      await server.stop();
    }
  }
}

void main().then(() => process.exit());
