import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { terminationSignal } from "@moldau/client";
import { textOf } from "@moldau/config";
import { readSettings, startSqlServer, tuneHeap } from "@moldau/sql-server";

const usage = `Usage: moldau-sql [ksql-server.properties]

Runs SQL over streams, in place of ksql-server-start. Variables take precedence over the file.

Examples:
  moldau-sql /etc/ksqldb/ksql-server.properties
  KSQL_BOOTSTRAP_SERVERS=kafka:9092 KSQL_LISTENERS=http://0.0.0.0:8088 moldau-sql`;

const log = (level: string, message: string): void => void process.stderr.write(`${level}: ${message}\n`);

async function main([file, ...more]: string[]): Promise<void> {
  if (file === "--help" || file === "-h") return void process.stdout.write(`${usage}\n`);
  if (file?.startsWith("-") || more.length > 0) throw new Error("expected one properties file, or none; see --help");
  const ended = once(terminationSignal(), "abort");
  const { options, warnings } = await readSettings({ text: file && textOf(await readFile(file)), env: process.env });
  for (const warning of warnings) log("warn", warning);
  tuneHeap();
  const server = await startSqlServer({ ...options, log });
  process.stdout.write(`SQL server ready: ${server.url}\n`);
  await Promise.race([ended, server.failed]).finally(() => server.close());
}

main(process.argv.slice(2)).catch((error: Error) => {
  log("moldau-sql", error.message);
  process.exitCode = 1;
});
