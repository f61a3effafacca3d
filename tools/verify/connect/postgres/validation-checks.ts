import assert from "node:assert/strict";
import { createPrivateKey } from "node:crypto";
import { ConfigError, testSource } from "@moldau/connect";
import { postgresConnector } from "@moldau/connectors-postgres";
import { advisedSettings } from "@moldau/e2e-support";
import { identity } from "../../../../libs/drivers/net/src/testing/certificates";
import { eventually, freePort } from "../../../support/cluster";
import { RunningTask, type TaskOptions } from "./running-task";
import { type Check, prepare } from "./setup";

function assertInvalid(options: TaskOptions, key: string | undefined, message: RegExp): Promise<void> {
  return assert.rejects(testSource(postgresConnector, options), { name: "ConfigError", key, message });
}

export const validationChecks: Record<string, Check> = {
  async "validation names the key and the remedy"(server) {
    const { config, database, sql } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY)");
    const invalid = (own: Record<string, string | number>, key: string, message: RegExp) =>
      assertInvalid({ config: { ...config, ...own } }, key, message);
    await invalid({ "database.port": await freePort() }, "database.hostname", /ECONNREFUSED.*server is running/);
    await invalid({ "database.password": "wrong" }, "database.password", /password authentication failed/);
    await invalid({ "database.password": "" }, "database.password", /Check database.user and database.password/);
    await invalid({ "database.dbname": "absent" }, "database.dbname", /does not exist/);
    await invalid({ "database.sslmode": "require" }, "database.sslmode", /ssl = on/);
    await invalid({ "publication.autocreate.mode": "disabled" }, "publication.name", /CREATE PUBLICATION/);

    const reader = { "database.user": "reader", "database.password": "secret" };
    await sql("CREATE ROLE reader LOGIN PASSWORD 'secret'");
    await invalid(reader, "database.user", /REPLICATION attribute/);
    await sql("ALTER ROLE reader REPLICATION");
    await invalid(reader, "publication.autocreate.mode", /FOR TABLE ONLY "public"."t". Run it as a superuser/);
    await sql(`CREATE PUBLICATION ${database} FOR TABLE t; INSERT INTO t VALUES (1)`);
    await invalid(reader, "database.user", /cannot read all rows of public.t/);
    await sql("GRANT SELECT ON t TO reader");
    const task = await RunningTask.start({ config: { ...config, ...reader } });
    await task.stop();
    assert.equal(task.events.length, 1);
  },

  async "validation warns of empty filters, of tables without a key, and of another connector's slot"(server) {
    const { config, sql } = await prepare(server, "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE keyless (n int)");
    const warningsOf = async (own: Record<string, string>): Promise<string> => {
      const lines: string[] = [];
      await testSource(postgresConnector, { config: { ...config, ...own }, onLog: (_, line) => lines.push(line) });
      return lines.join("\n");
    };
    assert.match(await warningsOf({ "publication.autocreate.mode": "all_tables" }), /rejects UPDATE.*public.keyless/);
    const keyless = { "table.include.list": "public.keyless" };
    const [advised] = advisedSettings(await warningsOf(keyless).then(() => "", String));
    assert.match(await warningsOf({ ...keyless, ...advised! }), /rejects UPDATE.*public.keyless/);
    assert.match(await warningsOf({ "table.include.list": "t" }), /^No table matches[^\n]*$/);

    const filtered = { "publication.autocreate.mode": "filtered", "table.include.list": "public.t" };
    const task = await RunningTask.start({ config: { ...config, ...filtered } });
    await sql("INSERT INTO t VALUES (1)");
    await task.untilEvents(1);
    assert.equal(await warningsOf(filtered), "");
    const second = { ...filtered, name: "second", "table.include.list": "public.keyless" };
    assert.match(await warningsOf(second), /is in use by "moldau .*own slot.name/);
    await assert.rejects(RunningTask.start({ config: { ...config, ...second } }), /is in use by/);
    assert.deepEqual(await sql("SELECT tablename FROM pg_publication_tables"), [{ tablename: "t" }]);
    await task.stop();
  },

  async "the worker's limits on addresses and files apply"(server) {
    const { config } = await prepare(server, "");
    const deny = (): never => {
      throw new ConfigError("denied");
    };
    const access = { address: deny, path: deny };
    for (const host of [server.host, "localhost"]) {
      await assertInvalid({ config: { ...config, "database.hostname": host }, access }, undefined, /denied/);
    }
    const rootcert = server.writeFile("denied.pem", "");
    await assertInvalid(
      { config: { ...config, "database.sslrootcert": rootcert }, access },
      "database.sslrootcert",
      /denied/,
    );
  },

  async "TLS verifies the server, and authenticates the client"(server) {
    const { config: base, sql } = await prepare(
      server,
      "CREATE TABLE t (id int PRIMARY KEY); CREATE ROLE certified LOGIN SUPERUSER",
    );
    const [own, client] = [identity("localhost"), identity("certified")];
    const settings = {
      ssl_cert_file: server.writeFile("server.pem", own.cert),
      ssl_key_file: server.writeFile("server.key", own.key),
      ssl_ca_file: server.writeFile("client.pem", client.cert),
      hba_file: server.writeFile(
        "hba.conf",
        "hostssl all certified samehost cert\nhost all postgres samehost scram-sha-256\n",
      ),
      ssl: "on",
    };
    for (const [name, value] of Object.entries(settings)) await sql(`ALTER SYSTEM SET ${name} = '${value}'`);
    await server.shutDown();
    await server.restart();

    const verified = { ...base, "database.sslmode": "verify-full", "database.sslrootcert": settings.ssl_cert_file };
    await assertInvalid({ config: verified }, "database.hostname", /verify-ca/);
    await assertInvalid(
      { config: { ...verified, "database.sslrootcert": settings.ssl_ca_file } },
      "database.sslrootcert",
      /CA/,
    );
    await testSource(postgresConnector, { config: { ...verified, "database.sslmode": "verify-ca" } });

    const der = createPrivateKey(client.key).export({
      format: "der",
      type: "pkcs8",
      cipher: "aes-128-cbc",
      passphrase: "p",
    });
    const config = {
      ...verified,
      "database.hostname": "localhost",
      "database.user": "certified",
      "database.sslcert": settings.ssl_ca_file,
    };
    await assertInvalid({ config }, "database.user", /client certificate/);
    const keys = { "database.sslkey": server.writeFile("client.pk8", der), "database.sslpassword": "p" };
    const task = await RunningTask.start({ config: { ...config, ...keys } });
    await sql("INSERT INTO t SELECT generate_series(1, 20000)");
    await task.untilEvents(20_000);
    await task.stop();
    await eventually(async () =>
      assert.deepEqual(await sql("SELECT FROM pg_stat_activity WHERE usename = 'certified'"), []),
    );
  },
};
