// Tests the PostgreSQL connector against a real server. README.md lists the checks.
import { prepareJavaWorker } from "../../../support/connect/java-worker";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { checkEach, describeUnless, includesLong } from "../../../support/suites";
import { captureChecks } from "./capture-checks";
import { debeziumChecks } from "./debezium-checks";
import { killChecks } from "./kill-checks";
import { rejectionChecks } from "./rejection-checks";
import { remedyChecks } from "./remedy-checks";
import { schemaChecks } from "./schema-checks";
import { snapshotChecks } from "./snapshot-checks";
import { streamChecks } from "./stream-checks";
import { validationChecks } from "./validation-checks";

/** Each check leaves its slots behind, and the server's number of slots is limited. */
const DROP_SLOTS = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active";

describeUnless(!findPostgres() && "the server is not installed")("PostgreSQL", () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start();
    console.log(
      `PostgreSQL ${(await server.query<{ server_version: string }>("SHOW server_version"))[0]!.server_version}`,
    );
  });
  afterEach(() => server.query(DROP_SLOTS));
  afterAll(() => server.stop());

  checkEach(
    { ...snapshotChecks, ...streamChecks, ...schemaChecks, ...remedyChecks, ...rejectionChecks, ...captureChecks },
    () => server,
  );
  if (includesLong) {
    checkEach(killChecks, () => server);
    describeUnless(prepareJavaWorker({ debezium: true }))("beside Debezium", () =>
      checkEach(debeziumChecks, () => server),
    );
  }
  checkEach(validationChecks, () => server);
});

const { POSTGRESQL_18_BIN } = process.env;

describeUnless(!POSTGRESQL_18_BIN && "POSTGRESQL_18_BIN is not set")("PostgreSQL 18", () => {
  let server: PostgresServer;
  beforeAll(async () => (server = await PostgresServer.start({}, POSTGRESQL_18_BIN)));
  afterAll(() => server.stop());

  checkEach({ ...rejectionChecks, ...captureChecks }, () => server);
});
