// Validation, privileges and TLS.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { freePort } from "../../../support/cluster";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import { takeRecords, withLocal } from "./local-task";
import { type Config, createDatabase } from "./scenario";

/** Writes the files of a CA, of another CA, of the server and of a client, and returns their directory. */
export async function createCertificates(): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), "moldau-mysql-tls-"));
  const ca = await createAuthority("test");
  const server = await issueCertificate(ca, { subject: "server", addresses: ["127.0.0.1"] });
  const client = await issueCertificate(ca, { subject: "client" });
  const files = {
    "ca.pem": ca.certificate,
    "other-ca.pem": (await createAuthority("other")).certificate,
    "server.pem": server.key + server.certificate,
    "client.pem": client.key + client.certificate,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

export function tlsServerOptions(directory: string): string[] {
  const server = join(directory, "server.pem");
  return [`--ssl-ca=${join(directory, "ca.pem")}`, `--ssl-cert=${server}`, `--ssl-key=${server}`];
}

export async function checkAccess(server: MysqlServer, certificates: string): Promise<string> {
  const account = `'reader'@'${server.host}'`;
  await createDatabase(server, "access", [
    "CREATE TABLE t (id INT PRIMARY KEY)",
    "INSERT INTO t VALUES (1)",
    `CREATE USER ${account} IDENTIFIED BY 'pässword'`,
    `GRANT INSERT ON access.* TO ${account}`,
  ]);
  const reader = { "database.user": "reader", "database.password": "pässword" };
  const start = (config: Config, use: Parameters<typeof withLocal>[3] = () => Promise.resolve()) =>
    withLocal(server, "access", { config: { ...reader, ...config } }, use);
  const reads = (config: Config) => start(config, (task) => takeRecords(task, 1));
  let messages = 0;
  const fails = async (config: Config, message: RegExp): Promise<void> => {
    await assert.rejects(start(config), { name: "ConfigError", message });
    messages++;
  };

  await fails({ "database.port": await freePort() }, /ECONNREFUSED.*Check database\.hostname and database\.port/);
  await fails({ "database.password": "wrong" }, /Access denied.*Check database\.user and database\.password/);
  if (server.flavor === "mysql")
    await fails({ "database.ssl.mode": "disabled" }, /database\.allowPublicKeyRetrieval to true/);
  await fails({}, /Grant it REPLICATION CLIENT/);
  await server.query(`GRANT REPLICATION CLIENT ON *.* TO ${account}`);
  await fails({}, /Grant REPLICATION SLAVE/);
  await server.query(`GRANT REPLICATION SLAVE ON *.* TO ${account}`);
  await fails({}, /may not read access\.t\. Grant it SELECT/);
  await server.query(`GRANT SELECT ON access.* TO ${account}`);
  if (server.flavor === "mysql") {
    await start({});
    await fails({ "snapshot.locking.mode": "minimal" }, /Grant it RELOAD .* or LOCK TABLES/);
    await reads({ "snapshot.locking.mode": "none" });
    await server.query(`GRANT LOCK TABLES ON access.* TO ${account}`);
  }
  await reads({ "database.ssl.mode": "disabled" });
  await fails({ "database.server.id": 1 }, /the server's own id/);
  await server.query("SET GLOBAL binlog_row_image = MINIMAL");
  await fails({}, /Run: SET (PERSIST|GLOBAL) binlog_row_image = 'FULL';/);
  await server.query("SET GLOBAL binlog_row_image = FULL");

  const tls = (mode: string, ca = "ca.pem") => ({
    "database.ssl.mode": mode,
    "database.ssl.truststore": join(certificates, ca),
  });
  await reads(tls("verify_identity"));
  await reads({ ...tls("verify_ca"), "database.hostname": "localhost" });
  await fails(
    { ...tls("verify_identity"), "database.hostname": "localhost" },
    /does not match.*names in the server's certificate/,
  );
  await fails(tls("verify_ca", "other-ca.pem"), /Check database\.ssl\.truststore/);
  await fails(tls("verify_ca", "absent.pem"), /database\.ssl\.truststore cannot be used/);
  await server.query(`ALTER USER ${account} REQUIRE X509`);
  await fails(tls("required"), /TLS options that the account requires/);
  await reads({ ...tls("verify-full"), "database.ssl.keystore": join(certificates, "client.pem") });
  return `${messages} mistakes are reported with their remedy; the least privileges, TLS and a client certificate work`;
}
