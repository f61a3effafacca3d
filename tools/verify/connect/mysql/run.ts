// The MySQL and MariaDB connectors against real servers. See README.md.
import { rmSync } from "node:fs";
import { parseArgs } from "node:util";
import { startLocalCluster } from "../../../support/cluster";
import { prepareJavaWorker } from "../../../support/connect/java-worker";
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { checkAccess, createCertificates, tlsServerOptions } from "./access";
import { checkBesideDebezium } from "./debezium";
import { checkKills } from "./kills";
import { checkRestarts } from "./restarts";
import { serverOptions } from "./scenario";
import { checkLostPosition, checkSchemaChanges, checkSnapshotOptions, checkTransactions } from "./situations";
import { checkLargeTransaction, checkValues } from "./values";

const { values: options } = parseArgs({ options: { brief: { type: "boolean" }, only: { type: "string" } } });
const only = new RegExp(options.only ?? "");

async function check(name: string, run: () => Promise<string>): Promise<void> {
  if (!only.test(name)) return;
  const startMs = performance.now();
  try {
    console.log(`ok    ${name}: ${await run()} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
  } catch (error) {
    console.log(`FAIL  ${name}:`, error);
    process.exitCode = 1;
  }
}

async function checkInProcess(server: MysqlServer, certificates: string): Promise<void> {
  const { flavor } = server;
  await check(`${flavor} values`, () => checkValues(server));
  await check(`${flavor} schema changes`, () => checkSchemaChanges(server));
  await check(`${flavor} transactions`, () => checkTransactions(server));
  await check(`${flavor} snapshot options`, () => checkSnapshotOptions(server));
  await check(`${flavor} restarts, exactly once`, () => checkRestarts(server, {}));
  if (options.brief) return;
  await check(`${flavor} restarts, at least once`, () => checkRestarts(server, { isExactlyOnce: false }));
  await check(`${flavor} access`, () => checkAccess(server, certificates));
  await check(`${flavor} large transaction`, () => checkLargeTransaction(server));
  await check(`${flavor} lost position`, () => checkLostPosition(server));
}

async function checkWithoutGtids(): Promise<string> {
  const server = await MysqlServer.start("mysql", ["--binlog-row-metadata=FULL", "--binlog-checksum=NONE"]);
  try {
    await checkTransactions(server);
    await checkLostPosition(server);
    return await checkRestarts(server, { seed: 11 });
  } finally {
    await server.stop();
  }
}

async function checkInWorkers(servers: readonly MysqlServer[]): Promise<void> {
  const cluster = await startLocalCluster({ config: { "num.partitions": 1 } });
  try {
    const missing = prepareJavaWorker({ debezium: true });
    if (missing) console.log(`SKIPPED: the comparison with Debezium (${missing})`);
    else await check("beside Debezium", () => checkBesideDebezium(servers, cluster.bootstrap));
    await check("kill -9", () => checkKills(servers, cluster.bootstrap));
  } finally {
    await cluster.stop("SIGKILL");
  }
}

async function main(): Promise<void> {
  const certificates = await createCertificates();
  const servers: MysqlServer[] = [];
  try {
    for (const flavor of ["mysql", "mariadb"] as const) {
      const program = findMysql(flavor);
      console.log(program ? `${flavor} ${program.version}` : `SKIPPED: no ${flavor} server is on PATH`);
      if (program === undefined) continue;
      servers.push(await MysqlServer.start(flavor, [...serverOptions[flavor], ...tlsServerOptions(certificates)]));
      await checkInProcess(servers.at(-1)!, certificates);
    }
    if (options.brief || servers.length === 0) return;
    if (findMysql("mysql")) await check("mysql without GTIDs and checksums", checkWithoutGtids);
    await checkInWorkers(servers);
  } finally {
    for (const server of servers) await server.stop();
    rmSync(certificates, { recursive: true });
  }
}

void main();
