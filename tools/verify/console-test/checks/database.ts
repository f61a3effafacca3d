// A capture of PostgreSQL, from the form to its tables.
import assert from "node:assert/strict";
import { PostgresServer } from "../../../support/connect/postgres-server";
import type { Tester } from "../browser";
import { passwordOf, up } from "../programs";
import { fieldOf } from "./connect";

export async function checkDatabase(tester: Tester): Promise<void> {
  const { page } = tester;
  await using cleanup = new AsyncDisposableStack();
  const postgres = cleanup.adopt(await PostgresServer.start(), (server) => server.stop());
  await postgres.query(
    "CREATE TABLE customers (id int PRIMARY KEY, name text); INSERT INTO customers VALUES (1, 'Ada')",
  );
  const cluster = cleanup.adopt(
    await up("--secure", "-o", "moldau.console.writes=true"),
    async ({ stop }) => void (await stop()),
  );
  cleanup.defer(() => tester.leave());
  const facts = page.locator(".facts");
  const captures = async (name: string) => {
    await postgres.query(`UPDATE customers SET name = '${name}'`);
    await tester.open(cluster, "topics/erp.public.customers?live=true");
    await tester.sees(name, tester.rows);
  };

  await tester.check("the form tests the connection, and previews the rows", async () => {
    await tester.open(cluster, "connectors?class=io.debezium.connector.postgresql.PostgresConnector");
    await tester.logIn("admin", passwordOf(cluster));
    const config = {
      name: "erp",
      "topic.prefix": "erp",
      "database.hostname": postgres.host,
      "database.port": String(postgres.port),
      "database.user": postgres.user,
      "database.password": "wrong",
      "database.dbname": "postgres",
    };
    for (const [key, value] of Object.entries(config)) await fieldOf(tester, key).fill(value);
    await tester.press("Create");
    await tester.sees(/password authentication failed/);
    await tester.look("capture wrong password");
    await fieldOf(tester, "database.password").fill(postgres.password);
    await tester.press("Dry run");
    await tester.sees(/Ada/, tester.dialog);
    await tester.press("Close");
    assert.deepEqual(await postgres.query("SELECT slot_name FROM pg_replication_slots"), []);
  });

  await tester.check("a capture shows its tables, and hides its password", async () => {
    await tester.press("Create");
    await tester.seesFacts({ State: "running", "Tables in sync": "1 of 1" });
    await tester.look("capture");
    await captures("Bea");
    await tester.open(cluster, "connectors/erp/configuration");
    assert(!(await page.content()).includes(postgres.password));
    await tester.press("Edit");
    await tester.press("Save");
    await facts.waitFor();
    await captures("Cleo");
  });

  await tester.check("a capture shows an outage of its database, and its end", async () => {
    await postgres.kill();
    await tester.open(cluster, "connectors/erp");
    await tester.seesFacts({ State: "failed", "Tables in sync": "0 of 1" });
    await tester.sees(/The connection to PostgreSQL .* failed/, page.getByRole("region", { name: "Last error" }));
    await tester.look("capture outage");
    await tester.open(cluster, "connectors");
    await tester.sees(/^failed$/, tester.rows);
    await postgres.restart();
    await captures("Dora");
    await tester.open(cluster, "connectors/erp");
    await tester.seesFacts({ State: "running", "Tables in sync": "1 of 1" });
  });
}
