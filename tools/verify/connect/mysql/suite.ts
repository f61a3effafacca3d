// The MySQL and MariaDB connectors against real servers. See README.md.
import { rmSync } from "node:fs";
import { type LocalCluster, startLocalCluster } from "../../../support/cluster";
import { prepareJavaWorker } from "../../../support/connect/java-worker";
import { findMysql, MysqlServer } from "../../../support/connect/mysql-server";
import { check, describeUnless, includesLong } from "../../../support/suites";
import { checkAccess, createCertificates, tlsServerOptions } from "./access";
import { checkBesideDebezium } from "./debezium";
import { checkKills } from "./kills";
import { checkRemedies } from "./remedies";
import { checkRestarts } from "./restarts";
import { serverOptions } from "./scenario";
import {
  checkNullableZeroDates,
  checkRepeatedRows,
  checkVersionedTable,
  checkLostPosition,
  checkMinimalMetadata,
  checkRollbacks,
  checkSchemaChanges,
  checkSnapshotOptions,
  checkTransactions,
} from "./situations";
import { checkLargeTransaction, checkValues } from "./values";

const flavors = ["mysql", "mariadb"] as const;
const servers = new Map<(typeof flavors)[number], MysqlServer>();
let certificates: string;

beforeAll(async () => {
  certificates = await createCertificates();
  for (const flavor of flavors) {
    const program = findMysql(flavor);
    if (program === undefined) continue;
    console.log(`${flavor} ${program.version}`);
    servers.set(
      flavor,
      await MysqlServer.start(flavor, [
        ...serverOptions[flavor],
        "--binlog-ignore-db=unlogged",
        ...tlsServerOptions(certificates),
      ]),
    );
  }
});
afterAll(async () => {
  for (const server of servers.values()) await server.stop();
  rmSync(certificates, { recursive: true });
});

for (const flavor of flavors) {
  describeUnless(!findMysql(flavor) && "no server is on PATH")(flavor, () => {
    const server = () => servers.get(flavor)!;
    check("values", () => checkValues(server()));
    check("schema changes", () => checkSchemaChanges(server()));
    check("transactions", () => checkTransactions(server()));
    check("rollbacks", () => checkRollbacks(server()));
    check("minimal metadata", () => checkMinimalMetadata(server()));
    check("zero dates in nullable columns", () => checkNullableZeroDates(server()));
    check("remedies", () => checkRemedies(server()));
    check("repeated rows", () => checkRepeatedRows(server()));
    if (flavor === "mariadb") check("versioned table", () => checkVersionedTable(server()));
    check("snapshot options", () => checkSnapshotOptions(server()));
    check("restarts, exactly once", () => checkRestarts(server(), {}));
    if (!includesLong) return;
    check("restarts, at least once", () => checkRestarts(server(), { isExactlyOnce: false }));
    check("access", () => checkAccess(server(), certificates));
    check("large transaction", () => checkLargeTransaction(server()));
    check("lost position", () => checkLostPosition(server()));
    if (flavor === "mysql") check("without GTIDs and checksums", checkWithoutGtids);
  });
}

if (includesLong && flavors.some((flavor) => findMysql(flavor))) {
  describe("in workers", () => {
    let cluster: LocalCluster;
    beforeAll(async () => (cluster = await startLocalCluster({ config: { "num.partitions": 1 } })));
    afterAll(() => cluster.stop("SIGKILL"));

    describeUnless(prepareJavaWorker({ debezium: true }))("beside Debezium", () => {
      check("events and offsets", () => checkBesideDebezium([...servers.values()], cluster.bootstrap));
    });
    check("kill -9", () => checkKills([...servers.values()], cluster.bootstrap));
  });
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
