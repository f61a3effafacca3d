// The command on a cluster with TLS, users and ACLs, with a view whose load takes many pages.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort, launcher, Program, startLocalCluster } from "../../../support/cluster";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { urlOf } from "./site";

export async function checkSecured(postgres: PostgresServer, rows: number): Promise<string> {
  const [port, adminPort, connectPort, sqlPort] = [
    await freePort(),
    await freePort(),
    await freePort(),
    await freePort(),
  ];
  const cluster = await startLocalCluster({
    port,
    adminPort,
    args: ["--secure", "--no-rest", "--no-registry", "--connect-port", `${connectPort}`, "--sql-port", `${sqlPort}`],
    config: { "group.initial.rebalance.delay.ms": 0 },
  });
  const moldau = async (status: number, ...words: string[]): Promise<string> => {
    const login = ["--command-config", join(cluster.data, "security", "admin", "client.properties")];
    const urls = {
      MOLDAU_CONNECT: `https://127.0.0.1:${connectPort}`,
      MOLDAU_SQL_SERVER: `https://127.0.0.1:${sqlPort}`,
    };
    const program = Program.node([launcher, "--bootstrap", cluster.bootstrap.join(), ...login, ...words], {
      env: { ...process.env, ...urls },
    });
    assert.equal(await program.ended, status, program.output);
    return program.output;
  };
  try {
    await postgres.query(`CREATE TABLE items (id int PRIMARY KEY, name text, price numeric(8, 2));
      INSERT INTO items SELECT n, md5(n::text), n % 1000 / 7.0 FROM generate_series(1, ${rows}) n`);
    await moldau(0, "capture", "create", "shop", urlOf(postgres));
    await moldau(0, "sql", "-e", "CREATE TABLES FROM CAPTURE shop; CREATE VIEW prices AS SELECT * FROM items;");
    const secret = join(cluster.data, "eve.secret");
    writeFileSync(secret, "not-a-reader");
    await moldau(0, "user", "create", "eve", "--password-file", secret);
    const create = ["view-copy", "create", "reports", urlOf(postgres)];
    const asEve = ["-c", "sql.server.user=eve", "-c", "sql.server.password=not-a-reader"];
    assert.match(await moldau(1, ...create, ...asEve), /User:eve[^]*PRICES/);
    const startedMs = performance.now();
    assert.match(await moldau(0, ...create), /reads the views as admin[^]*Current: 1 of 1/);
    const seconds = (performance.now() - startedMs) / 1000;
    const differing = `(TABLE items EXCEPT ALL TABLE moldau_views.prices) UNION ALL (TABLE moldau_views.prices EXCEPT ALL TABLE items)`;
    assert.deepEqual(await postgres.query(`${differing} LIMIT 3`), []);
    assert.doesNotMatch(
      await moldau(0, "view-copy", "show", "reports", "--output", "json"),
      /password": "(?!\[hidden)/,
    );
    return `${rows} rows were computed and copied in ${seconds.toFixed(1)} s`;
  } finally {
    await cluster.stop();
  }
}
