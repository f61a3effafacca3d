// Runs the statements of the connector's specs on real servers, and stores their binlog files beside the statements.
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { MysqlServer } from "../../../support/connect/mysql-server";
import { run, serverOptions } from "./scenario";

const testdata = join(__dirname, "../../../../libs/connectors/mysql/src/capture/testdata");

async function main(): Promise<void> {
  for (const flavor of ["mysql", "mariadb"] as const) {
    const server = await MysqlServer.start(flavor, serverOptions[flavor]);
    try {
      await run(server, ["FLUSH BINARY LOGS", readFileSync(join(testdata, "changes.sql"), "utf8").trim()]);
      const files = await server.query<{ Log_name: string }>("SHOW BINARY LOGS");
      copyFileSync(join(server.directory, "data", files.at(-1)!.Log_name), join(testdata, `${flavor}.binlog`));
    } finally {
      await server.stop();
    }
  }
}

void main();
