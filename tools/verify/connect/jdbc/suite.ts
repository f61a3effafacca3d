// Tests the JDBC source and sink against PostgreSQL, MySQL and MariaDB.
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { checkEach, describeUnless } from "../../../support/suites";
import { formChecks } from "./form-checks";
import { remedyChecks } from "./remedy-checks";
import { sessionChecks } from "./session-checks";
import { sinkChecks } from "./sink-checks";
import { sourceChecks } from "./source-checks";
import type { Session, Subject } from "./subject";

for (const kind of ["postgresql", "mysql", "mariadb"] as const) {
  const isPostgres = kind === "postgresql";
  const isInstalled = isPostgres ? findPostgres() : findMysql(kind);

  describeUnless(!isInstalled && "the server is not installed")(kind, () => {
    let server: PostgresServer | MysqlServer;
    beforeAll(async () => (server = isPostgres ? await PostgresServer.start() : await MysqlServer.start(kind)));
    afterAll(() => server.stop());

    checkEach<Subject>({ ...formChecks, ...sourceChecks, ...sinkChecks, ...remedyChecks, ...sessionChecks }, () => ({
      isPostgres,
      config: {
        "connection.url": `jdbc:${kind}://${server.host}:${server.port}/${isPostgres ? "postgres" : "test"}`,
        "connection.user": server.user,
        "connection.password": server.password,
      },
      query: (sql) => server.query(sql),
      async session() {
        const client = await server.connect();
        return {
          query: (sql) => (client as Pick<Session, "query">).query(sql),
          [Symbol.asyncDispose]: () => client.end(),
        };
      },
      kill: () => server.kill(),
      restart: () => server.restart(),
    }));
  });
}
