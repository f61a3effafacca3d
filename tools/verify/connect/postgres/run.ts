// Tests the PostgreSQL connector against a real server. README.md lists the checks.
import { parseArgs } from "node:util";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { debeziumChecks } from "./debezium-checks";
import { killChecks } from "./kill-checks";
import { snapshotChecks } from "./snapshot-checks";
import { streamChecks } from "./stream-checks";
import { validationChecks } from "./validation-checks";

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { brief: { type: "boolean" }, only: { type: "string", default: "" } } });
  if (findPostgres() === undefined) return console.log("SKIPPED: PostgreSQL is not installed.");
  const checks = values.brief
    ? { ...snapshotChecks, ...validationChecks }
    : { ...snapshotChecks, ...streamChecks, ...killChecks, ...debeziumChecks, ...validationChecks };

  const server = await PostgresServer.start();
  try {
    console.log(
      `PostgreSQL ${(await server.query<{ server_version: string }>("SHOW server_version"))[0]!.server_version}`,
    );
    for (const [name, check] of Object.entries(checks)) {
      if (!new RegExp(values.only).test(name)) continue;
      try {
        const result = (await check(server)) || undefined;
        console.log(result?.startsWith("SKIPPED") ? result : `ok      ${name}${result ? ` (${result})` : ""}`);
      } catch (error) {
        console.log(`FAILED  ${name}\n`, error);
        process.exitCode = 1;
      }
    }
  } finally {
    await server.stop();
  }
}

void main().then(() => process.exit());
